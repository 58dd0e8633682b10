// `npm run bench -- NAME …`: bundles the benchmarks (test/bench) and runs one.
import { build } from 'esbuild';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const outdir = `${root}/node_modules/.cache/tocsin-bench`;

await build({
  absWorkingDir: root,
  entryPoints: ['main', 'counting-sink', 'stub-store', 'scrape-targets'].map((name) => `test/bench/${name}.ts`),
  outdir,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  packages: 'external',
  sourcemap: 'inline',
  logLevel: 'warning',
});
process.env.TOCSIN_PROGRAM ??= `${root}bin/tocsin`;
await import(pathToFileURL(`${outdir}/main.mjs`).href);
