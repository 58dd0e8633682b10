import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { aRuleGroup } from '../testing/a-rule-group';
import { EvaluatorHealthService } from './evaluator-health.service';

type Dependencies = ConstructorParameters<typeof EvaluatorHealthService>;

describe('EvaluatorHealthService', () => {
  it.each([
    ['while Redis is available', { isAvailable: true, isInOutageMode: false }, 1],
    ['in outage mode', { isAvailable: false, isInOutageMode: true }, 1],
    ['but not while the evaluator waits for Redis', { isAvailable: false, isInOutageMode: false }, 0],
  ])('reports a rule without evaluations as overdue %s', async (_, outage, overdue) => {
    const group = aRuleGroup({ rules: [{ alert: 'DiskFull' }] });
    const clock = new FakeClock(0);
    const self = { name: 'one', startedAtMs: 0 };
    const active = { groups: [group], files: { groups: [] } };
    const states = { latest: async () => [null] };
    const dependencies = [
      { configFile: null },
      self,
      active,
      {},
      states,
      {},
      { update: async () => {} },
      outage,
      clock,
    ];
    const service = new EvaluatorHealthService(...(dependencies as unknown as Dependencies));
    await service.read();
    clock.set(4 * group.intervalMs);
    expect((await service.read()).rules).toMatchObject({ total: 1, overdue });
  });
});
