import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { describe, expect, it } from 'vitest';
import { PROBE_COMMENT } from '../../cluster/query-probe.task';
import type { Datasource } from '../../datasource/datasource';
import { vector } from '../../datasource/fake-datasource';
import type { RuleGroup } from '../../rules/rule-group';
import { FakeAlertSender } from '../../sending/fake-alert-sender';
import { DiskRuleStateStore } from '../../state/disk-rule-state.store';
import { aReplica } from '../../testing/a-replica';
import { aRuleGroup, type GroupText } from '../../testing/a-rule-group';
import { anEvaluator } from '../../testing/an-evaluator';
import { memoryStore } from '../../testing/memory-store';
import { GroupSchedulerService } from './group-scheduler.service';

const [SECOND, MINUTE] = [1_000, 60_000];
const TIMEOUT_MS = 30 * SECOND;
const GROUPS = 6;

type Behavior = 'works' | 'fails' | 'hangs' | 'is slow' | 'is empty';

/** Evaluators with shared state. Each query has one series as its result, unless `respond` or `isQuiet` prevents it. */
class Cluster {
  readonly clock = new FakeClock();
  readonly groups: readonly RuleGroup[];
  /** Whether the query `new` has no result. */
  isQuiet = true;
  private readonly sender = new FakeAlertSender();
  private readonly store = new DiskRuleStateStore(memoryStore(), this.clock);
  private readonly queue = new DiskDueQueue({ queue: 'evaluations', store: memoryStore(), clock: this.clock });
  private readonly live: Instance[] = [];

  constructor(intervalMs: number, rules: NonNullable<GroupText['rules']>) {
    this.groups = Array.from({ length: GROUPS }, (_, at) => aRuleGroup({ name: `g${at}`, intervalMs, rules }));
  }

  async start(name: string, groups = this.groups) {
    const { clock, store, sender } = this;
    const network = { respond: (_expr: string): Behavior => 'works', targetsDown: 0 };
    const datasource: Datasource = {
      timeoutMs: TIMEOUT_MS,
      query: async (expr, _, signal) => {
        const behavior = network.respond(expr.replace(PROBE_COMMENT, ''));
        if (behavior === 'hangs') await sleep(clock, TIMEOUT_MS, signal);
        if (behavior === 'is slow') await sleep(clock, TIMEOUT_MS / 2, signal);
        if (behavior === 'fails' || behavior === 'hangs') return { kind: 'failed', reason: `query ${behavior}` };
        return behavior === 'is empty' || (expr === 'new' && this.isQuiet) ? vector() : vector({});
      },
      summarizeTargets: async () => {
        const down = network.targetsDown;
        return { total: 20, up: 20 - down, down, longestDown: [], scrapedAt: null };
      },
    };
    const { self, published, outage, health, order } = aReplica({
      name,
      live: () => this.live,
      datasource,
      groups,
      clock,
    });
    const { service, metrics } = anEvaluator({ clock, store, sender, datasource });
    this.live.push(self);
    health.start();
    const scheduler = new GroupSchedulerService(this.queue, order, service, metrics, clock, nullLog);
    await scheduler.apply(groups);
    const countEvaluations = async () => {
      const { values } = await metrics.all.evaluations.get();
      return values.reduce((sum, { value }) => sum + value, 0);
    };
    /** Advances the time, and returns whether this evaluator has completed an evaluation meanwhile. */
    const evaluatesWithin = async (ms: number) => {
      const before = await countEvaluations();
      await clock.advance(ms);
      return (await countEvaluations()) > before;
    };
    return Object.assign(network, { published, outage, scheduler, evaluatesWithin });
  }

  /** Counts the groups that have sent this alert as firing. */
  countFired(alertname: string): number {
    const messages = this.sender.messages.filter(({ alerts }) =>
      alerts.some(({ labels }) => labels['alertname'] === alertname),
    );
    return new Set(messages.map(({ ruleGroupId }) => ruleGroupId)).size;
  }

  listResolved(): string[] {
    return this.sender.sent.filter((text) => text.endsWith('resolved'));
  }
}

const OLD = { alert: 'Old', expr: 'old', on_error: 'resolve' } as const;
const NEW = { alert: 'New', expr: 'new' };
const WATCHDOG = { alert: 'Watchdog', expr: 'vector(1)' };

describe('an evaluator whose queries', () => {
  describe.each([
    ['fail', (): Behavior => 'fails'],
    ['hang', (): Behavior => 'hangs'],
    ['fail unless they read no series', (expr: string): Behavior => (expr === WATCHDOG.expr ? 'works' : 'fails')],
  ])('%s', (_, respond) => {
    it.each([
      { intervalMs: 1_500, names: ['a'] },
      { intervalMs: 5 * MINUTE, names: ['a'] },
      { intervalMs: 15 * SECOND, names: ['a', 'b'] },
    ])(
      'hands off its groups, and gets them back (every $intervalMs ms, $names broken)',
      async ({ intervalMs, names }) => {
        const cluster = new Cluster(intervalMs, [WATCHDOG, OLD, NEW]);
        const healthy = await cluster.start('healthy');
        const broken = await Promise.all(names.map((name) => cluster.start(name)));
        await cluster.clock.advance(intervalMs);
        for (const one of broken) one.respond = respond;
        cluster.isQuiet = false;
        await cluster.clock.advance(intervalMs + TIMEOUT_MS);
        expect(cluster.countFired('New')).toBe(GROUPS);
        expect(await broken[0]!.evaluatesWithin(30 * SECOND)).toBe(false);
        for (const one of broken) expect(one.published.fault).toMatchObject({ task: 'query the datasource' });
        expect(healthy.published.fault).toBeNull();

        for (const one of broken) one.respond = () => 'works';
        expect(await broken[0]!.evaluatesWithin(intervalMs + 15 * SECOND)).toBe(true);
        expect(broken[0]!.published.fault).toBeNull();
        expect(cluster.listResolved()).toEqual([]);
      },
    );

    it('does not restart "for" if it is broken from its start', async () => {
      const cluster = new Cluster(15 * SECOND, [OLD, { alert: 'Late', expr: 'late', forMs: 2 * MINUTE }]);
      await cluster.start('healthy');
      await cluster.clock.advance(MINUTE);
      (await cluster.start('a')).respond = respond;
      await cluster.clock.advance(MINUTE + 15 * SECOND);
      expect(cluster.countFired('Late')).toBe(GROUPS);
      expect(cluster.listResolved()).toEqual([]);
    });

    it('reports its fault although no group is due', async () => {
      const cluster = new Cluster(1_000 * MINUTE, [OLD]);
      await cluster.start('healthy');
      const broken = Object.assign(await cluster.start('a'), { respond });
      await cluster.clock.advance(MINUTE);
      expect(broken.published.fault).not.toBeNull();
    });

    it('keeps evaluating, and reports no fault, if the others are broken too', async () => {
      const cluster = new Cluster(15 * SECOND, [OLD]);
      const all = [await cluster.start('a'), await cluster.start('healthy')];
      await cluster.clock.advance(15 * SECOND);
      for (const one of all) one.respond = respond;
      await cluster.clock.advance(MINUTE);
      for (const one of all) expect(await one.evaluatesWithin(MINUTE)).toBe(true);
      expect(all.map(({ published }) => published.fault)).toEqual([null, null]);
    });

    it('still evaluates the groups that no other evaluator has', async () => {
      const cluster = new Cluster(15 * SECOND, [OLD]);
      await cluster.start('healthy', []);
      const broken = Object.assign(await cluster.start('a'), { respond });
      expect(await broken.evaluatesWithin(90 * SECOND)).toBe(true);
    });
  });

  it('are slow takes over from one whose queries fail', async () => {
    const cluster = new Cluster(MINUTE, [OLD]);
    (await cluster.start('a')).respond = () => 'fails';
    (await cluster.start('b')).respond = () => 'is slow';
    await cluster.clock.advance(MINUTE + TIMEOUT_MS);
    expect(cluster.countFired('Old')).toBe(GROUPS);
  });

  it('fail for only one rule lets another evaluator try that rule', async () => {
    const cluster = new Cluster(15 * SECOND, [OLD, NEW]);
    await cluster.start('healthy');
    (await cluster.start('a')).respond = (expr) => (expr === 'old' ? 'fails' : 'works');
    await cluster.clock.advance(35 * SECOND);
    expect(cluster.countFired('Old')).toBe(GROUPS);
  });
});

describe('a rule', () => {
  it.each(['fails', 'hangs', 'is slow'] as const)(
    'that %s everywhere makes no evaluator count as broken',
    async (behavior) => {
      const cluster = new Cluster(35 * SECOND, [{ alert: 'Bad', expr: 'bad' }, OLD]);
      const all = [await cluster.start('a'), await cluster.start('healthy')];
      for (const one of all) one.respond = (expr) => (expr === 'bad' ? behavior : 'works');
      for (let second = 0; second < 120; second++) {
        await cluster.clock.advance(SECOND);
        expect(all.map(({ published }) => published.health.queries)).toEqual(['ok', 'ok']);
      }
      expect(cluster.countFired('Old')).toBe(GROUPS);
    },
  );
});

describe('an evaluator with a built-in metrics store', () => {
  const startPair = async () => {
    const cluster = new Cluster(5 * SECOND, [{ alert: 'Errors', expr: 'increase(errors[2m]) > 5' }, NEW]);
    const [one, other] = [await cluster.start('a'), await cluster.start('healthy')];
    await cluster.clock.advance(10 * SECOND);
    return { cluster, one, other };
  };

  it("leaves its groups to another while it can't scrape, and until the gap has left their ranges", async () => {
    const { cluster, one } = await startPair();
    one.targetsDown = 3;
    one.respond = () => 'is empty';
    cluster.isQuiet = false;
    await cluster.clock.advance(7 * SECOND);
    expect(cluster.countFired('New')).toBe(GROUPS);
    await cluster.clock.advance(30 * SECOND);
    expect(one.published.fault).toMatchObject({ task: 'scrape its targets' });

    one.targetsDown = 0;
    expect(await one.evaluatesWithin(2 * MINUTE)).toBe(false);
    expect(one.published.fault).toBeNull();
    one.respond = () => 'works';
    expect(await one.evaluatesWithin(MINUTE)).toBe(true);
    expect(cluster.listResolved()).toEqual([]);
  });

  it.each([2, 60])('resolves nothing in outage mode if it lost its targets %i s earlier', async (seconds) => {
    const { cluster, one, other } = await startPair();
    one.targetsDown = 10;
    one.respond = () => 'is empty';
    await cluster.clock.advance(seconds * SECOND);
    await other.scheduler.stop();
    Object.assign(one.outage, { isAvailable: false, isInOutageMode: true });
    expect(await one.evaluatesWithin(MINUTE)).toBe(true);
    expect(one.published.fault).not.toBeNull();
    expect(cluster.listResolved()).toEqual([]);

    one.targetsDown = 0;
    await cluster.clock.advance(10 * SECOND);
    expect(cluster.listResolved()).not.toEqual([]);
  });

  it('reports no fault if targets go down together with Redis', async () => {
    const { cluster, one } = await startPair();
    one.targetsDown = 10;
    Object.assign(one.outage, { isAvailable: false });
    await cluster.clock.advance(MINUTE);
    expect(one.published.fault).toBeNull();
  });

  it('keeps its groups if it misses only a few targets', async () => {
    const { one } = await startPair();
    one.targetsDown = 2;
    expect(await one.evaluatesWithin(5 * SECOND)).toBe(true);
  });

  it('reports no fault if it is only the first to notice that targets are down', async () => {
    const { cluster, one, other } = await startPair();
    one.targetsDown = 20;
    await cluster.clock.advance(25 * SECOND);
    expect(one.published.fault).toBeNull();
    other.targetsDown = 20;
    await cluster.clock.advance(MINUTE);
    expect([one.published.fault, other.published.fault]).toEqual([null, null]);
  });
});
