import { chunk } from '@tocsin/common/collections';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';
import { describeError } from '@tocsin/common/log/log';
import { sleep } from '@tocsin/common/time/clock';
import type { RedisBackend } from '../instance/backend';
import { INSTANCE_TTL_MS } from '../instance/instance-registry';
import { createLuaCommand, runLua } from '../redis/lua-command.loader';
import scanKeysLua from './commands/scanKeys-1.lua';

const scanKeys = createLuaCommand('scanKeys-1', scanKeysLua);

const POLL_INTERVAL_MS = 200;

/**
 * Throws if a notifier or evaluator is running. If one was killed a moment ago, this waits until its heartbeat has
 * expired.
 */
export async function rejectRunningInstances(backend: RedisBackend): Promise<void> {
  const first = await readHeartbeats(backend);
  for (let live = first; live.size > 0;) {
    await sleep(backend.clock, POLL_INTERVAL_MS);
    live = await readHeartbeats(backend);
    if ([...live].every(([name, heartbeat]) => first.get(name) === heartbeat)) continue;
    const names = [...live.keys()].join(', ');
    throw new AppError(STORAGE_IN_USE, `Tocsin is running on this Redis (${names}); stop all instances first`);
  }
}

/** Returns the last heartbeat of each live instance, keyed by a description such as `notifier NAME at host:9093`. */
async function readHeartbeats({ redis, keys, clock }: RedisBackend): Promise<Map<string, string>> {
  const heartbeats = new Map<string, string>();
  const nowMs = clock.nowMs();
  for (const app of ['notifier', 'evaluator']) {
    const fromMs = nowMs - INSTANCE_TTL_MS;
    const toMs = nowMs + INSTANCE_TTL_MS;
    const reply = await redis.commands.zrangebyscore(keys.instances(app), fromMs, toMs, 'WITHSCORES');
    for (const [member = '', heartbeat = ''] of chunk(reply, 2)) {
      const [name, address] = member.split(' ');
      heartbeats.set(`${app} ${name} at ${address}`, heartbeat);
    }
  }
  return heartbeats;
}

/**
 * Returns all keys of an installation. It needs permission for `SCAN`, which Tocsin doesn't otherwise use. Throws an
 * `AppError` if the scan fails.
 */
export async function listKeys({ redis, keys }: RedisBackend): Promise<string[]> {
  // The key of a table with an empty name is the prefix that all keys share.
  const pattern = `${keys.rows('').replace(/[\\*?[\]]/g, '\\$&')}*`;
  const found = new Set<string>();
  try {
    for (let cursor = '0'; ;) {
      const [next, part] = (await runLua(redis.commands, scanKeys, [keys.epoch()], [cursor, pattern])) as [
        string,
        string[],
      ];
      for (const key of part) found.add(key);
      if (next === '0') return [...found];
      cursor = next;
    }
  } catch (error) {
    throw new AppError(
      'redis_unusable',
      `cannot list the keys in Redis, which needs the permission +scan: ${describeError(error)}`,
    );
  }
}
