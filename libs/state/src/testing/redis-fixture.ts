import { randomBytes } from 'node:crypto';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest';
import { RedisConnection } from '../redis/redis-connection';
import { type RedisKeys, redisKeys } from '../redis/redis-keys';
import { RedisServer } from './redis-server';

/** A Redis for the tests of a file. Each test has its own keys. */
export interface RedisFixture {
  readonly url: string;
  /** Key prefix of this test. */
  readonly prefix: string;
  readonly keys: RedisKeys;
  /** For inspecting keys. */
  readonly admin: Redis;
  /** Opens a connection that is closed after the test. */
  connect(log?: Log): RedisConnection;
}

/**
 * Uses the server at TOCSIN_TEST_REDIS_URL or starts one. After each test, removes its keys and checks that its
 * connections are closed.
 */
export function useRedis(): RedisFixture {
  let server: RedisServer | null = null;
  let admin: Redis | null = null;
  let url = process.env['TOCSIN_TEST_REDIS_URL'] ?? '';
  let prefix = '';
  let opened: RedisConnection[] = [];

  beforeAll(async () => {
    if (url === '') {
      server = await RedisServer.start();
      url = server.url;
    }
    admin = new Redis(url);
  });

  beforeEach(() => {
    prefix = `test-${randomBytes(6).toString('hex')}`;
    opened = [];
  });

  afterEach(async () => {
    for (const connection of opened) connection.close();
    if (!admin) return;
    await expect.poll(() => namedClients(admin, prefix), { message: 'connections left open' }).toBe(0);
    await removeKeys(admin, prefix);
  });

  afterAll(async () => {
    admin?.disconnect();
    await server?.stop();
  });

  return {
    get url() {
      return url;
    },
    get prefix() {
      return prefix;
    },
    get keys() {
      return redisKeys(prefix);
    },
    get admin() {
      if (!admin) throw new Error('useRedis() is for use inside tests');
      return admin;
    },
    connect(log = nullLog) {
      // Redis can stall for longer than the default timeout on a busy machine.
      const connection = new RedisConnection({ url, name: prefix, log, commandTimeoutMs: 60_000 });
      opened.push(connection);
      return connection;
    },
  };
}

async function namedClients(admin: Redis | null, name: string): Promise<number> {
  const list = String(await admin?.client('LIST'));
  return list.split('\n').filter((line) => line.includes(` name=${name} `)).length;
}

async function removeKeys(admin: Redis, prefix: string): Promise<void> {
  for await (const keys of admin.scanStream({ match: `{${prefix}}:*`, count: 1_000 })) {
    if ((keys as string[]).length > 0) await admin.unlink(keys as string[]);
  }
}
