import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { settle } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { BUSY, DELIVERED, DeliveryFixture } from '../../dispatch/delivery/testing/delivery-fixture';
import { LiveFailuresService } from './live-failures.service';

const REJECTED = { ...BUSY, kind: 'rejected' } as const;
const DAY_MS = 86_400_000;

let fixture: DeliveryFixture;
let changes: number;
let failures: LiveFailuresService;
beforeEach(() => {
  fixture = new DeliveryFixture();
  fixture.start();
  changes = 0;
  failures = followFailures(fixture.clock);
});
afterEach(() => fixture.stop());

function followFailures(clock: Clock): LiveFailuresService {
  const { records, deliveryQueue, active } = fixture;
  const service = new LiveFailuresService(records, records, deliveryQueue, active as never, clock);
  service.follow(() => changes++);
  return service;
}

async function reload() {
  await fixture.clock.advance(1_000);
  failures.current();
  await settle();
  const { count, groups } = failures.current();
  const [group] = groups.values();
  return {
    count,
    failed: group?.integrations,
    isNotified: group?.hasNotified(fixture.alertStore.alerts.values().next().value!.fingerprint),
  };
}

/** The integrations of the only group that retry, and whether that lasts. Null: none do. */
async function retried() {
  await reload();
  const [group] = failures.current().groups.values();
  return group === undefined ? null : [group.retrying, group.isLasting];
}

describe('LiveFailuresService', () => {
  it('knows failed notifications until a later one is delivered', async () => {
    fixture.answer = async () => REJECTED;
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    expect(await reload()).toEqual({ count: 1, failed: ['team/webhook/0'], isNotified: false });
    await reload();
    expect(changes).toBe(1);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(10 * 60_000);
    expect(await reload()).toEqual({ count: 0 });
    expect(changes).toBe(2);
  });

  it('knows a notification after its first failed attempt, and when that lasts', async () => {
    fixture.answer = async () => BUSY;
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    expect(await retried()).toEqual([['team/webhook/0'], false]);
    await fixture.clock.advance(10_000);
    expect(await retried()).toEqual([['team/webhook/0'], true]);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(60_000);
    expect(await retried()).toBeNull();
  });

  it('does not count a notification that is being sent', async () => {
    fixture.answer = (_, signal) => fixture.after(5_000, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    expect(await retried()).toBeNull();
    expect(fixture.attempts).toHaveLength(1);
  });

  it('knows that the receiver was notified of an alert before', async () => {
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    fixture.answer = async () => REJECTED;
    await fixture.clock.advance(5 * 3_600_000);
    expect(await reload()).toMatchObject({ count: 1, isNotified: true });
  });

  it.each([
    ['the clock was ahead before', -DAY_MS, 1_000],
    ['the clock jumped forwards while they were loaded', DAY_MS, 60_000],
  ])('loads failures again soon if %s', async (_, jumpMs, waitMs) => {
    const wall = new AdjustableClock(fixture.clock, DAY_MS);
    const load = fixture.records.failedNotifications.bind(fixture.records);
    let loads = 0;
    fixture.records.failedNotifications = (...page) => {
      if (++loads === 1 && jumpMs > 0) wall.setBy(jumpMs);
      return load(...page);
    };
    failures = followFailures(wall);
    failures.current();
    await settle();
    if (jumpMs < 0) wall.setBy(jumpMs);
    await fixture.clock.advance(waitMs);
    failures.current();
    expect(loads).toBe(2);
  });

  it('lets a new page wait for the failures, but only for a moment', async () => {
    fixture.answer = async () => REJECTED;
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    await failures.refresh();
    expect(failures.current().count).toBe(1);
    fixture.records.failedNotifications = () => new Promise(() => {});
    await fixture.clock.advance(1_000);
    await Promise.all([failures.refresh(), fixture.clock.advance(200)]);
    expect(failures.current().count).toBe(1);
  });

  it('keeps the last known failures while records cannot be loaded', async () => {
    fixture.answer = async () => REJECTED;
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    await reload();
    fixture.records.failedNotifications = () => Promise.reject(new Error('Redis is unavailable'));
    expect(await reload()).toMatchObject({ count: 1 });
  });
});
