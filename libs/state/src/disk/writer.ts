import { isMainThread, MessageChannel, type MessagePort, type Worker } from 'node:worker_threads';
import { describeError } from '@tocsin/common/log/log';
import { startWorker } from '@tocsin/common/worker/worker-thread';
import type { BlockRequest } from './block-table';
import type { Write } from './disk-table';

/**
 * The message that tells the writer thread to handle requests for an SQLite file, which arrive on `port`. With `isNew`,
 * the first transaction creates or replaces the file.
 */
export interface WriterOpenMessage {
  readonly file: string;
  readonly isNew: boolean;
  readonly port: MessagePort;
}

export type WriterRequest =
  | { readonly kind: 'write' | 'close'; readonly writes: readonly Write[] }
  | { readonly kind: 'blocks'; readonly request: BlockRequest }
  | { readonly kind: 'read'; readonly table: string; readonly keys: readonly string[] };

export type WriterReply = { readonly values: unknown[] } | { readonly problem: string };

export const WRITER_ENDED = 'state is not persisted until a restart, because the thread for --storage.path has ended';

/** The writer thread. All stores and the watchdog share it, because each thread takes 11 MB. */
let thread: Worker | null = null;
let endedBecause = '';

/** Starts the writer thread unless it is running. Calling it early saves the first write from waiting for it. */
export function startWriterThread(): Worker {
  if (thread !== null) return thread;
  // Without a limit, the young generation of the thread's heap would grow to 190 MB while many alerts arrive.
  thread = startWorker('disk-writer', { resourceLimits: { maxYoungGenerationSizeMb: 12 } });
  thread.on('error', (error) => {
    // Inside the metrics thread, rethrow so that the thread is restarted. The main thread continues and reports itself
    // unhealthy.
    if (!isMainThread) throw error;
    endedBecause = `: ${describeError(error)}`;
  });
  thread.on('exit', () => (thread = null));
  thread.unref();
  return thread;
}

/**
 * A client for the only connection to a file, which lives in another thread so that a slow disk blocks nothing else.
 * Requests are served in order. Their errors have messages that can be shown to users.
 */
export class DiskWriter {
  private port: MessagePort | null = null;
  private readonly pendingReplies: ((reply: WriterReply) => void)[] = [];
  private hasEnded = false;

  constructor(
    private readonly file: string,
    private readonly isNew: boolean,
  ) {}

  /**
   * Commits the writes in one transaction. If the transaction fails, the writes are retried with the next transaction.
   */
  async write(writes: readonly Write[]): Promise<void> {
    await this.send({ kind: 'write', writes });
  }

  read(table: string, keys: readonly string[]): Promise<readonly (string | undefined)[]> {
    return this.send({ kind: 'read', table, keys });
  }

  /** Reads or changes the file of blocks in the same directory. */
  requestBlocks<Value>(request: BlockRequest): Promise<Value[]> {
    return this.send({ kind: 'blocks', request });
  }

  /** Closes the file, even if these last writes fail. */
  async close(writes: readonly Write[]): Promise<void> {
    const isUnused = this.port === null && writes.length === 0;
    const closed = this.hasEnded || isUnused ? null : this.send({ kind: 'close', writes });
    // A later read would open the file again, and keep it locked.
    this.hasEnded = true;
    await closed;
  }

  private async send<Value>(request: WriterRequest): Promise<Value[]> {
    if (this.hasEnded) throw new Error(WRITER_ENDED + endedBecause);
    const port = (this.port ??= this.connect());
    // Keep the process alive until the reply arrives.
    port.ref();
    port.postMessage(request);
    const reply = await new Promise<WriterReply>((resolve) => this.pendingReplies.push(resolve));
    if (this.pendingReplies.length === 0) port.unref();
    if ('problem' in reply) throw new Error(reply.problem);
    return reply.values as Value[];
  }

  private connect(): MessagePort {
    const { port1, port2 } = new MessageChannel();
    const opening: WriterOpenMessage = { file: this.file, isNew: this.isNew, port: port2 };
    startWriterThread().postMessage(opening, [port2]);
    port1.on('message', (reply: WriterReply) => this.pendingReplies.shift()?.(reply));
    port1.on('close', () => {
      this.hasEnded = true;
      for (const resolve of this.pendingReplies.splice(0)) resolve({ problem: WRITER_ENDED + endedBecause });
    });
    return port1;
  }
}
