import { join } from 'node:path';
import type { EntryChecks, EntryWriters, SnapshotEntry } from '@tocsin/state/backup/snapshot';
import { makeDirectory } from '@tocsin/state/disk/directory-lock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import type { Backend } from '@tocsin/state/instance/backend';
import { DiskPushedGroupStore } from './disk-pushed-group.store';
import type { PushedGroupRow, PushedGroupStore } from './pushed-group.store';
import { RedisPushedGroupStore } from './redis-pushed-group.store';

/** The decoder for pushed groups in a state snapshot. A group's JSON is validated later, when it is loaded. */
export const PUSHED_GROUP_ENTRIES = {
  'pushed-group': ([id = '', text = '']: readonly string[]) => {
    if (text === '') throw new Error('a group of pushed metrics is empty');
    return { id, text };
  },
} satisfies EntryChecks;

/**
 * Reads all pushed groups from Redis. Without Redis, only the metrics thread has them, so they come from
 * `readFromThread`.
 */
export async function* readPushedGroups(
  backend: Backend,
  readFromThread: () => Promise<readonly PushedGroupRow[]>,
): AsyncGenerator<SnapshotEntry> {
  const shared = backend.kind === 'redis' ? new RedisPushedGroupStore(backend.redis, backend.keys) : null;
  const groups = shared === null ? await readFromThread() : (await shared.read(null)).groups;
  for (const { id, text } of groups) if (text) yield ['pushed-group', id, text];
}

/**
 * Returns the writers that restore pushed groups from a snapshot. An existing group is not overwritten, because it is
 * newer than the snapshot.
 *
 * `directory` is the data directory of the built-in metrics store. Call `close` when done.
 */
export function openPushedGroupWriters(backend: Backend, directory: string) {
  let disk: DiskStore | null = null;
  let store: PushedGroupStore | null = null;
  const open = async (): Promise<PushedGroupStore> => {
    if (backend.kind === 'redis') return new RedisPushedGroupStore(backend.redis, backend.keys);
    makeDirectory(directory);
    disk = await DiskStore.open(join(directory, 'state'));
    return new DiskPushedGroupStore(disk);
  };
  const writers: EntryWriters<typeof PUSHED_GROUP_ENTRIES> = {
    'pushed-group': async (batch) => {
      const opened = (store ??= await open());
      const groups = batch.map(PUSHED_GROUP_ENTRIES['pushed-group']);
      await Promise.all(groups.map(({ id, text }) => opened.write(id, 0, text)));
      await disk?.committed();
    },
  };
  return { writers, close: async (): Promise<void> => disk?.close() };
}
