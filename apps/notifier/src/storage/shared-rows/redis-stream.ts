import { type Log, createFailureLog } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import { dueSnippets } from '@tocsin/state/due-queue/redis-due-queue';
import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import { type UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import appendChange from './commands/appendChange.lua';

/** Maximum wait for an entry, ms. After a reconnect the client silently repeats the read, so a broken connection is
 *  noticed only when the wait ends. */
export const BLOCK_MS = 1_000;

/** Maximum number of entries in one read. */
const READ_ENTRIES = 128;

interface RedisStreamOptions {
  /** A connection for this stream only, because it blocks. */
  readonly redis: RedisClient;
  readonly key: string;
  /** For log messages, such as `the change stream`. */
  readonly name: string;
  /** Pause after a failure, ms. */
  readonly retryMs: number;
  readonly clock: Clock;
  readonly log: Log;
  /**
   * Loads the current state, calls `caughtUp`, and then applies new stream entries. `RedisStream` calls it again
   * whenever it returns or fails.
   */
  readonly follow: (caughtUp: () => void) => Promise<void>;
}

/** Follows a Redis stream until it is stopped, and retries after failures. */
export class RedisStream {
  /** Whether the connection broke since `follow` started. A failover can lose entries. */
  connectionBroke = false;
  private readonly stopping = new AbortController();
  private running: Promise<void> = Promise.resolve();

  constructor(private readonly options: RedisStreamOptions) {}

  get isStopped(): boolean {
    return this.stopping.signal.aborted;
  }

  start(): void {
    if (this.isStopped) return;
    this.options.redis.on('close', () => (this.connectionBroke = true));
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    const { redis } = this.options;
    // Without a connection the client never settles pending commands, so `run` would not end.
    const isConnected = redis.status === 'ready';
    redis.disconnect();
    if (isConnected) await this.running;
  }

  /** Reads the entries after an ID. Waits up to `blockMs` for one, or not at all if that is 0. */
  async read(after: string, blockMs: number): Promise<[id: string, fields: string[]][]> {
    const { redis, key } = this.options;
    const from = ['STREAMS', key, after] as const;
    const reply =
      blockMs === 0
        ? await redis.xread('COUNT', READ_ENTRIES, ...from)
        : await redis.xread('COUNT', READ_ENTRIES, 'BLOCK', blockMs, ...from);
    return reply?.[0]?.[1] ?? [];
  }

  private async run(): Promise<void> {
    const { name, retryMs, clock, log, follow } = this.options;
    const failure = createFailureLog(log);
    while (!this.isStopped) {
      try {
        this.connectionBroke = false;
        await follow(() => failure.recovered(`Reading ${name} again`));
      } catch (error) {
        if (this.isStopped) return;
        failure.failed(`Cannot read ${name}`, error);
        await sleep(clock, retryMs, this.stopping.signal);
      }
    }
  }
}

/** Returns the value of a stream entry's field, or '' if the entry doesn't have it. */
export function getStreamField(fields: readonly string[], name: string): string {
  const index = fields.indexOf(name);
  return index === -1 ? '' : (fields[index + 1] ?? '');
}

/** What is needed to read state from Redis: a connection, the key names, and the reporter of corrupt rows. */
export interface RedisSource {
  readonly redis: RedisClient;
  readonly keys: RedisKeys;
  readonly unreadable: UnreadableRows;
}

/** For Lua commands that append to the change stream: `--@include numbers`, `--@include appendChange`. */
export const changeSnippets = { ...dueSnippets, appendChange };
