// The thread that owns the connections to SQLite, and runs the watchdog. It has a bundle of its own, so it imports as
// little as possible.
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { describeError } from '@tocsin/common/log/log';
import { type WatchdogMessage, watchMainThread } from '@tocsin/common/watchdog/watchdog.worker';
import { rowId, type Write } from './disk-table';
import { findChange, isSameInode, readIdentities, readLockIdentity } from './file-identity.store';
import { getHistoryFilePath, HISTORY_CORRUPT, HistoryFile } from './history-file.store';
import { closeWithoutWriting, createStateFile, FILES_REPLACED, isDiskFull, StateFile } from './state-file.store';
import type { WriterReply, WriterOpenMessage, WriterRequest } from './writer';

/** Longest time between a commit and the flush of the write-ahead log, ms. A power failure loses at most this. */
const FLUSH_MS = 1_000;

/**
 * The maximum time between a commit and the next checkpoint. SQLite ignores everything after a corrupt spot in the
 * write-ahead log, so frequent checkpoints limit how much data such corruption can lose.
 */
const CHECKPOINT_MS = 60_000;

class Writer {
  private connection: StateFile | null = null;
  /** The newest write of each row that is not committed yet. */
  private readonly unwritten = new Map<string, Write>();
  private commits = 0;
  private flushTimer: NodeJS.Timeout | undefined;
  private checkpointTimer: NodeJS.Timeout | undefined;
  /** The `stat` results of the database file and its write-ahead log after this connection's last write. */
  private identities;
  private readonly lockIdentity;
  /** Whether another program has taken over the files. This is permanent. */
  private hasLostFiles = false;
  /** Whether a file was found to be deleted or replaced after the connection's last write. */
  private isUnlinked = false;

  constructor(
    private readonly file: string,
    private isNew: boolean,
  ) {
    this.identities = readIdentities(file);
    this.lockIdentity = readLockIdentity(file);
  }

  write(writes: readonly Write[]): void {
    for (const write of writes) this.unwritten.set(rowId(write[0], write[1]), write);
    if (this.unwritten.size === 0) return;
    try {
      this.commit();
    } catch (error) {
      // Forget deletions of rows that never reached the disk. On a disk that stays full, they would exhaust the memory.
      for (const [table, key, value] of writes) {
        if (value === null && this.stored(table, key) === undefined) this.unwritten.delete(rowId(table, key));
      }
      throw error;
    }
    this.unwritten.clear();
  }

  read(table: string, key: string): string | undefined {
    const write = this.unwritten.get(rowId(table, key));
    return write ? (write[2] ?? undefined) : this.stored(table, key);
  }

  /**
   * Saves the rows first if the files were replaced since the last commit. Closes the connection even if that throws.
   */
  close(): void {
    try {
      if (this.connection !== null) this.connectToCurrentFiles();
    } finally {
      this.disconnect();
    }
  }

  private disconnect(): void {
    clearTimeout(this.flushTimer);
    clearTimeout(this.checkpointTimer);
    this.flushTimer = this.checkpointTimer = undefined;
    this.connection?.close();
    this.connection = null;
  }

  private commit(): void {
    if (this.isNew) {
      createStateFile(this.file, this.unwritten.values());
      this.isNew = false;
      this.connect();
      return;
    }
    const connection = this.connectToCurrentFiles();
    try {
      connection.write(this.unwritten.values());
    } catch (error) {
      // The write-ahead log may have filled the disk. A checkpoint frees that space, so try once more after it.
      if (!connection.checkpoint()) throw error;
      connection.write(this.unwritten.values());
    } finally {
      this.noteOwnChanges();
    }
    // The files may have been replaced during the transaction.
    if (this.isUnlinked) this.connectToCurrentFiles();
    this.commits++;
    this.flushTimer ??= setTimeout(() => void this.flush(), FLUSH_MS);
    this.checkpointTimer ??= setTimeout(() => this.checkpoint(), CHECKPOINT_MS);
  }

  private checkpoint(): void {
    this.checkpointTimer = undefined;
    try {
      this.connectToCurrentFiles().checkpoint();
      this.noteOwnChanges();
    } catch {
      // The next transaction reports the problem.
    }
  }

  /**
   * Returns a connection to the files that the next start will read. If another program has deleted or replaced the
   * files, SQLite would keep writing to the old, unlinked files. Those are still readable through the open connection,
   * so this method copies their rows to a new file.
   *
   * Throws if the rows were overwritten, or if the directory is no longer the one that this process has locked.
   */
  private connectToCurrentFiles(): StateFile {
    const connection = this.connect();
    const now = readIdentities(this.file);
    const change = findChange(this.identities, now);
    if (change === 'none') return connection;
    const isOtherDirectory = now.file !== undefined && readLockIdentity(this.file) !== this.lockIdentity;
    if (change === 'overwritten' || isOtherDirectory) this.giveUpFiles(isSameInode(this.identities.file, now.file));
    createStateFile(this.file, connection.rows());
    this.disconnect();
    return this.connect();
  }

  /** Leaves the files as the other program wrote them, so that the next start reads those. */
  private giveUpFiles(isFileStillOpen: boolean): never {
    this.hasLostFiles = true;
    if (isFileStillOpen) closeWithoutWriting(this.file, () => this.disconnect());
    else this.disconnect();
    throw new Error(FILES_REPLACED);
  }

  private noteOwnChanges(): void {
    const now = readIdentities(this.file);
    const { file, log } = this.identities;
    const isSameFile = isSameInode(file, now.file);
    const isSameLog = isSameInode(log, now.log);
    this.identities = { file: isSameFile ? now.file : file, log: isSameLog ? now.log : log };
    this.isUnlinked = !isSameFile || !isSameLog;
  }

  private stored(table: string, key: string): string | undefined {
    return this.isNew || this.hasLostFiles ? undefined : this.connect().get(table, key);
  }

  private connect(): StateFile {
    if (this.hasLostFiles) throw new Error(FILES_REPLACED);
    if (this.connection !== null) return this.connection;
    this.connection = StateFile.open(this.file);
    this.identities = readIdentities(this.file);
    return this.connection;
  }

  /**
   * Syncs the write-ahead log, which SQLite does only at checkpoints. It runs in Node's thread pool, so commits
   * continue.
   */
  private async flush(): Promise<void> {
    const { commits } = this;
    try {
      const log = await open(`${this.file}-wal`, 'r+');
      await log.datasync().finally(() => log.close());
    } catch {
      // If the disk fails, a transaction reports it.
    }
    if (this.commits === commits || this.connection === null) this.flushTimer = undefined;
    else this.flushTimer?.refresh();
  }
}

function serve({ file, isNew, port }: WriterOpenMessage): void {
  const writer = new Writer(file, isNew);
  const history = new HistoryFile(getHistoryFilePath(dirname(file)));
  const handle = (request: WriterRequest): WriterReply => {
    try {
      if (request.kind === 'read') return { values: request.keys.map((key) => writer.read(request.table, key)) };
      if (request.kind === 'blocks') return { values: history.handle(request.request) };
      if (request.kind === 'close') history.close();
      try {
        writer.write(request.writes);
      } finally {
        if (request.kind === 'close') writer.close();
      }
      return { values: [] };
    } catch (error) {
      if (describeError(error) === FILES_REPLACED) return { problem: FILES_REPLACED };
      if (describeError(error) === HISTORY_CORRUPT) return { problem: HISTORY_CORRUPT };
      if (isDiskFull(error)) return { problem: 'the disk of --storage.path is full' };
      return { problem: `the file system of --storage.path does not work: ${describeError(error)}` };
    }
  };
  port.on('message', (request: WriterRequest) => {
    const result = handle(request);
    port.postMessage(result);
    if (request.kind === 'close') port.close();
  });
}

parentPort?.on('message', (message: WriterOpenMessage | WatchdogMessage) => {
  if ('heartbeat' in message) void watchMainThread(message);
  else serve(message);
});
