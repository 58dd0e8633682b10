import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildSbom } from './sbom.mjs';

const lock = JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'));
const { dependencies, devDependencies } = lock.packages[''];

describe('buildSbom', () => {
  it('lists Node.js and the packages of the program and the web UI, but no build tool', () => {
    const version = devDependencies['@mantine/core'];
    const { components } = buildSbom(lock, `# Licenses\n\n## @mantine/core - ${version} (MIT)\n\n## Notices\n`);
    const names = components.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['node', 'oauth4webapi', ...Object.keys(dependencies)]));
    expect(names).toContain('@oxc-project/runtime');
    expect(components.map(({ purl }) => purl)).toContain(`pkg:npm/%40mantine/core@${version}`);
    expect(names.filter((name) => /^(?:vitest|eslint|@tocsin\/.*)$/.test(name))).toEqual([]);
  });

  it('lists the packages that the MCP SDK embeds, in their embedded versions', () => {
    const directory = new URL('../../node_modules/@modelcontextprotocol/server/dist/', import.meta.url);
    // The validator for Cloudflare Workers isn't bundled.
    const files = readdirSync(directory).filter((name) => name.endsWith('.cjs') && !name.startsWith('cfWorker'));
    const code = files.map((name) => readFileSync(new URL(name, directory), 'utf8')).join('\n');
    const embedded = new Set(Array.from(code.matchAll(/#region \S*\.pnpm\/([^/_]+)/g), ([, id]) => `pkg:npm/${id}`));
    expect(embedded.size).toBeGreaterThan(0);
    const { components } = buildSbom(lock, `## react - ${devDependencies.react} (MIT)`);
    expect([...embedded.difference(new Set(components.map(({ purl }) => purl)))]).toEqual([]);
  });

  it.each([
    ['# Licenses', 'names no package'],
    ['## react - 0.0.1 (MIT)', 'pkg:npm/react@0.0.1'],
  ])('fails instead of leaving out the web UI with %j', (licenses, message) => {
    expect(() => buildSbom(lock, licenses)).toThrow(message);
  });
});
