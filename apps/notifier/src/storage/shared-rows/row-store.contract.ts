import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ACKNOWLEDGEMENTS, type GroupAcknowledgements } from '../../on-call/acknowledgements/acknowledgement';
import { anAcknowledgement } from '../../on-call/testing/an-acknowledgement';
import type { Silence } from '../../suppression/silences/silence';
import { SILENCES } from '../../suppression/silences/silence-store';
import { aMatcher, aSilence } from '../../suppression/silences/testing/a-silence';
import { correctRows } from './change-rows.service';
import { DELETED_ROWS } from './deleted-row';
import { DiskRowStore } from './disk-row.store';
import { RowMerge, trackChangedRows } from './merge-rows.task';
import {
  getStoredNames,
  type RowChange,
  type RowKind,
  type RowStore,
  type RowWrite,
  type Versioned,
} from './row-store';
import { RowTables } from './row-tables';
import { type Note, NOTES } from './testing/notes';

/** The tables that a harness has to open. */
export const CONTRACT_TABLES = [SILENCES, ACKNOWLEDGEMENTS, NOTES];

export interface SharedTablesHarness {
  /** Two instances on the same data; the same object if there can be only one. */
  readonly a: RowTables;
  readonly b: RowTables;
  /** Resolves when both instances have applied all completed writes. */
  synced(): Promise<void>;
  /** Another instance on the same data; `a` and `b` are not used afterwards. */
  reopen(): Promise<RowTables>;
  /** Replaces the stored text of a row. `table` is the stored name. */
  damage(table: string, id: string, text: string): Promise<void>;
  close(): Promise<void>;
}

interface Table<Row> {
  readonly kind: RowKind<Row>;
  /** A row that differs from others with the same ID by its text. */
  readonly aRow: (id: string, text?: string) => Row;
  /** With all fields and unusual values, by ID. */
  readonly unusual: readonly Row[];
}

/** Names and values that are difficult to store. */
const TEXTS = JSON.parse('{"__proto__":"a","x y":"line\\nbreak \\u2028","ü":"🔔 \\"q\\""}') as Record<string, string>;
const LATE_MS = 32_503_680_000_000;

const SILENCE_TABLE: Table<Silence> = {
  kind: SILENCES,
  aRow: (id, comment = '') => aSilence({ id, comment }),
  unusual: [
    aSilence({
      id: 'x',
      matcherSets: [[aMatcher('a!~1 .*\n'), aMatcher('ü=')], [aMatcher('b!=🔔')]],
      startsAtMs: -5,
      endsAtMs: LATE_MS,
      updatedAtMs: 7,
      createdBy: 'a b\n',
      comment: '{}',
      annotations: TEXTS,
      changedBy: '',
      login: 'ops',
    }),
  ],
};

const ACKNOWLEDGEMENT_TABLE: Table<GroupAcknowledgements> = {
  kind: ACKNOWLEDGEMENTS,
  aRow: (groupId, note = '') => anAcknowledgement({ groupId, note }),
  unusual: [
    anAcknowledgement({
      groupId: 'x',
      by: 'a b\n',
      note: '{"🔔"} \u2028',
      untilMs: LATE_MS,
      alerts: { '': -5, b: 0.5 },
    }),
    {
      groupId: 'y',
      changedAtMs: 7,
      acknowledgements: ['alice', 'bob'].flatMap((by) => anAcknowledgement({ by, alerts: {} }).acknowledgements),
    },
  ],
};

const NOTE_TABLE: Table<Note> = {
  kind: NOTES,
  aRow: (id, text = '') => ({ id, text, changedAtMs: 1 }),
  unusual: [{ id: 'x', text: JSON.stringify(TEXTS), changedAtMs: LATE_MS }],
};

/** IDs that a store could split, cut off, confuse with each other, or take for lines of the change stream. */
const UNUSUAL_IDS = [
  ...['', ' ', 'a', 'a b', 'a\nb', 'a\r\n', 'a\0', 'a\0b', '\0', '\ufeffa', '007', '7', '__proto__', 'ü🔔"'],
  ...['\ud800', '\udc00', '\ufffd', '\udc00\ud800', '\\', '\\u0020', '\\u005cu0020', 'x\nF a\nW a\n-notes a'],
  'long '.repeat(50_000),
];

/** The contract of the adapters of every table of shared rows. */
export function describeSharedTables(name: string, open: () => Promise<SharedTablesHarness>): void {
  describeTable(name, SILENCE_TABLE, open);
  describeTable(name, ACKNOWLEDGEMENT_TABLE, open);
  describeTable(name, NOTE_TABLE, open);
  describeMerging(name, open);
}

function describeMerging(name: string, open: () => Promise<SharedTablesHarness>): void {
  describe(`a declared table: ${name}`, () => {
    const ID = 'a b';
    let clock: FakeClock;
    let harness: SharedTablesHarness;

    beforeEach(async () => {
      clock = new FakeClock();
      harness = await open();
      await write(harness.a, 'first', clock.nowMs() - 10);
      await harness.synced();
    });
    afterEach(() => harness.close());

    const write = (tables: RowTables, text: string, changedAtMs: number) => {
      const expectedVersion = tables.of(NOTES).get(ID)?.version ?? 0;
      return tables.of(NOTES).write([{ kind: 'store', expectedVersion, row: { id: ID, text, changedAtMs } }]);
    };
    const remove = (tables: RowTables) => tables.of(NOTES).write([{ kind: 'delete', id: ID }]);
    const enterOutageMode = (shared: RowTables) => {
      const local = new RowTables(
        shared.kinds,
        (kind) => new DiskRowStore(kind, new MemoryStore(), shared.of(kind).values()),
      );
      const changed = trackChangedRows(local, clock);
      return {
        local,
        merge: (lostData = false) => new RowMerge(shared, clock, 0).merge(local, changed, lostData),
      };
    };
    const readText = async () => {
      await harness.synced();
      return harness.b.of(NOTES).get(ID)?.text;
    };

    it('loses a row that was deleted in outage mode', async () => {
      const { local, merge } = enterOutageMode(harness.a);
      await write(local, 'second', clock.nowMs());
      await remove(local);
      expect(await merge()).toMatchObject({ notes: 1 });
      expect(await readText()).toBeUndefined();
      expect(await merge()).toMatchObject({ notes: 0 });
    });

    it('does not restore an acknowledgement that was dropped between two attempts to merge', async () => {
      const { local, merge } = enterOutageMode(harness.a);
      const store = local.of(ACKNOWLEDGEMENTS);
      const first = anAcknowledgement({ atMs: clock.nowMs() - 2, alerts: { a: 0 } });
      const second = anAcknowledgement({ atMs: clock.nowMs() - 1, alerts: { b: 0 } });
      for (const row of [first, second]) {
        await store.write([{ kind: 'store', expectedVersion: store.get('g')?.version ?? 0, row }]);
        await merge();
      }
      expect(harness.a.of(ACKNOWLEDGEMENTS).get('g')?.acknowledgements).toEqual(second.acknowledgements);
    });

    it('keeps a row that was deleted and then created again', async () => {
      const { local, merge } = enterOutageMode(harness.a);
      await remove(local);
      await write(local, 'again', clock.nowMs());
      await merge();
      expect(await readText()).toBe('again');
    });

    describe.each(['first', 'last', 'at the same time'])('when the deletion is merged %s', (order) => {
      const mergeBoth = async (deletion: () => Promise<unknown>, other: () => Promise<unknown>): Promise<void> => {
        if (order === 'at the same time') await Promise.all([deletion(), other()]);
        else for (const merge of order === 'first' ? [deletion, other] : [other, deletion]) await merge();
      };

      it('does not get the row back from another notifier after a loss of data', async () => {
        const [deleting, other] = [enterOutageMode(harness.a), enterOutageMode(harness.b)];
        await remove(harness.a);
        await harness.synced();
        await remove(deleting.local);
        await mergeBoth(
          () => deleting.merge(true),
          () => other.merge(true),
        );
        expect(await readText()).toBeUndefined();
      });

      it('keeps a change that the deleting notifier never saw', async () => {
        const [deleting, other] = [enterOutageMode(harness.a), enterOutageMode(harness.b)];
        await write(other.local, 'changed', clock.nowMs() - 5);
        await remove(deleting.local);
        await mergeBoth(deleting.merge, other.merge);
        expect(await readText()).toBe('changed');
      });
    });

    it('keeps a tombstone for a week', async () => {
      const { local, merge } = enterOutageMode(harness.a);
      await remove(local);
      await merge();
      const countAfter = async (days: number): Promise<number> => {
        await clock.advance(days * 86_400_000);
        await enterOutageMode(harness.a).merge();
        return harness.a.of(DELETED_ROWS).size;
      };
      expect([await countAfter(6), await countAfter(2)]).toEqual([1, 0]);
    });

    it('is corrected when the clock is set back', async () => {
      const byMs = 3_600_000;
      await write(harness.a, 'ahead', clock.nowMs() + byMs);
      await correctRows(harness.a, { byMs, fromMs: clock.nowMs() }, clock.nowMs());
      expect(harness.a.of(NOTES).get(ID)?.changedAtMs).toBe(clock.nowMs());
    });
  });
}

function describeTable<Row extends object>(
  name: string,
  table: Table<Row>,
  open: () => Promise<SharedTablesHarness>,
): void {
  describe(`${table.kind.table}: ${name}`, () => {
    let harness: SharedTablesHarness;
    let a: RowStore<Row>;
    let b: RowStore<Row>;

    beforeEach(async () => {
      harness = await open();
      [a, b] = [harness.a.of(table.kind), harness.b.of(table.kind)];
    });
    afterEach(() => harness.close());

    const reopen = async (): Promise<RowStore<Row>> => (await harness.reopen()).of(table.kind);
    const store = (id: string, expectedVersion: number, text?: string): RowWrite<Row> => ({
      kind: 'store',
      expectedVersion,
      row: table.aRow(id, text),
    });
    const deleteRow = (id: string): RowWrite<Row> => ({ kind: 'delete', id });
    const all = (rows: RowStore<Row>): Versioned<Row>[] =>
      [...rows.values()].sort((x, y) => (table.kind.idOf(x) < table.kind.idOf(y) ? -1 : 1));
    const ids = (rows: RowStore<Row>): string[] => all(rows).map(table.kind.idOf);

    it('returns a new row immediately on the instance that wrote it, later on others', async () => {
      expect(await a.write([store('x', 0)])).toBe('written');
      expect(a.get('x')).toEqual({ ...table.aRow('x'), version: expect.any(Number) });
      await harness.synced();
      expect(b.get('x')).toEqual(a.get('x'));
      expect([...b.values()]).toEqual([a.get('x')]);
      expect(b.size).toBe(1);
    });

    it('keeps all fields and any characters', async () => {
      await a.write(table.unusual.map((row) => ({ kind: 'store', expectedVersion: 0, row })));
      await harness.synced();
      const expected = table.unusual.map((row) => ({ ...row, version: expect.any(Number) as number }));
      for (const each of [a, b, await reopen()]) expect(all(each)).toEqual(expected);
    });

    it('stores, replicates, and deletes rows with any string as their ID', async () => {
      await a.write(UNUSUAL_IDS.map((id) => store(id, 0)));
      await harness.synced();
      expect(ids(b)).toEqual(UNUSUAL_IDS.toSorted());
      expect(await b.write(UNUSUAL_IDS.map((id) => store(id, 0)))).toBe('conflict');
      const deleted = UNUSUAL_IDS.filter((id) => id !== 'a');
      await b.write(deleted.map(deleteRow));
      await harness.synced();
      expect(ids(a)).toEqual(['a']);
      expect(await a.write(deleted.map((id) => store(id, 0)))).toBe('written');
      const reopened = await reopen();
      expect(ids(reopened)).toEqual(UNUSUAL_IDS.toSorted());
      await reopened.write(deleted.map(deleteRow));
      expect(ids(await reopen())).toEqual(['a']);
    });

    it('accepts one of two writes that expect the same version, and updates the other instance', async () => {
      for (const round of [1, 2]) {
        await harness.synced();
        const version = a.get('x')?.version ?? 0;
        const [byA, byB] = await Promise.all([
          a.write([store('x', version, `a${round}`)]),
          b.write([store('x', version, `b${round}`)]),
        ]);
        expect([byA, byB].sort()).toEqual(['conflict', 'written']);
        const [winner, loser] = byA === 'written' ? [a, b] : [b, a];
        expect(loser.get('x')).toEqual(winner.get('x'));
        expect(winner.get('x')).toMatchObject(table.aRow('x', byA === 'written' ? `a${round}` : `b${round}`));
        expect(winner.get('x')!.version).toBeGreaterThan(version);
      }
    });

    it('applies all writes or none', async () => {
      await a.write([store('x', 0)]);
      const { version } = a.get('x')!;
      expect(await a.write([store('y', 0), store('x', version + 1)])).toBe('conflict');
      expect(await a.write([store('y', 0), store('z', 7)])).toBe('conflict');
      expect(await a.write([store('x', version, 'updated'), store('y', 0)])).toBe('written');
      await harness.synced();
      expect(ids(b)).toEqual(['x', 'y']);
      expect(b.get('x')).toMatchObject(table.aRow('x', 'updated'));
    });

    it('rejects new rows above the limit, but no updates', async () => {
      expect(await a.write([store('x', 0), store('y', 0)], 2)).toBe('written');
      const { version } = a.get('x')!;
      expect(await a.write([store('z', 0)], 2)).toBe('limit');
      expect(await a.write([store('x', version), store('z', 0)], 2)).toBe('limit');
      expect(await a.write([store('x', version, 'new')], 1)).toBe('written');
      await harness.synced();
      expect(ids(b)).toEqual(['x', 'y']);
      expect(await b.write([store('z', 0)], 3)).toBe('written');
    });

    it('keeps the limit with concurrent writes', async () => {
      const results = await Promise.all([0, 1, 2, 3, 4, 5].map((n) => (n % 2 ? a : b).write([store(`s${n}`, 0)], 4)));
      expect(results.filter((result) => result === 'written')).toHaveLength(4);
    });

    it('deletes any version, and ignores unknown rows', async () => {
      await a.write([store('x', 0), store('y', 0)]);
      expect(await a.write([deleteRow('x'), deleteRow('z')])).toBe('written');
      expect(await b.write([deleteRow('x')])).toBe('written');
      await harness.synced();
      for (const each of [a, b, await reopen()]) expect(ids(each)).toEqual(['y']);
    });

    it('deletes only the expected version, if there is one', async () => {
      await a.write([store('x', 0), store('y', 0)]);
      const { version } = a.get('x')!;
      await harness.synced();
      await b.write([store('x', version, 'new')]);
      const deletion: RowWrite<Row>[] = [deleteRow('y'), { kind: 'delete', id: 'x', expectedVersion: version }];
      expect(await a.write(deletion)).toBe('conflict');
      expect(ids(a)).toEqual(['x', 'y']);
      const current = a.get('x')!;
      expect(current).toMatchObject(table.aRow('x', 'new'));
      expect(await a.write([{ kind: 'delete', id: 'x', expectedVersion: current.version }])).toBe('written');
      await harness.synced();
      expect(ids(b)).toEqual(['y']);
    });

    it('rejects updates of a deleted row', async () => {
      await a.write([store('x', 0)]);
      await harness.synced();
      const { version } = b.get('x')!;
      await a.write([deleteRow('x')]);
      expect(await b.write([store('x', version)])).toBe('conflict');
      expect(b.get('x')).toBeUndefined();
    });

    it('notifies listeners with the row before and after the change', async () => {
      const seen: RowChange<Row>[] = [];
      b.onChange((changes) => seen.push(...changes));
      await a.write([store('x', 0)]);
      await harness.synced();
      const first = a.get('x')!;
      await a.write([store('x', first.version, 'second')]);
      await harness.synced();
      const second = a.get('x')!;
      await a.write([deleteRow('x')]);
      await harness.synced();
      expect(seen).toEqual([
        { id: 'x', before: null, after: first },
        { id: 'x', before: first, after: second },
        { id: 'x', before: second, after: null },
      ]);
    });

    it('keeps rows and versions for the next process', async () => {
      await a.write([store('x', 0), store('y', 0)]);
      await a.write([store('x', a.get('x')!.version, 'two')]);
      const kept = all(a);
      const reopened = await reopen();
      expect(all(reopened)).toEqual(kept);
      const { version } = reopened.get('x')!;
      expect(await reopened.write([store('x', version)])).toBe('written');
      expect(reopened.get('x')!.version).toBeGreaterThan(version);
    });

    it.each(['', 'damaged', '7 {"v":1', '7 {}'])('lets a new row replace a corrupt one: "%s"', async (text) => {
      await a.write([store('x', 0), store('y', 0)]);
      await harness.synced();
      await harness.damage(getStoredNames(table.kind).table, 'x', text);
      const reopened = await reopen();
      expect(reopened.get('y')).toMatchObject(table.aRow('y'));
      // The corrupt row may have been restored from a copy.
      const version = reopened.get('x')?.version ?? 0;
      expect(await reopened.write([store('x', version, 'new')])).toBe('written');
      expect((await harness.reopen()).of(table.kind).get('x')).toMatchObject(table.aRow('x', 'new'));
    });

    it('is the same on all instances after random concurrent writes', async () => {
      const aStep = fc.record({
        writer: fc.constantFrom('a', 'b'),
        id: fc.constantFrom('p', 'q', 'r'),
        action: fc.constantFrom('store', 'store', 'delete'),
      });
      const rounds = fc.array(fc.array(aStep, { minLength: 1, maxLength: 6 }), { maxLength: 12 });
      let count = 0;
      await fc.assert(
        fc.asyncProperty(rounds, async (steps) => {
          for (const round of steps) {
            await Promise.all(
              round.map(({ writer, id, action }) => {
                const by = writer === 'a' ? a : b;
                const version = by.get(id)?.version ?? 0;
                const write = action === 'delete' ? deleteRow(id) : store(id, version, `${count++}`);
                return by.write([write]);
              }),
            );
          }
          await harness.synced();
          expect(all(b)).toEqual(all(a));
        }),
        { numRuns: 40 },
      );
      const kept = all(a);
      expect(all(await reopen())).toEqual(kept);
    });
  });
}
