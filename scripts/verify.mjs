// `npm run verify`: runs all checks that need no servers through Nx, which skips those whose inputs have not changed.
// `--static` is for CI, and leaves out the tests. `--lint` is what `npm run lint` runs.
// Other arguments go to Nx, such as `--skip-nx-cache`.
import { availableParallelism } from 'node:os';
import { run } from './lib/process.mjs';

/** `oxlint` also reports type errors, because its rules need all types anyway. */
const WORKSPACE_CHECKS = ['oxlint', 'unused', 'spelling', 'imports', 'packages'];
const LINT = ['lint', ...WORKSPACE_CHECKS];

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
  const results = await Promise.all(linting);
  // The tests of the project `e2e` need servers.
  return isStatic ? results : [...results, await runTargets(['test'], '--exclude=e2e')];
}

/** Lints all projects in one process. A fresh clone has no cache, so Nx would start ESLint once for each project. */
function lintAll() {
  return run('node_modules/.bin/eslint', ['apps', 'libs'], { show: true });
}

function runTargets(targets, ...options) {
  const command = ['run-many', `--targets=${targets.join(',')}`, `--parallel=${availableParallelism()}`];
  return run('node_modules/.bin/nx', [...command, ...options, ...nxArgs], { show: true });
}
