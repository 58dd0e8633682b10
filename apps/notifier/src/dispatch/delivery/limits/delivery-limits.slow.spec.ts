import { afterEach, describe, expect, it } from 'vitest';
import type { RouteSpec } from '../../../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from '../../../receivers/delivery';
import type { Integration, Notification } from '../../../receivers/integration';
import { NO_RECORD, type PendingNotification } from '../../../storage/notifications/notification-record';
import { getDeliveryDueMs } from './delivery-order';
import { BUSY, DELIVERED, DeliveryFixture } from '../testing/delivery-fixture';

const KEY = 'team/webhook/0';

let fixture: DeliveryFixture;

function begin(limits: Partial<DeliveryLimits> = {}, route: Partial<RouteSpec> = {}, own: Partial<Integration> = {}) {
  fixture = new DeliveryFixture(limits, route, own);
  fixture.start();
  return fixture;
}
afterEach(() => fixture.stop());

/** Stores a first notification as a flush does. */
async function storePending(groupId: string): Promise<void> {
  const nowMs = fixture.clock.nowMs();
  const [{ notification } = {}] = fixture.attempts;
  if (notification === undefined) throw new Error('expected an example');
  const pending: PendingNotification = {
    sequence: nowMs,
    reason: 'first notification',
    kind: 'alerts',
    decidedAtMs: nowMs,
    deadlineMs: nowMs + 60_000,
    attempts: 0,
    lastError: null,
    alerts: notification.alerts,
    group: {
      receiver: 'team',
      groupKey: groupId,
      groupLabels: {},
      routeLabels: {},
      repeatIntervalMs: 60_000,
      partition: '',
      revision: 0,
    },
  };
  const record = { ...NO_RECORD, sequence: nowMs, pending };
  const dueMs = getDeliveryDueMs(record, notification.alerts, nowMs);
  const arms = [{ partition: KEY, id: groupId, dueMs, mode: 'earlier' as const }];
  await fixture.records.write([
    { groupId, fence: null, changes: [{ integration: KEY, expectedRevision: 0, record }], arms },
  ]);
}

describe('DeliverDueService, limits', () => {
  it('limits concurrent attempts', async () => {
    begin({ maxInFlight: 2 });
    fixture.answer = (_, signal) => fixture.after(1_000, DELIVERED, signal);
    await fixture.fire('a', 'b', 'c', 'd', 'e');
    await fixture.clock.advance(10_000);
    expect(fixture.times()).toEqual([1_000, 1_000, 2_000, 2_000, 3_000]);
  });

  it.each([
    [32, 128],
    [256, 512],
  ])('with a heap of %i MiB, lets %i requests to one receiver hang', async (heapMib, expected) => {
    fixture = new DeliveryFixture({}, {}, {}, heapMib * 1_024 * 1_024);
    fixture.start();
    fixture.answer = (_, signal) => fixture.after(1e9, DELIVERED, signal);
    await fixture.fire(...Array.from({ length: 700 }, (_, n) => `a${n}`));
    await fixture.clock.advance(10_000);
    expect(fixture.attempts).toHaveLength(expected);
  });

  it('does not count notifications as failed that wait for the rate limit longer than group_interval', async () => {
    begin({ rate: { perSecond: 0.05, burst: 1 } }, { groupIntervalMs: 10_000 });
    await fixture.fire('a', 'b', 'c', 'd');
    await fixture.clock.advance(90_000);
    expect(fixture.times()).toEqual([1_000, 21_000, 41_000, 61_000]);
    expect(await fixture.metric('tocsin_failed_notifications_total{integration="webhook"}')).toBe(0);
  });

  it('does not count them as failed either if an earlier notification has', async () => {
    begin({ rate: { perSecond: 0.05, burst: 1 } }, { groupIntervalMs: 10_000 });
    fixture.answer = async () => ({ kind: 'rejected', reason: 'clientError', message: 'no' });
    await fixture.fire('a', 'b');
    await fixture.clock.advance(25_000);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(60_000);
    expect(fixture.times()).toEqual([1_000, 21_000, 41_000, 61_000]);
    expect(await fixture.metric('tocsin_failed_notifications_total{integration="webhook"}')).toBe(2);
  });

  it('limits the rate of attempts', async () => {
    begin({ rate: { perSecond: 4, burst: 2 } });
    await fixture.fire('a', 'b', 'c', 'd', 'e');
    await fixture.clock.advance(10_000);
    expect(fixture.times()).toEqual([1_000, 1_000, 1_250, 1_500, 1_750]);
    expect(await fixture.metric('tocsin_delivery_rate_limited_total{integration="webhook"}')).toBeGreaterThan(0);
  });

  it('sends a first notification before all retries', async () => {
    begin({ rate: { perSecond: 1, burst: 1 }, retryForMs: 3_600_000 }, { groupIntervalMs: 3_600_000 });
    fixture.answer = async ({ groupKey }) => (groupKey === 'critical' ? DELIVERED : BUSY);
    await fixture.fire(...Array.from({ length: 60 }, (_, index) => `noise-${index}`));
    await fixture.clock.advance(300_000);
    await storePending('critical');
    await fixture.clock.advance(1_000);
    expect(fixture.attempts.at(-1)?.notification.groupKey).toBe('critical');
  });

  it('does not count deliveries without attempt', async () => {
    begin({ rate: { perSecond: 0.01, burst: 1 } }, { groupIntervalMs: 10_000 });
    await fixture.fire('first', 'second');
    await fixture.clock.advance(2_000);
    expect(fixture.attempts).toHaveLength(1);
    const [first] = fixture.summaries();
    const other = first === 'firing first' ? 'second' : 'first';
    await fixture.resolve(other);
    await fixture.clock.advance(200_000);
    // It resolved before the first notification.
    expect(fixture.summaries()).toEqual([first]);
    expect([...fixture.active.groups.groups()]).toHaveLength(1);
  });
});

describe('DeliverDueService, while other groups fail', () => {
  const namesOfGroups = (count: number) => Array.from({ length: count }, (_, index) => `broken-${index}`);
  const isHealthy = ({ groupLabels }: Notification) => groupLabels['alertname'] === 'healthy';

  it.each<[string, number, (signal: AbortSignal) => Promise<DeliveryOutcome>]>([
    ['get errors', 12, async () => BUSY],
    ['hang', 300, (signal) => fixture.after(1e9, DELIVERED, signal)],
  ])('notifies of a new group after group_wait if the others %s', async (_, count, fail) => {
    begin();
    fixture.answer = async (notification, signal) => (isHealthy(notification) ? DELIVERED : fail(signal));
    await fixture.fire(...namesOfGroups(count));
    await fixture.clock.advance(5_000);
    await fixture.fire('healthy');
    await fixture.clock.advance(1_000);
    expect(fixture.summaries()).toContain('firing healthy');
  });

  it('repeats a delivery that threw while another one of its batch still hangs', async () => {
    begin({}, { groupIntervalMs: 300_000 });
    fixture.answer = async (notification, signal) => {
      if (!isHealthy(notification)) return fixture.after(1e9, DELIVERED, signal);
      fixture.answer = (next, nextSignal) => fixture.after(isHealthy(next) ? 0 : 1e9, DELIVERED, nextSignal);
      throw new Error('unexpected');
    };
    await fixture.fire('broken', 'healthy');
    await fixture.clock.advance(30_000);
    expect(fixture.summaries().toSorted()).toEqual(['firing broken', 'firing healthy', 'firing healthy']);
  });

  it('reports the integration as unavailable from the tenth failure until a notification is delivered', async () => {
    begin();
    fixture.answer = async () => BUSY;
    await fixture.fire(...namesOfGroups(5));
    await fixture.clock.advance(1_000);
    expect(fixture.gates.listUnavailable()).toEqual([]);
    await fixture.clock.advance(500);
    expect(fixture.gates.listUnavailable().map(({ key }) => key)).toEqual([KEY]);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(1_000);
    expect(fixture.gates.listUnavailable()).toEqual([]);
  });
});

describe('DeliverDueService, without a timeout', () => {
  it('sends one request to a receiver that takes almost the whole group_interval', async () => {
    begin({}, { groupIntervalMs: 300_000 });
    fixture.answer = (_, signal) => fixture.after(299_000, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(900_000);
    expect(fixture.times()).toEqual([1_000]);
  });

  it('aborts a request at the deadline, counts the notification as failed, and sends it again', async () => {
    begin({}, { groupIntervalMs: 300_000 });
    fixture.answer = (_, signal) => fixture.after(1e9, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(400_000);
    expect(fixture.times()).toEqual([1_000, 301_000]);
    expect(await fixture.metric('tocsin_failed_notifications_total{integration="webhook"}')).toBe(1);
  });

  it('aborts a request after group_interval even if `retry_for` is longer', async () => {
    begin({ retryForMs: 3_600_000 }, { groupIntervalMs: 60_000 });
    fixture.answer = (_, signal) => fixture.after(1e9, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(100_000);
    expect(fixture.times()).toEqual([1_000, 61_000]);
  });
});

describe('DeliverDueService', () => {
  it('needs constant memory and attempts if a receiver is unavailable for three days', async () => {
    fixture = new DeliveryFixture({}, { groupIntervalMs: 300_000, repeatIntervalMs: 3_600_000 });
    const { clock, store, flushQueue, deliveryQueue, active, records } = fixture;
    fixture.answer = async () => BUSY;
    const tables = ['due-log-groups', 'due-log-deliveries', 'notification-log', 'notification-expiry'];
    const rows = () => tables.reduce((sum, name) => sum + [...store.textTable(name).entries()].length, 0);
    const sizes: number[][] = [];
    const HOUR_MS = 3_600_000;
    for (let hour = 0; hour < 3 * 24; hour++) {
      for (let step = 0; step < 60; step += 5) {
        if (step % 10 === 0) await fixture.fire(`churn-${hour}-${step}`);
        // Each alert resolves after half an hour.
        const started = hour * 60 + step - 30;
        if (started >= 0 && started % 10 === 0)
          await fixture.resolve(`churn-${Math.floor(started / 60)}-${started % 60}`);
        clock.set(fixture.startMs + hour * HOUR_MS + step * 60_000);
        await fixture.work();
      }
      const { partition } = active.config.routes;
      sizes.push([
        rows(),
        [...active.groups.groups()].length,
        (await flushQueue.size([partition])) + (await deliveryQueue.size([KEY])),
        await records.failedCount(),
      ]);
    }
    const maxima = (from: number, to: number) =>
      [0, 1, 2, 3].map((at) => Math.max(...sizes.slice(from, to).map((s) => s[at] ?? 0)));
    const [early, late] = [maxima(24, 48), maxima(48, 72)];
    late.forEach((size, at) =>
      expect(size, JSON.stringify({ early, late })).toBeLessThanOrEqual((early[at] ?? 0) * 1.1 + 2),
    );
    // Each step makes one attempt for each of the three or four groups that are firing.
    expect(fixture.attempts.length).toBeLessThan(3 * 24 * 12 * 4);
  });
});
