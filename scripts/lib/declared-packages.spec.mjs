import { describe, expect, it } from 'vitest';
import { deriveDependencies, describeDifferences, listImportedPackages } from './declared-packages.mjs';

describe('listImportedPackages', () => {
  it.each([
    ["import { z } from 'zod';", ['zod']],
    ["import type { Labels } from '@tocsin/labels/label-set';", ['@tocsin/labels']],
    ["const pool = await import('undici/lib/dispatcher/pool.js');", ['undici']],
    ["export * from 're2js?whole';", ['re2js']],
    ["import 'node:fs'; import './file';", []],
    ["// import 'zod';", []],
  ])('reads %s', (source, expected) => {
    expect(listImportedPackages(source)).toEqual(expected);
  });
});

describe('deriveDependencies', () => {
  it("takes the root's versions, and separates what only tests import", () => {
    const rootManifest = { dependencies: { zod: '1', yaml: '2', pino: '3' }, devDependencies: { react: '4' } };
    const files = [
      { path: 'libs/a/src/a.ts', source: "import 'zod'; import 'react'; import '@tocsin/b/b'; import '@tocsin/a/c';" },
      { path: 'libs/a/src/a.spec.ts', source: "import 'zod'; import 'yaml'; import 'ms';" },
    ];
    expect(deriveDependencies('@tocsin/a', files, rootManifest)).toEqual({
      dependencies: { '@tocsin/b': '*', zod: '1' },
      devDependencies: { react: '4', yaml: '2' },
      unknown: ['ms'],
    });
  });
});

describe('describeDifferences', () => {
  it.each([
    [{ dependencies: { zod: '1' } }, []],
    [{}, ['dependencies should have "zod": "1"']],
    [{ dependencies: { zod: '0' } }, ['dependencies should have "zod": "1"']],
    [{ dependencies: { zod: '1' }, devDependencies: { ms: '2' } }, ['devDependencies should not have "ms"']],
  ])('compares %j with the imports', (manifest, expected) => {
    expect(describeDifferences(manifest, { dependencies: { zod: '1' }, devDependencies: {} })).toEqual(expected);
  });
});
