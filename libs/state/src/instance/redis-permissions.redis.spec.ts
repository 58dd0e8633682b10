import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, describe, expect, it } from 'vitest';
import { listAclRules } from '../redis/needed-commands';
import { RedisConnection } from '../redis/redis-connection';
import { useRedis } from '../testing/redis-fixture';
import { RedisPermissions } from './redis-permissions';

const redis = useRedis();
const clock = new FakeClock();
const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of cleanUps.splice(0)) end();
  await redis.admin.call('ACL', 'DELUSER', redis.prefix);
});

/** Changes the rules of this test's user. */
function permit(...rules: string[]): Promise<unknown> {
  return redis.admin.call('ACL', 'SETUSER', redis.prefix, 'on', 'nopass', ...rules);
}

function open(log: Log = nullLog, url = redis.url.replace('//', `//${redis.prefix}:any@`)): RedisPermissions {
  const connection = new RedisConnection({ url, log: nullLog });
  const permissions = new RedisPermissions({ redis: connection, prefix: redis.prefix, clock, log });
  cleanUps.push(() => {
    permissions.stop();
    connection.close();
  });
  return permissions;
}

describe('RedisPermissions', () => {
  it.each([
    ['the minimal rules', listAclRules],
    ['all but administrative commands', () => ['~*', '&*', '+@all', '-@admin', '-@dangerous']],
  ])('accepts %s, and leaves no key', async (_, rulesFor) => {
    await permit(...rulesFor(redis.prefix));
    const permissions = open();
    await permissions.check();
    expect(permissions.problem).toBeNull();
    expect(await redis.admin.keys(`*${redis.prefix}*`)).toEqual([]);
  });

  it('names each missing rule', async () => {
    const rules = listAclRules(redis.prefix);
    // A subscription that stays is no problem.
    for (const missing of rules.filter((rule) => rule !== '+unsubscribe')) {
      await permit('reset', 'on', 'nopass', ...rules.filter((rule) => rule !== missing));
      const permissions = open();
      await permissions.check();
      expect(permissions.problem).toContain(` Missing: ${missing}. `);
      expect(permissions.problem).toContain(rules.join(' '));
    }
    expect(await redis.admin.keys(`*${redis.prefix}*`)).toEqual([]);
  });

  it('says that a URL must name a cluster', async () => {
    const server = createServer((client) => {
      client.on('error', () => undefined);
      client.on('data', (data) => {
        const names = Array.from(data.toString().matchAll(/^\*\d+\r\n\$\d+\r\n(\w+)/gm), ([, name = '']) => name);
        client.write(
          names.map((name) => (/^(hello|client)$/i.test(name) ? '+OK\r\n' : '-MOVED 1 a:6379\r\n')).join(''),
        );
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const permissions = open(nullLog, `redis://127.0.0.1:${(server.address() as AddressInfo).port}`);
    await permissions.check();
    expect(permissions.problem).toContain('redis+cluster://');
    server.close();
  });

  it('follows changes, and logs a missing rule once a minute', async () => {
    const lines: string[] = [];
    const say = (message: string): void => void lines.push(message);
    await permit(...listAclRules(redis.prefix));
    const permissions = open({ ...nullLog, error: say, info: say });
    await permit('-xadd');
    await permissions.check();
    expect(permissions.problem).toContain('+xadd');
    const pass = async (seconds: number): Promise<void> => {
      for (let second = 0; second < seconds; second++) {
        await clock.advance(1_000);
        await redis.admin.ping();
      }
    };
    await pass(50);
    expect(lines).toEqual(['Redis rejects commands']);
    await pass(60);
    expect(lines).toHaveLength(2);
    await permit('+xadd');
    await expect.poll(() => pass(1).then(() => permissions.problem)).toBeNull();
    await expect.poll(() => pass(1).then(() => lines.at(-1))).toBe('Redis allows all needed commands again');
  });
});
