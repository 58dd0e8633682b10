// `npm run verify`: runs all checks that need no servers through Nx, which skips those whose inputs have not changed.
// `--static` is for CI: it leaves out the tests, and checks the types without Nx. `--lint` is what `npm run lint` runs.
// Other arguments go to Nx, such as `--skip-nx-cache`.
import { availableParallelism } from 'node:os';
import { run } from './lib/process.mjs';

const LINT = ['lint', 'spelling', 'imports', 'packages'];

const args = process.argv.slice(2);
const isLint = args.includes('--lint');
const isStatic = args.includes('--static');
const nxArgs = args.filter((arg) => arg !== '--lint' && arg !== '--static');

const hasPassed = (await runChecks()).every((code) => code === 0);
console.log(hasPassed ? 'verify passed' : 'verify failed: see above');
process.exit(hasPassed ? 0 : 1);

/** Returns the exit codes of the checks. */
async function runChecks() {
  if (isLint) return [await runTargets(LINT)];
  // CI has nothing cached, and one compiler for all projects needs a third of the CPU time of one for each.
  if (isStatic) return Promise.all([runTargets([...LINT, 'format']), checkTypes('.'), checkTypes('apps/ui')]);
  // The tests of the project `e2e` need servers.
  return [await runTargets([...LINT, 'typecheck', 'format']), await runTargets(['test'], '--exclude=e2e')];
}

/** Checks all files that the tsconfig.json in a directory includes. */
async function checkTypes(directory) {
  const { code } = await run('node_modules/.bin/tsc', ['--noEmit', '--project', directory], { show: true });
  return code;
}

async function runTargets(targets, ...options) {
  const command = ['run-many', `--targets=${targets.join(',')}`, `--parallel=${availableParallelism()}`];
  const { code } = await run('node_modules/.bin/nx', [...command, ...options, ...nxArgs], { show: true });
  return code;
}
