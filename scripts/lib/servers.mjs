// Finds, installs and starts the servers that tests need, and ends what they leave behind.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { root, run } from './process.mjs';

const ALERTMANAGER = 'prometheus-alertmanager';
/** Names of programs that differ between distributions. */
const REDIS = ['redis-server', 'valkey-server'];
/** The first one opens a page with less than half the processor time. */
const CHROMIUM = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

const USES_REDIS = /\.redis\.spec\.ts|\b(start(Own)?Redis|RedisServer|SimulatedCluster|monitored-situations)\b/;
const uses = (helper, program) => new RegExp(`support/${helper}'|^test/processes[^]*'${program}'`);

/** Debian's packages. `has`: shows that one is there; by default a program of its name. `usedBy`: matches path or text of the test
 *  files that cannot run without it. Tests of the others skip themselves. */
const needed = [
  { name: REDIS[0], has: () => process.env.REDIS_URL || find(REDIS), usedBy: USES_REDIS },
  { name: 'prometheus', has: () => findAll('prometheus', 'promtool'), usedBy: uses('prometheus', 'promtool') },
  { name: ALERTMANAGER, has: () => findAll(ALERTMANAGER, 'amtool'), usedBy: uses('(alertmanager|amtool)', 'amtool') },
  { name: 'prometheus-pushgateway', usedBy: /support\/pushgateway'/ },
  { name: 'python3-prometheus-client', has: () => existsSync('/usr/lib/python3/dist-packages/prometheus_client') },
  { name: 'victoria-metrics', usedBy: /\/victoria-metrics'/ },
  { name: CHROMIUM[0], has: () => find(CHROMIUM), usedBy: /\/browser['/]/ },
  // Makes the empty system on which packages are installed.
  { name: 'debootstrap' },
  { name: 'iproute2', has: () => find(['ip']) },
  // Runs one process of a cluster with a wrong clock.
  { name: 'faketime' },
];

/**
 * Finds the servers and starts a Redis. With `mayInstall`, it first installs missing ones from Debian's packages.
 * @returns {Promise<{ env: Record<string, string>, missing: string, leftOut: string[] }>} `env`: where tests find the servers.
 *   `missing`: says which are missing and how to get them; empty if none is. `leftOut`: the test files that need those.
 */
export async function provideServers(mayInstall) {
  const isMissing = ({ name, has = () => find([name]) }) => !has();
  // The fastest Chromium is worth installing beside another one.
  const wanted = needed.filter((server) => isMissing(server.name === CHROMIUM[0] ? { name: server.name } : server));
  if (wanted.length > 0 && mayInstall && existsSync('/usr/bin/apt-get')) await install(wanted.map(({ name }) => name));
  const absent = needed.filter(isMissing);

  const redisUrl = process.env.REDIS_URL || (find(REDIS) && (await startRedis(find(REDIS))));
  const env = { TOCSIN_TEST_REDIS_URL: redisUrl, TOCSIN_TEST_CHROMIUM: find(CHROMIUM) };
  if (absent.length === 0) return { env, missing: '', leftOut: [] };
  const missing = `Tests need packages that this machine does not have. On Debian, run \`npm test -- --install\`, or:
  sudo apt-get install --no-install-recommends ${absent.map(({ name }) => name).join(' ')}`;
  return { env, missing, leftOut: usersOf(absent) };
}

function usersOf(servers) {
  return globSync('{apps/*/src,libs/*/src,test}/**/*.spec.ts', { cwd: root }).filter((file) => {
    const pathAndText = `${file}\n${readFileSync(root + file, 'utf8')}`;
    return servers.some(({ usedBy }) => usedBy?.test(pathAndText));
  });
}

const findAll = (...names) => names.every((name) => find([name]));

/** The path of the first of these programs that is there. */
function find(names) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/usr/local/bin'];
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find((path) => existsSync(path));
}

async function install(names) {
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

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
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
