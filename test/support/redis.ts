import { randomUUID } from 'node:crypto';
import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';
import { Redis } from 'ioredis';

/** The Redis and key prefix of an installation. */
export interface RedisEndpoint {
  readonly url: string;
  readonly prefix: string;
}

/** A Redis for one test: its own server, or a shared one with its own prefix. */
export interface TestRedis extends RedisEndpoint {
  /** The server, if it was started for this test. */
  readonly process: RunningProcess | null;
  stop(): Promise<void>;
}

/** Uses the server in TOCSIN_TEST_REDIS_URL with a unique prefix, or starts a server. */
export async function startRedis(): Promise<TestRedis> {
  const url = process.env['TOCSIN_TEST_REDIS_URL'];
  if (!url) return startOwnRedis();
  const prefix = uniquePrefix();
  return { url, prefix, process: null, stop: () => removeKeys(url, prefix) };
}

/** Starts a server for this test only, to measure or interrupt it. */
export async function startOwnRedis(flags: readonly string[] = ['--appendonly', 'no']): Promise<TestRedis> {
  const directory = new TempDirectory();
  const port = await freePort();
  const server = await startRedisProcess(port, directory, flags);
  return {
    url: `redis://127.0.0.1:${port}`,
    prefix: uniquePrefix(),
    process: server,
    async stop() {
      await server.stop();
      await directory.stop();
    },
  };
}

/** Starts `redis-server` with its data in a directory, and waits until it accepts connections. */
export async function startRedisProcess(
  port: number,
  directory: TempDirectory,
  flags: readonly string[],
): Promise<RunningProcess> {
  const server = await RunningProcess.spawn({
    command: 'redis-server',
    args: ['--bind', '127.0.0.1', '--port', `${port}`, '--dir', directory.path, '--save', '', ...flags],
  });
  await waitFor(
    () => `redis-server; it printed:\n${server.output}`,
    () => server.output.includes('Ready to accept connections'),
    { everyMs: 10 },
  );
  return server;
}

function uniquePrefix(): string {
  return `test-${randomUUID().slice(0, 8)}`;
}

async function removeKeys(url: string, prefix: string): Promise<void> {
  const redis = new Redis(url);
  try {
    for await (const keys of redis.scanStream({ match: `*${prefix}*`, count: 1000 })) {
      if (keys.length > 0) await redis.unlink(...(keys as string[]));
    }
  } finally {
    redis.disconnect();
  }
}
