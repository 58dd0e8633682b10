// `npm run model -- [--traces N] [--seed N] [--jobs N] [--exact] [--nights] [--evaluators]`: bundles the model test (test/model) and runs it in several processes.
import { build } from 'esbuild';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const outfile = `${root}/node_modules/.cache/tocsin-model/main.mjs`;

await build({
  absWorkingDir: root,
  entryPoints: ['test/model/main.ts'],
  outfile,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  packages: 'external',
  loader: { '.lua': 'text' },
  sourcemap: 'inline',
  logLevel: 'warning',
});
await import(pathToFileURL(outfile).href);
