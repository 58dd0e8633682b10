import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { Alert } from '@tocsin/labels/alert';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { Acknowledgement } from '../../on-call/acknowledgements/acknowledgement';
import { settle } from '../../storage/alerts/alert-store.contract';
import { reopenAlerts } from '../../storage/alerts/reopen-alerts';
import { restoreLifetime } from '../../storage/alerts/restore-lifetime';
import { aPendingNotification } from '../../storage/notifications/notification-log.contract';
import { anAlert } from '../../app/testing/an-alert';
import { SUSPENDED_END_MS } from './local-state.store';
import type { StatePorts } from '../ports/state-ports';
import { diskPorts } from '../testing/disk-ports';
import { acknowledge, INTEGRATION, notify, post, silence, TestNotifier } from '../testing/test-notifier';

const clock = new FakeClock();
const nowMs = clock.nowMs();

/** Longer than the time in which messages of one alert count as the same message, sent to several notifiers. */
const SPACED_MS = 11_000;

const sentNow = (fingerprint: string, changes: Partial<Alert> = {}): Alert =>
  anAlert(fingerprint, {
    startsAtMs: nowMs - 1_000,
    updatedAtMs: nowMs,
    endsAtMs: nowMs + 60_000,
    timeout: true,
    ...changes,
  });

/** A shared state with data of each kind, and a notifier that knows it. */
async function open(): Promise<{ shared: StatePorts; notifier: TestNotifier }> {
  const shared = diskPorts(clock);
  const notifier = new TestNotifier(shared, clock);
  await post(shared, sentNow('firing'), nowMs);
  await post(shared, sentNow('resolved', { endsAtMs: nowMs - 500, timeout: false }), nowMs);
  await shared.alertStore.commit({ writes: [settle(shared.alertStore.alerts.get('resolved')!, 'g')], arms: [] });
  await silence(shared, 's', { updatedAtMs: nowMs });
  await acknowledge(shared, 'g', { atMs: nowMs });
  await notify(shared, 'g', nowMs, 'firing');
  await shared.flushQueue.arm([{ partition: 'partition', id: 'g', dueMs: nowMs + 30_000, mode: 'keep' }]);
  await notifier.loadRecords('g');
  notifier.dueTimes.remember('g', nowMs + 30_000, nowMs);
  return { shared, notifier };
}

async function contents(ports: StatePorts) {
  const { records } = await ports.records.load(['g', 'h']);
  return {
    alerts: [...ports.alertStore.alerts.values()]
      .map(({ version: _, ...alert }) => alert)
      .sort((a, b) => (a.fingerprint < b.fingerprint ? -1 : 1)),
    silences: [...ports.silences.values()]
      .map(({ version: _, ...each }) => each)
      .sort((a, b) => (a.id < b.id ? -1 : 1)),
    acknowledgements: [...ports.acknowledgements.values()]
      .map(({ version: _, ...each }) => each)
      .sort((a, b) => (a.groupId < b.groupId ? -1 : 1)),
    lastNotified: ['g', 'h'].map((groupId) => records.get(groupId)?.byIntegration.get(INTEGRATION)?.lastNotified),
    due: await ports.flushQueue.dueTimes('partition', ['g']),
  };
}

describe('MergeBackService', () => {
  it('restores all data of an empty state', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    const empty = diskPorts(clock);
    expect(await notifier.mergeBack(local, true, empty)).toEqual({
      alerts: 2,
      silences: 1,
      acknowledgements: 1,
      records: 1,
    });
    expect(await contents(empty)).toEqual(await contents(shared));
  });

  it("keeps an ended group's records while its receiver may still need a resolved notification", async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    await notify(local.ports, 'h', nowMs + 1, 'firing');
    Object.assign(notifier.groups, { has: (id: string) => id === 'g', recordsKeptMs: 1_000 });
    const expire = vi.spyOn(shared.records, 'expire');
    await notifier.mergeBack(local, false);
    expect(expire).toHaveBeenCalledWith([{ groupId: 'h', expiresAtMs: nowMs + 15 * 60_000 }]);
  });

  it.each(['g', 'h'])(
    'continues the retries of an email to group %s that was deferred in outage mode',
    async (groupId) => {
      const { shared, notifier } = await open();
      const local = await notifier.openLocalState();
      const load = async ({ records }: StatePorts) =>
        (await records.load([groupId])).records.get(groupId)!.byIntegration.get(INTEGRATION)!;
      await notify(local.ports, groupId, nowMs + 1, 'firing');
      const sent = await load(local.ports);
      const deferred = {
        notification: aPendingNotification(sent.sequence),
        previous: null,
        recipients: [],
        retryAtMs: nowMs + 500,
      };
      const changes = [{ integration: INTEGRATION, expectedRevision: sent.revision, record: { ...sent, deferred } }];
      await local.ports.records.write([{ groupId, fence: null, changes, arms: [] }]);
      await notifier.mergeBack(local, false);
      expect((await load(shared)).deferred).toEqual(deferred);
      expect(await shared.deliveryQueue.dueTimes(INTEGRATION, [groupId])).toEqual([deferred.retryAtMs]);
    },
  );

  it('writes nothing if nothing changed', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    const before = await contents(shared);
    const nothing = { alerts: 0, silences: 0, acknowledgements: 0, records: 0 };
    expect(await notifier.mergeBack(local, false)).toEqual(nothing);
    expect(await notifier.mergeBack(local, true)).toEqual(nothing);
    expect(await contents(shared)).toEqual(before);
  });

  it('merges local alerts, silences, acknowledgements and notifications', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    await post(local.ports, sentNow('new'), nowMs);
    await silence(local.ports, 's', { updatedAtMs: nowMs + 1, comment: 'changed' });
    await acknowledge(local.ports, 'g', { atMs: nowMs + 1, alerts: {} });
    await acknowledge(local.ports, 'h', { atMs: nowMs + 1 });
    await notify(local.ports, 'g', nowMs + 1, 'firing', 'new');
    expect(notifier.sentInOutageMode).toBe(1);
    expect(await notifier.mergeBack(local, false)).toEqual({
      alerts: 1,
      silences: 1,
      acknowledgements: 2,
      records: 1,
    });
    const { lastNotified, silences, acknowledgements, alerts } = await contents(shared);
    expect(acknowledgements).toMatchObject([{ groupId: 'g', acknowledgements: [{ alerts: {} }] }, { groupId: 'h' }]);
    expect(lastNotified[0]).toMatchObject({ atMs: nowMs + 1, firing: ['firing', 'new'] });
    expect(silences).toMatchObject([{ id: 's', comment: 'changed' }]);
    expect(alerts.map(({ fingerprint }) => fingerprint)).toEqual(['firing', 'new', 'resolved']);
  });

  it('keeps later changes of others, and combines notifications that were sent independently', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    await post(local.ports, sentNow('firing', { updatedAtMs: nowMs + 1, endsAtMs: nowMs + 90_000 }), nowMs);
    await silence(local.ports, 's', { updatedAtMs: nowMs + 1, comment: 'mine' });
    await acknowledge(local.ports, 'g', { atMs: nowMs + 1, by: 'me' });
    await notify(local.ports, 'g', nowMs + 1, 'mine');
    const theirs = { updatedAtMs: nowMs + 2 };
    await post(shared, sentNow('firing', { ...theirs, endsAtMs: nowMs - 1, timeout: false }), nowMs);
    await silence(shared, 's', { ...theirs, comment: 'theirs' });
    await acknowledge(shared, 'g', { atMs: nowMs + 2, by: 'them' });
    await notify(shared, 'g', nowMs + 2, 'theirs');
    await notifier.mergeBack(local, false);
    const { lastNotified, silences, acknowledgements, alerts } = await contents(shared);
    expect(acknowledgements).toMatchObject([{ acknowledgements: [{ by: 'them' }] }]);
    expect(lastNotified[0]).toMatchObject({ firing: ['theirs'], open: ['theirs', 'mine'] });
    expect(silences).toMatchObject([{ comment: 'theirs' }]);
    expect(alerts[0]).toMatchObject({ fingerprint: 'firing', endsAtMs: nowMs - 1 });
  });

  it.each([
    ['another alert', 'b', ['dave', undefined]],
    ['the same alert', 'a', [undefined]],
  ])('keeps a reassignment only if it is the latest change to its alert: %s', async (_, acknowledged, assignees) => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    const write = ({ acknowledgements: store }: StatePorts, changedAtMs: number, entries: Acknowledgement[]) => {
      const row = { groupId: 'g', changedAtMs, acknowledgements: entries };
      return store.write([{ kind: 'store', expectedVersion: store.get('g')?.version ?? 0, row }]);
    };
    const old = { by: 'alice', note: '', atMs: nowMs, untilMs: null, alerts: { a: 0 } };
    const later = { ...old, by: 'bob', atMs: nowMs + 2, alerts: { [acknowledged]: 0 } };
    await write(local.ports, nowMs + 1, [{ ...old, atMs: nowMs + 1, untilMs: nowMs + 1, to: 'dave' }]);
    await write(shared, nowMs + 2, acknowledged === 'a' ? [later] : [later, old]);
    await notifier.mergeBack(local, false);
    expect(shared.acknowledgements.get('g')?.acknowledgements.map(({ to }) => to)).toEqual(assignees);
    expect(await notifier.mergeBack(local, false)).toMatchObject({ acknowledgements: 0 });
  });

  it('keeps an unacknowledgement although another alert of the group was acknowledged later', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    const write = ({ acknowledgements: store }: StatePorts, changedAtMs: number, entries: Acknowledgement[]) =>
      store.write([
        {
          kind: 'store',
          expectedVersion: store.get('g')?.version ?? 0,
          row: { groupId: 'g', changedAtMs, acknowledgements: entries },
        },
      ]);
    const old = { by: 'alice', note: '', atMs: nowMs, untilMs: null, alerts: { a: 0 } };
    const ended = { ...old, untilMs: nowMs + 1, editedAtMs: nowMs + 1 };
    const later = { ...old, by: 'bob', atMs: nowMs + 2, alerts: { b: 0 } };
    await write(local.ports, nowMs + 1, [ended]);
    await write(shared, nowMs + 2, [later, old]);
    await notifier.mergeBack(local, false);
    expect(shared.acknowledgements.get('g')?.acknowledgements).toEqual([ended, later]);
  });

  it('deletes the rows that were deleted locally', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    await local.ports.silences.write([{ kind: 'delete', id: 's' }]);
    await notifier.mergeBack(local, false);
    expect([shared.silences.size, shared.acknowledgements.size]).toEqual([0, 1]);
  });

  it('replaces what was changed while the clock was ahead', async () => {
    const { shared, notifier } = await open();
    const local = await notifier.openLocalState();
    await acknowledge(local.ports, 'g', { atMs: nowMs + 1, by: 'me' });
    await acknowledge(shared, 'g', { atMs: nowMs + 3_600_000, by: 'them' });
    await notifier.mergeBack(local, false);
    expect((await contents(shared)).acknowledgements).toMatchObject([{ acknowledgements: [{ by: 'me' }] }]);
  });

  it('suspends timeouts of active alerts in the local state, and gives them the lifetime back that they had left', async () => {
    const ownClock = new FakeClock();
    const shared = diskPorts(ownClock);
    await post(shared, sentNow('firing'), nowMs);
    await post(shared, sentNow('resolved', { endsAtMs: nowMs - 500, timeout: false }), nowMs);
    const notifier = new TestNotifier(shared, ownClock);
    await ownClock.advance(30_000);
    const local = await notifier.openLocalState(nowMs + 10_000);
    expect(local.ports.alertStore.alerts.get('firing')?.endsAtMs).toBe(SUSPENDED_END_MS);
    expect(local.ports.alertStore.alerts.get('resolved')?.endsAtMs).toBe(nowMs - 500);
    await ownClock.advance(600_000);
    const [first, empty] = [new TestNotifier(shared, ownClock), diskPorts(ownClock)];
    await first.mergeBack(await first.openLocalState(ownClock.nowMs()), true, empty);
    await notifier.mergeBack(local, true, empty);
    const endsAtMs = ownClock.nowMs() + 50_000;
    expect(empty.alertStore.alerts.get('firing')).toMatchObject({ endsAtMs, updatedAtMs: nowMs, timeout: true });
    expect(empty.alertStore.alerts.get('resolved')).toMatchObject({ endsAtMs: nowMs - 500 });
  });

  it('resumes the timeout of an alert that was extended in the local state, because the process was suspended', async () => {
    const { notifier } = await open();
    const local = await notifier.openLocalState();
    const alert = local.ports.alertStore.alerts.get('firing')!;
    const extended = restoreLifetime(alert, { sinceMs: nowMs, noticedMs: nowMs + 60_000 }, nowMs + 60_000)!;
    await local.ports.alertStore.commit({ writes: [extended], arms: [] });
    expect(local.ports.alertStore.alerts.get('firing')?.endsAtMs).toBeGreaterThan(SUSPENDED_END_MS);
    const empty = diskPorts(clock);
    await notifier.mergeBack(local, true, empty);
    expect(empty.alertStore.alerts.get('firing')).toMatchObject({ endsAtMs: nowMs + 60_000 });
  });

  it.each([
    ['a refresh', sentNow('firing', { updatedAtMs: nowMs + SPACED_MS, endsAtMs: nowMs + 70_000 }), nowMs + 70_000],
    ['a reported end', sentNow('firing', { updatedAtMs: nowMs + 1, endsAtMs: nowMs, timeout: false }), nowMs],
  ])('replaces a suspended end by that of %s', async (_, message, endsAtMs) => {
    const { notifier } = await open();
    const local = await notifier.openLocalState();
    await post(local.ports, message, nowMs);
    expect(local.ports.alertStore.alerts.get('firing')?.endsAtMs).toBe(endsAtMs);
  });

  it('does not settle an alert whose resolved notification another notifier finds due at the same time', async () => {
    const { shared, notifier } = await open();
    await post(shared, sentNow('firing', { updatedAtMs: nowMs + 1, endsAtMs: nowMs, timeout: false }), nowMs);
    const local = await notifier.openLocalState();
    await local.ports.alertStore.commit({
      writes: [settle(local.ports.alertStore.alerts.get('firing')!, 'h')],
      arms: [],
    });
    const { records, alertStore } = shared;
    const load = async (groupIds: readonly string[]) => {
      const loaded = await records.load(groupIds);
      if (groupIds.includes('h')) await reopenAlerts(alertStore, ['firing'], nowMs);
      return loaded;
    };
    const racing: StatePorts['records'] = Object.assign(Object.create(records) as StatePorts['records'], { load });
    await notifier.mergeBack(local, false, { ...shared, records: racing });
    expect(alertStore.alerts.get('firing')?.settledIn).toEqual([]);
  });

  it('combines a notification with an earlier one that this notifier did not know', async () => {
    const { shared, notifier } = await open();
    await notify(shared, 'g', nowMs + 1, 'firing', 'unknown');
    const local = await notifier.openLocalState();
    await notify(local.ports, 'g', nowMs + 5, 'firing');
    await notifier.mergeBack(local, false);
    const { lastNotified } = await contents(shared);
    expect(lastNotified[0]).toMatchObject({ firing: ['firing'], open: ['firing', 'unknown'] });
    await notifier.loadRecords('g');
    expect(notifier.replica.groups().get('g')?.get(INTEGRATION)?.lastNotified).toEqual(lastNotified[0]);
  });

  it('keeps the record of a group that had ended before the outage and came back during it', async () => {
    const ownClock = new FakeClock();
    const shared = diskPorts(ownClock);
    const notifier = new TestNotifier(shared, ownClock);
    await notify(shared, 'g', ownClock.nowMs());
    await shared.records.expire([{ groupId: 'g', expiresAtMs: ownClock.nowMs() + 30_000 }]);
    await notifier.loadRecords('g');
    const local = await notifier.openLocalState();
    await notify(local.ports, 'g', ownClock.nowMs() + 1, 'firing');
    await notifier.mergeBack(local, false);
    await ownClock.advance(40_000);
    const { records } = await shared.records.load(['g']);
    expect(records.get('g')?.byIntegration.get(INTEGRATION)?.lastNotified).toMatchObject({ firing: ['firing'] });
  });

  it('gives local claims tokens that are invalid in the shared queues', async () => {
    const { shared, notifier } = await open();
    const { ports } = await notifier.openLocalState();
    const claims = [];
    for (const { flushQueue } of [ports, shared]) {
      await flushQueue.arm([{ partition: 'partition', id: 'g', dueMs: nowMs, mode: 'earlier' }]);
      claims.push(...(await flushQueue.claim([{ partition: 'partition', max: 1 }], 10_000)).claims);
    }
    const [local, ofShared] = claims;
    expect(local!.token - ofShared!.token).toBeGreaterThan(1e15);
    expect(Number.isSafeInteger(local!.token)).toBe(true);
  });

  it('has the same result in any order of notifiers', async () => {
    const step = fc.record({
      who: fc.integer({ min: 0, max: 1 }),
      what: fc.constantFrom('post', 'silence', 'acknowledge', 'notify'),
      id: fc.constantFrom('g', 'h'),
      isResolved: fc.boolean(),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 12 }), fc.boolean(), async (steps, lostData) => {
        const results = [];
        for (const order of [
          [0, 1],
          [1, 0],
        ]) {
          clock.set(nowMs);
          const { shared } = await open();
          const notifiers = [new TestNotifier(shared, clock), new TestNotifier(shared, clock)];
          for (const notifier of notifiers) await notifier.loadRecords('g');
          const locals = await Promise.all(notifiers.map((notifier) => notifier.openLocalState()));
          for (const [n, { who, what, id, isResolved }] of steps.entries()) {
            const { ports } = locals[who]!;
            const atMs = nowMs + (n + 1) * SPACED_MS;
            const end = { endsAtMs: isResolved ? nowMs : atMs + 1_000_000, timeout: !isResolved };
            if (what === 'post') await post(ports, sentNow(id, { updatedAtMs: atMs, ...end }), atMs);
            else if (what === 'silence') await silence(ports, id, { updatedAtMs: atMs, comment: String(n) });
            else if (what === 'acknowledge') await acknowledge(ports, id, { atMs, alerts: isResolved ? {} : { n } });
            else await notify(ports, id, atMs, String(n));
          }
          clock.set(nowMs + (steps.length + 1) * SPACED_MS);
          const target = lostData ? diskPorts(clock) : shared;
          for (const who of order) await notifiers[who]!.mergeBack(locals[who]!, lostData, target);
          const { alerts, silences, acknowledgements, lastNotified } = await contents(target);
          results.push({ alerts, silences, acknowledgements, notifiedAtMs: lastNotified.map((each) => each?.atMs) });
        }
        expect(results[0]).toEqual(results[1]);
      }),
    );
  });
});
