import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { GroupWriteResult, PushedGroupStore } from './pushed-group.store';

export interface StoreSetUp {
  readonly store: PushedGroupStore;
  /** Another store with the same data, as after a restart. */
  reopen(): Promise<PushedGroupStore>;
  tearDown(): Promise<void>;
}

/** The revision of a successful write. */
export function parseRevision(result: GroupWriteResult): number {
  expect(result).toMatchObject({ kind: 'written', problem: null });
  return result.kind === 'written' ? result.revision : NaN;
}

/** The behaviour of every `PushedGroupStore`. */
export function pushedGroupStoreContract(name: string, setUp: () => Promise<StoreSetUp>): void {
  describe(name, () => {
    let parts: StoreSetUp;
    let store: PushedGroupStore;
    beforeEach(async () => {
      parts = await setUp();
      store = parts.store;
    });
    afterEach(() => parts.tearDown());

    it('has no groups at first', async () => {
      expect(await store.read(null)).toEqual({ kind: 'all', groups: [], position: 0 });
    });

    it('keeps the last text of each group over a restart', async () => {
      const first = parseRevision(await store.write('a', 0, 'A "1" ü'));
      const second = parseRevision(await store.write('a', first, 'A 2'));
      const other = parseRevision(await store.write('b', 0, 'B'));
      expect(first < second && second < other).toBe(true);
      const reopened = await parts.reopen();
      const { groups, position } = await reopened.read(null);
      expect(groups.toSorted((a, b) => a.revision - b.revision)).toEqual([
        { id: 'a', revision: second, text: 'A 2' },
        { id: 'b', revision: other, text: 'B' },
      ]);
      expect(position).toBe(other);
      expect(parseRevision(await reopened.write('a', second, 'A 3'))).toBeGreaterThan(other);
    });

    it('forgets a removed group', async () => {
      const revision = parseRevision(await store.write('a', 0, 'A'));
      parseRevision(await store.write('a', revision, null));
      expect(await (await parts.reopen()).read(null)).toMatchObject({ groups: [] });
    });

    it('removes a group that does not exist', async () => {
      parseRevision(await store.write('never', 0, null));
    });

    it('rejects a write based on another revision, and returns what is stored', async () => {
      const first = parseRevision(await store.write('a', 0, 'first'));
      const stored = { id: 'a', revision: parseRevision(await store.write('a', first, 'second')), text: 'second' };
      expect(await store.write('a', first, 'late')).toEqual({ kind: 'outdated', stored });
      expect(await store.write('a', 0, 'late')).toEqual({ kind: 'outdated', stored });
      parseRevision(await store.write('a', stored.revision, null));
      expect(await store.write('a', stored.revision, 'late')).toEqual({ kind: 'outdated', stored: null });
    });

    it('continues to read after a position', async () => {
      parseRevision(await store.write('a', 0, 'A'));
      const { position } = await store.read(null);
      expect(await store.read(position)).toEqual({ kind: 'changed', groups: [], position });
    });
  });
}
