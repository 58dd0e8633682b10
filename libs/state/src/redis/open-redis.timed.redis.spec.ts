import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createConnection, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { freePort } from '@tocsin/common/testing/free-port';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import { NO_TLS_CONFIG, type TlsFiles } from '@tocsin/http/client/http-config';
import { TlsOptions } from '@tocsin/http/client/tls-options';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RedisDueQueue } from '../due-queue/redis-due-queue';
import { openBackend } from '../instance/backend';
import { RedisPermissions } from '../instance/redis-permissions';
import { RedisServer } from '../testing/redis-server';
import { listAclRules, CLUSTER_RULES } from './needed-commands';
import { reconnectDelayMs } from './open-redis';
import { RedisConnection, type RedisConnectionOptions } from './redis-connection';
import { redisKeys } from './redis-keys';

const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function startServer(settings: string[] = [], flags: string[] = []): Promise<RedisServer> {
  const server = await RedisServer.start(settings, flags);
  cleanUps.push(() => server.stop());
  return server;
}

function connect(url: string, options: Partial<RedisConnectionOptions> = {}): RedisConnection {
  const connection = new RedisConnection({ url, log: nullLog, ...options });
  cleanUps.push(() => connection.close());
  return connection;
}

/** Returns the port. */
async function listen(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  cleanUps.push(() => server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

function createAuthority(): TestAuthority {
  const authority = new TestAuthority();
  cleanUps.push(() => authority.remove());
  return authority;
}

/** Settings of a server whose certificate is for these names. */
function tlsSettings(authority: TestAuthority, port: number, altNames: string): string[] {
  const { certFile, keyFile } = authority.issue('redis', altNames);
  const files = [`tls-cert-file ${certFile}`, `tls-key-file ${keyFile}`, `tls-ca-cert-file ${authority.caFile}`];
  return [`tls-port ${port}`, ...files];
}

function certificates(files: Partial<TlsFiles> & { serverName?: string }): { tls: TlsOptions } {
  return { tls: new TlsOptions({ ...NO_TLS_CONFIG, ...files }) };
}

const pings = ({ commands }: RedisConnection) => commands.ping().catch(() => '');

describe('a connection with TLS', () => {
  it('needs a trusted server', async () => {
    const authority = createAuthority();
    const port = await freePort();
    await startServer([...tlsSettings(authority, port, 'IP:127.0.0.1'), 'tls-auth-clients no']);
    const url = `rediss://127.0.0.1:${port}`;
    expect(await connect(url, certificates({ caFile: authority.caFile })).commands.ping()).toBe('PONG');
    const error = vi.fn();
    await expect(connect(url, { log: { ...nullLog, error } }).commands.ping()).rejects.toThrow();
    expect(error).toHaveBeenCalledWith('Redis unavailable', { err: expect.stringMatching(/certificate/) });
  });

  it('checks the certificate against the configured server name only', async () => {
    const authority = createAuthority();
    const port = await freePort();
    await startServer([...tlsSettings(authority, port, 'DNS:redis.example,DNS:localhost'), 'tls-auth-clients no']);
    const named = (serverName: string) => certificates({ caFile: authority.caFile, serverName });
    expect(await pings(connect(`rediss://127.0.0.1:${port}`, named('redis.example')))).toBe('PONG');
    expect(await pings(connect(`rediss://localhost:${port}`, named('other.example')))).toBe('');
  });

  it('sends a client certificate, and uses a renewed one', async () => {
    const [authority, stranger] = [createAuthority(), createAuthority()];
    const port = await freePort();
    await startServer(tlsSettings(authority, port, 'IP:127.0.0.1'));
    const { certFile, keyFile } = stranger.issue('client', 'DNS:client');
    const files = { caFile: authority.caFile, certFile, keyFile };
    const connection = connect(`rediss://127.0.0.1:${port}`, certificates(files));
    await expect(connection.commands.ping()).rejects.toThrow();
    const renewed = authority.issue('client', 'DNS:client');
    copyFileSync(renewed.certFile, certFile);
    copyFileSync(renewed.keyFile, keyFile);
    await expect.poll(() => pings(connection)).toBe('PONG');
  });

  it('names the host for a router that chooses the server by it', async () => {
    const server = await startServer();
    const authority = createAuthority();
    const { cert, key } = authority.issue('redis', 'DNS:localhost');
    const router = createTlsServer({ cert, key }, (client) => {
      client.on('error', () => undefined);
      if (client.servername !== 'localhost') return client.destroy();
      const upstream = createConnection(server.port, '127.0.0.1').on('error', () => undefined);
      return client.pipe(upstream).pipe(client);
    });
    const connection = connect(
      `rediss://localhost:${await listen(router)}`,
      certificates({ caFile: authority.caFile }),
    );
    expect(await connection.commands.ping()).toBe('PONG');
  });
});

describe('a connection with a password file', () => {
  it('uses a rotated password, even in the copies that BullMQ makes', async () => {
    const server = await startServer(['requirepass old']);
    const passwordFile = join(testDirectory(), 'password');
    writeFileSync(passwordFile, 'old\n');
    const { commands } = connect(server.url, { credentials: { passwordFile } });
    await commands.config('SET', 'requirepass', 'new');
    writeFileSync(passwordFile, 'new\n');
    const copy = (commands as Redis).duplicate();
    cleanUps.push(() => copy.disconnect());
    expect(await copy.ping()).toBe('PONG');
  });
});

describe('a connection to the master of a sentinel', () => {
  it('uses separate credentials for the sentinel', async () => {
    const master = await startServer(['requirepass data']);
    const users = ['user default off', 'user watcher on >other allchannels +@all'];
    const monitor = [`sentinel monitor main 127.0.0.1 ${master.port} 1`, 'sentinel auth-pass main data'];
    const sentinel = await startServer([...monitor, ...users], ['--sentinel']);
    const credentials = { sentinelUsername: 'watcher', sentinelPassword: 'other' };
    expect(await pings(connect(`redis+sentinel://:data@127.0.0.1:${sentinel.port}/main`, { credentials }))).toBe(
      'PONG',
    );
  });

  it.each([
    ['the same password', ['requirepass "s3cret word"']],
    ['no password', []],
  ])('works if the sentinel has %s', async (_, settings) => {
    const master = await startServer(['requirepass "s3cret word"']);
    const sentinel = await startServer(
      [`sentinel monitor main 127.0.0.1 ${master.port} 1`, 'sentinel auth-pass main "s3cret word"', ...settings],
      ['--sentinel'],
    );
    const { commands } = connect(`redis+sentinel://:s3cret%20word@127.0.0.1:${sentinel.port}/main/2`);
    await commands.set('x', 'there');
    const admin = new Redis({ port: master.port, password: 's3cret word', db: 2 });
    expect(await admin.get('x')).toBe('there');
    admin.disconnect();
  });

  it('is made through the next sentinel if one hangs', async () => {
    const master = await startServer();
    const sentinel = await startServer([`sentinel monitor main 127.0.0.1 ${master.port} 1`], ['--sentinel']);
    const hanging = await listen(createServer((client) => client.on('error', () => undefined).resume()));
    const connection = connect(`redis+sentinel://127.0.0.1:${hanging},127.0.0.1:${sentinel.port}/main`);
    await expect.poll(() => pings(connection)).toBe('PONG');
  });
});

describe('a connection to a Redis Cluster', () => {
  const startNode = async (slots: [first: number, last: number], settings: string[] = []) => {
    const server = await startServer(['cluster-enabled yes', 'cluster-announce-ip 127.0.0.1', ...settings]);
    const admin = new Redis(server.url, { enableReadyCheck: false });
    cleanUps.push(() => admin.disconnect());
    await admin.call('CLUSTER', 'ADDSLOTSRANGE', ...slots);
    const isReady = () =>
      expect.poll(async () => String(await admin.call('CLUSTER', 'INFO'))).toContain('cluster_state:ok');
    return { server, admin, isReady };
  };

  /** With one node. */
  const startCluster = async (settings: string[] = []): Promise<RedisServer> => {
    const { server, isReady } = await startNode([0, 16_383], settings);
    await isReady();
    return server;
  };

  it('runs a due queue', async () => {
    const server = await startCluster();
    const redis = connect(`redis+cluster://127.0.0.1:${server.port}`);
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis, keys: redisKeys(), clock });
    const woken: string[] = [];
    queue.onArmed((partition) => woken.push(partition));
    await queue.start();
    await queue.arm(['a', 'b'].map((partition) => ({ partition, id: 'x', dueMs: clock.nowMs(), mode: 'keep' })));
    const { claims } = await queue.claim(
      ['a', 'b'].map((partition) => ({ partition, max: 1 })),
      1_000,
    );
    expect(claims).toHaveLength(2);
    await expect.poll(() => woken.sort()).toEqual(['a', 'b']);
    const completions = claims.map((claim) => ({ claim, unchanged: null, changed: 0 }));
    expect(await queue.complete(completions)).toEqual(['done', 'done']);
  });

  it('needs only the documented permissions', async () => {
    const rules = [...listAclRules('test'), ...CLUSTER_RULES].join(' ');
    const server = await startCluster([`user limited on nopass ${rules}`]);
    const connection = connect(`redis+cluster://limited:any@127.0.0.1:${server.port}`);
    const received: string[] = [];
    await connection.subscribe('{test}:channel', (message) => received.push(message));
    await connection.commands.publish('{test}:channel', 'x');
    await expect.poll(() => received).toEqual(['x']);
    expect(await connection.blocking(10).get('{test}:x')).toBeNull();
  });

  it('names INFO if it is missing', async () => {
    const server = await startCluster(['rename-command INFO ""']);
    const redis = connect(`redis+cluster://127.0.0.1:${server.port}`);
    const permissions = new RedisPermissions({ redis, prefix: 'test', clock: new FakeClock(), log: nullLog });
    await permissions.check();
    expect(permissions.problem).toContain('Missing: +info. ');
    permissions.stop();
  });

  it('fails commands while the cluster is unavailable', async () => {
    const { commands } = connect(`redis+cluster://127.0.0.1:${await freePort()}`, { commandTimeoutMs: 500 });
    await expect(commands.get('x')).rejects.toThrow('timed out');
  });

  it.each([
    ['nothing listens', freePort, /ECONNREFUSED/],
    ['the password is missing', async () => (await startServer(['requirepass x'])).port, /^NOAUTH/],
  ])('reports that %s', async (_, start, reason) => {
    const error = vi.fn();
    connect(`redis+cluster://127.0.0.1:${await start()}`, { log: { ...nullLog, error } });
    await expect.poll(() => error.mock.lastCall).toEqual(['Redis unavailable', { err: expect.stringMatching(reason) }]);
  });

  it('works if one host of the URL does not exist', async () => {
    const server = await startCluster();
    const connection = connect(`redis+cluster://missing.invalid,127.0.0.1:${server.port}`);
    await expect.poll(() => pings(connection)).toBe('PONG');
  });

  it('accepts a certificate for the host of the URL if the cluster lists its nodes by address', async () => {
    const authority = createAuthority();
    const port = await freePort();
    const tls = tlsSettings(authority, port, 'DNS:localhost');
    await startCluster([...tls, 'tls-cluster yes', 'tls-auth-clients no']);
    const connection = connect(`rediss+cluster://localhost:${port}`, certificates({ caFile: authority.caFile }));
    await expect.poll(() => pings(connection)).toBe('PONG');
    const received: string[] = [];
    await connection.subscribe('channel', (message) => received.push(message));
    await connection.commands.publish('channel', 'x');
    await expect.poll(() => received).toEqual(['x']);
  });

  it('reads time and settings of the node that has the data', async () => {
    const [first, second] = [await startNode([0, 8_191]), await startNode([8_192, 16_383])];
    await first.admin.call('CLUSTER', 'MEET', '127.0.0.1', second.server.port);
    for (const { isReady } of [first, second]) await isReady();
    const redisUrl = `redis+cluster://127.0.0.1:${first.server.port}`;
    const options = { redisUrl, redisPrefix: 'test', storagePath: '', clock: machineClock, log: nullLog };
    // Valkey counts its own `CONFIG GET` commands from its start.
    for (const { admin } of [first, second]) await admin.config('RESETSTAT');
    for (let starts = 0; starts < 5; starts++) await (await openBackend(options)).close();
    const slot = Number(await first.admin.call('CLUSTER', 'KEYSLOT', '{test}'));
    const [data, other] = slot <= 8_191 ? [first, second] : [second, first];
    expect(await data.admin.info('commandstats')).toMatch(/_time.*_config\|get|_config\|get.*_time/s);
    expect(await other.admin.info('commandstats')).not.toMatch(/cmdstat_(time|config\|get)/);
  });
});

describe('reconnectDelayMs', () => {
  it('grows to two seconds', () => {
    expect([1, 2, 3, 6, 7, 50].map(reconnectDelayMs)).toEqual([50, 100, 200, 1_600, 2_000, 2_000]);
  });
});
