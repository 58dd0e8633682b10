// Finds, installs and starts the servers that tests need, and ends what they leave behind.
import { spawn } from 'node:child_process';
import { accessSync, constants, existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { root, run } from './process.mjs';

/** Names of programs that differ between distributions. */
const REDIS = ['redis-server', 'valkey-server'];
const ALERTMANAGER = ['prometheus-alertmanager', 'alertmanager'];
/** The first one opens a page with less than half the processor time. */
const CHROMIUM = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

/** `programs`: the names of each program. `package`: the Debian package. `files`: others that it installs.
 *  `preferred`: installed if possible, also if another name is there. `usedBy`: finds the test files that cannot run without it;
 *  others skip single tests themselves. */
const needed = [
  {
    what: 'Redis',
    package: 'redis-server',
    programs: [REDIS],
    usedBy: /\.redis\.spec\.ts|\b(start(Own)?Redis|RedisServer|SimulatedCluster|monitored-situations)\b/,
  },
  {
    what: 'Prometheus',
    package: 'prometheus',
    programs: [['prometheus'], ['promtool']],
    usedBy: /support\/prometheus'|^test\/processes[^]*'promtool'/,
  },
  {
    what: 'Alertmanager',
    package: 'prometheus-alertmanager',
    programs: [ALERTMANAGER, ['amtool']],
    usedBy: /support\/(alertmanager|amtool)'|^test\/processes[^]*'amtool'/,
  },
  {
    what: 'Pushgateway',
    package: 'prometheus-pushgateway',
    programs: [['prometheus-pushgateway']],
    usedBy: /support\/pushgateway'/,
  },
  {
    what: "Prometheus' client for Python",
    package: 'python3-prometheus-client',
    programs: [['python3']],
    files: ['/usr/lib/python3/dist-packages/prometheus_client/__init__.py'],
  },
  {
    what: 'VictoriaMetrics',
    package: 'victoria-metrics',
    programs: [['victoria-metrics']],
    usedBy: /\/victoria-metrics'/,
  },
  { what: 'Chromium', package: CHROMIUM[0], programs: [CHROMIUM], preferred: CHROMIUM[0], usedBy: /\/browser['/]/ },
  // Makes the empty system on which packages are installed.
  { what: 'debootstrap', package: 'debootstrap', programs: [['debootstrap']] },
  { what: 'ip', package: 'iproute2', programs: [['ip']] },
  // Runs one process of a cluster with a wrong clock.
  { what: 'faketime', package: 'faketime', programs: [['faketime']] },
];

/**
 * Finds the servers and starts a Redis. With `mayInstall`, it first installs missing ones from Debian's packages.
 * @returns {Promise<{ env: Record<string, string>, missing: string, leftOut: string[] }>} `env`: where tests find the servers.
 *   `missing`: says which are missing and how to get them; empty if none is. `leftOut`: the test files that need those.
 */
export async function provideServers(mayInstall) {
  const redisUrl = process.env.REDIS_URL;
  const wanted = needed.filter(({ what }) => what !== 'Redis' || !redisUrl);
  const toInstall = wanted.filter((server) => !isInstalled(server) || (server.preferred && !find([server.preferred])));
  if (toInstall.length > 0 && mayInstall && existsSync('/usr/bin/apt-get')) await install(toInstall);
  const absent = wanted.filter((server) => !isInstalled(server));

  const env = {};
  const redisServer = find(REDIS);
  if (redisUrl) env.TOCSIN_TEST_REDIS_URL = redisUrl;
  else if (redisServer) env.TOCSIN_TEST_REDIS_URL = await startRedis(redisServer);
  for (const [name, programs] of [
    ['TOCSIN_TEST_PROMETHEUS', ['prometheus']],
    ['TOCSIN_TEST_PROMTOOL', ['promtool']],
    ['TOCSIN_TEST_ALERTMANAGER', ALERTMANAGER],
    ['TOCSIN_TEST_AMTOOL', ['amtool']],
    ['TOCSIN_TEST_CHROMIUM', CHROMIUM],
  ]) {
    const path = find(programs);
    if (path) env[name] = path;
  }
  return absent.length > 0
    ? { env, missing: howToGet(absent), leftOut: usersOf(absent) }
    : { env, missing: '', leftOut: [] };
}

function howToGet(servers) {
  return `Missing on this machine: ${servers.map(({ what }) => what).join(', ')}.
On Debian, \`npm test -- --install\` installs them, or:
  sudo apt-get install --no-install-recommends ${servers.map((server) => server.package).join(' ')}`;
}

function usersOf(servers) {
  return globSync('{apps/*/src,libs/*/src,test}/**/*.spec.ts', { cwd: root }).filter((file) => {
    const pathAndText = `${file}\n${readFileSync(root + file, 'utf8')}`;
    return servers.some(({ usedBy }) => usedBy?.test(pathAndText));
  });
}

const isInstalled = ({ programs, files = [] }) =>
  programs.every((names) => find(names) !== null) && files.every((file) => existsSync(file));

function find(names) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/usr/local/bin'];
  for (const name of names) {
    const path = folders.map((folder) => join(folder, name)).find(isExecutable);
    if (path !== undefined) return path;
  }
  return null;
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

async function install(servers) {
  const names = servers.map((server) => server.package);
  console.log(`Installing ${names.join(', ')} (apt-get) …`);
  const asRoot = process.getuid?.() === 0 ? 'env' : 'sudo';
  const aptGet = (...args) => run(asRoot, ['DEBIAN_FRONTEND=noninteractive', 'apt-get', '-qq', ...args]);
  const updated = await aptGet('update');
  const installed = await aptGet('install', '-y', '--no-install-recommends', ...names);
  if (installed.code !== 0) console.log(`${updated.output}${installed.output}`.trimEnd());
}

/** Starts a Redis without persistence. It is killed when this process exits. */
async function startRedis(program) {
  const folder = mkdtempSync(join(tmpdir(), 'tocsin-redis-'));
  const port = await freePort();
  const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no', '--dir', folder];
  const server = spawn(program, [...args, '--maxmemory-policy', 'noeviction'], { stdio: ['ignore', 'pipe', 'ignore'] });
  process.on('exit', () => {
    server.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  });
  await new Promise((resolve, reject) => {
    createInterface(server.stdout).on('line', (line) => line.includes('Ready to accept connections') && resolve());
    server.on('error', reject).on('exit', () => reject(new Error(`${program} exited at its start on port ${port}`)));
  });
  return `redis://127.0.0.1:${port}`;
}

function freePort() {
  return new Promise((resolve, reject) => {
    const server = createServer().on('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

/**
 * Kills every process that was started with this in its environment: a worker that is killed cannot end the servers and browsers it
 * started. Works only on Linux; elsewhere it does nothing.
 * @param {string} setting such as `TMPDIR=/tmp/tocsin-test-x1`
 */
export function endProcessesWith(setting) {
  const pids = existsSync('/proc') ? readdirSync('/proc').map(Number).filter(Number.isInteger) : [];
  for (const pid of pids) {
    try {
      if (readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(setting)) process.kill(pid, 'SIGKILL');
    } catch {
      // It has ended, or belongs to somebody else.
    }
  }
}
