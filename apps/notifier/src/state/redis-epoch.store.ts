import { randomUUID } from 'node:crypto';
import { luaCommand, type RedisClient, runLuaUnguarded } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import publishEpochLua from './commands/publishEpoch-1.lua';
import takeEpochLua from './commands/takeEpoch-2.lua';
import { type RedisCheck, restoringEpoch } from './state-phase';

const takeEpoch = luaCommand('takeEpoch-2', takeEpochLua);
const publishEpoch = luaCommand('publishEpoch-1', publishEpochLua);

/** The right to restore expires after this time, ms, unless renewed. */
const RESTORE_TTL_MS = 10_000;

/** The check counter of a notifier expires after this time, s. An outage must be shorter to recognise lost data by it. */
const CHECKS_KEPT_S = 7 * 86_400;

/** The key that identifies the data of an installation. Redis without it has no data; the notifier that sets it restores them. */
export class RedisEpoch {
  constructor(
    private readonly redis: RedisClient,
    private readonly keys: RedisKeys,
    private readonly instance: string,
    private readonly unusableBecause: () => string | null,
  ) {
    this.restoring = restoringEpoch(instance);
  }

  /** The epoch while this notifier restores. */
  readonly restoring: string;

  /**
   * Throws if Redis does not answer, does not accept writes, refuses commands, or has not reported its time yet. Without that time, a
   * notifier whose clock is fast would claim work that is not due.
   */
  async check(): Promise<RedisCheck> {
    const problem = this.unusableBecause();
    if (problem !== null) throw new Error(problem);
    const checksKey = this.keys.checks(this.instance);
    const [[epoch, position], checks] = await Promise.all([
      this.redis.mget(this.keys.epoch(), this.keys.alertPosition()),
      this.redis.incr(checksKey),
      this.redis.expire(checksKey, CHECKS_KEPT_S),
    ]);
    return { epoch: epoch ?? '', position: Number(position ?? 0), checks };
  }

  /** Gets or renews the exclusive right to restore. Returns false if the epoch is no longer `expected`. */
  async take(expected: string, position: number): Promise<boolean> {
    const keys = [this.keys.epoch(), this.keys.alertPosition()];
    const args = [expected, this.restoring, RESTORE_TTL_MS, position];
    return (await runLuaUnguarded(this.redis, takeEpoch, keys, args)) === 1;
  }

  /** Sets a new epoch, because all data is restored, and returns it. Null: another notifier has taken the right to restore. */
  async publish(): Promise<string | null> {
    const epoch = randomUUID();
    const result = await runLuaUnguarded(this.redis, publishEpoch, [this.keys.epoch()], [this.restoring, epoch]);
    return result === 1 ? epoch : null;
  }
}
