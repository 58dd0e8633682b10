// `npm run verify`: runs all checks that need no servers through Nx, which skips those whose inputs have not changed.
// `--static` is for CI, and leaves out the tests. `--lint` is what `npm run lint` runs.
// Other arguments go to Nx, such as `--skip-nx-cache`.
import { availableParallelism } from 'node:os';
import { run } from './lib/process.mjs';

const WORKSPACE_CHECKS = ['spelling', 'imports', 'packages'];
const LINT = ['lint', ...WORKSPACE_CHECKS];
const NATIVE_TSC = 'node_modules/typescript-native/bin/tsc';

const args = process.argv.slice(2);
const isLint = args.includes('--lint');
const isStatic = args.includes('--static');
const nxArgs = args.filter((arg) => arg !== '--lint' && arg !== '--static');

const hasPassed = (await runChecks()).every(({ code }) => code === 0);
console.log(hasPassed ? 'verify passed' : 'verify failed: see above');
process.exit(hasPassed ? 0 : 1);

/** Returns the results of the checks. */
async function runChecks() {
  if (isLint) return [await runTargets(LINT)];
  const linting = isStatic
    ? [lintAll(), runTargets([...WORKSPACE_CHECKS, 'format'])]
    : [runTargets([...LINT, 'format'])];
  const results = await Promise.all([...linting, checkTypes('.'), checkTypes('apps/ui')]);
  // The tests of the project `e2e` need servers.
  return isStatic ? results : [...results, await runTargets(['test'], '--exclude=e2e')];
}

/** Lints all projects in one process. A fresh clone has no cache, so Nx would start ESLint once for each project. */
function lintAll() {
  return run('node_modules/.bin/eslint', ['.'], { show: true });
}

/**
 * Checks all files that the tsconfig.json in a directory includes, with TypeScript's native compiler, which needs a
 * quarter of the CPU time. ESLint and the `typecheck` target of a single project still need the API of version 6.
 */
function checkTypes(directory) {
  return run(process.execPath, [NATIVE_TSC, '--noEmit', '--project', directory], { show: true });
}

function runTargets(targets, ...options) {
  const command = ['run-many', `--targets=${targets.join(',')}`, `--parallel=${availableParallelism()}`];
  return run('node_modules/.bin/nx', [...command, ...options, ...nxArgs], { show: true });
}
