// Starts the Redis that tests share, and kills the processes that they leave behind.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { findProgram } from './program-cache.mjs';

/**
 * Starts a Redis without persistence that is killed on exit. Returns its URL, or undefined if Redis isn't installed.
 */
export async function startRedis() {
  const program = findProgram('redis-server');
  if (program === undefined) return undefined;
  const directory = mkdtempSync(join(tmpdir(), 'tocsin-redis-'));
  const port = await freePort();
  const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no', '--dir', directory];
  const server = spawn(program, [...args, '--maxmemory-policy', 'noeviction'], { stdio: ['ignore', 'pipe', 'ignore'] });
  process.on('exit', () => {
    server.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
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
 * Kills every process that has this setting in its environment, because a killed test worker can't stop the servers and
 * browsers that it started. Does nothing on systems other than Linux.
 * @param {string} setting such as `TMPDIR=/tmp/tocsin-test-x1`
 */
export function killProcessesWith(setting) {
  const pids = existsSync('/proc') ? readdirSync('/proc').map(Number).filter(Number.isInteger) : [];
  for (const pid of pids) {
    try {
      if (readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(setting)) process.kill(pid, 'SIGKILL');
    } catch {
      // The process has exited, or it belongs to another user.
    }
  }
}
