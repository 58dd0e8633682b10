import { sumBy } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import { createLuaCommand, type RedisClient, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import appendTimelineLua from './commands/appendTimeline-3.lua';
import type { TimelineEvent } from './timeline-event';
import {
  encodeEvent,
  countEntries,
  PAGE_ENTRIES,
  splitIntoBatches,
  type TimelineBatch,
  type TimelineLimits,
  type TimelineStore,
} from './timeline-store';

const appendTimeline = createLuaCommand('appendTimeline-3', appendTimelineLua);

/** The maximum number of batches that one Redis command reads. */
const PAGE = 32;

/** The dependencies and retention limits of `RedisTimeline`. */
interface RedisTimelineOptions {
  redis: RedisClient;
  keys: RedisKeys;
  clock: Clock;
  limits: TimelineLimits;
}

/**
 * The timeline in Redis: a stream with one entry for each batch of events. The states that deduplicate events are kept
 * in two hashes that are filled and emptied in turn, so that old states are deleted without a scan.
 */
export class RedisTimeline implements TimelineStore {
  constructor(private readonly options: RedisTimelineOptions) {}

  async append(events: readonly TimelineEvent[]): Promise<void> {
    const { redis, keys, clock, limits } = this.options;
    const nowMs = clock.nowMs();
    const stateHashes = [keys.timelineStates('a'), keys.timelineStates('b')];
    const relevant = await this.withoutUnknownResets(events, stateHashes);
    const settings = [nowMs, limits.retentionMs, limits.maxEntries];
    // The commands go through one connection, so Redis runs them in this order.
    const writes = splitIntoBatches(relevant).map((batch) => {
      const args = batch.flatMap((event) => {
        const text = encodeEvent(event);
        return [text, countEntries(text), event.state?.key ?? '', event.state?.value ?? ''];
      });
      return runLua(redis, appendTimeline, [keys.timeline(), ...stateHashes], [...settings, ...args]);
    });
    await Promise.all(writes);
  }

  /**
   * Drops events such as "no longer suppressed" (`state.value` is '') if Redis has no earlier value for their key. The
   * Lua script would skip them too, but every flush creates some, and looking up the keys is much cheaper than sending
   * the events.
   */
  private async withoutUnknownResets(
    events: readonly TimelineEvent[],
    stateHashes: readonly string[],
  ): Promise<readonly TimelineEvent[]> {
    const reset = new Set(events.flatMap(({ state }) => (state?.value === '' ? state.key : [])));
    // Keep a clearing event if another of these events sets a value for the same key.
    for (const { state } of events) if (state !== undefined && state.value !== '') reset.delete(state.key);
    if (reset.size === 0) return events;
    const { redis } = this.options;
    const keys = [...reset];
    const values = await Promise.all(stateHashes.map((hash) => redis.hmget(hash, ...keys)));
    const isKnown = new Set(keys.filter((_, index) => values.some((states) => typeof states[index] === 'string')));
    return events.filter(({ state }) => state === undefined || !reset.has(state.key) || isKnown.has(state.key));
  }

  async *batches(upTo: string | null, after: string | null = null): AsyncGenerator<readonly TimelineBatch[]> {
    const { redis, keys } = this.options;
    const end = after === null ? '-' : `(${after}`;
    let from = upTo ?? '+';
    let count = PAGE;
    for (;;) {
      const entries = await redis.xrevrange(keys.timeline(), from, end, 'COUNT', count);
      if (entries.length === 0) return;
      const page = entries.map(toBatch);
      yield page;
      count = chooseNextCount(page);
      from = `(${entries.at(-1)?.[0] ?? ''}`;
    }
  }

  /** Yields pages of all batches in the order in which they were stored. */
  async *batchesOldestFirst(): AsyncGenerator<readonly TimelineBatch[]> {
    const { redis, keys } = this.options;
    let from = '-';
    for (;;) {
      const entries = await redis.xrange(keys.timeline(), from, '+', 'COUNT', PAGE);
      yield entries.map(toBatch);
      // Waiting for an empty page could take forever, because new batches may keep arriving.
      if (entries.length < PAGE) return;
      from = `(${entries.at(-1)?.[0] ?? ''}`;
    }
  }
}

/** Returns how many batches to read next, assuming that they are as large as those of the previous page. */
function chooseNextCount(previous: readonly TimelineBatch[]): number {
  const entriesPerBatch = sumBy(previous, ({ text }) => countEntries(text)) / previous.length;
  return Math.min(PAGE, Math.ceil(PAGE_ENTRIES / entriesPerBatch));
}

function toBatch([id, fields]: readonly [string, readonly string[]]): TimelineBatch {
  return { id, keptAtMs: Number.parseInt(id, 10), text: fields[1] ?? '' };
}
