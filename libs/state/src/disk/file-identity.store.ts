import { type BigIntStats, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The `stat` results for the SQLite file and its write-ahead log. A field is undefined if that file is missing. */
interface FileIdentities {
  readonly file: BigIntStats | undefined;
  readonly log: BigIntStats | undefined;
}

/**
 * What another program has done to the files of an open store.
 *
 * `unlinked` means that a file was deleted, moved, or replaced by another one. The open connection can still read all
 * rows then. `overwritten` means that the content of an open file has changed, so nothing that the connection reads can
 * be trusted.
 */
type FileChange = 'none' | 'unlinked' | 'overwritten';

export function readIdentities(file: string): FileIdentities {
  return { file: readIdentity(file), log: readIdentity(`${file}-wal`) };
}

/**
 * Returns the device and inode of the `lock` directory next to `file`, or '' if it is missing. A change means that the
 * storage directory was replaced with one that this process hasn't locked.
 */
export function readLockIdentity(file: string): string {
  const lock = readIdentity(join(dirname(file), 'lock'));
  return lock === undefined ? '' : `${lock.dev} ${lock.ino}`;
}

/** Detects changes by another program, by comparing the files as this process left them with their current state. */
export function findChange(left: FileIdentities, now: FileIdentities): FileChange {
  const isSameFile = isSameInode(left.file, now.file);
  const isSameLog = isSameInode(left.log, now.log);
  // Compare the modification time only for the main file, which SQLite flushes after each change. For the write-ahead
  // log, a network file system can update the time later, so only the size is compared.
  const hasFileChanged = left.file?.size !== now.file?.size || left.file?.mtimeNs !== now.file?.mtimeNs;
  if (isSameFile && hasFileChanged) return 'overwritten';
  if (isSameLog && left.log?.size !== now.log?.size) return 'overwritten';
  return isSameFile && isSameLog ? 'none' : 'unlinked';
}

export function isSameInode(a: BigIntStats | undefined, b: BigIntStats | undefined): boolean {
  return a?.dev === b?.dev && a?.ino === b?.ino;
}

function readIdentity(path: string): BigIntStats | undefined {
  return statSync(path, { bigint: true, throwIfNoEntry: false });
}
