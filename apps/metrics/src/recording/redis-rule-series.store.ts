import { compress, uncompress } from '@tocsin/common/snappy/snappy';
import { getOldestKeptId } from '@tocsin/state/redis/oldest-kept-id';
import type { RedisConnection } from '@tocsin/state/redis/redis-connection';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';

/** Shares the series of rules between evaluators, as remote write requests of version 1.0 without compression. */
export interface RuleSeriesStream {
  add(request: Uint8Array): Promise<void>;
  /** Returns the other evaluators' next requests, or null if there are none yet. Reading starts about a minute back. */
  next(): Promise<readonly Uint8Array[] | null>;
}

/** How long Redis stream entries are kept. An evaluator that doesn't read for longer misses some rule results. */
const KEPT_MS = 60_000;

/** The most entries to read in one command. */
const MAX_ENTRIES = 100;

/** A Redis stream of remote write requests. */
export class RedisRuleSeriesStream implements RuleSeriesStream {
  /** Where the next read starts. */
  private from = '-';
  /** ID of the newest entry of this process. */
  private added: string | null = null;

  /** `writer` is a unique ID for this process, which lets it skip its own entries when it reads the stream. */
  constructor(
    private readonly redis: RedisConnection,
    private readonly keys: RedisKeys,
    private readonly writer: string,
  ) {}

  async add(request: Uint8Array): Promise<void> {
    const oldest = getOldestKeptId(this.added, KEPT_MS);
    const fields = ['writer', this.writer, 'request', Buffer.from(compress(request))];
    this.added = await this.redis.commands.xadd(this.keys.ruleSeries(), 'MINID', '~', oldest, '*', ...fields);
  }

  async next(): Promise<readonly Uint8Array[] | null> {
    const { commands } = this.redis;
    const entries = await commands.xrangeBuffer(this.keys.ruleSeries(), this.from, '+', 'COUNT', MAX_ENTRIES);
    const last = entries.at(-1);
    if (last === undefined) return null;
    this.from = `(${String(last[0])}`;
    return entries.flatMap(([, [, writer, , request]]) => {
      const bytes = String(writer) === this.writer || request === undefined ? null : uncompress(request);
      return bytes === null ? [] : [bytes];
    });
  }
}
