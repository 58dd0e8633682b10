// The application with its own Node.js, as the archive, the Debian package and the image contain it.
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
import { fail, root, run } from '../lib/process.mjs';

/** As Node.js calls them. */
export const ARCHITECTURES = ['x64', 'arm64'];

/** Packages that the build does not bundle (scripts/build.mjs, scripts/lib/workers.mjs), or that are found by their path. */
const RUNTIME_PACKAGES = [
  '@aws-sdk/client-sns',
  '@aws-sdk/credential-providers',
  'bcryptjs',
  'handlebars',
  'nodemailer',
  'snappy',
];

/** Files of packages that are never loaded: types, source maps, and native code for musl. */
const NOT_NEEDED = /\.d\.[cm]?ts$|\.map$|\.musl\.node$/;

const START_LIMIT_MS = 120_000;

export const manifest = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));

/** With their versions. */
export const runtimeDependencies = () =>
  Object.fromEntries(RUNTIME_PACKAGES.map((name) => [name, manifest.dependencies[name]]));

/** Puts it into a new folder: `bin/`, `dist/`, `examples/`, `node_modules/`, licences. */
export async function assembleApplication(folder, architecture) {
  await installPackages(folder, architecture);
  mkdirSync(`${folder}/bin`);
  copyFileSync(`${root}bin/tocsin`, `${folder}/bin/tocsin`);
  copyProgram(folder);

  const node = `${folder}/node_modules/node-linux-${architecture}`;
  renameSync(`${node}/bin/node`, `${folder}/bin/node`);
  renameSync(`${node}/LICENSE`, `${folder}/LICENSE.node`);
  rmSync(node, { recursive: true });
  removeUnneeded(`${folder}/node_modules`);

  if (architecture === process.arch) await fillCompileCache(folder);
  else console.log(`No compile cache for ${architecture}: it starts slower than a package built on that architecture.`);
}

/** Runs the program to fill its caches. Once it is installed, it usually can't write to its directory. */
async function fillCompileCache(folder) {
  // The user's environment is left out, because other Node.js flags would need another cache.
  const env = { PATH: process.env.PATH };
  const program = `${folder}/bin/tocsin`;
  execFileSync(program, ['--version'], { env });

  // The servers' cache has the code that ran during a start, and `standalone` starts all of them.
  const storage = mkdtempSync(join(tmpdir(), 'tocsin-package-'));
  const flags = [
    `--config.file=${folder}/examples/quickstart/alertmanager.yml`,
    `--storage.path=${storage}`,
    '--web.listen-address=127.0.0.1:0',
    '--evaluator.web.listen-address=127.0.0.1:0',
    '--log.level=error',
  ];
  const server = spawn(program, ['standalone', ...flags], { env, stdio: 'inherit', timeout: START_LIMIT_MS });
  const exited = once(server, 'exit');
  const isRunning = () => server.exitCode === null && server.signalCode === null;
  const isSaved = () => globSync('dist/cache/*/program-*', { cwd: folder }).length > 0;
  while (isRunning() && !isSaved()) await setTimeout(100);
  server.kill();
  await exited;
  rmSync(storage, { recursive: true });
  if (!isSaved()) fail('tocsin standalone did not save its code cache: see above.');

  // Node.js lets only the owner read these files.
  execFileSync('chmod', ['-R', 'a+rX', `${folder}/dist/cache`]);
}

/** The built program without what depends on this Node.js, and what belongs to it in every package. */
export function copyProgram(folder) {
  cpSync(`${root}dist`, `${folder}/dist`, { recursive: true, filter: (path) => !/\.map$|\/dist\/cache$/.test(path) });
  cpSync(`${root}examples`, `${folder}/examples`, { recursive: true });
  for (const name of ['rules.yml', 'rules_test.yml']) linkToWebsite(`${folder}/examples/monitoring/${name}`);
  copyFileSync(`${root}LICENSE`, `${folder}/LICENSE`);
  copyFileSync(`${root}NOTICE`, `${folder}/NOTICE`);
  writeFileSync(`${folder}/LICENSES.md`, licensesOfBundle());
}

/** Alerts name pages of the documentation by their paths in the repository. TOCSIN_DOCS_URL is where `npm run docs` is published. */
function linkToWebsite(file) {
  const url = process.env.TOCSIN_DOCS_URL?.replace(/\/$/, '');
  if (!url) return;
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, text.replace(/(?<=documentation: )(docs\/\S+)\.md/g, `${url}/$1.html`));
}

/** npm keeps the versions of package-lock.json, and chooses the native code for the architecture. */
async function installPackages(folder, architecture) {
  mkdirSync(folder, { recursive: true });
  const { name, version, overrides } = manifest;
  const dependencies = runtimeDependencies();
  // npm refuses other dependencies for another architecture than this machine's.
  const node = `node-linux-${architecture}`;
  const optionalDependencies = { [node]: manifest.optionalDependencies[node] };
  writeFileSync(
    `${folder}/package.json`,
    JSON.stringify({ name, version, dependencies, optionalDependencies, overrides }),
  );
  copyFileSync(`${root}package-lock.json`, `${folder}/package-lock.json`);
  const target = ['--os=linux', `--cpu=${architecture}`, '--libc=glibc'];
  const options = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--no-bin-links', '--loglevel=error'];
  const { code, output } = await run('npm', ['install', '--prefix', folder, ...target, ...options]);
  if (code !== 0) fail(`${output}npm install failed: see above.`);
  for (const file of ['package.json', 'package-lock.json', 'node_modules/.package-lock.json'])
    rmSync(join(folder, file));
}

function removeUnneeded(folder) {
  for (const path of readdirSync(folder, { recursive: true })) {
    if (NOT_NEEDED.test(basename(path))) rmSync(join(folder, path));
  }
}

/** Licences of the packages in the bundled program and web page, as Markdown. Packages with the same text share it. */
function licensesOfBundle() {
  const packages = JSON.parse(readFileSync(`${root}package-lock.json`, 'utf8')).packages;
  const namesByText = new Map();
  for (const [path, { version, license, dev, optional, link }] of Object.entries(packages)) {
    if (!path.startsWith('node_modules/') || dev || optional || link) continue;
    const text = licenseText(`${root}${path}`) ?? `${license} (the package contains no text)`;
    const name = `${path.replace(/^.*node_modules\//, '')} ${version}`;
    namesByText.set(text, [...(namesByText.get(text) ?? []), name]);
  }
  const sections = [...namesByText].map(([text, names]) => `## ${names.join(', ')}\n\n${text.trim()}\n`);
  const page = readFileSync(`${root}dist/ui/licenses.md`, 'utf8');
  return `# Licences of packages in the program\n\n${sections.join('\n')}\n# Web page\n\n${page}`;
}

function licenseText(folder) {
  const names = readdirSync(folder).filter((name) => /^(license|licence|copying|notice)/i.test(name));
  return names.length > 0 ? names.map((name) => readFileSync(`${folder}/${name}`, 'utf8')).join('\n') : null;
}
