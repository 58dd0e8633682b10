// Installs packages and builds the program, as far as that is needed.
import { existsSync, readFileSync } from 'node:fs';
import { fail, root, run } from './process.mjs';

/** Installs packages if node_modules does not match package-lock.json. `folder`: where both are, with a slash at the end. */
export async function ensureInstalled(folder = root) {
  if (isInstalled(folder)) return;
  console.log('Installing packages (npm ci); the first time this takes a minute …');
  const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  const { code, output } = await run('npm', ['ci', `--prefix=${folder}`, ...options]);
  if (code !== 0) fail(`${output}npm ci failed: see above. npm needs access to a package registry.`);
}

/** Builds dist/. Nx does nothing if no source has changed. */
export async function build() {
  // Tests run `npm start` and `npm run package`. Nx would replace dist/ by its cached copy while other tests use it.
  if (process.env.TOCSIN_TEST_IS_BUILT) return;
  const startedMs = Date.now();
  const { code, output } = await run('node_modules/.bin/nx', ['run-many', '-t', 'build'], {
    env: { ...process.env, NX_DAEMON: 'false', NX_TUI: 'false' },
  });
  if (code !== 0) fail(`${output}The build failed: see above.`);
  const cached = /from the cache .* (\d+) out of \1 tasks/.test(output) && existsSync(`${root}dist/tocsin.cjs`);
  console.log(cached ? 'Build is up to date.' : `Built in ${((Date.now() - startedMs) / 1000).toFixed(1)} s.`);
}

/** npm writes node_modules/.package-lock.json at the end of an installation, so an interrupted one has none. */
function isInstalled(folder) {
  const installedFile = `${folder}node_modules/.package-lock.json`;
  if (!existsSync(installedFile)) return false;
  const installed = JSON.parse(readFileSync(installedFile, 'utf8')).packages;
  const wanted = JSON.parse(readFileSync(`${folder}package-lock.json`, 'utf8')).packages;
  // Optional packages may be for other platforms.
  return Object.entries(wanted).every(
    ([path, { version, optional }]) =>
      !path.startsWith('node_modules/') || (path in installed ? installed[path].version === version : optional),
  );
}
