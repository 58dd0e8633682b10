import { luaCommand, type RedisClient, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import beatLivenessLua from './commands/beatLiveness-1.lua';
import lockLivenessLua from './commands/lockLiveness-1.lua';
import recoverLivenessLua from './commands/recoverLiveness-1.lua';
import { type Beat, type Liveness, OUTAGE_AFTER_MS, type RestoreLockRequest, type RestoreProgress } from './liveness';

const beatLiveness = luaCommand('beatLiveness-1', beatLivenessLua);
const lockLiveness = luaCommand('lockLiveness-1', lockLivenessLua);
const recoverLiveness = luaCommand('recoverLiveness-1', recoverLivenessLua);

/** Heartbeats of an installation: the latest one of any notifier. */
export class RedisLiveness implements Liveness {
  private readonly key: string;

  constructor(
    private readonly redis: RedisClient,
    keys: RedisKeys,
  ) {
    this.key = keys.liveness();
  }

  async beat(nowMs: number): Promise<Beat> {
    const sinceMs = (await runLua(this.redis, beatLiveness, [this.key], [nowMs, OUTAGE_AFTER_MS])) as number | null;
    return sinceMs === null ? { kind: 'ok' } : { kind: 'outage', sinceMs };
  }

  async lastBeatMs(): Promise<number | null> {
    const aliveMs = await this.redis.hget(this.key, 'aliveMs');
    return aliveMs === null ? null : Number(aliveMs);
  }

  async acquireRestoreLock({ owner, nowMs, ttlMs, doneTo }: RestoreLockRequest): Promise<RestoreProgress | null> {
    const reply = await runLua(this.redis, lockLiveness, [this.key], [owner, nowMs, ttlMs, doneTo]);
    return reply === null ? null : { doneTo: reply as string };
  }

  async recovered(owner: string, nowMs: number): Promise<void> {
    await runLua(this.redis, recoverLiveness, [this.key], [owner, nowMs]);
  }
}
