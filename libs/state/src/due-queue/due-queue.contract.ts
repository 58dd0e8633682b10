import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Arm, type Claim, copyMembers, type DueQueue } from './due-queue';

/** Creates the implementation under test. */
export interface DueQueueHarness {
  /** Creates a queue with the same state, like another process if the implementation supports several. */
  open(clock: FakeClock): Promise<DueQueue>;
  close(): Promise<void>;
}

const LEASE = 4_000;
const START = Date.UTC(2026, 0, 1);
const at = (seconds: number): number => START + seconds * 1_000;

/** Tests that every implementation of `DueQueue` must pass. */
export function dueQueueContract(name: string, harness: () => Promise<DueQueueHarness>): void {
  describe(`${name} implements DueQueue`, () => {
    let clock: FakeClock;
    let opened: DueQueueHarness;
    let queue: DueQueue;
    let other: DueQueue;

    beforeEach(async () => {
      clock = new FakeClock(START);
      opened = await harness();
      queue = await opened.open(clock);
      other = await opened.open(clock);
    });
    afterEach(() => opened.close());

    const arm = (id: string, seconds: number, mode: Arm['mode'] = 'keep', partition = 'a'): Promise<void> =>
      queue.arm([{ partition, id, dueMs: at(seconds), mode }]);
    const claimAll = async (by = queue, partition = 'a'): Promise<readonly Claim[]> =>
      (await by.claim([{ partition, max: 100 }], LEASE)).claims;
    const claimOne = async (by = queue): Promise<Claim> => {
      const [claim, ...more] = await claimAll(by);
      if (!claim || more.length > 0) throw new Error('expected one claim');
      return claim;
    };
    const ids = (claims: readonly { id: string }[]): string[] => claims.map(({ id }) => id);
    const dueOf = async (id: string, partition = 'a'): Promise<number | null | undefined> =>
      (await queue.dueTimes(partition, [id]))[0];

    it('lists and counts waiting and leased members', async () => {
      await arm('x', -1);
      await arm('y', 60);
      await arm('z', 60, 'keep', 'b');
      await claimAll();
      expect(await queue.size(['a', 'b', 'empty'])).toBe(3);
      expect(await queue.size(['b'])).toBe(1);
      expect([...(await queue.members('a'))].sort()).toEqual(['x', 'y']);
      expect(await queue.members('empty')).toEqual([]);
    });

    it('lists the due members, without those that wait or are leased', async () => {
      await arm('leased', -1);
      await claimAll();
      await arm('due', -1);
      await arm('waiting', 60);
      expect(await queue.dueMembers('a')).toEqual(['due']);
      expect(await queue.dueMembers('empty')).toEqual([]);
    });

    describe('claim', () => {
      it('returns due members, earliest first, and the next due time', async () => {
        await arm('late', -1);
        await arm('later', 5);
        await arm('latest', -9);
        const { claims, nextDueMs } = await queue.claim([{ partition: 'a', max: 100 }], LEASE);
        expect(ids(claims)).toEqual(['latest', 'late']);
        expect(claims.map(({ dueMs }) => dueMs)).toEqual([at(-9), at(-1)]);
        expect(nextDueMs).toBe(at(4));
      });

      it('returns a member at its due time, not a millisecond earlier', async () => {
        await queue.arm([{ partition: 'a', id: 'x', dueMs: START + 1, mode: 'keep' }]);
        expect(await claimAll()).toEqual([]);
        await clock.advance(1);
        expect(ids(await claimAll())).toEqual(['x']);
      });

      it('returns at most `max` members of each partition, and that more are due', async () => {
        for (let n = 0; n < 4; n++)
          await queue.arm(
            ['a', 'b'].map((partition) => ({ partition, id: `${partition}${n}`, dueMs: at(n - 9), mode: 'keep' })),
          );
        const { claims, nextDueMs } = await queue.claim(
          [
            { partition: 'a', max: 3 },
            { partition: 'b', max: 1 },
          ],
          LEASE,
        );
        expect(ids(claims).sort()).toEqual(['a0', 'a1', 'a2', 'b0']);
        expect(claims.map(({ dueMs }) => dueMs)).toEqual([at(-9), at(-9), at(-8), at(-7)]);
        expect(nextDueMs).toBe(at(-8));
        const partitions = ['b', 'a', 'c'].map((partition) => ({ partition, max: 1 }));
        expect((await queue.claim(partitions, LEASE)).nextDueMs).toBe(at(-7));
      });

      it('returns nothing from partitions that are not requested or have no capacity', async () => {
        await arm('x', 0, 'keep', 'b');
        expect(await queue.claim([{ partition: 'a', max: 5 }], LEASE)).toEqual({ claims: [], nextDueMs: null });
        expect(await queue.claim([{ partition: 'b', max: 0 }], LEASE)).toEqual({ claims: [], nextDueMs: START });
        expect(await queue.claim([], LEASE)).toEqual({ claims: [], nextDueMs: null });
      });

      it('gives each member to only one of several claimers', async () => {
        await queue.arm(
          Array.from({ length: 60 }, (_, n) => ({ partition: 'a', id: `m${n}`, dueMs: START, mode: 'keep' as const })),
        );
        const rounds = await Promise.all(
          Array.from({ length: 8 }, (_, n) => (n % 2 ? queue : other).claim([{ partition: 'a', max: 10 }], LEASE)),
        );
        const claimed = rounds.flatMap(({ claims }) => ids(claims));
        expect(claimed).toHaveLength(60);
        expect(new Set(claimed).size).toBe(60);
      });

      it('returns a member again after its lease, with a greater token and the same due time', async () => {
        await arm('x', -3);
        const first = await claimOne();
        await clock.advance(LEASE - 1);
        expect(await claimAll(other)).toEqual([]);
        await clock.advance(1);
        const second = await claimOne(other);
        expect(second.token).toBeGreaterThan(first.token);
        expect(second).toMatchObject({ id: 'x', dueMs: at(-3), revision: first.revision });
      });

      it('counts unfinished claims in a row', async () => {
        await arm('x', 0);
        for (const unfinished of [0, 1, 2]) {
          expect((await claimOne()).unfinished).toBe(unfinished);
          await clock.advance(LEASE);
        }
        const claim = await claimOne();
        expect(claim.unfinished).toBe(3);
        await queue.complete([{ claim, unchanged: clock.nowMs(), changed: clock.nowMs() }]);
        expect((await claimOne()).unfinished).toBe(0);
      });

      it('increases tokens and revisions even after a member was removed', async () => {
        await arm('x', 0);
        const first = await claimOne();
        await queue.complete([{ claim: first, unchanged: null, changed: at(9) }]);
        await arm('x', 0);
        const second = await claimOne();
        expect(second.token).toBeGreaterThan(first.token);
        expect(second.revision).toBeGreaterThan(first.revision);
        expect(await queue.complete([{ claim: first, unchanged: null, changed: at(9) }])).toEqual(['lost']);
        expect(await dueOf('x')).toBe(START + LEASE);
      });
    });

    describe('arm', () => {
      it.each([
        ['keeps a due time', 'keep', 3, 5],
        ['moves to an earlier due time', 'earlier', 3, 3],
        ['does not move to a later due time', 'earlier', 9, 5],
        ['is set to a later due time', 'set', 9, 9],
        ['is set to an earlier due time', 'set', 3, 3],
      ] as const)('%s', async (_, mode, second, due) => {
        await arm('x', 5);
        await arm('x', second, mode);
        expect(await dueOf('x')).toBe(at(due));
      });

      it('accepts a member several times in one call', async () => {
        await queue.arm([5, 3, 4].map((due) => ({ partition: 'a', id: 'x', dueMs: at(due), mode: 'earlier' })));
        expect(await dueOf('x')).toBe(at(3));
      });

      it('compares with a due time that the same call has set', async () => {
        await arm('x', 9);
        await queue.arm([
          { partition: 'a', id: 'x', dueMs: at(3), mode: 'set' },
          { partition: 'a', id: 'x', dueMs: at(5), mode: 'earlier' },
        ]);
        expect(await dueOf('x')).toBe(at(3));
      });

      it('does not change a lease', async () => {
        await arm('x', 0);
        await claimOne();
        await arm('x', 1, 'earlier');
        await arm('x', 2, 'set');
        await arm('x', 60);
        expect(await dueOf('x')).toBe(START + LEASE);
      });

      it('notifies all processes of the earliest member of a partition', async () => {
        const notified: string[] = [];
        other.onArmed((partition, dueMs) => notified.push(`${partition} ${(dueMs - START) / 1_000}`));
        queue.onArmed((partition, dueMs) => notified.push(`own ${partition} ${(dueMs - START) / 1_000}`));
        await arm('x', 5);
        await arm('y', 7);
        await arm('z', 3);
        await arm('y', 1, 'earlier');
        await arm('x', 2, 'keep');
        await arm('w', 9, 'keep', 'partition with blanks');
        const heads = ['a 5', 'a 3', 'a 1', 'partition with blanks 9'];
        if (other !== queue) await expect.poll(() => notified.filter((line) => !line.startsWith('own'))).toEqual(heads);
        await expect
          .poll(() => notified.filter((line) => line.startsWith('own')))
          .toEqual(heads.map((line) => `own ${line}`));
      });
    });

    describe('complete', () => {
      it('removes a member or sets its next due time', async () => {
        await arm('gone', 0);
        await arm('stays', 0);
        const claims = await claimAll();
        const completions = claims.map((claim) => ({
          claim,
          unchanged: claim.id === 'gone' ? null : at(30),
          changed: at(1),
        }));
        expect(await queue.complete(completions)).toEqual(['done', 'done']);
        expect(await queue.dueTimes('a', ['gone', 'stays'])).toEqual([null, at(30)]);
      });

      it('keeps a member if work was added during the lease', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await arm('x', 60);
        expect(await queue.complete([{ claim, unchanged: null, changed: at(10) }])).toEqual(['changed']);
        expect(await dueOf('x')).toBe(at(10));
        await clock.advance(10_000);
        expect((await claimOne()).revision).toBeGreaterThan(claim.revision);
      });

      it.each([
        ['uses the earliest due time requested meanwhile', [8, 4, 6], 4],
        ['uses its own due time if no requested one is earlier', [80], 10],
      ])('%s', async (_, requests, due) => {
        await arm('x', 0);
        const claim = await claimOne();
        for (const request of requests) await arm('x', request, 'earlier');
        await queue.complete([{ claim, unchanged: at(20), changed: at(10) }]);
        expect(await dueOf('x')).toBe(at(due));
      });

      it('uses a requested due time only once', async () => {
        await arm('x', 0);
        const first = await claimOne();
        await arm('x', 2, 'earlier');
        await queue.complete([{ claim: first, unchanged: null, changed: at(10) }]);
        await clock.advance(2_000);
        const second = await claimOne();
        await arm('x', 60);
        await queue.complete([{ claim: second, unchanged: null, changed: at(30) }]);
        expect(await dueOf('x')).toBe(at(30));
      });

      it('does nothing if another claimer has the member', async () => {
        await arm('x', 0);
        const mine = await claimOne();
        await clock.advance(LEASE);
        const theirs = await claimOne(other);
        expect(await queue.complete([{ claim: mine, unchanged: null, changed: at(9) }])).toEqual(['lost']);
        expect(await other.complete([{ claim: theirs, unchanged: at(60), changed: at(9) }])).toEqual(['done']);
        expect(await dueOf('x')).toBe(at(60));
      });

      it('completes a claim after its lease if there is no other claimer', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await clock.advance(LEASE * 2);
        expect(await queue.complete([{ claim, unchanged: at(60), changed: at(9) }])).toEqual(['done']);
      });

      it('completes a claim once if a call contains it twice', async () => {
        await arm('x', 0);
        const completion = { claim: await claimOne(), unchanged: at(60), changed: at(9) };
        expect(await queue.complete([completion, completion])).toEqual(['done', 'lost']);
      });

      it('does nothing for a completed claim', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await queue.complete([{ claim, unchanged: at(60), changed: at(9) }]);
        expect(await queue.complete([{ claim, unchanged: null, changed: at(9) }])).toEqual(['lost']);
        expect(await dueOf('x')).toBe(at(60));
      });

      it('notifies this process of the next due time', async () => {
        const notified: number[] = [];
        await arm('x', 0);
        const claim = await claimOne();
        await arm('x', 3, 'earlier');
        queue.onArmed((_, dueMs) => notified.push(dueMs));
        await queue.complete([{ claim, unchanged: null, changed: at(10) }]);
        expect(notified).toEqual([at(3)]);
      });
    });

    describe('bringForward', () => {
      const latest = (seconds: number, leaseSeconds = seconds) => ({ dueMs: at(seconds), leaseMs: at(leaseSeconds) });

      it('corrects leases that end too late, and no members that wait as long', async () => {
        clock.set(at(300));
        await arm('leased', 0);
        await claimOne();
        clock.set(at(0));
        await arm('waiting', 305);
        expect(await queue.bringForward(['a'], latest(310))).toBe(0);
        expect(await queue.bringForward(['a'], latest(310, 60))).toBe(1);
        expect(await dueOf('waiting')).toBe(at(305));
        clock.set(at(5));
        expect(ids(await claimAll(other))).toEqual(['leased']);
      });

      it('makes members due that wait for too long, and no others', async () => {
        await arm('tomorrow', 86_400);
        await arm('soon', 60);
        await arm('elsewhere', 86_400, 'keep', 'b');
        expect(await queue.bringForward(['a'], latest(60))).toBe(1);
        expect(ids(await claimAll())).toEqual(['tomorrow']);
        expect([await dueOf('soon'), await dueOf('elsewhere', 'b')]).toEqual([at(60), at(86_400)]);
        expect(await queue.bringForward(['empty'], latest(60))).toBe(0);
      });

      it('corrects members of many partitions', async () => {
        const partitions = Array.from({ length: 600 }, (_, index) => `p${index}`);
        await Promise.all(['p0', 'p299', 'p599'].map((partition) => arm('x', 86_400, 'keep', partition)));
        const { claims } = await queue.claim(
          partitions.map((partition) => ({ partition, max: 1 })),
          LEASE,
        );
        expect(claims).toEqual([]);
        expect(await queue.bringForward(partitions, latest(60))).toBe(3);
        const corrected = await queue.claim(
          partitions.map((partition) => ({ partition, max: 1 })),
          LEASE,
        );
        expect(corrected.claims.map(({ partition }) => partition).sort()).toEqual(['p0', 'p299', 'p599']);
      });

      it('checks only the given members', async () => {
        await arm('x', 3_600);
        await arm('y', 3_600);
        expect(await queue.bringForward(['a'], latest(60), ['y', 'unknown'])).toBe(1);
        expect(await queue.bringForward(['a'], latest(60), [])).toBe(0);
        expect(ids(await claimAll())).toEqual(['y']);
      });

      it('leaves time to renew a lease that was requested before the clock was set back', async () => {
        clock.set(at(86_400));
        await arm('x', 0);
        const claim = await claimOne();
        clock.set(at(0));
        expect(await queue.bringForward(['a'], latest(60))).toBe(1);
        expect(await claimAll()).toEqual([]);
        clock.set(at(3));
        expect(await queue.extend([claim], LEASE)).toEqual([]);
        clock.set(at(6));
        expect(await claimAll(other)).toEqual([]);
        clock.set(at(7));
        expect(ids(await claimAll(other))).toEqual(['x']);
      });
    });

    describe('extend', () => {
      it('renews a lease', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await clock.advance(3_000);
        expect(await queue.extend([claim], LEASE)).toEqual([]);
        await clock.advance(3_000);
        expect(await claimAll(other)).toEqual([]);
        await clock.advance(1_000);
        expect((await claimOne(other)).dueMs).toBe(START);
      });

      it('returns lost claims and does not change their members', async () => {
        await queue.arm(['kept', 'taken', 'removed'].map((id) => ({ partition: id, id, dueMs: START, mode: 'keep' })));
        const partitions = ['kept', 'taken', 'removed'].map((partition) => ({ partition, max: 1 }));
        const { claims } = await queue.claim(partitions, LEASE);
        const [kept, taken, removed] = ['kept', 'taken', 'removed'].map((id) =>
          claims.find((claim) => claim.id === id),
        );
        if (!kept || !taken || !removed) throw new Error('expected three claims');
        await queue.complete([{ claim: removed, unchanged: null, changed: START }]);
        await clock.advance(LEASE);
        await other.claim([{ partition: 'taken', max: 1 }], LEASE);
        await clock.advance(1_000);
        expect(await queue.extend([kept, taken, removed], LEASE)).toEqual([taken, removed]);
        expect(await dueOf('taken', 'taken')).toBe(START + 2 * LEASE);
        expect(await dueOf('kept', 'kept')).toBe(START + 2 * LEASE + 1_000);
        expect(await dueOf('removed', 'removed')).toBeNull();
      });

      it('does not restore a completed claim', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await queue.complete([{ claim, unchanged: at(60), changed: at(60) }]);
        expect(await queue.extend([claim], LEASE)).toEqual([claim]);
        expect(await dueOf('x')).toBe(at(60));
      });
    });

    describe('claimMembers', () => {
      it('accepts thousands of members in one call', async () => {
        const names = Array.from({ length: 9_000 }, (_, n) => `m${n}`);
        await queue.arm(names.map((id) => ({ partition: 'a', id, dueMs: START, mode: 'keep' })));
        const results = await queue.claimMembers('a', names, LEASE);
        expect(results.filter(({ kind }) => kind === 'claimed')).toHaveLength(9_000);
      });

      it('returns due members, and when the others are due', async () => {
        await arm('due', -1);
        await arm('later', 7);
        await arm('leased', -2);
        await queue.claim([{ partition: 'a', max: 1 }], LEASE);
        const [due, ...rest] = await queue.claimMembers('a', ['due', 'later', 'leased', 'unknown'], LEASE);
        expect(due).toMatchObject({
          kind: 'claimed',
          claim: { partition: 'a', id: 'due', dueMs: at(-1), unfinished: 0 },
        });
        expect(rest).toEqual([
          { kind: 'not-due', id: 'later', dueMs: at(7) },
          { kind: 'not-due', id: 'leased', dueMs: START + LEASE },
          { kind: 'not-due', id: 'unknown', dueMs: null },
        ]);
        if (due?.kind !== 'claimed') throw new Error('expected a claim');
        expect(await queue.complete([{ claim: due.claim, unchanged: null, changed: START }])).toEqual(['done']);
      });
    });

    describe('removePartition', () => {
      it('removes all members of one partition, including leased ones', async () => {
        await arm('x', 0);
        await arm('y', 60);
        await arm('z', 0, 'keep', 'b');
        const claim = await claimOne();
        await queue.removePartition('a');
        expect(await queue.size(['a'])).toBe(0);
        expect(await queue.complete([{ claim, unchanged: at(9), changed: at(9) }])).toEqual(['lost']);
        expect(await dueOf('z', 'b')).toBe(START);
      });
    });

    describe('removeUnchanged', () => {
      it('removes a waiting member with this revision', async () => {
        await arm('x', 0);
        const claim = await claimOne();
        await queue.complete([{ claim, unchanged: at(60), changed: at(60) }]);
        await queue.removeUnchanged([{ partition: 'a', id: 'x', revision: claim.revision }]);
        expect(await dueOf('x')).toBeNull();
      });

      it('keeps changed and leased members, and a new one with the same id', async () => {
        await queue.arm(
          ['changed', 'leased', 'namesake'].map((id) => ({ partition: id, id, dueMs: START, mode: 'keep' })),
        );
        const partitions = ['changed', 'leased', 'namesake'].map((partition) => ({ partition, max: 1 }));
        const { claims } = await queue.claim(partitions, LEASE);
        const free = claims.filter(({ id }) => id !== 'leased');
        await queue.complete(
          free.map((claim) => ({ claim, unchanged: claim.id === 'namesake' ? null : at(60), changed: START })),
        );
        await arm('changed', 90, 'keep', 'changed');
        await arm('namesake', 90, 'keep', 'namesake');
        await queue.removeUnchanged(claims.map(({ partition, id, revision }) => ({ partition, id, revision })));
        expect(await dueOf('changed', 'changed')).toBe(at(60));
        expect(await dueOf('leased', 'leased')).toBe(START + LEASE);
        expect(await dueOf('namesake', 'namesake')).toBe(at(90));
      });
    });

    describe('copyMembers', () => {
      it('uses the later due time if both partitions have a member, and does not change leased ones', async () => {
        for (const id of ['older', 'newer', 'leased']) await arm(id, 10);
        await arm('older', 2, 'keep', 'b');
        await arm('newer', 20, 'keep', 'b');
        await arm('leased', 0, 'keep', 'b');
        await claimAll(queue, 'b');
        await copyMembers(queue, 'a', 'b', ['older', 'newer', 'leased']);
        expect(await queue.dueTimes('b', ['older', 'newer', 'leased'])).toEqual([at(10), at(20), START + LEASE]);
        await clock.advance(2_000);
        expect(await claimAll(queue, 'b')).toEqual([]);
      });

      it('copies members with their due times', async () => {
        await arm('waiting', 5);
        await arm('held', 6);
        await arm('other', 7);
        await arm('leased', 0);
        await claimOne();
        await copyMembers(queue, 'a', 'b', ['waiting', 'held', 'leased', 'unknown']);
        expect(await queue.dueTimes('b', ['waiting', 'held', 'leased', 'unknown', 'other'])).toEqual([
          at(5),
          at(6),
          START + LEASE,
          null,
          null,
        ]);
        expect(await queue.dueTimes('a', ['waiting', 'held'])).toEqual([at(5), at(6)]);
        await clock.advance(5_000);
        expect(ids(await claimAll(queue, 'b'))).toEqual(['leased', 'waiting']);
        expect(ids(await claimAll())).toEqual(['leased', 'waiting']);
      });
    });

    it('does not change the revision of a member of the target', async () => {
      await arm('x', 5);
      await arm('x', 0, 'keep', 'b');
      const [claim] = await claimAll(queue, 'b');
      if (!claim) throw new Error('expected a claim');
      await copyMembers(queue, 'a', 'b', ['x']);
      expect(await queue.complete([{ claim, unchanged: null, changed: START }])).toEqual(['done']);
    });

    it('accepts empty lists', async () => {
      await queue.arm([]);
      await queue.removeUnchanged([]);
      await copyMembers(queue, 'a', 'b', []);
      expect(await queue.extend([], LEASE)).toEqual([]);
      expect(await queue.complete([])).toEqual([]);
      expect(await queue.claimMembers('a', [], LEASE)).toEqual([]);
      expect(await queue.dueTimes('a', [])).toEqual([]);
    });

    it('distinguishes partitions and members with any characters', async () => {
      const names = ['a', 'a:b', 'b', '1:a', 'é "x" {y}\n', ' '];
      await queue.arm(
        names.flatMap((partition) => names.map((id) => ({ partition, id, dueMs: START, mode: 'keep' as const }))),
      );
      for (const partition of names) expect(ids(await claimAll(queue, partition)).sort()).toEqual([...names].sort());
    });
  });
}
