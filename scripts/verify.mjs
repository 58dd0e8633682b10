// `npm run verify`: runs all checks that need no servers through Nx, which skips those whose inputs have not changed.
// `--static` leaves out the tests, and `--lint` is what `npm run lint` runs. Other arguments go to Nx, such as `--skip-nx-cache`.
import { availableParallelism } from 'node:os';
import { run } from './lib/process.mjs';

const LINT = ['lint', 'spelling', 'imports', 'packages'];
const STATIC = [...LINT, 'typecheck', 'format'];

const args = process.argv.slice(2);
const isLint = args.includes('--lint');
const isStatic = args.includes('--static');
const nxArgs = args.filter((arg) => arg !== '--lint' && arg !== '--static');

const codes = [await runTargets(isLint ? LINT : STATIC)];
// The tests of the project `e2e` need servers.
if (!isLint && !isStatic) codes.push(await runTargets(['test'], '--exclude=e2e'));

const hasPassed = codes.every((code) => code === 0);
console.log(hasPassed ? 'verify passed' : 'verify failed: see above');
process.exit(hasPassed ? 0 : 1);

async function runTargets(targets, ...options) {
  const command = ['run-many', `--targets=${targets.join(',')}`, `--parallel=${availableParallelism()}`];
  const { code } = await run('node_modules/.bin/nx', [...command, ...options, ...nxArgs], { show: true });
  return code;
}
