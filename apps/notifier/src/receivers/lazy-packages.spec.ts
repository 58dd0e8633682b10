import { externalPackages } from '@tocsin/common/testing/external-packages';
import { build } from 'esbuild';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

describe('the notifier bundle', () => {
  it('imports packages of single receiver kinds only when they are used', async () => {
    const { metafile } = await build({
      metafile: true,
      write: false,
      absWorkingDir: root,
      entryPoints: { notifier: 'apps/notifier/src/main.ts' },
      outdir: 'dist',
      bundle: true,
      format: 'esm',
      platform: 'node',
      plugins: [externalPackages],
      loader: { '.lua': 'text', '.hbs': 'text' },
      logLevel: 'silent',
    });
    const imports = (metafile.outputs['dist/notifier.js']?.imports ?? [])
      .filter(({ path }) => /^(@aws-sdk|nodemailer)\b/.test(path))
      .map(({ path, kind }) => `${kind} ${path}`);
    expect([...new Set(imports)].sort()).toEqual([
      'dynamic-import @aws-sdk/client-sns',
      'dynamic-import @aws-sdk/credential-providers',
      'dynamic-import nodemailer/lib/mime-funcs',
      'dynamic-import nodemailer/lib/mime-node',
      'dynamic-import nodemailer/lib/smtp-connection',
    ]);
  });
});
