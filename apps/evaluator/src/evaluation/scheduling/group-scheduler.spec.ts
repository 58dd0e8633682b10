import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { beforeEach, describe, expect, it } from 'vitest';
import { NO_DATASOURCE } from '../../datasource/datasource';
import { EvaluatorMetrics } from '../../rules/metrics/evaluator.metrics';
import type { RuleGroup } from '../../rules/rule-group';
import { aReplica } from '../../testing/a-replica';
import { aRuleGroup } from '../../testing/a-rule-group';
import { memoryStore } from '../../testing/memory-store';
import { getNextEvaluationTime, choosePreferredInstance, getSchedule } from './group-schedule';
import { GroupSchedulerService } from './group-scheduler.service';

const MINUTE = 60_000;

let clock: FakeClock;
/** As the instances see it. */
let wall: AdjustableClock;
let disk: ReturnType<typeof memoryStore>;
let queue: DiskDueQueue;
let live: Instance[];
let evaluated: { by: string; group: string; evaluationTimeMs: number; atMs: number }[];
let cleanedUp: string[];
/** Instance and group. */
let forgotten: string[];
let failingCleanUps: number;

beforeEach(() => {
  clock = new FakeClock();
  wall = new AdjustableClock(clock);
  disk = memoryStore();
  queue = openQueue();
  live = [];
  evaluated = [];
  cleanedUp = [];
  forgotten = [];
  failingCleanUps = 0;
});

function openQueue(): DiskDueQueue {
  return new DiskDueQueue({ queue: 'evaluations', store: disk, clock: wall });
}

/** Starts an instance. `takesMs`: duration of an evaluation. */
function anInstance(name: string, takesMs: (group: RuleGroup) => number = () => 0) {
  const { self, order } = aReplica({ name, live: () => live, datasource: NO_DATASOURCE, groups: [], clock: wall });
  live.push(self);
  const registry = new MetricsRegistry();
  const scheduler = new GroupSchedulerService(
    queue,
    order,
    {
      evaluate: async (group, evaluationTimeMs, signal) => {
        evaluated.push({ by: name, group: group.name, evaluationTimeMs, atMs: clock.nowMs() });
        if (takesMs(group) > 0) await sleep(clock, takesMs(group), signal);
        return 'evaluated';
      },
      extendUntilCleanUp: async (_, plannedMs) => plannedMs,
      cleanUp: async ({ name }) => {
        if (failingCleanUps-- > 0) throw new Error('sending failed');
        cleanedUp.push(name);
      },
      forget: (group) => void forgotten.push(`${name} ${group.name}`),
    },
    new EvaluatorMetrics(registry),
    wall,
    nullLog,
  );
  const metric = async (metricName: string) => {
    const { values = [] } = (await registry.getSingleMetric(metricName)?.get()) ?? {};
    return values.map(({ value }) => value);
  };
  return { scheduler, metric, die: () => void (live = live.filter((one) => one !== self)) };
}

const groups = (...names: string[]) => names.map((name) => aRuleGroup({ name }));
const evaluationsOf = (group: string) =>
  evaluated.filter((one) => one.group === group).map(({ evaluationTimeMs }) => evaluationTimeMs);

/** The next evaluation times of a group. */
function evaluationTimes(group: RuleGroup, count: number, fromMs = clock.nowMs()): number[] {
  const first = getNextEvaluationTime(getSchedule(group), fromMs);
  return Array.from({ length: count }, (_, n) => first + n * group.intervalMs);
}

/** The preferred instance of a group, and another one. */
function instancesFor(group: RuleGroup): [string, string] {
  const names = ['one', 'two'];
  const preferred =
    choosePreferredInstance(
      group.id,
      names.map((name) => ({ name, address: '' })),
    ) ?? '';
  return [preferred, names.find((name) => name !== preferred) ?? ''];
}

describe('GroupSchedulerService', () => {
  it('evaluates each group at its evaluation times', async () => {
    const [a, b] = [aRuleGroup({ name: 'a' }), aRuleGroup({ name: 'b', intervalMs: 15_000 })];
    const expected = { a: evaluationTimes(a, 3), b: evaluationTimes(b, 12) };
    await anInstance('one').scheduler.apply([a, b]);
    await clock.advance(3 * MINUTE);
    expect({ a: evaluationsOf('a'), b: evaluationsOf('b') }).toEqual(expected);
    expect(evaluated.every(({ evaluationTimeMs, atMs }) => evaluationTimeMs === atMs)).toBe(true);
  });

  it.each([3 * MINUTE, 24 * 60 * MINUTE])(
    'evaluates groups at once after the clock was %i ms ahead',
    async (aheadMs) => {
      const group = aRuleGroup({ name: 'a' });
      const { scheduler, metric } = anInstance('one', () => 2_000);
      await scheduler.apply([group]);
      await clock.advance(2 * MINUTE);
      wall.setBy(aheadMs);
      await clock.advance(3 * MINUTE);
      wall.setBy(-aheadMs);
      const before = evaluated.length;
      const expected = evaluationTimes(group, 4);
      await clock.advance(5 * MINUTE);
      expect(evaluationsOf('a').slice(before)).toEqual(expect.arrayContaining(expected));
      expect(evaluated.length - before).toBeLessThanOrEqual(6);
      expect((await metric('tocsin_rule_group_times_corrected_total'))[0]).toBeGreaterThan(0);
    },
  );

  it('evaluates each group once over all instances, and distributes the groups', async () => {
    const all = groups(...Array.from({ length: 30 }, (_, n) => `g${n}`));
    const expected = all.map((group) => evaluationTimes(group, 5));
    for (const name of ['one', 'two', 'three']) await anInstance(name).scheduler.apply(all);
    await clock.advance(5 * MINUTE);
    expect(all.map(({ name }) => evaluationsOf(name))).toEqual(expected);
    expect(new Set(evaluated.map(({ by }) => by))).toEqual(new Set(['one', 'two', 'three']));
    for (const { name } of all) {
      expect(new Set(evaluated.filter(({ group }) => group === name).map(({ by }) => by)).size).toBe(1);
    }
  });

  it('takes over a group immediately if its preferred instance does not respond', async () => {
    const group = aRuleGroup();
    const [preferred, other] = instancesFor(group);
    anInstance(preferred); // live, but does not evaluate
    const expected = evaluationTimes(group, 2);
    await anInstance(other).scheduler.apply([group]);
    await clock.advance(2 * MINUTE + 2_000);
    expect(evaluationsOf('group')).toEqual(expected);
    expect(evaluated.every(({ evaluationTimeMs, atMs }) => atMs - evaluationTimeMs <= 1_500)).toBe(true);
  });

  it('takes over a group when the lease of a dead instance ends', async () => {
    const group = aRuleGroup();
    const [preferred, other] = instancesFor(group);
    const [evaluationTimeMs = 0] = evaluationTimes(group, 1);
    live.push({ name: preferred, address: '' });
    await queue.arm([{ partition: 'all', id: group.id, dueMs: evaluationTimeMs, mode: 'keep' }]);
    await anInstance(other).scheduler.apply([group]);
    await clock.advance(evaluationTimeMs - clock.nowMs());
    await queue.claimMembers('all', [group.id], LEASE_MS); // by an instance that dies
    await clock.advance(LEASE_MS + 2_000);
    expect(evaluated).toEqual([
      { by: other, group: 'group', evaluationTimeMs, atMs: evaluationTimeMs + LEASE_MS + 1_500 },
    ]);
  });

  it('skips no evaluation after another instance had the group for a short time', async () => {
    const group = aRuleGroup({ intervalMs: 1_000 });
    const [preferred] = instancesFor(group);
    const expected = evaluationTimes(group, 5);
    await anInstance(preferred).scheduler.apply([group]);
    await clock.advance((expected[0] ?? 0) - clock.nowMs() - 1);
    const claim = queue.claimMembers.bind(queue);
    queue.claimMembers = async (partition, ids, leaseMs) => {
      queue.claimMembers = claim;
      const [theirs] = await claim(partition, ids, leaseMs);
      if (theirs?.kind !== 'claimed') throw new Error('expected to be first');
      clock.setTimer(100, () => {
        const dueMs = expected[1] ?? 0;
        void queue.complete([{ claim: theirs.claim, unchanged: dueMs, changed: dueMs }]);
      });
      return claim(partition, ids, leaseMs);
    };
    await clock.advance(4_001);
    expect(evaluationsOf('group')).toEqual(expected.slice(1));
  });

  it('keeps its claim if an evaluation takes longer than the lease', async () => {
    const group = aRuleGroup();
    const [preferred, other] = instancesFor(group);
    const expected = evaluationTimes(group, 2);
    for (const name of [preferred, other]) await anInstance(name, () => 5 * LEASE_MS).scheduler.apply([group]);
    await clock.advance(2 * MINUTE);
    expect(evaluated.map(({ by, evaluationTimeMs }) => [by, evaluationTimeMs])).toEqual(
      expected.map((evaluationTimeMs) => [preferred, evaluationTimeMs]),
    );
  });

  it('skips and counts evaluations of a slow group, and does not delay others', async () => {
    const [slow, quick] = [
      aRuleGroup({ name: 'slow', intervalMs: 15_000 }),
      aRuleGroup({ name: 'quick', intervalMs: 15_000 }),
    ];
    const expected = evaluationTimes(quick, 8);
    const [first = 0] = evaluationTimes(slow, 1);
    const one = anInstance('one', ({ name }) => (name === 'slow' ? 40_000 : 0));
    await one.scheduler.apply([slow, quick]);
    await clock.advance(2 * MINUTE);
    expect(evaluationsOf('quick')).toEqual(expected);
    // After an evaluation, the latest missed one is due immediately: 40 s and 80 s after the first.
    expect(evaluationsOf('slow')).toEqual([first, first + 30_000, first + 75_000]);
    expect(await one.metric('prometheus_rule_group_iterations_missed_total')).toEqual([1 + 2, 0]);
    expect(await one.metric('prometheus_rule_group_iterations_total')).toEqual([6, 8]);
  });

  it('evaluates groups immediately after a restart if they were due before, and then at their evaluation times', async () => {
    const group = aRuleGroup({ intervalMs: 10 * MINUTE });
    const expected = evaluationTimes(group, 3);
    const before = anInstance('one');
    await before.scheduler.apply([group]);
    await clock.advance(10 * MINUTE);
    await before.scheduler.stop();
    clock.set((expected[1] ?? 0) + 3_000);
    queue = openQueue();
    before.die();
    const after = anInstance('two');
    await after.scheduler.apply([group]);
    await clock.advance(9 * MINUTE + 59_000);
    expect(evaluated.map(({ by, evaluationTimeMs, atMs }) => [by, evaluationTimeMs, atMs])).toEqual([
      ['one', expected[0], expected[0]],
      ['two', expected[1], (expected[1] ?? 0) + 3_000],
      ['two', expected[2], expected[2]],
    ]);
  });

  it.each([
    ['that did not complete', 1, 2.5, [0, 2, 3]],
    ['also if earlier ones were missed', 1, 2.5, [0, 2, 3], 60],
    ['only for five minutes', 1, 5.5, [5, 6]],
    ['only if it did not kill three instances', 3, 1.5, [1, 2]],
  ])('repeats an evaluation %s', async (_, deaths, outageMinutes, expected, missedBefore = 0) => {
    const group = aRuleGroup();
    const [evaluationTimeMs = 0] = evaluationTimes(group, 1);
    const first = anInstance('one');
    await first.scheduler.apply([group]);
    await first.scheduler.stop();
    first.die();
    const beginMs = evaluationTimeMs + missedBefore * MINUTE;
    clock.set(beginMs);
    for (let death = 0; death < deaths; death++) {
      // The process dies when it is about to evaluate.
      const dying = anInstance('dying', () => 30 * MINUTE);
      await dying.scheduler.apply([group]);
      await clock.advance(1);
      live = [];
      queue = openQueue();
    }
    clock.set(beginMs + outageMinutes * MINUTE);
    evaluated = [];
    await anInstance('after').scheduler.apply([group]);
    await clock.advance(MINUTE);
    expect(
      evaluated.filter(({ by }) => by === 'after').map(({ evaluationTimeMs }) => (evaluationTimeMs - beginMs) / MINUTE),
    ).toEqual(expected);
  });

  it('cancels a running evaluation when it stops, so that another instance repeats it immediately', async () => {
    const group = aRuleGroup();
    const [preferred, other] = instancesFor(group);
    const [evaluationTimeMs = 0] = evaluationTimes(group, 1);
    const first = anInstance(preferred, () => 30_000);
    await first.scheduler.apply([group]);
    await anInstance(other).scheduler.apply([group]);
    await clock.advance(evaluationTimeMs + 1_000 - clock.nowMs());
    await first.scheduler.stop();
    first.die();
    expect(await queue.dueTimes('all', [group.id])).toEqual([clock.nowMs()]);
    await clock.advance(LEASE_MS);
    expect(evaluated.map(({ by, evaluationTimeMs }) => [by, evaluationTimeMs])).toEqual([
      [preferred, evaluationTimeMs],
      [other, evaluationTimeMs],
    ]);
  });

  it('does not affect unchanged groups in a reload, and uses the new interval of a changed one', async () => {
    const [same, changed] = [aRuleGroup({ name: 'same' }), aRuleGroup({ name: 'changed', intervalMs: 60 * MINUTE })];
    const { scheduler } = anInstance('one');
    await scheduler.apply([same, changed]);
    const expected = evaluationTimes(same, 4);
    await clock.advance(90_000);
    for (let n = 0; n < 60; n++) {
      await scheduler.apply([aRuleGroup({ name: 'same' }), changed]);
      await clock.advance(1_000);
    }
    const quicker = aRuleGroup({ name: 'changed', intervalMs: 10_000 });
    const quickerTimes = evaluationTimes(quicker, 3);
    await scheduler.apply([aRuleGroup({ name: 'same' }), quicker]);
    await clock.advance(30_000);
    expect(evaluationsOf('same')).toEqual(expected.filter((evaluationTimeMs) => evaluationTimeMs <= clock.nowMs()));
    expect(evaluationsOf('changed').filter((evaluationTimeMs) => evaluationTimeMs >= (quickerTimes[0] ?? 0))).toEqual(
      quickerTimes,
    );
    expect(clock.pendingTimers).toBe(2);
  });

  it.each([
    ['while it is idle', 0],
    ['while it is being evaluated', 45_000],
  ])('evaluates a group whose interval becomes longer %s at its old time, then at its new ones', async (_, takesMs) => {
    const [before, after] = [aRuleGroup(), aRuleGroup({ intervalMs: 30 * MINUTE })];
    const { scheduler } = anInstance('one', () => takesMs);
    await scheduler.apply([before]);
    const [first = 0, second = 0] = evaluationTimes(before, 2);
    await clock.advance(first + 30_000 - clock.nowMs());
    await scheduler.apply([after]);
    await clock.advance(60 * MINUTE);
    expect(evaluationsOf('group')).toEqual([first, second, ...evaluationTimes(after, 2, second)]);
  });

  it('cleans up a removed group when no instance has evaluated it for two intervals', async () => {
    const [kept, removed] = [aRuleGroup({ name: 'kept' }), aRuleGroup({ name: 'removed' })];
    const [one, two] = [anInstance('one'), anInstance('two')];
    for (const { scheduler } of [one, two]) await scheduler.apply([kept, removed]);
    await one.scheduler.apply([kept]);
    await clock.advance(10 * MINUTE);
    expect([cleanedUp, evaluationsOf('removed').length]).toEqual([[], 10]);
    await two.scheduler.apply([kept]);
    await clock.advance(5 * MINUTE);
    expect([cleanedUp, forgotten.sort(), evaluationsOf('removed').length]).toEqual([
      ['removed'],
      ['one removed', 'two removed'],
      10,
    ]);
    expect(await queue.dueTimes('all', [removed.id])).toEqual([null]);
    expect(evaluationsOf('kept')).toHaveLength(15);
  });

  it('waits two intervals before it cleans up a group that is removed while it is claimed', async () => {
    const group = aRuleGroup();
    const { scheduler } = anInstance('one');
    await scheduler.apply([group]);
    const claim = queue.claimMembers.bind(queue);
    queue.claimMembers = async (...claimed) => {
      queue.claimMembers = claim;
      const results = await claim(...claimed);
      await scheduler.apply([]);
      return results;
    };
    await clock.advance(2 * MINUTE);
    expect([evaluated.length, cleanedUp]).toEqual([1, []]);
    await clock.advance(3 * MINUTE);
    expect([evaluated.length, cleanedUp]).toEqual([1, ['group']]);
  });

  it('continues with a removed group that is added again', async () => {
    const group = aRuleGroup();
    const { scheduler } = anInstance('one');
    await scheduler.apply([group]);
    await clock.advance(MINUTE);
    await scheduler.apply([]);
    await clock.advance(30_000);
    await scheduler.apply([group]);
    await clock.advance(10 * MINUTE);
    expect(cleanedUp).toEqual([]);
    expect(evaluationsOf('group').length).toBeGreaterThanOrEqual(11);
  });

  it('continues with a group that is added again during its clean-up', async () => {
    const group = aRuleGroup();
    const { scheduler } = anInstance('one');
    await scheduler.apply([group]);
    await scheduler.apply([]);
    const complete = queue.complete.bind(queue);
    queue.complete = async (completions) => {
      queue.complete = complete;
      const results = await complete(completions);
      await scheduler.apply([group]);
      return results;
    };
    await clock.advance(4 * MINUTE);
    const before = evaluated.length;
    await clock.advance(3 * MINUTE);
    expect([forgotten, evaluated.length - before]).toEqual([[], 3]);
  });

  it('cleans up groups abandoned before it started, but not those of other instances', async () => {
    const [lost, old] = [aRuleGroup({ name: 'lost' }), aRuleGroup({ name: 'old' })];
    const before = anInstance('before');
    await before.scheduler.apply([lost, old]);
    await before.scheduler.stop();
    before.die();
    await clock.advance(60 * MINUTE);
    const [now, other] = [anInstance('now'), anInstance('other')];
    await other.scheduler.apply([old]);
    failingCleanUps = 1;
    now.scheduler.cleanUpAbandoned([lost, old]);
    now.scheduler.cleanUpAbandoned([lost, old]);
    await clock.advance(2 * MINUTE - 1);
    expect([cleanedUp, failingCleanUps]).toEqual([[], 1]);
    await clock.advance(10 * MINUTE);
    expect([cleanedUp, forgotten, evaluationsOf('old').length]).toEqual([['lost'], ['now lost'], 1 + 12]);
    expect(await queue.members('all')).toEqual([old.id]);
  });

  it('continues after a failure of the due queue', async () => {
    const group = aRuleGroup({ intervalMs: 10_000 });
    const { scheduler } = anInstance('one');
    await scheduler.apply([group]);
    const { claimMembers } = queue;
    queue.claimMembers = () => Promise.reject(new Error('unavailable'));
    await clock.advance(35_000);
    expect(evaluated).toEqual([]);
    queue.claimMembers = claimMembers;
    const [next = 0] = evaluationTimes(group, 1);
    await clock.advance(next - clock.nowMs());
    expect(evaluated.map(({ evaluationTimeMs }) => evaluationTimeMs)).toEqual([next - 10_000, next]);
  });

  it('repeats a failed evaluation', async () => {
    const group = aRuleGroup();
    const [evaluationTimeMs = 0] = evaluationTimes(group, 1);
    let failures = 2;
    const { scheduler } = anInstance('one', () => {
      if (failures-- > 0) throw new Error('sending failed');
      return 0;
    });
    await scheduler.apply([group]);
    await clock.advance(evaluationTimeMs + 30_000 - clock.nowMs());
    expect(evaluated.map(({ evaluationTimeMs, atMs }) => [evaluationTimeMs, atMs])).toEqual([
      [evaluationTimeMs, evaluationTimeMs],
      [evaluationTimeMs, evaluationTimeMs + LEASE_MS],
      [evaluationTimeMs, evaluationTimeMs + 2 * LEASE_MS],
    ]);
  });

  it('counts failed evaluations as missed', async () => {
    const group = aRuleGroup();
    const [evaluationTimeMs = 0] = evaluationTimes(group, 1);
    const one = anInstance('one', () => {
      if (clock.nowMs() < evaluationTimeMs + 5 * MINUTE) throw new Error('sending failed');
      return 0;
    });
    await one.scheduler.apply([group]);
    await clock.advance(evaluationTimeMs + 7 * MINUTE - clock.nowMs());
    expect([...new Set(evaluationsOf('group'))].map((atMs) => (atMs - evaluationTimeMs) / MINUTE)).toEqual([
      0, 1, 2, 3, 4, 5, 6, 7,
    ]);
    expect(await one.metric('prometheus_rule_group_iterations_missed_total')).toEqual([5]);
  });
});
