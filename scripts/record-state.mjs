// `node scripts/record-state.mjs [PROGRAM]`: records the state that a built program writes, by default this checkout's `bin/tocsin`,
// into `test/saved-state/<its version>/`. Needs redis-server and prometheus-alertmanager.
import { execFileSync } from 'node:child_process';
import { build } from 'esbuild';
import { fail, root, run } from './lib/process.mjs';

const [program = `${root}bin/tocsin`] = process.argv.slice(2);
const [, version] = /version (\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' })) ?? [];
if (version === undefined) fail(`${program} --version names no version`);

const outfile = `${root}node_modules/.cache/tocsin-record-state.mjs`;
await build({
  absWorkingDir: root,
  entryPoints: ['test/saved-state/record.ts'],
  outfile,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  packages: 'external',
  logLevel: 'warning',
});
const { code } = await run(process.execPath, [outfile, program, version], { show: true });
process.exit(code);
