import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { describe, expect, it } from 'vitest';
import { DiskStore } from './disk-store.client';

function writeLmdbFile(directory: string): void {
  mkdirSync(directory);
  writeFileSync(join(directory, 'data.mdb'), 'rows');
}

describe('a storage path with an LMDB file of version 0.2', () => {
  it.each(['state', 'state.unrestored'])('is rejected if the file is in %s, and stays convertible', async (name) => {
    const path = testDirectory();
    writeLmdbFile(join(path, name));
    await expect(DiskStore.open(path)).rejects.toThrow(`${join(path, name)} contains the state of Tocsin 0.2`);
    // Version 0.3 converts the file only if there is no SQLite file.
    expect(existsSync(join(path, 'state.sqlite'))).toBe(false);
  });

  it('is opened if version 0.3 has converted the file', async () => {
    const path = testDirectory();
    const converted = await DiskStore.open(path);
    converted.textTable('silences').put('a', 'A');
    await converted.close();
    writeLmdbFile(join(path, 'state'));
    const store = await DiskStore.open(path);
    expect(store.textTable('silences').get('a')).toBe('A');
    await store.close();
  });
});
