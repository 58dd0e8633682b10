// Installs the npm packages and builds the program, skipping whatever is up to date.
import { existsSync, readFileSync } from 'node:fs';
import { fail, root, run } from './process.mjs';
import { showProgress } from './progress.mjs';

const CHECK_NETWORK = 'Check your connection, your proxy, and `npm config get registry`.';

/** Runs `npm ci` in `directory`, which needs a trailing slash, unless node_modules matches package-lock.json. */
export async function ensureInstalled(directory = root) {
  if (isInstalled(directory)) return;
  const done = showProgress('Installing packages (npm ci), the first time for about a minute');
  // Without a network, npm would retry for minutes. In offline mode, its cache may be enough.
  const network = (await isRegistryUnreachable(directory)) ? ['--offline'] : [];
  if (network.length > 0) console.log("\nNo network: npm cannot reach its package registry. Trying npm's cache.");
  const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', ...network];
  const { code, output } = await run('npm', ['ci', `--prefix=${directory}`, ...options]);
  if (code !== 0 && network.length > 0) fail(`The packages cannot be installed without a network. ${CHECK_NETWORK}`);
  if (code !== 0) fail(`${output}npm ci failed: see above. npm needs access to a package registry.`);
  done('Installed the packages');
}

/**
 * Probes the registry with a small package, since not all support `npm ping`. An error response counts as reachable.
 */
async function isRegistryUnreachable(directory) {
  const warn = () => console.log(`\nNo network? The package registry has not responded yet. ${CHECK_NETWORK}`);
  const timer = setTimeout(warn, 5_000);
  // Use an empty cache, which `npm ci` removes later, because the user's cache could respond in place of the registry.
  const options = ['--fetch-retries=0', `--cache=${directory}node_modules/.cache/npm`];
  // npm's own timeout doesn't cover establishing the connection.
  const { code, output } = await run('npm', ['view', 'reflect-metadata', 'name', ...options], { timeout: 30_000 });
  clearTimeout(timer);
  return code > 128 || /\bcode (?:ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|EHOSTUNREACH)\b/.test(output);
}

/** Builds dist/. Nx does nothing if no source has changed. */
export async function build() {
  // Tests run `npm start` and `npm run package`. Nx would replace dist/ by its cached copy while other tests use it.
  if (process.env.TOCSIN_TEST_IS_BUILT) return;
  const done = showProgress('Building the program and its web UI');
  const { code, output } = await run('node_modules/.bin/nx', ['run-many', '-t', 'build'], {
    env: { ...process.env, NX_DAEMON: 'false', NX_TUI: 'false' },
  });
  if (code !== 0) fail(`${output}The build failed: see above.`);
  const cached = /from the cache .* (\d+) out of \1 tasks/.test(output) && existsSync(`${root}dist/tocsin.cjs`);
  done(cached ? 'Build is up to date' : 'Built the program and its web UI');
}

/** npm writes node_modules/.package-lock.json at the end of an installation, so an interrupted one has none. */
function isInstalled(directory) {
  const installedFile = `${directory}node_modules/.package-lock.json`;
  if (!existsSync(installedFile)) return false;
  const installed = JSON.parse(readFileSync(installedFile, 'utf8')).packages;
  const wanted = JSON.parse(readFileSync(`${directory}package-lock.json`, 'utf8')).packages;
  // Optional packages may be for other platforms.
  return Object.entries(wanted).every(
    ([path, { version, optional }]) =>
      !path.startsWith('node_modules/') || (path in installed ? installed[path].version === version : optional),
  );
}
