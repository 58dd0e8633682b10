import { sleep } from '@tocsin/common/time/clock';
import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { RouteSpec } from '../../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from '../../receivers/delivery';
import type { Integration } from '../../receivers/integration';
import { toFailedNotificationId } from '../../storage/notifications/notification-log';
import { BUSY, DELIVERED, DeliveryFixture } from './testing/delivery-fixture';

const KEY = 'team/webhook/0';

let fixture: DeliveryFixture;

function begin(limits: Partial<DeliveryLimits> = {}, route: Partial<RouteSpec> = {}, own: Partial<Integration> = {}) {
  fixture = new DeliveryFixture(limits, route, own);
  fixture.start();
  return fixture;
}
afterEach(() => fixture.stop());

const formatMessageKinds = (): string =>
  fixture.attempts.map(({ notification }) => (notification.useFallback ? 'fallback' : 'configured')).join(' ');

/** `untilMs` is counted from the start. Claims are possible one second later, as after a Redis outage. */
function makeStateUnavailable(untilMs: number): void {
  const { records, flushQueue, deliveryQueue } = fixture;
  const write = records.write.bind(records);
  const isUnavailable = (ms: number) => fixture.sinceStart() < ms;
  records.write = (writes) => (isUnavailable(untilMs) ? Promise.reject(new Error('unavailable')) : write(writes));
  for (const queue of [flushQueue, deliveryQueue]) {
    const claim = queue.claim.bind(queue);
    queue.claim = (...args) =>
      isUnavailable(untilMs + 1_000) ? Promise.reject(new Error('unavailable')) : claim(...args);
  }
}

describe('DeliverDueService', () => {
  it('notifies a receiver once that takes 20 s, within its timeout, although its group is flushed every 5 s', async () => {
    begin({ attemptTimeoutMs: 30_000 }, { groupIntervalMs: 5_000 });
    fixture.answer = (_, signal) => fixture.after(20_000, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(120_000);
    expect(fixture.summaries()).toEqual(['firing a']);
    expect(await fixture.records.failedCount()).toBe(0);
  });

  it.each([
    ['', false],
    [', even if it crashes right after recording it', true],
  ])('sends the resolved notification if it was suspended during the first one%s', async (_, crashes) => {
    const fixture = new DeliveryFixture({}, { groupIntervalMs: 5_000 });
    const pass = async (ms: number) => {
      fixture.clock.set(fixture.clock.nowMs() + ms);
      await fixture.work();
    };
    await fixture.fire('A');
    fixture.clock.set(fixture.clock.nowMs() + 1_000);
    const [flush] = (
      await fixture.flushQueue.claim([{ partition: fixture.active.config.routes.partition, max: 1 }], LEASE_MS)
    ).claims;
    await fixture.flush(flush!);
    const [claim] = (await fixture.deliveryQueue.claim(fixture.gates.capacities(), LEASE_MS)).claims;
    let isHeld = true;
    fixture.answer = async () => {
      fixture.answer = async () => ({ kind: 'delivered' });
      isHeld = false;
      await fixture.resolve('A');
      await pass(5_000);
      await pass(5_000);
      return { kind: 'delivered' };
    };
    const write = fixture.records.write.bind(fixture.records);
    if (crashes) {
      fixture.records.write = async (writes) => {
        const results = await write(writes);
        const isDelivered = writes.some(({ changes }) => changes.some(({ record }) => record.lastNotified !== null));
        if (!isDelivered || !results.includes('written')) return results;
        fixture.deliverer.cancelAttempts();
        throw new Error('killed');
      };
    }
    const delivered = fixture.deliverer.deliver([{ ...claim!, isHeld: () => isHeld }]);
    await (crashes ? expect(delivered).rejects.toThrow('killed') : delivered);
    fixture.records.write = write;
    await pass(5_000);
    expect(fixture.summaries()).toEqual(['firing A', 'resolved A']);
  });

  it('puts a notification back without sending it if its lease has expired', async () => {
    fixture = new DeliveryFixture();
    const { flushQueue, deliveryQueue, gates, active } = fixture;
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    const [flush] = (await flushQueue.claim([{ partition: active.config.routes.partition, max: 1 }], LEASE_MS)).claims;
    await fixture.flush(flush!);
    const [claim] = (await deliveryQueue.claim(gates.capacities(), LEASE_MS)).claims;

    await fixture.deliverer.deliver([{ ...claim!, isHeld: () => false }]);
    expect(fixture.summaries()).toEqual([]);
    await fixture.work();
    expect(fixture.summaries()).toEqual(['firing a']);
  });

  it('retries after a timeout', async () => {
    begin({ attemptTimeoutMs: 2_000 });
    fixture.answer = (_, signal) => fixture.after(1e9, DELIVERED, signal);
    await fixture.fire('a');
    await fixture.clock.advance(6_500);
    expect(fixture.times()).toEqual([1_000, 3_500, 6_250]);
  });

  it('cancels attempts at a shutdown, and repeats them later', async () => {
    const fixture = new DeliveryFixture();
    fixture.answer = (_, signal) =>
      new Promise((answer) =>
        signal.addEventListener('abort', () =>
          answer({ kind: 'retryable', reason: 'contextCanceled', message: 'cancelled' }),
        ),
      );
    await fixture.fire('A');
    fixture.clock.set(fixture.clock.nowMs() + 1_000);
    const working = fixture.work();
    await expect.poll(() => fixture.attempts.length).toBe(1);
    fixture.answer = async () => DELIVERED;
    fixture.deliverer.cancelAttempts();
    await working;
    fixture.clock.set(fixture.clock.nowMs() + 1_000);
    await fixture.work();
    expect(fixture.summaries()).toEqual(['firing A', 'firing A']);
  });

  it.each([
    ['records the delivery later, and does not repeat it, if the state is unavailable for 20 s', 20_000, 1, 0],
    ['counts the delivery as unrecorded, and repeats it, if the state is unavailable for 65 s', 65_000, 2, 1],
  ])('%s', async (_, unavailableMs, notifications, unrecorded) => {
    begin();
    fixture.answer = async () => {
      makeStateUnavailable(unavailableMs);
      return DELIVERED;
    };
    await fixture.fire('a');
    await fixture.clock.advance(100_000);
    expect(fixture.summaries()).toHaveLength(notifications);
    expect(await fixture.metric('tocsin_notifications_unrecorded_total{integration="webhook"}')).toBe(unrecorded);
  });

  it('sends a resolved notification after an unconfirmed one, with `on_muted: close`', async () => {
    begin({}, { groupIntervalMs: 5_000, onMuted: 'close' });
    fixture.answer = async () => {
      fixture.answer = async () => DELIVERED;
      makeStateUnavailable(10_000);
      return { kind: 'retryable', reason: 'contextDeadlineExceeded', message: 'timed out', mayBeDelivered: true };
    };
    await fixture.fire('a');
    await fixture.clock.advance(7_000);
    await fixture.resolve('a');
    await fixture.clock.advance(30_000);
    expect(fixture.summaries()).toEqual(['firing a', 'resolved a']);
  });

  it('sends one resolved notification if it finds out late that the first one is recorded, with `on_muted: close`', async () => {
    begin({}, { groupIntervalMs: 5_000, onMuted: 'close' });
    const write = fixture.records.write.bind(fixture.records);
    fixture.answer = async () => {
      fixture.answer = async () => DELIVERED;
      fixture.records.write = async (writes) => {
        fixture.records.write = write;
        await write(writes);
        await sleep(fixture.clock, 20_000);
        throw new Error('no answer');
      };
      return DELIVERED;
    };
    await fixture.fire('a');
    await fixture.clock.advance(7_000);
    await fixture.resolve('a');
    await fixture.clock.advance(60_000);
    expect(fixture.summaries()).toEqual(['firing a', 'resolved a']);
  });

  it('retries although the previous failed notification was dismissed meanwhile', async () => {
    begin({}, { groupIntervalMs: 60_000, onMuted: 'close' });
    fixture.answer = async () => ({ kind: 'rejected', reason: 'clientError', message: 'no' });
    await fixture.fire('a');
    await fixture.clock.advance(2_000);
    const [entry] = (await fixture.failedNotifications.list(1, '')).entries;
    fixture.answer = async () => {
      fixture.answer = async () => DELIVERED;
      await fixture.failedNotifications.dismiss(toFailedNotificationId(entry!.groupId, entry!.integration));
      return { kind: 'retryable', reason: 'contextDeadlineExceeded', message: 'timed out', mayBeDelivered: true };
    };
    await fixture.clock.advance(65_000);
    expect(fixture.times()).toEqual([1_000, 61_000, 61_000]);
  });

  it.each([
    [['team'], true],
    [['alice'], undefined],
  ])('marks a notification to team as one for a person if the people are %j: %s', async (people, isForPerson) => {
    begin();
    Object.assign(fixture.active.config, { people });
    await fixture.fire('a');
    await fixture.clock.advance(1_000);
    expect(fixture.attempts.map(({ notification }) => notification.isForPerson)).toEqual([isForPerson]);
  });

  it('warns once an hour that a redirect may have discarded a notification', async () => {
    begin({}, { groupIntervalMs: 60_000, repeatIntervalMs: 600_000 });
    fixture.answer = async () => ({ kind: 'delivered', redirectedTo: 'https://hook.test/' });
    await fixture.fire('a');
    await fixture.clock.advance(90 * 60_000);
    const warning = { integration: KEY, redirectedTo: 'https://hook.test/' };
    const warnings = fixture.logged.filter(({ level }) => level === 'warn');
    expect(warnings.map(({ fields }) => fields)).toEqual([warning, warning]);
    expect(fixture.events.filter(({ message }) => message.includes('may be lost'))).toHaveLength(2);
  });

  it('waits as long as a response with status 429 requests', async () => {
    begin();
    const answers: DeliveryOutcome[] = [
      { kind: 'retryable', reason: 'rateLimited', message: 'unexpected status code 429', retryAfterMs: 42_000 },
      DELIVERED,
    ];
    fixture.answer = async () => answers.shift() ?? DELIVERED;
    await fixture.fire('a');
    await fixture.clock.advance(60_000);
    expect(fixture.times()).toEqual([1_000, 43_000]);
  });

  it.each<[string, DeliveryOutcome, number]>([
    ['503, and counts them as failed', BUSY, 2],
    ['429, which is no failure', { kind: 'retryable', reason: 'rateLimited', message: 'status 429' }, 0],
  ])('waits as long as requested also with notifications of other groups, after status %s', async (_, busy, failed) => {
    begin({}, { groupIntervalMs: 10_000 });
    const answers: DeliveryOutcome[] = [{ ...busy, retryAfterMs: 42_000 } as DeliveryOutcome];
    fixture.answer = async () => answers.shift() ?? DELIVERED;
    await fixture.fire('a');
    await fixture.clock.advance(5_000);
    await fixture.fire('b');
    await fixture.clock.advance(30_000);
    expect(await fixture.records.failedCount()).toBe(failed);
    await fixture.clock.advance(30_000);
    expect(fixture.times()).toEqual([1_000, 43_000, 43_000]);
  });

  it('sends the fallback message after three attempts that did not finish', async () => {
    begin();
    fixture.answer = async () => {
      if (fixture.attempts.length <= 4) throw new Error('broken template');
      return DELIVERED;
    };
    await fixture.fire('a');
    await fixture.clock.advance(30_000);
    expect(fixture.attempts.map(({ notification }) => notification.useFallback ?? false)).toEqual([
      false,
      false,
      false,
      true,
      true,
    ]);
  });

  it.each([
    ['sends the fallback message after its deadline', false, [false, false, false, true]],
    ['does not send a late notification that is no longer true', true, [false, false]],
  ])('%s, if attempts do not finish', async (_, isResolved, expected) => {
    begin({ retryForMs: 7_000 });
    fixture.answer = async ({ useFallback }) => (useFallback ? DELIVERED : Promise.reject(new Error('crash')));
    await fixture.fire('a');
    await fixture.clock.advance(2_000);
    if (isResolved) await fixture.resolve('a');
    await fixture.clock.advance(30_000);
    expect(fixture.attempts.map(({ notification }) => notification.useFallback ?? false)).toEqual(expected);
  });

  it('retries the fallback message across flushes, and sends the configured one after a delivery', async () => {
    begin({}, { groupIntervalMs: 10_000 });
    fixture.answer = async ({ useFallback }) => (useFallback ? BUSY : Promise.reject(new Error('crash')));
    await fixture.fire('a');
    await fixture.clock.advance(120_000);
    fixture.answer = async () => DELIVERED;
    await fixture.clock.advance(20_000);
    await fixture.resolve('a');
    await fixture.clock.advance(20_000);
    expect(formatMessageKinds()).toMatch(/^(configured ){3}(fallback ){10,}configured$/);
  });

  it.each<[string, DeliveryOutcome, RegExp]>([
    ['rejects', { ...BUSY, kind: 'rejected' }, /^(configured ){3}fallback configured$/],
    ['keeps failing on', BUSY, /^(configured ){3}(fallback ){2,}configured$/],
  ])('returns to the configured message if the receiver %s the fallback message', async (_, failure, expected) => {
    begin({}, { groupIntervalMs: 60_000 });
    fixture.answer = async ({ useFallback }) => {
      if (fixture.attempts.length <= 3) throw new Error('unrelated crash');
      return useFallback ? failure : DELIVERED;
    };
    await fixture.fire('a');
    await fixture.clock.advance(12 * 60_000);
    expect(formatMessageKinds()).toMatch(expected);
  });

  it('reaches the fallback message although each notification expires after one unfinished attempt', async () => {
    begin({ retryForMs: 1_000 }, { groupIntervalMs: 300_000 });
    fixture.answer = async ({ useFallback }) => (useFallback ? DELIVERED : Promise.reject(new Error('crash')));
    await fixture.fire('a');
    await fixture.clock.advance(16 * 60_000);
    expect(formatMessageKinds()).toBe('configured configured configured fallback');
  });

  it('does not add up unfinished attempts if others finish between them', async () => {
    begin({}, { groupIntervalMs: 300_000 });
    fixture.answer = async () => (fixture.attempts.length % 2 === 0 ? BUSY : Promise.reject(new Error('crash')));
    await fixture.fire('a');
    await fixture.clock.advance(120_000);
    expect(formatMessageKinds()).toMatch(/^(configured ?){8,}$/);
  });

  it('does not send the fallback message because other deliveries blocked the process', async () => {
    begin();
    fixture.answer = async () => {
      fixture.clock.set(fixture.clock.nowMs() + 2_000);
      return DELIVERED;
    };
    const names = Array.from({ length: 12 }, (_, index) => `a${index}`);
    await fixture.fire(...names);
    await fixture.clock.advance(30_000);
    expect(fixture.summaries().sort()).toEqual(names.map((name) => `firing ${name}`).sort());
    expect(fixture.attempts.filter(({ notification }) => notification.useFallback)).toEqual([]);
  });

  it('does not extend the expiry of records of an empty group', async () => {
    begin();
    const groupId = () => [...fixture.active.groups.groups()][0]?.id ?? '';
    fixture.answer = async () => {
      await fixture.records.expire([{ groupId: groupId(), expiresAtMs: fixture.clock.nowMs() + 60_000 }]);
      return DELIVERED;
    };
    await fixture.fire('a');
    await fixture.clock.advance(30_000);
    expect(
      (await fixture.records.load([groupId()])).records.get(groupId())?.byIntegration.get(KEY)?.lastNotified,
    ).not.toBeNull();
    await fixture.clock.advance(40_000);
    expect((await fixture.records.load([groupId()])).records.get(groupId())?.byIntegration.size).toBe(0);
  });

  it('keeps the records of an empty group for longer than group_interval, in case it gets new alerts', async () => {
    begin({}, { groupIntervalMs: 60_000, repeatIntervalMs: 10_000 });
    const expire = vi.spyOn(fixture.records, 'expire');
    await fixture.fire('a');
    await fixture.clock.advance(5_000);
    await fixture.resolve('a');
    await fixture.clock.advance(60_000);
    const kept = expire.mock.calls.flat(2).map(({ expiresAtMs }) => expiresAtMs - fixture.clock.nowMs());
    expect(kept).toHaveLength(1);
    expect(kept[0]).toBeGreaterThan(60_000);
  });

  it('gives an integration its data of the previous notification, except with a first notification', async () => {
    begin({}, { groupIntervalMs: 60_000, repeatIntervalMs: 3_600_000 });
    const kept: unknown[] = [];
    fixture.answer = async ({ receiverData, previous }) => {
      kept.push([receiverData, previous?.firing.length]);
      return kept.length === 1
        ? { kind: 'delivered', receiverData: { threadTs: '17.5', channelId: 'C1' } }
        : { kind: 'delivered' };
    };
    const data = { threadTs: '17.5', channelId: 'C1' };
    await fixture.fire('a');
    await fixture.clock.advance(3_700_000);
    expect(kept).toEqual([
      [{}, undefined],
      [data, 1],
    ]);
    await fixture.resolve('a');
    await fixture.clock.advance(60_000);
    await fixture.fire('a');
    await fixture.clock.advance(60_000);
    expect(kept.slice(2)).toEqual([
      [data, 1],
      [{}, 0],
    ]);
  });
});

describe('resolved notifications that are delivered together', () => {
  it('are settled in one write, and their groups are removed in another', async () => {
    const run = new DeliveryFixture({}, { groupIntervalMs: 1_000 });
    await run.fire('a', 'b', 'c');
    await run.clock.advance(1_000);
    await run.work();
    await run.resolve('a', 'b', 'c');
    const commits = vi.spyOn(run.alertStore, 'commit');
    const removals = vi.spyOn(run.flushQueue, 'removeUnchanged');
    await run.clock.advance(1_000);
    await run.work();
    expect(run.summaries().slice(3).sort()).toEqual(['resolved a', 'resolved b', 'resolved c']);
    expect(commits.mock.calls.map(([{ writes }]) => writes.length)).toEqual([3]);
    expect(removals.mock.calls.map(([members]) => members.length)).toEqual([3]);
  });
});

describe('a notification whose alerts change while it is pending', () => {
  const labels = { alertname: 'a' };

  it('is retried unchanged after a refresh, and with new texts after an update', async () => {
    begin();
    fixture.answer = async () => BUSY;
    const attemptAfter = async (summary: string) => {
      await fixture.send([labels], { annotations: { summary }, startsAtMs: fixture.startMs });
      await fixture.clock.advance(65_000);
      return fixture.attempts.at(-1)?.notification;
    };
    const first = await attemptAfter('91%');
    const refreshed = await attemptAfter('91%');
    const updated = await attemptAfter('95%');
    expect(refreshed).not.toBe(first);
    expect(refreshed).toEqual(first);
    expect(updated?.alerts).toMatchObject([{ annotations: { summary: '95%' } }]);
  });

  it('is replaced right away by one with the remaining alerts if an alert no longer exists', async () => {
    begin({}, { groupBy: [] });
    fixture.answer = async () => (fixture.attempts.length === 1 ? BUSY : DELIVERED);
    await fixture.fire('a', 'b');
    await fixture.clock.advance(1_000);
    const [lost] = fixture.alertStore.alerts.values();
    const forget = { kind: 'forget', fingerprint: lost!.fingerprint, expected: lost! } as const;
    await fixture.alertStore.commit({ writes: [forget], arms: [] });
    await fixture.clock.advance(1_000);
    expect(fixture.summaries()).toEqual(['firing a, firing b', 'firing b']);
  });

  it('is still replaced if the notifier crashes right after dropping it', async () => {
    begin({}, { groupBy: [] });
    fixture.answer = async () => (fixture.attempts.length === 1 ? BUSY : DELIVERED);
    await fixture.fire('a', 'b');
    await fixture.clock.advance(1_000);
    const { alertStore, records } = fixture;
    const [lost] = alertStore.alerts.values();
    const forget = { kind: 'forget', fingerprint: lost!.fingerprint, expected: lost! } as const;
    await alertStore.commit({ writes: [forget], arms: [] });
    const write = records.write.bind(records);
    vi.spyOn(records, 'write').mockImplementation(async (writes) => {
      const results = await write(writes);
      const isDrop = fixture.attempts.length === 1 && writes.some(({ fence }) => fence?.queue === 'deliveries');
      if (isDrop) throw new Error('killed');
      return results;
    });
    await fixture.clock.advance(2 * LEASE_MS);
    expect(fixture.summaries()).toEqual(['firing a, firing b', 'firing b']);
  });

  it('is kept until this notifier has the alerts with which another notifier flushed the group', async () => {
    begin();
    await fixture.fire('a');
    const { alertStore, records, clock } = fixture;
    const write = records.write.bind(records);
    const get = vi.spyOn(alertStore.alerts, 'get');
    const reached = vi.spyOn(alertStore, 'reached');
    vi.spyOn(records, 'write').mockImplementationOnce((writes) => {
      get.mockReturnValue(undefined);
      reached.mockImplementation((_, timeoutMs) => sleep(clock, timeoutMs).then(() => false));
      return write(writes);
    });
    await clock.advance(10_000);
    expect(fixture.attempts).toEqual([]);
    vi.restoreAllMocks();
    await clock.advance(2_000);
    expect(fixture.attempts.map(({ notification }) => notification.sequence)).toEqual([fixture.startMs + 1_000]);
  });
});

describe('a page whose deadline passed before the notifier started', () => {
  it('is decided again, even if a flush kept it just before it was dropped', async () => {
    fixture = new DeliveryFixture();
    const { records, flushQueue, clock, startMs } = fixture;
    const { partition } = fixture.active.config.routes;
    const claimFlush = async () => (await flushQueue.claim([{ partition, max: 1 }], LEASE_MS)).claims[0]!;
    await fixture.fire('a');
    await clock.advance(1_000);
    const first = await claimFlush();
    await fixture.flush(first);
    const stored = (await records.load([first.id])).records.get(first.id)!.byIntegration.get(KEY)!;
    const record = {
      ...stored,
      pending: {
        ...stored.pending!,
        kind: 'page' as const,
        keepsConfiguredPriority: false,
        pagedAtMs: startMs - 2,
        deadlineMs: startMs - 1,
      },
    };
    const changes = [{ integration: KEY, expectedRevision: stored.revision, record }];
    const write = records.write.bind(records);
    await write([{ groupId: first.id, fence: null, changes, arms: [] }]);

    vi.spyOn(records, 'write').mockImplementationOnce(async (writes) => {
      const nextMs = clock.nowMs() + 60_000;
      await flushQueue.complete([{ claim: await claimFlush(), unchanged: nextMs, changed: nextMs }]);
      return write(writes);
    });
    await fixture.work();
    expect(fixture.summaries()).toEqual(['firing a']);
  });
});
