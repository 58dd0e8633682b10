import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type Alert, NO_DATA } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { compileQueryMatchers } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it, vi } from 'vitest';
import { aNotifierConfig, aRoute } from '../app/testing/a-config';
import { anAlertWith } from '../app/testing/an-alert';
import type { ActiveDispatch } from '../dispatch/active-dispatch';
import { GroupIndex } from '../dispatch/groups';
import { buildRouteTree, type RouteSpec } from '../routing/route';
import { FakeAlertStore } from '../storage/alerts/fake-alert-store';
import { getBudgetBytes } from '../storage/alerts/memory-budget';
import { IngestAlertsService } from './ingest-alerts.service';
import { MemoryBudgetService } from './memory-budget.service';
import { anAlertLimit } from './testing/an-alert-limit';

const NOW_MS = Date.UTC(2026, 0, 1);
const HOUR_MS = 3_600_000;
const heapLimitBytes = 52 * 2 ** 20;
const BUDGET_BYTES = getBudgetBytes(heapLimitBytes);
const LONG_TEXT = 'x'.repeat(20_000);

function anAlert(labels: Labels, changes: Partial<Alert> = {}): Alert {
  return anAlertWith(labels, { startsAtMs: NOW_MS - 1, endsAtMs: NOW_MS + HOUR_MS, updatedAtMs: NOW_MS, ...changes });
}

function aFlood(getName: (number: number) => string, team = 'shop', count = 3_000): Alert[] {
  return Array.from({ length: count }, (_, number) => anAlert({ alertname: getName(number), team, pod: `p${number}` }));
}

const oneName = () => aFlood(() => 'Flood');
const manyNames = () => aFlood((number) => `Flood${number}`);

interface Options {
  readonly groupBy?: RouteSpec['groupBy'];
  /** Whether the receiver `archive` gets a copy of all alerts. */
  readonly hasArchive?: boolean;
  readonly integrations?: number;
  readonly limit?: number;
  readonly notifiers?: number;
}

/** Each value of the label `team` that the tests use has its own receiver. */
function setUp({ groupBy = [], hasArchive = false, integrations = 1, limit, notifiers = 1 }: Options = {}) {
  const teams = ['shop', 'db'].map((team) =>
    aRoute({ receiver: team, groupBy, matchers: compileQueryMatchers([{ name: 'team', op: '=', value: team }]) }),
  );
  const archive = aRoute({ receiver: 'archive', groupBy, continue: true });
  const routes = buildRouteTree(aRoute({ children: hasArchive ? [archive, ...teams] : teams }));
  const store = new FakeAlertStore();
  const groups = new GroupIndex(routes, [], () => integrations);
  store.onChange((changes) => groups.apply(changes));
  const active = { config: aNotifierConfig({ routes }), groups } as unknown as ActiveDispatch;
  const limiting = anAlertLimit(limit ?? null, store, () => {});
  const intake = new IngestAlertsService(store, active, new FakeClock(NOW_MS), undefined, limiting);
  const floods = { record: () => {}, updateAlert: async () => {}, hasFlooded: () => false };
  const rejectedAlerts = { report: () => {} };
  const connection = { onSwitch: vi.fn(), instances: () => ({ live: () => Array.from({ length: notifiers }) }) };
  const budget = new MemoryBudgetService(
    { heapLimitBytes },
    store,
    active,
    floods as never,
    rejectedAlerts as never,
    connection as never,
  );
  return {
    store,
    limiting,
    setShared: (isShared: boolean) => connection.onSwitch.mock.lastCall?.[0](isShared),
    ingest: (alerts: readonly Alert[]) => intake.ingest(alerts, NOW_MS, '10.0.0.7', budget),
    getUsedShare: () => groups.usage.totalBytes / BUDGET_BYTES,
  };
}

describe('the memory budget', () => {
  it.each<[string, Options]>([
    ['one group', {}],
    ['a group for each alert', { groupBy: 'all' }],
  ])('stops a flood of one name with %s at two thirds, and accepts other names on its receiver', async (_, options) => {
    const { store, ingest, getUsedShare } = setUp(options);
    const rejection = await ingest([...oneName(), anAlert({ alertname: 'Other', team: 'shop' })]);
    expect(rejection).toEqual({
      count: 3_001 - store.stored.size,
      reason: `alerts named "Flood" for "shop" have used up their share of the notifier's memory`,
    });
    expect(getUsedShare()).toBeCloseTo(2 / 3, 1);
    expect([...store.stored.values()].at(-1)?.labels['alertname']).toBe('Other');
  });

  it.each([false, true])("accepts another team's alerts with a flood's name (archive: %s)", async (hasArchive) => {
    const { ingest, getUsedShare } = setUp({ hasArchive });
    await ingest(oneName());
    expect(getUsedShare()).toBeCloseTo(2 / 3, 2);
    expect(await ingest(aFlood(() => 'Flood', 'db', 50))).toBeNull();
    expect(await ingest([anAlert({ alertname: 'Flood', team: 'shop' })])).toMatchObject({ count: 1 });
    expect((await ingest(aFlood(() => 'Flood', 'db')))?.reason).toMatch(/named "Flood" for .*"db"/);
    expect(await ingest([anAlert({ alertname: 'Other', team: 'shop' })])).toBeNull();
  });

  it('stops a flood of many names at eight ninths, and accepts other receivers and alerts about Tocsin', async () => {
    const { ingest, getUsedShare } = setUp();
    expect((await ingest(manyNames()))?.reason).toMatch('alerts for the receiver "shop" have');
    expect(getUsedShare()).toBeCloseTo(8 / 9, 2);
    expect(await ingest([anAlert({ alertname: 'Other', team: 'db' })])).toBeNull();
    expect(await ingest([anAlert({ alertname: 'TocsinRuleFailing', team: 'shop' })])).toBeNull();
  });

  it.each<[string, Options, Alert[]]>([
    ['shares a receiver that gets all alerts', { hasArchive: true }, manyNames()],
    ['only looks like alerts about Tocsin', {}, aFlood((number) => `Tocsin${number}`)],
  ])('accepts another team beside a flood that %s', async (_, options, flood) => {
    const { ingest, getUsedShare } = setUp(options);
    expect((await ingest(flood))?.reason).toMatch('"shop"');
    expect(await ingest([anAlert({ alertname: 'Other', team: 'db' })])).toBeNull();
    expect(getUsedShare()).toBeLessThan(1);
  });

  it.each([
    [1.1, 1 / 16],
    [4 / 3, 1 / 16],
    [2, 1 / 32],
  ])('leaves room for another team if other notifiers have stored %d times the budget', async (share, room) => {
    const { store, ingest, getUsedShare } = setUp();
    for (const alert of aFlood(() => 'Flood', 'shop', 6_000)) if (getUsedShare() < share) store.put(alert);
    expect(await ingest([anAlert({ alertname: 'Other', team: 'db' })])).toBeNull();
    await ingest(aFlood((number) => `Other${number}`, 'db'));
    expect(getUsedShare()).toBeCloseTo(share + room, 2);
    expect(await ingest([anAlert({ alertname: 'TocsinRuleFailing', team: 'shop' })])).toBeNull();
    expect(await ingest([anAlert({ alertname: 'Flood', team: 'shop' })])).toMatchObject({ count: 1 });
  });

  it.each([
    [1, 1 / 3],
    [2, 1 / 3],
    [3, 2 / 9],
  ])('accepts only its part of a flood in outage mode, as one of %i notifiers', async (notifiers, share) => {
    const { ingest, getUsedShare, setShared } = setUp({ notifiers });
    setShared(false);
    await ingest(oneName());
    expect(getUsedShare()).toBeCloseTo(share, 2);
    setShared(true);
    await ingest(oneName());
    expect(getUsedShare()).toBeCloseTo(2 / 3, 2);
  });

  it('accepts other names on the receiver of a flood that was stored before outage mode', async () => {
    const { ingest, setShared } = setUp({ notifiers: 3 });
    await ingest(oneName());
    setShared(false);
    expect(await ingest([anAlert({ alertname: 'Other', team: 'shop' })])).toBeNull();
  });

  it('accepts fewer alerts for a receiver with many integrations', async () => {
    const [few, many] = [setUp({ integrations: 4 }), setUp({ integrations: 12 })];
    for (const { ingest } of [few, many]) await ingest(oneName());
    expect(few.store.stored.size / many.store.stored.size).toBeCloseTo(3, 0);
  });

  it('counts the alerts of requests that are still being stored', async () => {
    const { store, ingest, getUsedShare } = setUp();
    store.beforeCommit = () => new Promise((resolve) => setImmediate(resolve));
    const flood = oneName();
    await Promise.all([0, 1_000, 2_000].map((start) => ingest(flood.slice(start, start + 1_000))));
    expect(getUsedShare()).toBeCloseTo(2 / 3, 2);
  });

  it('does not count alerts that could not be stored', async () => {
    const { store, ingest, getUsedShare } = setUp();
    store.beforeCommit = () => Promise.reject(new Error('unavailable'));
    await expect(ingest(oneName())).rejects.toThrow('unavailable');
    expect(getUsedShare()).toBe(0);
  });

  it('does not count rejected alerts toward the limit of their name', async () => {
    const { store, ingest, limiting } = setUp({ limit: 10 });
    await ingest(manyNames());
    expect(limiting['limit']?.size).toBe(store.stored.size);
  });
});

describe('a stored alert of a flood', () => {
  const labels = { alertname: 'Flood', team: 'shop' };
  const later = { updatedAtMs: NOW_MS + 60_000, endsAtMs: NOW_MS + 2 * HOUR_MS };
  const old = { summary: 'old' };

  it('resolves for its reason, but without details that do not fit', async () => {
    const { store, ingest } = setUp();
    await ingest([anAlert(labels), ...oneName()]);
    const resolution = { because: 'no-data', value: LONG_TEXT, continuedBy: { LONG_TEXT } } as const;
    const update = anAlert(labels, { endsAtMs: NOW_MS, resolution });
    expect(await ingest([update])).toBeNull();
    expect(store.stored.get(update.fingerprint)?.resolution).toEqual({ because: 'no-data' });
  });

  it.each<[string, Labels, Partial<Alert>, Labels]>([
    ['is refreshed', old, { ...later, annotations: old }, old],
    [
      'takes annotations that need no more room',
      old,
      { ...later, annotations: { summary: 'new' } },
      { summary: 'new' },
    ],
    ['is refreshed without annotations that do not fit', old, { ...later, annotations: { summary: LONG_TEXT } }, old],
    ['resolves without annotations that do not fit', old, { endsAtMs: NOW_MS, annotations: { LONG_TEXT } }, old],
    [
      'has no data, even if the reason does not fit',
      old,
      { ...later, annotations: { [NO_DATA]: LONG_TEXT } },
      { ...old, [NO_DATA]: 'the notifier had no memory for the reason' },
    ],
    [
      'has data again, even if its annotations do not fit',
      { ...old, [NO_DATA]: 'down' },
      { annotations: { LONG_TEXT } },
      old,
    ],
  ])('%s', async (_, annotations, changes, expected) => {
    const { store, ingest, getUsedShare } = setUp();
    await ingest([anAlert(labels, { annotations }), ...oneName()]);
    const update = anAlert(labels, changes);
    expect(await ingest([update])).toBeNull();
    const stored = store.stored.get(update.fingerprint);
    expect([stored?.annotations, stored?.endsAtMs]).toEqual([expected, update.endsAtMs]);
    expect(getUsedShare()).toBeCloseTo(2 / 3, 2);
  });
});
