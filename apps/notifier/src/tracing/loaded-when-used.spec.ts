import { fileURLToPath } from 'node:url';
import { externalPackages } from '@tocsin/common/testing/external-packages';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

describe('OpenTelemetry SDK', () => {
  it('is loaded only if tracing is configured', async () => {
    const { metafile } = await build({
      metafile: true,
      write: false,
      absWorkingDir: root,
      entryPoints: {
        notifier: 'apps/notifier/src/main.ts',
        tracer: 'apps/notifier/src/tracing/otlp-tracer.client.ts',
      },
      outdir: 'dist',
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      plugins: [externalPackages],
      loader: { '.lua': 'text', '.hbs': 'text' },
      logLevel: 'silent',
    });
    // All static imports of a file, direct and indirect. Dynamic imports are loaded later.
    const loadedWith = (file: string, seen = new Set<string>()): Set<string> => {
      for (const { path, kind } of metafile.outputs[file]?.imports ?? []) {
        if (kind === 'dynamic-import' || seen.has(path)) continue;
        seen.add(path);
        loadedWith(path, seen);
      }
      return seen;
    };
    const sdk = (file: string) => [...loadedWith(file)].filter((path) => path.startsWith('@opentelemetry/'));
    expect(sdk('dist/tracer.js')).toContain('@opentelemetry/sdk-trace');
    expect(sdk('dist/notifier.js')).toEqual([]);
  });
});
