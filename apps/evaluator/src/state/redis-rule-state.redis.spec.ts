import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it } from 'vitest';
import { type GroupState, GroupStatesService } from './group-states.service';
import { RedisRuleStateStore } from './redis-rule-state.store';
import { ruleStateContract } from './rule-state.contract';
import { GROUP_RETENTION_MS } from './rule-state.store';

const redis = useRedis();

const open = () => new RedisRuleStateStore(redis.connect(), redis.keys);

ruleStateContract('RedisRuleStateStore', async () => ({
  store: open(),
  reopen: async () => open(),
  tearDown: async () => {},
}));

describe('RedisRuleStateStore', () => {
  it('expires a group a week after its last evaluation', async () => {
    await open().save('g', { evaluationTimeMs: 0, summary: '', written: new Map([['a', 'A']]), removed: [] });
    const leftMs = await redis.admin.pttl(redis.keys.ruleState('g'));
    expect(leftMs).toBeGreaterThan(GROUP_RETENTION_MS - 60_000);
    expect(leftMs).toBeLessThanOrEqual(GROUP_RETENTION_MS);
  });

  it('does not load a group whose evaluation time is corrupt, and replaces it with the next save', async () => {
    const stateAt = (evaluationTimeMs: number): GroupState => {
      const summary = { intervalMs: 60_000, evaluatedAtMs: evaluationTimeMs, durationMs: 1, rules: {}, orphans: {} };
      return { evaluationTimeMs, summary, alerts: new Map(), series: new Map() };
    };
    const restarted = () => new GroupStatesService(open());
    const running = restarted();
    await running.save({ id: 'g' }, stateAt(60_000), new Map(), []);
    await redis.admin.hset(redis.keys.ruleState('g'), 'slot', '6x000');
    expect([await restarted().load('g'), ...(await restarted().latest(['g']))]).toEqual([null, null]);
    expect(await running.load('g')).toEqual(stateAt(60_000));
    expect(await restarted().save({ id: 'g' }, stateAt(120_000), new Map(), [])).toBe('saved');
    expect(await running.load('g')).toEqual(stateAt(120_000));
  });
});
