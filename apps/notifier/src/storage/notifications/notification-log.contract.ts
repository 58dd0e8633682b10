import type { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type Arm, type DueQueue, LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NO_ESCALATION, NO_GROUP_RECORDS } from './group-records';
import type { FailedNotificationIndex, Fence, NotificationLog, RecordWrite } from './notification-log';
import {
  type DeliveredNotification,
  type FailedNotification,
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
} from './notification-record';

export interface NotificationLogHarness {
  /** Two instances of one installation. The same object if there can be only one. */
  a: NotificationLog & FailedNotificationIndex;
  b: NotificationLog & FailedNotificationIndex;
  flushQueue: DueQueue;
  deliveryQueue: DueQueue;
  clock: FakeClock;
  /** Appends an entry to the alert store's change stream. Returns its position. */
  appendChange(): Promise<number>;
  /** Advances the clock, also that of a server. */
  elapse(ms: number): Promise<void>;
  /** Opens another instance on the stored state. `a` and `b` are not used afterwards. */
  reopen(): Promise<NotificationLog & FailedNotificationIndex>;
  close(): Promise<void>;
}

/** Of all instances of a harness, ms. */
export const RETENTION_MS = 120_000;

/** Every implementation of `NotificationLog` must pass this. */
export function describeNotificationLog(name: string, open: () => Promise<NotificationLogHarness>): void {
  describe(`NotificationLog, ${name}`, () => {
    let harness: NotificationLogHarness;
    let a: NotificationLog & FailedNotificationIndex;
    let b: NotificationLog & FailedNotificationIndex;

    beforeEach(async () => {
      harness = await open();
      ({ a, b } = harness);
    });
    afterEach(() => harness.close());

    /** Both instances, then one that is opened on their state. */
    async function* everywhere(): AsyncGenerator<NotificationLog & FailedNotificationIndex> {
      yield a;
      yield b;
      yield await harness.reopen();
    }

    async function recordOf(log: NotificationLog, groupId: string, integration: string) {
      const { records } = await log.load([groupId]);
      return records.get(groupId)?.byIntegration.get(integration);
    }

    it('returns no records for unknown groups', async () => {
      const { records } = await a.load(['g1', 'g2']);
      expect([...records]).toEqual([
        ['g1', NO_GROUP_RECORDS],
        ['g2', NO_GROUP_RECORDS],
      ]);
    });

    it('returns written records with the next revision', async () => {
      const record: NotificationRecord = {
        ...aRecord(7),
        lastNotified,
        pending: aPendingNotification(8),
        lastFailed,
      };
      expect(await a.write([aWrite('g1', [{ integration: 'r ü:1/webhook/0', expectedRevision: 0, record }])])).toEqual([
        'written',
      ]);
      for await (const log of everywhere()) {
        expect(await recordOf(log, 'g1', 'r ü:1/webhook/0')).toEqual({ ...record, revision: 1 });
      }
    });

    it('keeps an escalation apart from the integrations, under a revision of its own', async () => {
      const current = { startMs: 1, step: null, pages: {} };
      const changedEscalation = { ...NO_ESCALATION, sequence: 5, current, lastFailed };
      const write = (integration: string) => ({
        ...aWrite('g1', [{ integration, expectedRevision: 0, record: aRecord(1) }]),
        changedEscalation,
      });
      expect(await a.write([write('x'), write('y')])).toEqual(['written', 'conflict']);
      for await (const log of everywhere()) {
        const { byIntegration, escalation } = (await log.load(['g1'])).records.get('g1')!;
        expect([...byIntegration.keys()]).toEqual(['x']);
        expect(escalation).toMatchObject({ ...changedEscalation, revision: 1 });
        const { entries } = await log.failedNotifications(10, '');
        expect(entries).toEqual([{ groupId: 'g1', integration: 'people on call', failed: lastFailed }]);
      }
    });

    it('separates groups and integrations', async () => {
      const write = (groupId: string, integration: string, sequence: number) =>
        aWrite(groupId, [{ integration, expectedRevision: 0, record: aRecord(sequence) }]);
      await a.write([write('g1', 'x', 1), write('g1', 'y', 2), write('g11', 'x', 3)]);
      const { records } = await b.load(['g1', 'g11']);
      const sequences = [...records].map(([id, of]) => [
        id,
        [...of.byIntegration].map(([key, { sequence }]) => [key, sequence]).sort(),
      ]);
      expect(sequences).toEqual([
        [
          'g1',
          [
            ['x', 1],
            ['y', 2],
          ],
        ],
        ['g11', [['x', 3]]],
      ]);
    });

    it('returns the end of the change stream', async () => {
      const before = (await a.load([])).position;
      const position = await harness.appendChange();
      expect(position).toBeGreaterThan(before);
      expect((await a.load(['g1'])).position).toBe(position);
      expect((await b.load([])).position).toBe(position);
    });

    it('accepts one of two writes to the same record in one call', async () => {
      const both = [1, 2].map((sequence) => aWrite('g1', [change(0, aRecord(sequence))], [anArm(`arm-${sequence}`)]));
      expect(await a.write(both)).toEqual(['written', 'conflict']);
      expect(await recordOf(b, 'g1', 'x')).toEqual({ ...aRecord(1), revision: 1 });
      expect(await harness.deliveryQueue.dueTimes('partition', ['arm-1', 'arm-2'])).toEqual([5_000, null]);
    });

    it('loads and writes more groups than fit into one command', async () => {
      const ids = Array.from({ length: 300 }, (_, index) => `g${index}`);
      const writes = ids.map((id, index) =>
        aWrite(id, [{ integration: 'x', expectedRevision: 0, record: aRecord(index) }], [anArm(id)]),
      );
      expect(new Set(await a.write(writes))).toEqual(new Set(['written']));
      const { records } = await b.load(ids);
      expect(ids.map((id) => records.get(id)?.byIntegration.get('x')?.sequence)).toEqual(ids.map((_, index) => index));
      expect((await harness.deliveryQueue.dueTimes('partition', ids)).every((dueMs) => dueMs !== null)).toBe(true);
    });

    it('loads and writes records whose total size is too large for one command', async () => {
      const ids = ['g1', 'g2', 'g3', 'g4', 'g5'];
      const error = 'x'.repeat(150_000);
      const big = (sequence: number): NotificationRecord => ({
        ...aRecord(sequence),
        lastFailed: { ...lastFailed, error },
      });
      const results = await a.write(
        ids.map((id, index) => aWrite(id, [change(index === 3 ? 9 : 0, big(index))], [anArm(id)])),
      );
      expect(results).toEqual(['written', 'written', 'written', 'conflict', 'written']);
      const { records } = await b.load(ids);
      expect(ids.map((id) => records.get(id)?.byIntegration.get('x')?.lastFailed?.error === error)).toEqual([
        true,
        true,
        true,
        false,
        true,
      ]);
      const armed = await harness.deliveryQueue.dueTimes('partition', ids);
      expect(armed.map((dueMs) => dueMs !== null)).toEqual([true, true, true, false, true]);
    });

    it('writes no record of a group if one has another revision', async () => {
      await a.write([aWrite('g1', [{ integration: 'x', expectedRevision: 0, record: aRecord(1) }])]);
      const results = await a.write([
        aWrite(
          'g1',
          [
            { integration: 'new', expectedRevision: 0, record: aRecord(2) },
            { integration: 'x', expectedRevision: 0, record: aRecord(3) },
          ],
          [anArm('d1')],
        ),
        aWrite('g2', [{ integration: 'x', expectedRevision: 0, record: aRecord(4) }], [anArm('d2')]),
      ]);
      expect(results).toEqual(['conflict', 'written']);
      expect(await recordOf(a, 'g1', 'new')).toBeUndefined();
      expect(await recordOf(a, 'g1', 'x')).toMatchObject({ revision: 1, sequence: 1 });
      const [refused, armed] = await harness.deliveryQueue.dueTimes('partition', ['d1', 'd2']);
      expect([refused, armed === null]).toEqual([null, false]);
    });

    it('rejects to change a deleted record', async () => {
      expect(await a.write([aWrite('g1', [{ integration: 'x', expectedRevision: 3, record: aRecord(1) }])])).toEqual([
        'conflict',
      ]);
    });

    it('rejects the outcome of an attempt if the pending notification was replaced', async () => {
      await a.write([aWrite('g1', [change(0, { ...aRecord(5), pending: aPendingNotification(5) })])]);
      const attempted = (await recordOf(a, 'g1', 'x'))!;
      // While the attempt is under way, another flush decides again.
      expect(await b.write([aWrite('g1', [change(1, { ...aRecord(6), pending: aPendingNotification(6) })])])).toEqual([
        'written',
      ]);
      const afterAttempt = { ...attempted, lastNotified, pending: null };
      expect(await a.write([aWrite('g1', [change(attempted.revision, afterAttempt)])])).toEqual(['conflict']);
      const current = (await recordOf(a, 'g1', 'x'))!;
      expect(current).toMatchObject({ revision: 2, sequence: 6, lastNotified: null, pending: { sequence: 6 } });
      expect(await a.write([aWrite('g1', [change(current.revision, { ...current, lastNotified })])])).toEqual([
        'written',
      ]);
      expect(await recordOf(b, 'g1', 'x')).toMatchObject({ revision: 3, lastNotified, pending: { sequence: 6 } });
    });

    it('accepts one of two concurrent writes to the same revision', async () => {
      await a.write([aWrite('g1', [change(0, aRecord(1))])]);
      const results = await Promise.all([
        a.write([aWrite('g1', [change(1, aRecord(10))], [anArm('a')])]),
        b.write([aWrite('g1', [change(1, aRecord(20))], [anArm('b')])]),
      ]);
      expect(results.flat().sort()).toEqual(['conflict', 'written']);
      const aWon = results[0][0] === 'written';
      expect(await recordOf(a, 'g1', 'x')).toMatchObject({ revision: 2, sequence: aWon ? 10 : 20 });
      const armed = await harness.deliveryQueue.dueTimes('partition', ['a', 'b']);
      expect(armed.map((dueMs) => dueMs !== null)).toEqual([aWon, !aWon]);
    });

    const queueOf = (name: Fence['queue']): DueQueue =>
      name === 'groups' ? harness.flushQueue : harness.deliveryQueue;

    it.each(['groups', 'deliveries'] as const)('rejects a write with a lost claim of %s', async (queue) => {
      const { clock } = harness;
      const due = queueOf(queue);
      const claim = async () => {
        const [first] = (await due.claim([{ partition: 'l1', max: 1 }], LEASE_MS)).claims;
        if (first === undefined) throw new Error('expected a claim');
        return { queue, claim: first, next: null };
      };
      await due.arm([{ partition: 'l1', id: 'g1', dueMs: clock.nowMs(), mode: 'keep' }]);
      const first = await claim();
      expect(await a.write([{ ...aWrite('g1', [change(0, aRecord(1))]), fence: first }])).toEqual(['written']);

      await clock.advance(LEASE_MS * 3);
      const second = await claim();
      const late = { ...aWrite('g1', [change(1, aRecord(2))], [anArm('d1')]), fence: first };
      const current = { ...aWrite('g1', [change(1, aRecord(3))]), fence: second };
      expect(await b.write([late, current])).toEqual(['lost', 'written']);
      expect(await recordOf(a, 'g1', 'x')).toMatchObject({ revision: 2, sequence: 3 });
      expect(await harness.deliveryQueue.dueTimes('partition', ['d1'])).toEqual([null]);

      await due.complete([{ claim: second.claim, unchanged: null, changed: 0 }]);
      expect(await a.write([{ ...aWrite('g1', [change(2, aRecord(4))]), fence: second }])).toEqual(['lost']);
    });

    it.each(['groups', 'deliveries'] as const)('completes the claim of %s with the write', async (queue) => {
      const { clock } = harness;
      const due = queueOf(queue);
      const ids = ['waits', 'goes', 'changed', 'stale', 'held'];
      const nowMs = clock.nowMs();
      const armed: [string, number][] = [];
      due.onArmed((partition, dueMs) => armed.push([partition, dueMs]));
      const arms = ids.map((id, index): Arm => ({ partition: 'l1', id, dueMs: nowMs - 9 + index, mode: 'keep' }));
      await due.arm(arms);
      const { claims } = await due.claim([{ partition: 'l1', max: 9 }], LEASE_MS);
      await due.arm(arms.filter(({ id }) => id === 'changed'));
      armed.length = 0;

      const next = { unchanged: nowMs + 50_000, changed: nowMs + 70_000 };
      const nextOf: Record<string, Fence['next']> = {
        waits: next,
        goes: { ...next, unchanged: null },
        changed: next,
        stale: next,
        held: null,
      };
      const results = await a.write(
        claims.map((claim) => ({
          ...aWrite(claim.id, claim.id === 'waits' ? [] : [change(claim.id === 'stale' ? 7 : 0, aRecord(1))]),
          fence: { queue, claim, next: nextOf[claim.id] ?? null },
        })),
      );
      expect(claims.map(({ id }, index) => [id, results[index]])).toEqual(
        ids.map((id) => [id, id === 'stale' ? 'conflict' : 'written']),
      );
      const leaseEndMs = nowMs + LEASE_MS;
      expect(await due.dueTimes('l1', ids)).toEqual([nowMs + 50_000, null, nowMs + 70_000, leaseEndMs, leaseEndMs]);
      expect(armed.sort()).toEqual([
        ['l1', nowMs + 50_000],
        ['l1', nowMs + 70_000],
      ]);
      expect(await due.extend(claims, LEASE_MS)).toEqual(claims.slice(0, 3));
    });

    it('distinguishes claims of groups and deliveries in one call', async () => {
      const { clock, flushQueue, deliveryQueue } = harness;
      for (const due of [flushQueue, deliveryQueue]) {
        await due.arm([{ partition: 'l1', id: 'g1', dueMs: clock.nowMs(), mode: 'keep' }]);
      }
      const [ofGroup] = (await flushQueue.claim([{ partition: 'l1', max: 1 }], LEASE_MS)).claims;
      const [ofDelivery] = (await deliveryQueue.claim([{ partition: 'l1', max: 1 }], LEASE_MS)).claims;
      if (!ofGroup || !ofDelivery) throw new Error('expected two claims');
      await flushQueue.complete([{ claim: ofGroup, unchanged: null, changed: 0 }]);
      const results = await a.write([
        { ...aWrite('g1', [change(0, aRecord(1))]), fence: { queue: 'groups', claim: ofGroup, next: null } },
        { ...aWrite('g1', [change(0, aRecord(2))]), fence: { queue: 'deliveries', claim: ofDelivery, next: null } },
      ]);
      expect(results).toEqual(['lost', 'written']);
    });

    it('deletes expired records, unless they were written again', async () => {
      const { clock } = harness;
      const records = ['expired', 'kept', 'again'];
      await a.write(records.map((id) => aWrite(id, [change(0, aRecord(1))])));
      const expiresAtMs = clock.nowMs() + 60_000;
      await a.expire([
        { groupId: 'expired', expiresAtMs },
        { groupId: 'again', expiresAtMs },
        { groupId: 'unknown', expiresAtMs },
      ]);
      expect(await b.write([aWrite('again', [change(1, aRecord(2))])])).toEqual(['written']);
      expect(await recordOf(a, 'expired', 'x')).toMatchObject({ sequence: 1 });
      await harness.elapse(60_001);
      for await (const log of everywhere()) {
        const loaded = await log.load(['expired', 'kept', 'again', 'unknown']);
        expect([...loaded.records].map(([, of]) => of.byIntegration.get('x')?.sequence)).toEqual([
          undefined,
          1,
          2,
          undefined,
        ]);
      }
    });

    it('deletes the records of ended groups after its retention at the latest', async () => {
      await a.write(['ended', 'kept'].map((id) => aWrite(id, [change(0, aRecord(1))])));
      await a.expire([{ groupId: 'ended', expiresAtMs: harness.clock.nowMs() + 100 * RETENTION_MS }]);
      await harness.elapse(RETENTION_MS - 30_000);
      expect(await recordOf(b, 'ended', 'x')).toBeDefined();
      await harness.elapse(30_001);
      for await (const log of everywhere()) {
        expect([await recordOf(log, 'ended', 'x'), await recordOf(log, 'kept', 'x')]).toEqual([
          undefined,
          expect.anything(),
        ]);
      }
    });

    it('keeps records beyond its retention if their expiry says so', async () => {
      await a.write([aWrite('g1', [change(0, aRecord(1))])]);
      const expiresAtMs = harness.clock.nowMs() + 3 * RETENTION_MS;
      await a.expire([{ groupId: 'g1', expiresAtMs, outlastsRetention: true }]);
      await harness.elapse(2 * RETENTION_MS);
      expect(await recordOf(b, 'g1', 'x')).toBeDefined();
      await harness.elapse(RETENTION_MS + 1);
      expect(await recordOf(b, 'g1', 'x')).toBeUndefined();
    });

    it('does not extend the expiry for a write with `keepsExpiry`', async () => {
      await a.write([aWrite('g1', [change(0, aRecord(1))])]);
      await a.expire([{ groupId: 'g1', expiresAtMs: harness.clock.nowMs() + 60_000 }]);
      expect(await b.write([{ ...aWrite('g1', [change(1, aRecord(2))]), keepsExpiry: true }])).toEqual(['written']);
      await harness.elapse(60_001);
      for await (const log of everywhere()) expect(await recordOf(log, 'g1', 'x')).toBeUndefined();
    });

    describe('failed notifications', () => {
      const failed = (sequence: number): NotificationRecord => ({ ...aRecord(sequence), lastFailed });

      async function listed(log: FailedNotificationIndex, limit = 100): Promise<string[]> {
        const names: string[] = [];
        for (let cursor: string | null = ''; cursor !== null;) {
          const page = await log.failedNotifications(limit, cursor);
          expect(page.entries.length).toBeLessThanOrEqual(limit);
          names.push(...page.entries.map(({ groupId, integration }) => `${groupId} ${integration}`));
          cursor = page.next;
        }
        return names.sort();
      }

      it('are empty at first', async () => {
        expect(await a.failedNotifications(10, '')).toEqual({ entries: [], next: null });
        expect(await a.failedCount()).toBe(0);
      });

      it('are listed until their record has none', async () => {
        const integration = 'r ü:1/webhook/0';
        await a.write([aWrite('g1', [{ integration, expectedRevision: 0, record: failed(1) }])]);
        for await (const log of everywhere()) {
          expect(await log.failedNotifications(10, '')).toEqual({
            entries: [{ groupId: 'g1', integration, failed: lastFailed }],
            next: null,
          });
          expect(await log.failedCount()).toBe(1);
        }
        const log = await harness.reopen();
        expect(await log.write([aWrite('g1', [{ integration, expectedRevision: 1, record: aRecord(2) }])])).toEqual([
          'written',
        ]);
        expect(await log.failedNotifications(10, '')).toEqual({ entries: [], next: null });
        expect(await log.failedCount()).toBe(0);
      });

      it('are listed once each, in pages', async () => {
        const ids = Array.from({ length: 25 }, (_, index) => `g${index}`);
        await a.write(ids.map((id) => aWrite(id, [change(0, failed(1))])));
        await a.write(ids.map((id) => aWrite(`healthy-${id}`, [change(0, aRecord(1))])));
        expect(await listed(b, 4)).toEqual(ids.map((id) => `${id} x`).sort());
        expect(await listed(b, 25)).toHaveLength(25);
        expect(await b.failedCount()).toBe(25);
      });

      it('are listed for each integration of a group', async () => {
        const of = (integration: string, record: NotificationRecord) => ({ integration, expectedRevision: 0, record });
        await a.write([aWrite('g1', [of('x', failed(1)), of('y', aRecord(1)), of('z', failed(1))])]);
        expect(await listed(b)).toEqual(['g1 x', 'g1 z']);
      });

      it('are not listed if their write is rejected', async () => {
        await a.write([aWrite('g1', [change(7, failed(1))])]);
        expect(await listed(a)).toEqual([]);
        expect(await a.failedCount()).toBe(0);
      });

      it('are deleted with their expired records', async () => {
        await a.write(['expired', 'kept'].map((id) => aWrite(id, [change(0, failed(1))])));
        await a.expire([{ groupId: 'expired', expiresAtMs: harness.clock.nowMs() + 60_000 }]);
        expect(await listed(b)).toEqual(['expired x', 'kept x']);
        await harness.elapse(60_001);
        await a.write([aWrite('new', [change(0, failed(1))])]);
        expect(await a.failedCount()).toBe(2);
        expect(await listed(b)).toEqual(['kept x', 'new x']);
      });
    });
  });
}

const lastNotified: DeliveredNotification = {
  sequence: 4,
  atMs: 1_000,
  firing: ['f1'],
  resolved: ['f2'],
  acknowledged: { f1: 990 },
};

const lastFailed: FailedNotification = {
  sequence: 3,
  reason: 'repeat interval elapsed',
  atMs: 900,
  attempts: 9,
  error: 'no answer',
  receiver: 'r',
  groupKey: '{}:{}',
  groupLabels: { alertname: 'ü"\n' },
};

function aRecord(sequence: number): NotificationRecord {
  return { ...NO_RECORD, sequence };
}

export function aPendingNotification(sequence: number): PendingNotification {
  return {
    sequence,
    reason: 'first notification',
    kind: 'acknowledgement',
    keepsConfiguredPriority: false,
    decidedAtMs: 1_000,
    deadlineMs: 2_000,
    attempts: 1,
    lastError: 'HTTP 500',
    acknowledgement: { by: 'bob', atMs: 990, note: '', untilMs: null },
    acknowledged: { f1: 990, f2: null },
    alerts: [
      { fingerprint: 'f1', version: 5, startsAtMs: 1, endsAtMs: 0, acknowledgedBy: 'ü"\n' },
      { fingerprint: 'f2', version: 6, startsAtMs: 1, endsAtMs: 900, timedOutWithNoData: true },
    ],
    group: {
      receiver: 'r',
      groupKey: '{}:{}',
      groupLabels: {},
      routeLabels: {},
      repeatIntervalMs: 1,
      partition: 'l1',
      revision: 2,
    },
  };
}

function aWrite(groupId: string, changes: RecordWrite['changes'], arms: readonly Arm[] = []): RecordWrite {
  return { groupId, fence: null, changes, arms };
}

function change(expectedRevision: number, record: NotificationRecord): RecordWrite['changes'][number] {
  return { integration: 'x', expectedRevision, record };
}

function anArm(id: string): Arm {
  return { partition: 'partition', id, dueMs: 5_000, mode: 'keep' };
}
