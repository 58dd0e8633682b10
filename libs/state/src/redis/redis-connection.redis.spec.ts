import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { type Log, nullLog, describeError } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RedisDueQueue } from '../due-queue/redis-due-queue';
import { RedisServer } from '../testing/redis-server';
import { RedisConnection, type RedisConnectionOptions } from './redis-connection';
import { redisKeys } from './redis-keys';
import { checkRedisServer } from './redis-server';

const servers: RedisServer[] = [];
const connections: RedisConnection[] = [];

afterEach(async () => {
  for (const connection of connections.splice(0)) connection.close();
  for (const server of servers.splice(0).reverse()) await server.stop();
});

async function startServer(settings: string[] = []): Promise<RedisServer> {
  const server = await RedisServer.start(settings);
  servers.push(server);
  return server;
}

function connect(url: string, options: Partial<RedisConnectionOptions> = {}): RedisConnection {
  const connection = new RedisConnection({ url, log: nullLog, ...options });
  connections.push(connection);
  return connection;
}

const watch = (): { log: Log; lines: string[] } => {
  const lines: string[] = [];
  const say = (message: string): void => void lines.push(message);
  return { lines, log: { ...nullLog, error: say, info: say } };
};

describe('RedisConnection', () => {
  it.each(['redis', 'redis+cluster'])('names protected mode once, and not a password (%s://)', async (scheme) => {
    // A real server accepts every connection from this machine.
    const denial = '-DENIED Redis is running in protected mode because … no password is set for the default user.\r\n';
    let attempts = 0;
    const server = createServer((socket) => {
      attempts++;
      socket
        .on('error', () => undefined)
        .resume()
        .end(denial);
    }).listen(0, '127.0.0.1');
    const warn = vi.spyOn(console, 'warn');
    onTestFinished(() => {
      server.close();
      warn.mockRestore();
    });
    await once(server, 'listening');
    const error = vi.fn();
    connect(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, { log: { ...nullLog, error } });
    await vi.waitUntil(() => attempts > 3, 60_000);
    expect(error.mock.calls.filter((call) => JSON.stringify(call).includes('is in protected mode'))).toHaveLength(1);
    expect(warn).not.toHaveBeenCalled();
  });

  it('reports the commands that Redis rejects for lack of memory, on any connection', async () => {
    const connection = connect((await startServer(['maxmemory 1'])).url);
    const listener = vi.fn();
    connection.onOutOfMemory(listener);
    await expect(connection.commands.call('GET')).rejects.toThrow('wrong number');
    await expect(connection.commands.incr('n')).rejects.toThrow('OOM');
    await expect(connection.blocking(0).eval("redis.call('INCR', KEYS[1])", 1, 'n')).rejects.toThrow('OOM');
    expect(listener).toHaveBeenCalledTimes(2);
  });

  it('fails commands while Redis is unavailable, and logs the outage once', async () => {
    const server = await startServer();
    const { log, lines } = watch();
    const { commands } = connect(server.url, { log });
    await commands.ping();
    server.signal('SIGKILL');
    await expect.poll(() => commands.status).not.toBe('ready');
    await expect(commands.incr('n')).rejects.toThrow();
    await expect.poll(() => lines).toEqual(['Redis unavailable']);
    await server.restart();
    await expect.poll(() => commands.ping().catch(() => '')).toBe('PONG');
    expect(lines).toEqual(['Redis unavailable', 'Redis available again']);
    expect(await commands.get('n')).toBeNull();
  });

  it('logs an outage once for all connections', async () => {
    const server = await startServer();
    const { log, lines } = watch();
    const connection = connect(server.url, { log });
    const blocking = [connection.blocking(1_000), connection.blocking(1_000)];
    await connection.subscribe('channel', () => undefined);
    await Promise.all([connection.commands.ping(), ...blocking.map((client) => client.ping())]);
    server.signal('SIGKILL');
    await expect.poll(() => blocking.map(({ status }) => status)).not.toContain('ready');
    await new Promise((done) => setTimeout(done, 500));
    expect(lines).toEqual(['Redis unavailable']);
    await server.restart();
    await Promise.all(blocking.map((client) => client.ping()));
    await expect.poll(() => connection.commands.ping().catch(() => '')).toBe('PONG');
    await expect.poll(() => lines).toEqual(['Redis unavailable', 'Redis available again']);
  });

  it('fails commands without a response', async () => {
    const server = await startServer();
    const { commands } = connect(server.url, { commandTimeoutMs: 500 });
    await expect.poll(() => commands.ping().catch(() => '')).toBe('PONG');
    server.signal('SIGSTOP');
    await expect(commands.ping()).rejects.toThrow('timed out');
    server.signal('SIGCONT');
    await expect.poll(() => commands.ping().catch(() => '')).toBe('PONG');
  });

  it('connects to the successor of a hanging Redis', async () => {
    const [hanging, next] = [await startServer(), await startServer()];
    let master = hanging;
    const address = createServer((client) => {
      const upstream = createConnection(master.port, '127.0.0.1');
      client.pipe(upstream).pipe(client);
      for (const socket of [client, upstream]) socket.on('error', () => undefined);
      client.on('close', () => upstream.destroy());
    }).listen(0, '127.0.0.1');
    await once(address, 'listening');
    const connection = connect(`redis://127.0.0.1:${(address.address() as AddressInfo).port}`, {
      commandTimeoutMs: 500,
    });
    const { commands } = connection;
    const blocking = connection.blocking(100);
    await expect.poll(() => Promise.all([commands.ping(), blocking.ping()])).toEqual(['PONG', 'PONG']);
    hanging.signal('SIGSTOP');
    master = next;
    const waiting = blocking.blpop('list', 0.1);
    await expect.poll(() => commands.ping().catch(() => '')).toBe('PONG');
    expect(await waiting).toBeNull();
    address.close();
  });

  it('ends a subscription while Redis hangs', async () => {
    const server = await startServer();
    const connection = connect(server.url);
    const queue = new RedisDueQueue({
      queue: 'x',
      redis: connection,
      keys: redisKeys('hangs'),
      clock: new FakeClock(),
    });
    await queue.start();
    server.signal('SIGSTOP');
    await queue.stop();
  });

  it('does not repeat a command after losing the connection', async () => {
    const server = await startServer();
    let cutAtAnswer = false;
    const proxy = createServer((client) => {
      const upstream = createConnection(server.port, '127.0.0.1');
      client.pipe(upstream);
      upstream.on('data', (data) => {
        if (cutAtAnswer) client.destroy();
        else client.write(data);
        cutAtAnswer = false;
      });
      for (const socket of [client, upstream]) socket.on('error', () => undefined);
      client.on('close', () => upstream.destroy());
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const { commands } = connect(`redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    await commands.set('n', 0);
    cutAtAnswer = true;
    await expect(commands.incr('n')).rejects.toThrow();
    await expect.poll(() => commands.get('n').catch(() => null)).toBe('1');
    proxy.close();
  });

  it('keeps subscriptions after a restart of Redis', async () => {
    const server = await startServer();
    const connection = connect(server.url);
    const received: string[] = [];
    const other: string[] = [];
    const listener = (message: string): void => void received.push(message);
    await connection.subscribe('channel', listener);
    await connection.subscribe('channel', (message) => other.push(message));
    await connection.commands.publish('channel', 'one');
    await expect.poll(() => received).toEqual(['one']);
    server.signal('SIGKILL');
    await server.restart();
    await expect.poll(() => connection.commands.publish('channel', 'two').catch(() => 0)).toBe(1);
    await expect.poll(() => received.includes('two')).toBe(true);
    await connection.unsubscribe('channel', listener);
    const before = received.length;
    await connection.commands.publish('channel', 'three');
    await expect.poll(() => other.includes('three')).toBe(true);
    expect(received).toHaveLength(before);
  });

  it('subscribes again when that is allowed again', async () => {
    const server = await startServer();
    const admin = new Redis(server.url);
    const permit = (...rules: string[]) => admin.call('ACL', 'SETUSER', 'limited', ...rules);
    await permit('on', 'nopass', '+@all', '&*');
    const connection = connect(server.url.replace('//', '//limited:any@'));
    const received: string[] = [];
    await connection.subscribe('channel', (message) => received.push(message));
    // Redis now closes the connection that has subscribed.
    await permit('resetchannels');
    const refusals = async (): Promise<number> => ((await admin.call('ACL', 'LOG')) as unknown[]).length;
    await expect.poll(refusals).toBeGreaterThan(0);
    await permit('&*');
    await expect.poll(() => admin.publish('channel', 'x')).toBe(1);
    await expect.poll(() => received).toEqual(['x']);
    admin.disconnect();
  });

  it('closes all connections', async () => {
    const server = await startServer();
    const connection = connect(server.url, { name: 'mine' });
    connection.blocking(1_000);
    await connection.subscribe('channel', () => undefined);
    const admin = new Redis(server.url);
    const mine = async (): Promise<number> => String(await admin.client('LIST')).split(' name=mine ').length - 1;
    await expect.poll(mine).toBe(3);
    connection.close();
    await expect.poll(mine).toBe(0);
    admin.disconnect();
  });

  it('waits for Redis with a blocking connection', async () => {
    const server = await startServer();
    const blocking = connect(server.url).blocking(1_000);
    await blocking.ping();
    server.signal('SIGKILL');
    await expect.poll(() => blocking.status).not.toBe('ready');
    const answer = blocking.ping();
    await new Promise((done) => setTimeout(done, 500));
    await server.restart();
    expect(await answer).toBe('PONG');
  });

  it('reports commands that are not allowed, on all connections', async () => {
    const server = await startServer(['rename-command GET ""', 'rename-command XREAD ""']);
    const connection = connect(server.url);
    let reports = 0;
    connection.onForbidden(() => reports++);
    await connection.commands.set('x', 1);
    expect(reports).toBe(0);
    await expect(connection.commands.get('x')).rejects.toThrow('unknown command');
    expect(reports).toBe(1);
    await expect(connection.blocking(100).xread('STREAMS', 'x', 0)).rejects.toThrow('unknown command');
    expect(reports).toBe(2);
  });

  it.each([
    'WRONGPASS invalid username-password pair or user is disabled.',
    'NOAUTH Authentication required.',
    'ERR max number of clients reached',
    'ERR anything',
  ])('tries ever more slowly while the server responds "%s"', async (answer) => {
    let connections = 0;
    const server = createServer((client) => {
      connections++;
      client.on('error', () => undefined);
      client.on('data', (data) => {
        const commands = data.toString().match(/^\*\d+\r$/gm) ?? [];
        client.write(`-${answer}\r\n`.repeat(commands.length));
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const error = vi.fn();
    const { commands } = connect(`redis://127.0.0.1:${(server.address() as AddressInfo).port}`, {
      log: { ...nullLog, error },
    });
    await expect.poll(() => connections).toBeGreaterThan(2);
    await new Promise((done) => setTimeout(done, 500));
    // Without pauses it would be hundreds.
    expect(connections).toBeLessThan(20);
    expect(error.mock.calls).toEqual([['Redis unavailable', { err: answer }]]);
    await expect(commands.get('x')).rejects.toThrow();
    server.close();
  });

  it('fails writes on a read-only replica, and does not connect again for each', async () => {
    const server = await startServer(['replicaof 127.0.0.1 1']);
    const connection = connect(server.url);
    const write = () => connection.commands.set('x', 1).catch(describeError);
    for (let count = 0; count < 100; count++) expect(await write()).not.toBe('OK');
    await expect.poll(write).toMatch(/^READONLY/);
    const admin = new Redis(server.url);
    const [, connections] = /total_connections_received:(\d+)/.exec(await admin.info('stats')) ?? [];
    admin.disconnect();
    expect(Number(connections)).toBeLessThan(50);
  });
});

describe('checkRedisServer', () => {
  it.each([
    ['nothing is stored', ['maxmemory-policy noeviction'], [/does not persist/]],
    ['snapshots and eviction are enabled', ['save 60 1', 'maxmemory-policy allkeys-lru'], [/allkeys-lru/]],
    ['the configuration is safe', ['appendonly yes'], []],
    ['CONFIG is not allowed', ['rename-command CONFIG ""'], [/unknown whether it saves/]],
    ['INFO is not allowed', ['rename-command INFO ""'], [/settings are unknown.*INFO/]],
  ])('warns when %s', async (_, settings, wanted) => {
    const server = await startServer(settings);
    const warnings = await checkRedisServer(connect(server.url));
    expect(warnings).toHaveLength(wanted.length);
    wanted.forEach((pattern, index) => expect(warnings[index]).toMatch(pattern));
  });
});
