import { existsSync, lchownSync, lstatSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';
import { type DirectoryLock, lockDirectory, makeDirectory } from '../disk/directory-lock';
import { DiskStore } from '../disk/disk-store';
import { getHistoryFilePath } from '../disk/history-file.store';
import { makeFilesPrivate } from '../disk/private-files.store';
import { finishReplacing, getStateFilePath } from '../disk/state-file.store';

/**
 * Replaces the state in a storage directory with what `fill` writes into an empty store. Throws if a process is using
 * the directory.
 *
 * The old state stays in place until the new one is complete. Returns the path to which the old state was moved, or
 * null if there was none.
 */
export async function replaceDiskState(
  path: string,
  fill: (store: DiskStore) => Promise<void>,
): Promise<string | null> {
  makeDirectory(path);
  const lock = await lockUnused(path);
  const staging = join(path, 'restoring');
  try {
    rmSync(staging, { recursive: true, force: true });
    const store = await DiskStore.open(staging);
    try {
      await fill(store);
      await store.committed();
    } finally {
      await store.close();
    }
    // SQLite keeps its write-ahead log if the disk had no space to move it into the file.
    if (existsSync(`${getStateFilePath(staging)}-wal`)) throw new Error(`the disk of ${resolve(path)} is full`);
    return swapFiles(getStateFilePath(staging), path);
  } finally {
    rmSync(staging, { recursive: true, force: true });
    await lock.release();
    giveFilesToOwner(path);
  }
}

async function lockUnused(path: string): Promise<DirectoryLock> {
  try {
    return await lockDirectory(path);
  } catch (error) {
    if (!(error instanceof AppError && error.code === STORAGE_IN_USE)) throw error;
    throw new AppError(STORAGE_IN_USE, `Tocsin is running on ${resolve(path)}; stop it first`);
  }
}

/** Moves the staged file into place. If the process crashes between two steps, the next start finishes the swap. */
function swapFiles(staged: string, path: string): string | null {
  const file = getStateFilePath(path);
  const previous = `${file}.before-restore`;
  const hasPrevious = existsSync(file);
  renameSync(staged, `${file}.new`);
  if (hasPrevious) {
    rmSync(`${previous}-wal`, { force: true });
    renameSync(file, previous);
    if (existsSync(`${file}-wal`)) renameSync(`${file}-wal`, `${previous}-wal`);
  }
  finishReplacing(file);
  // The history goes last, so that a crash can't leave the old state without it.
  const history = getHistoryFilePath(path);
  for (const suffix of ['', '-journal']) {
    const kept = `${history}.before-restore${suffix}`;
    if (existsSync(history + suffix)) renameSync(history + suffix, kept);
    else if (hasPrevious) rmSync(kept, { force: true });
  }
  makeFilesPrivate(path, /^state\.sqlite/);
  return hasPrevious ? previous : null;
}

/** The paths below a storage directory that a restore can create. */
const CREATED_PATHS = /^(?:state\.sqlite$|lock(?:\/|$)|metrics$|metrics\/state(?:\/|$))/;

/** Gives the restored files to the directory's owner. Otherwise, Tocsin couldn't read files that root has restored. */
function giveFilesToOwner(path: string): void {
  const { uid, gid } = statSync(path);
  if (process.getuid?.() !== 0 || uid === 0) return;
  for (const name of readdirSync(path, { recursive: true, encoding: 'utf8' })) {
    const created = join(path, name);
    if (CREATED_PATHS.test(name) && lstatSync(created).uid === 0) lchownSync(created, uid, gid);
  }
}
