// Lists the programs that tests need, and downloads the missing ones into a cache inside the checkout (ADR 33).
import { existsSync, globSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter } from 'node:path';
import { downloadDebianPackages } from './debian-packages.mjs';
import { root, run } from './process.mjs';
import {
  BIN,
  CACHE,
  findProgram,
  hasPackageFile,
  listPrograms,
  PINNED,
  UNPACKED,
  writeWrapper,
} from './program-cache.mjs';
import { findVersion, linkCommand } from './program-versions.mjs';
import { showProgress } from './progress.mjs';

/** The Chromium commands in order of preference. The headless shell needs less than half the CPU time. */
const CHROMIUM = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

const usesPeer = (helper, command) => new RegExp(`support/${helper}'|^test/processes[^]*'${command}'`);

/**
 * @typedef {object} Program
 * @property {string} name
 * @property {string[]} packages Debian's packages. apt adds the dependencies that the system lacks.
 * @property {string[]} commands The commands that tests run from the PATH.
 * @property {string} [version] The major and minor version whose behavior the tests expect. Other versions count as
 *   missing. By default, any version will do.
 * @property {() => boolean} [isPresent] By default, a program is present if all its commands are.
 * @property {() => boolean} [isWorthDownloading] True if the packages are much faster than a program that is present.
 * @property {RegExp} usedBy Detects the test files that need the program. It is matched against `PATH\nCONTENT`.
 * @property {boolean} [isForLongTests] True if no quick test uses it.
 */

/** @type {Program} */
const REDIS = {
  name: 'Redis',
  packages: ['redis-server', 'redis-tools'],
  commands: ['redis-server', 'redis-cli'],
  usedBy: /\.redis\.spec\.ts|\b(start(Own)?Redis|RedisServer|SimulatedCluster|monitored-situations|surroundings')/,
};

/** @type {Program[]} */
export const PROGRAMS = [
  REDIS,
  {
    name: 'OpenSSL',
    packages: ['openssl'],
    commands: ['openssl'],
    usedBy: /\/(certificates|echo-server|echoed-canaries|fake-services)'/,
  },
  {
    name: 'Prometheus',
    packages: ['prometheus'],
    commands: ['prometheus', 'promtool'],
    version: '2.42',
    usedBy: usesPeer('(prometheus|team|documentation/surroundings)', 'promtool'),
  },
  {
    name: 'Alertmanager',
    packages: ['prometheus-alertmanager'],
    commands: ['prometheus-alertmanager', 'amtool'],
    version: '0.25',
    usedBy: usesPeer('(alertmanager|amtool|team)', '(amtool|prometheus-alertmanager)'),
  },
  {
    name: 'Pushgateway',
    packages: ['prometheus-pushgateway'],
    commands: ['prometheus-pushgateway'],
    usedBy: /support\/pushgateway'/,
  },
  {
    name: "Prometheus' client for Python",
    packages: ['python3-prometheus-client'],
    commands: ['python3'],
    isPresent: () => hasCommand('python3') && hasPackageFile('usr/lib/python3/dist-packages/prometheus_client'),
    usedBy: /\bPYTHON_ENV\b/,
  },
  {
    name: 'Chromium',
    packages: ['chromium-headless-shell', 'chromium-common', 'fonts-dejavu-core'],
    commands: ['chromium-headless-shell'],
    isPresent: () => CHROMIUM.some(hasCommand),
    isWorthDownloading: () => isDebian() && !hasCommand('chromium-headless-shell'),
    usedBy: /^test\/processes\/(browser\/|[^]*\/browser\/browser')/,
  },
  {
    name: 'VictoriaMetrics',
    packages: ['victoria-metrics'],
    commands: ['victoria-metrics', 'vmagent', 'vmalert'],
    usedBy: /^test\/processes[^]*(victoria-metrics'|'vmagent'|command: 'vmalert'|vmagent: )/,
    isForLongTests: true,
  },
  {
    name: 'nginx',
    packages: ['nginx'],
    commands: ['nginx'],
    usedBy: /^test\/processes[^]*command: 'nginx'/,
    isForLongTests: true,
  },
  {
    name: 'libfaketime',
    packages: ['libfaketime'],
    commands: [],
    isPresent: () => hasPackageFile('usr/{lib,lib64,lib/*}/faketime/libfaketime.so.1'),
    usedBy: /support\/fake-time'/,
    isForLongTests: true,
  },
  {
    name: 'curl',
    packages: ['curl'],
    commands: ['curl'],
    usedBy: /^test\/processes\/system\/(cli|documented-commands|metrics-examples|webhook-guide)\./,
    isForLongTests: true,
  },
  {
    name: 'jq',
    packages: ['jq'],
    commands: ['jq'],
    usedBy: /^test\/processes\/system\/(documented-commands|webhook-guide)\./,
    isForLongTests: true,
  },
];

/**
 * Downloads the programs that a run needs and that are neither on the PATH nor in the cache.
 *
 * @param {{ filters: string[], hasLongTests: boolean }} testRun `filters` are parts of paths. Without any, all files run.
 * @returns {Promise<{ env: Record<string, string | undefined>, advice: string, leftOut: string[] }>} `env` lets tests find the
 *   programs. `advice` says how to install those that are still missing, and is empty if there are none. `leftOut` lists
 *   the test files that need a missing program.
 */
export async function providePrograms(testRun) {
  useValkeyAsRedis();
  const wanted = selectPrograms(testRun).filter((program) => isMissing(program) || program.isWorthDownloading?.());
  const downloadable = wanted.filter((program) => !hasDownloadedOtherVersion(program));
  if (downloadable.length > 0 && hasCommand('apt-get')) await downloadDebianPackages(downloadable);
  if (isMissing(REDIS) && hasCommand('micromamba')) await downloadRedisFromCondaForge();

  if (!acceptsAnyVersion()) pinVersions(PROGRAMS, PINNED);
  const env = {
    // The downloads come last, so that the machine's own programs win unless they have the wrong version.
    PATH: [...(acceptsAnyVersion() ? [] : [PINNED]), process.env.PATH, BIN].join(delimiter),
    TOCSIN_TEST_UNPACKED: UNPACKED,
    TOCSIN_TEST_CHROMIUM: CHROMIUM.map(findProgram).find(Boolean),
  };
  const missing = wanted.filter(isMissing);
  if (missing.length === 0) return { env, advice: '', leftOut: [] };
  return { env, advice: describeMissing(missing), leftOut: listTestFiles(missing) };
}

/** Returns the programs of the quick tests, and those of the long tests that the run includes. */
export function selectPrograms({ filters, hasLongTests }) {
  const isInRun = (file) => filters.length === 0 || filters.some((filter) => file.includes(filter));
  return PROGRAMS.filter((program) => {
    if (!program.isForLongTests) return true;
    return hasLongTests && listTestFiles([program]).some(isInRun);
  });
}

/** Returns the test files that need any of the programs, as paths relative to the checkout. */
export function listTestFiles(programs) {
  return globSync('{apps/*/src,libs/*/src,test}/**/*.spec.ts', { cwd: root }).filter((file) => {
    const pathAndText = `${file}\n${readFileSync(root + file, 'utf8')}`;
    return programs.some(({ usedBy }) => usedBy.test(pathAndText));
  });
}

/** Links the commands of each program that has a `version` into the directory, if that version is available. */
export function pinVersions(programs, directory) {
  for (const { commands, version } of programs) {
    if (version === undefined) continue;
    for (const command of commands) linkCommand(directory, command, findVersion(listPrograms(command), version));
  }
}

function acceptsAnyVersion() {
  return process.env.TOCSIN_TEST_ANY_VERSION === '1';
}

/** Returns whether downloading this missing program again would be futile, because apt has another version of it. */
function hasDownloadedOtherVersion({ commands, version }) {
  return version !== undefined && commands.every((command) => existsSync(`${BIN}/${command}`));
}

function isDebian() {
  return existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'));
}

function hasCommand(name) {
  return findProgram(name) !== undefined;
}

function isMissing({ commands, version, isPresent = () => commands.every(hasCommand) }) {
  if (version === undefined || acceptsAnyVersion()) return !isPresent();
  return commands.some((command) => findVersion(listPrograms(command), version) === undefined);
}

/** Some distributions have Valkey instead of Redis. Tests start it under Redis' names. */
function useValkeyAsRedis() {
  for (const command of REDIS.commands) {
    const valkey = findProgram(command.replace('redis', 'valkey'));
    if (valkey !== undefined && !hasCommand(command)) writeWrapper(command, valkey);
  }
}

async function downloadRedisFromCondaForge() {
  const done = showProgress('Downloading Redis from conda-forge');
  const prefix = `${CACHE}conda/redis`;
  const args = ['create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', 'redis-server'];
  // micromamba writes to the home directory, so it gets its own, with the user's settings.
  const env = {
    CONDARC: [`${homedir()}/.mambarc`, `${homedir()}/.condarc`].find((path) => existsSync(path)),
    ...process.env,
    HOME: `${CACHE}conda`,
    MAMBA_ROOT_PREFIX: `${CACHE}conda`,
  };
  const { code, output } = await run('micromamba', args, { env });
  done(code === 0 ? 'Downloaded Redis' : 'Could not download Redis');
  if (code !== 0) console.log(output.trimEnd());

  for (const command of REDIS.commands) {
    const program = `${prefix}/bin/${command}`;
    if (code === 0 && existsSync(program)) writeWrapper(command, program);
  }
}

function describeMissing(programs) {
  const lines = programs.map(({ name, version, commands, packages }) => {
    const onPath = commands.length === 0 ? '' : `${commands.join(', ')} on the PATH; `;
    return `  ${version === undefined ? name : `${name} ${version}`} (${onPath}Debian's package is ${packages[0]})`;
  });
  const advice = [
    "Install them with your system's package manager, or run the tests on Debian 12, where they are downloaded.",
  ];
  if (programs.includes(REDIS)) advice.push('With micromamba on the PATH, Redis is downloaded on any system.');
  return ['Tests need these programs, which could not be downloaded:', ...lines, ...advice].join('\n');
}
