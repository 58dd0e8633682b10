// `npm run bench`, `conformance`, `count-work`, `model`, and `record-state`: bundles that program in test/ and runs it.
import { build } from 'esbuild';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import { externalPackages } from '../libs/common/src/testing/external-packages.ts';
import { fail, root } from './lib/process.mjs';
import { build as buildTocsin } from './lib/setup.mjs';
import { TOOLS } from './lib/tool-entries.mjs';
import { buildWorkers, WORKERS } from './lib/workers.mjs';

// Remove the tool's name, so that the tool sees only its own arguments.
const [name] = process.argv.splice(2, 1);
const entryPoints = TOOLS[name];
const outdir = `${root}node_modules/.cache/tocsin-${name}`;

await build({
  absWorkingDir: root,
  entryPoints,
  outdir,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  plugins: [externalPackages],
  loader: { '.lua': 'text', '.hbs': 'text' },
  sourcemap: 'inline',
  logLevel: 'warning',
});

// The history benchmark fills a state directory itself.
if (name === 'bench') await buildWorkers(outdir, { 'disk-writer': WORKERS['disk-writer'] });

// A stale build would put the counts of other code into the baseline.
if (name === 'count-work' && process.env.TOCSIN_PROGRAM === undefined) await buildTocsin();

// A bundle cannot find the program relative to its own file.
process.env.TOCSIN_PROGRAM ??= `${root}bin/tocsin`;
if (name === 'record-state') {
  const program = (process.argv[2] ??= process.env.TOCSIN_PROGRAM);
  const [, version] = /version (\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' })) ?? [];
  process.argv[3] = version ?? fail(`${program} --version names no version`);
  const directory = `test/saved-state/${version}`;
  // Until the version is raised, this would replace a release's state with one that the current code wrote.
  if (existsSync(`${root}${directory}`))
    fail(`${directory} already exists; raise the version, or delete the directory`);
}
// The benchmarks update files of the checkout.
process.env.TOCSIN_CHECKOUT = root;
await import(pathToFileURL(`${outdir}/${basename(entryPoints[0], '.ts')}.mjs`).href);
