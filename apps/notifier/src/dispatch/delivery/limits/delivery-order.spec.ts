import { SEVERITIES } from '@tocsin/labels/severity';
import { once } from 'node:events';
import { afterEach, describe, expect, it } from 'vitest';
import { aRoute } from '../../../app/testing/a-config';
import type { RouteSpec } from '../../../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from '../../../receivers/delivery';
import type { Notification } from '../../../receivers/integration';
import {
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
} from '../../../storage/notifications/notification-record';
import { getCallDueMs, getDeliveryDueMs, getFloodPlace } from './delivery-order';
import { BUSY, DELIVERED, DeliveryFixture } from '../testing/delivery-fixture';

describe('getFloodPlace', () => {
  const counts: Record<string, number> = { Flood: 3_000, AlsoFlood: 3_000, Rare: 10 };
  const getPlace = (names: readonly string[], groupId = '800000') =>
    getFloodPlace(
      groupId,
      names.map((alertname) => ({ labels: { alertname } })),
      (name) => counts[name] ?? 0,
    );

  it.each<[string, string[], boolean]>([
    ['one of many groups with its name', ['Flood'], true],
    ['a group with two names that both flood', ['Flood', 'AlsoFlood'], true],
    ['one of a few groups with its name', ['Rare'], false],
    ["a flood's group that also has a rare name", ['Flood', 'Rare'], false],
    ['a single group with all alerts of its name', Array.from({ length: 3_000 }, () => 'Flood'), false],
  ])('tells whether %s stands back', (_, names, isDelayed) => expect(getPlace(names).delayMs > 0).toBe(isDelayed));

  it('never makes a notification wait while its integration has room', () => {
    const record = { ...NO_RECORD, pending: { kind: 'page', keepsConfiguredPriority: false } as PendingNotification };
    expect(getDeliveryDueMs(record, [], 0, getPlace(['Flood'], 'ffffff'))).toBeLessThan(0);
  });
});

describe('getDeliveryDueMs', () => {
  const withPending = (fields: Partial<PendingNotification>): NotificationRecord => ({
    ...NO_RECORD,
    lastNotified: { sequence: 1, atMs: 0, firing: ['known'], resolved: [] },
    pending: { reason: 'new alerts added', attempts: 0, ...fields } as PendingNotification,
  });
  const anAlert = (severity: string, endsAtMs = 0) => ({ fingerprint: 'known', labels: { severity }, endsAtMs });
  const first = withPending({ reason: 'first notification' });

  it('orders notifications by their kind, by whether their name floods, and then by severity', () => {
    const pages = [first, withPending({ kind: 'page', keepsConfiguredPriority: false })];
    const followUps = [
      withPending({}),
      withPending({ attempts: 1 }),
      { ...first, lastNotified: null, lastFailed: {} as NotificationRecord['lastFailed'] },
    ];
    const updates = [withPending({ kind: 'update' })];
    const flood = { rangeMs: 86_400_000, delayMs: 86_400_000 };
    const listLevels = (records: NotificationRecord[], place?: typeof flood) =>
      SEVERITIES.map((severity) => records.map((record) => getDeliveryDueMs(record, [anAlert(severity)], 0, place)));
    const levels = [
      [getDeliveryDueMs({ ...NO_RECORD, isCancelled: true }, [], 0)],
      ...listLevels(pages),
      ...listLevels(followUps),
      ...listLevels(pages, flood),
      ...listLevels(followUps, flood),
      ...listLevels(updates),
      ...listLevels(updates, flood),
      [0],
    ];
    const distinct = levels.flatMap((level) => [...new Set(level)]);
    expect(new Set(distinct).size).toBe(levels.length);
    expect(distinct).toEqual(distinct.toSorted((a, b) => a - b));
  });

  it.each([
    ['first notification', 41, first],
    ['follow-up', 68, withPending({})],
    ['update', 147, withPending({ kind: 'update' })],
  ])("lets no new page overtake a huge flood's %s of a warning after %i hours", (_, hours, record) => {
    const alerts = [anAlert('warning')];
    const lastPlace = getFloodPlace('ffffff', alerts, () => 1_000_000);
    const newPageMs = getDeliveryDueMs(first, [anAlert('critical')], hours * 3_600_000);
    expect(getDeliveryDueMs(record, alerts, 0, lastPlace)).toBeLessThan(newPageMs);
  });

  it.each([undefined, { rangeMs: 86_400_000, delayMs: 86_400_000 }])(
    'puts a retry between the first notifications of its own and the next severity, in the flood %j',
    (flood) => {
      const retry = { ...withPending({ reason: 'first notification', attempts: 1 }), lastNotified: null };
      const dueMs = getDeliveryDueMs(retry, [anAlert('critical')], 0, flood);
      expect(dueMs).toBeGreaterThan(getDeliveryDueMs(first, [anAlert('critical')], 0, flood));
      expect(dueMs).toBeLessThan(getDeliveryDueMs(first, [anAlert('error')], 0, flood));
    },
  );

  it('counts a resolved alert only if none is firing', () => {
    const getDueMs = (...alerts: ReturnType<typeof anAlert>[]) => getDeliveryDueMs(withPending({}), alerts, 0);
    expect(getDueMs(anAlert('critical', 1), anAlert('info'))).toBe(getDueMs(anAlert('info')));
    expect(getDueMs(anAlert('critical', 1), anAlert('info', 1))).toBe(getDueMs(anAlert('critical')));
  });
});

describe('getCallDueMs', () => {
  const page = { ...NO_RECORD, pending: { kind: 'page', keepsConfiguredPriority: false } as PendingNotification };
  const getDueMs = (severity: string, delayMs: number) =>
    getCallDueMs(page, [{ labels: { severity } }], 0, { rangeMs: delayMs, delayMs });
  // The places of 3,000 groups with the same alert name.
  const floodDelaysMs = Array.from({ length: 3_000 }, (_, at) => (at + 1) * 120_000);

  it.each([
    ['the last page of a flood of warnings, if it is critical', 'warning', getDueMs('critical', 3_000 * 120_000)],
    ['a rare warning beside a critical flood', 'critical', getDueMs('warning', 0)],
  ])('leaves room in the next call for %s', (_, floodSeverity, dueMs) => {
    expect(floodDelaysMs.filter((delayMs) => getDueMs(floodSeverity, delayMs) <= dueMs).length).toBeLessThan(256);
  });
});

describe('an integration at its limit', () => {
  let fixture: DeliveryFixture;
  afterEach(() => fixture.stop());

  const ONE_IN_FIVE_SECONDS = { rate: { perSecond: 0.2, burst: 20 } };
  const listPods = (count: number) => Array.from({ length: count }, (_, n) => ({ alertname: 'Flood', pod: `${n}` }));
  const isFlood = ({ groupLabels }: Notification): boolean => groupLabels['alertname'] === 'Flood';
  const countFlood = (): number => fixture.attempts.filter(({ notification }) => isFlood(notification)).length;

  function begin(limits: Partial<DeliveryLimits>, route: Partial<RouteSpec> = {}): void {
    fixture = new DeliveryFixture(limits, { groupBy: ['alertname', 'pod'], ...route });
    fixture.start();
  }

  it('sends a rare name next, early and late in a flood, and then the whole flood once', async () => {
    begin(ONE_IN_FIVE_SECONDS);
    await fixture.send(listPods(100));
    for (const name of ['Early', 'Late']) {
      await fixture.clock.advance(name === 'Early' ? 5_000 : 300_000);
      await fixture.fire(name);
      await fixture.clock.advance(6_000);
      expect(fixture.summaries()).toContain(`firing ${name}`);
      expect(countFlood()).toBeLessThan(100);
    }
    await fixture.clock.advance(300_000);
    expect(countFlood()).toBe(100);
  });

  it('sends a rare name before most of a flood to its own slow receiver', async () => {
    begin({});
    fixture.answer = (_, signal) => fixture.after(2_000, DELIVERED, signal);
    await fixture.send(listPods(700));
    await fixture.clock.advance(1_500);
    await fixture.fire('DatabaseDown');
    await fixture.clock.advance(10_000);
    // Two rounds of 128 requests start during its `group_wait`.
    expect(fixture.summaries().indexOf('firing DatabaseDown')).toBe(256);
    expect(countFlood()).toBe(700);
  });

  it("sends a rare name's resolved notification before the flood's first notifications", async () => {
    begin(ONE_IN_FIVE_SECONDS, { groupIntervalMs: 30_000 });
    await fixture.fire('DatabaseDown');
    await fixture.clock.advance(1_000);
    await fixture.send(listPods(100));
    await fixture.resolve('DatabaseDown');
    await fixture.clock.advance(40_000);
    expect(fixture.summaries()).toContain('resolved DatabaseDown');
  });

  it.each<[string, DeliveryOutcome]>([
    ['an error', BUSY],
    ['a request to wait', { ...BUSY, reason: 'rateLimited', retryAfterMs: 3_000 }],
  ])('retries a rare name before the flood after %s', async (_, failure) => {
    begin(ONE_IN_FIVE_SECONDS);
    const failures = [failure];
    fixture.answer = async (notification) => (isFlood(notification) ? DELIVERED : (failures.pop() ?? DELIVERED));
    await fixture.send(listPods(100));
    await fixture.clock.advance(2_000);
    await fixture.fire('DatabaseDown');
    await fixture.clock.advance(10_000);
    expect(fixture.summaries().slice(20)).toEqual(['firing DatabaseDown', 'firing DatabaseDown']);
  });

  it('keeps a rare name ahead of the flood if a shutdown cancels its attempt', async () => {
    begin(ONE_IN_FIVE_SECONDS);
    const canceled: DeliveryOutcome = { ...BUSY, reason: 'contextCanceled' };
    fixture.answer = async (notification, signal) =>
      isFlood(notification) ? DELIVERED : once(signal, 'abort').then(() => canceled);
    await fixture.send(listPods(100));
    await fixture.clock.advance(2_000);
    await fixture.fire('DatabaseDown');
    await fixture.clock.advance(6_000);
    expect(fixture.summaries().at(-1)).toBe('firing DatabaseDown');
    fixture.stop();
    fixture.deliverer.cancelAttempts();
    await fixture.clock.advance(2_000);
    const { claims } = await fixture.deliveryQueue.claim([{ partition: 'team/webhook/0', max: 1 }], 4_000);
    const next = claims.map(({ id }) => fixture.active.groups.group(id)?.labels);
    expect(next).toEqual([{ alertname: 'DatabaseDown' }]);
  });

  it.each([25, 5, 1])(
    'gives the next turn to a page that shares its name with 200 warnings of %i names',
    async (names) => {
      begin(ONE_IN_FIVE_SECONDS);
      await fixture.send(
        listPods(200).map(({ pod }, n) => ({ alertname: `Name${n % names}`, pod, severity: 'warning' })),
      );
      await fixture.clock.advance(62_000);
      const sent = fixture.attempts.length;
      await fixture.send([{ alertname: 'Name0', pod: 'urgent', severity: 'page' }]);
      await fixture.clock.advance(6_000);
      expect(fixture.attempts[sent]?.notification.groupLabels['pod']).toBe('urgent');
    },
  );

  it.each([25, 1])(
    'sends and retries a page that joins a notified group before warnings of %i names',
    async (names) => {
      begin(ONE_IN_FIVE_SECONDS, { groupIntervalMs: 30_000 });
      const group = { alertname: 'Name0', pod: 'urgent' };
      const failures = [BUSY];
      fixture.answer = async ({ alerts }) => (alerts.length === 1 ? DELIVERED : (failures.pop() ?? DELIVERED));
      await fixture.send([group]);
      await fixture.clock.advance(2_000);
      await fixture.send(listPods(200).map(({ pod }, n) => ({ alertname: `Name${n % names}`, pod })));
      await fixture.send([{ ...group, severity: 'page' }]);
      await fixture.clock.advance(45_000);
      expect(fixture.attempts.filter(({ notification }) => notification.alerts.length === 2)).toHaveLength(2);
    },
  );

  it('sends a rare name of the lowest severity before a critical flood', async () => {
    begin(ONE_IN_FIVE_SECONDS);
    await fixture.send(listPods(100).map((labels) => ({ ...labels, severity: 'critical' })));
    await fixture.clock.advance(2_000);
    await fixture.send([{ alertname: 'Rare', severity: 'none' }]);
    await fixture.clock.advance(6_000);
    expect(fixture.summaries()[20]).toBe('firing Rare');
  });

  it('sends a warning after two hours in which critical alerts alone exceed the limit', async () => {
    begin({ rate: { perSecond: 1 / 600, burst: 1 } }, { groupIntervalMs: 3_600_000 });
    await fixture.send([{ alertname: 'Warning' }, { alertname: 'Critical', severity: 'critical' }]);
    for (let turn = 0; turn < 16; turn++) {
      await fixture.send([{ alertname: `Critical${turn}`, severity: 'critical' }]);
      await fixture.clock.advance(600_000);
    }
    expect(fixture.summaries().indexOf('firing Warning')).toBeGreaterThanOrEqual(12);
  });

  it('counts the alerts of a name for each receiver, until they are deleted', async () => {
    const children = [aRoute({ receiver: 'other', groupBy: ['pod'], continue: true }), aRoute({ receiver: 'team' })];
    begin({}, { children });
    await fixture.send(listPods(20));
    const { groups } = fixture.active;
    expect([groups.countAlerts('other', 'Flood'), groups.countAlerts('team', 'Flood')]).toEqual([20, 20]);
    const writes = [...fixture.alertStore.alerts.values()].map(
      (alert) => ({ kind: 'forget', fingerprint: alert.fingerprint, expected: alert }) as const,
    );
    await fixture.alertStore.commit({ writes, arms: [] });
    expect(groups.countAlerts('team', 'Flood')).toBe(0);
  });
});
