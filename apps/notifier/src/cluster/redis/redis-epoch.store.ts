import { randomUUID } from 'node:crypto';
import { createLuaCommand, type RedisClient, runLuaWithoutPrecondition } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import publishEpochLua from './commands/publishEpoch-1.lua';
import takeEpochLua from './commands/takeEpoch-2.lua';
import { type RedisCheck, toRestoringEpoch } from '../outage-mode/state-phase';

const takeEpoch = createLuaCommand('takeEpoch-2', takeEpochLua);
const publishEpoch = createLuaCommand('publishEpoch-1', publishEpochLua);

/** The restore lock expires after this time unless it is renewed. */
const RESTORE_TTL_MS = 10_000;

/**
 * The TTL, in seconds, of the counter that each health check increments to detect lost writes. After a longer outage,
 * the counter has expired.
 */
const CHECKS_KEPT_S = 7 * 86_400;

/**
 * The epoch: a random ID in Redis that identifies the current data set. A Redis without it is new or has lost its data.
 * The key also serves as the lock for restoring that data.
 */
export class RedisEpoch {
  constructor(
    private readonly redis: RedisClient,
    private readonly keys: RedisKeys,
    readonly instance: string,
    private readonly unusableBecause: () => string | null,
  ) {
    this.restoring = toRestoringEpoch(instance);
  }

  /** The value of the epoch key while this notifier holds the restore lock. */
  readonly restoring: string;

  /**
   * Checks the health of Redis. Throws if Redis doesn't respond, rejects writes or commands, or hasn't reported its
   * time yet. Without the time of Redis, a notifier whose own clock is fast would start flushes and deliveries too
   * early.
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

  /** Acquires or renews the restore lock. Returns false if the epoch is no longer `expected`. */
  async take(expected: string, position: number): Promise<boolean> {
    const keys = [this.keys.epoch(), this.keys.alertPosition()];
    const args = [expected, this.restoring, RESTORE_TTL_MS, position];
    return (await runLuaWithoutPrecondition(this.redis, takeEpoch, keys, args)) === 1;
  }

  /** Completes a restore by setting a new epoch, and returns it. Null if another notifier has taken the lock. */
  async publish(): Promise<string | null> {
    const epoch = randomUUID();
    const result = await runLuaWithoutPrecondition(
      this.redis,
      publishEpoch,
      [this.keys.epoch()],
      [this.restoring, epoch],
    );
    return result === 1 ? epoch : null;
  }
}
