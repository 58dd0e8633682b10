// Assembles the application with its own Node.js, for the archive, the Debian package, and the container image.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import lock from '../../package-lock.json' with { type: 'json' };
import manifest from '../../package.json' with { type: 'json' };
import { fail, root, run } from '../lib/process.mjs';
import { collectLicenses } from './licenses.mjs';
import { buildSbom } from './sbom.mjs';

/** The supported architectures, named as in `process.arch`. */
export const ARCHITECTURES = ['x64', 'arm64'];

/**
 * Packages that the build does not bundle (scripts/lib/bundle-options.mjs, scripts/lib/workers.mjs), or that are found by their
 * path.
 */
const RUNTIME_PACKAGES = [
  '@aws-sdk/client-sns',
  '@aws-sdk/credential-providers',
  'bcryptjs',
  'handlebars',
  'node-ical',
  'nodemailer',
  'snappy',
];

/** Files of packages that are never loaded: types, source maps, and native code for musl. */
const NOT_NEEDED = /\.d\.[cm]?ts$|\.map$|\.musl\.node$/;

const START_LIMIT_MS = 120_000;

/** Returns the `dependencies` for a package.json that lists only the runtime packages. */
export const runtimeDependencies = () =>
  Object.fromEntries(RUNTIME_PACKAGES.map((name) => [name, manifest.dependencies[name]]));

/** Assembles the application in a new directory, with `bin/`, `dist/`, `examples/`, `node_modules/`, and licenses. */
export async function assembleApplication(directory, architecture) {
  await installPackages(directory, architecture);
  mkdirSync(`${directory}/bin`);
  copyFileSync(`${root}bin/tocsin`, `${directory}/bin/tocsin`);
  copyProgram(directory);

  const node = `${directory}/node_modules/node-linux-${architecture}`;
  renameSync(`${node}/bin/node`, `${directory}/bin/node`);
  renameSync(`${node}/LICENSE`, `${directory}/LICENSE.node`);
  rmSync(node, { recursive: true });
  removeUnneeded(`${directory}/node_modules`);

  if (architecture === process.arch) await fillCompileCache(directory);
  else console.log(`No compile cache for ${architecture}: it starts slower than a package built on that architecture.`);
}

/** Runs the program to fill its caches. Once it is installed, it usually can't write to its directory. */
async function fillCompileCache(directory) {
  // The user's environment is left out, because other Node.js flags would need another cache.
  const env = { PATH: process.env.PATH };
  const program = `${directory}/bin/tocsin`;
  execFileSync(program, ['--version'], { env });

  // The code cache holds only code that ran during startup, so run `standalone`, which starts all of the servers.
  const storage = mkdtempSync(join(tmpdir(), 'tocsin-package-'));
  const flags = [
    `--config.file=${directory}/examples/quickstart/alertmanager.yml`,
    `--storage.path=${storage}`,
    '--web.listen-address=127.0.0.1:0',
    '--evaluator.web.listen-address=127.0.0.1:0',
    '--log.level=error',
  ];
  const server = spawn(program, ['standalone', ...flags], { env, stdio: 'inherit', timeout: START_LIMIT_MS });
  const exited = once(server, 'exit');
  const isRunning = () => server.exitCode === null && server.signalCode === null;
  const isSaved = () => globSync('dist/cache/*/program-*', { cwd: directory }).length > 0;
  while (isRunning() && !isSaved()) await setTimeout(100);
  server.kill();
  await exited;
  rmSync(storage, { recursive: true });
  if (!isSaved()) fail('tocsin standalone did not save its code cache: see above.');

  // Node.js lets only the owner read these files.
  execFileSync('chmod', ['-R', 'a+rX', `${directory}/dist/cache`]);
}

/**
 * Copies the built program, the examples, the licenses, and the SBOM. It omits the version-specific code cache.
 */
export function copyProgram(directory) {
  cpSync(`${root}dist`, `${directory}/dist`, {
    recursive: true,
    filter: (path) => !path.endsWith('/dist/cache'),
  });
  cpSync(`${root}examples`, `${directory}/examples`, { recursive: true });
  for (const name of ['rules.yml', 'rules_test.yml']) linkToWebsite(`${directory}/examples/monitoring/${name}`);
  copyFileSync(`${root}LICENSE`, `${directory}/LICENSE`);
  copyFileSync(`${root}NOTICE`, `${directory}/NOTICE`);
  writeFileSync(`${directory}/LICENSES.md`, collectLicenses(lock, readUiLicenses()));
  writeSbom(`${directory}/sbom.cdx.json`);
}

/** Writes the software bill of materials of the built program. */
export function writeSbom(path) {
  const sbom = buildSbom(lock, readUiLicenses());
  writeFileSync(path, `${JSON.stringify(sbom, null, 2)}\n`);
}

function readUiLicenses() {
  return readFileSync(`${root}dist/ui/licenses.md`, 'utf8');
}

/** Rewrites the documentation paths in alert rules as links to the website at TOCSIN_DOCS_URL, if that is set. */
function linkToWebsite(file) {
  const url = process.env.TOCSIN_DOCS_URL?.replace(/\/$/, '');
  if (!url) return;
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, text.replace(/(?<=documentation: )(docs\/\S+)\.md/g, `${url}/$1.html`));
}

/** Installs the runtime packages at the versions in package-lock.json, with native code for the architecture. */
async function installPackages(directory, architecture) {
  mkdirSync(directory, { recursive: true });
  const { name, version, overrides } = manifest;
  const dependencies = runtimeDependencies();
  // Node.js must be an optional dependency, because npm rejects a regular one that is for another architecture.
  const node = `node-linux-${architecture}`;
  const optionalDependencies = { [node]: manifest.optionalDependencies[node] };
  writeFileSync(
    `${directory}/package.json`,
    JSON.stringify({ name, version, dependencies, optionalDependencies, overrides }),
  );
  copyFileSync(`${root}package-lock.json`, `${directory}/package-lock.json`);
  const target = ['--os=linux', `--cpu=${architecture}`, '--libc=glibc'];
  const options = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--no-bin-links', '--loglevel=error'];
  const { code, output } = await run('npm', ['install', '--prefix', directory, ...target, ...options]);
  if (code !== 0) fail(`${output}npm install failed: see above.`);
  for (const file of ['package.json', 'package-lock.json', 'node_modules/.package-lock.json'])
    rmSync(join(directory, file));
}

function removeUnneeded(directory) {
  for (const path of readdirSync(directory, { recursive: true })) {
    if (NOT_NEEDED.test(basename(path))) rmSync(join(directory, path));
  }
}
