import { ENTRY_LENGTH } from '@tocsin/api/timeline';
import { MIB } from '@tocsin/common/byte-units';
import type { Clock } from '@tocsin/common/time/clock';
import type { IdRange, ListedBlock, StoredBlock } from '@tocsin/state/disk/block-table';
import type { LogTableName } from '@tocsin/state/disk/disk-table';
import {
  createLuaCommand,
  type RedisClient,
  runLua,
  runLuaWithoutPrecondition,
} from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import { parseInfo } from '@tocsin/state/redis/redis-server';
import appendTimelineLua from './commands/appendTimeline-3.lua';
import readBatchesLua from './commands/readBatches-1.lua';
import readMemoryLua from './commands/readMemory-2.lua';
import sealBatchesLua from './commands/sealBatches-3.lua';
import type { TimelineEvent } from './timeline-event';
import {
  countEntries,
  DEFAULT_MAX_BYTES,
  encodeEvent,
  getNextId,
  getMaxStates,
  PAGE_ENTRIES,
  splitIntoBatches,
  type StorageRoom,
  type TimelineBatch,
  type TimelineLimits,
  type TimelineStore,
} from './timeline-store';

const appendTimeline = createLuaCommand('appendTimeline-3', appendTimelineLua);
const readBatches = createLuaCommand('readBatches-1', readBatchesLua);
const readMemory = createLuaCommand('readMemory-2', readMemoryLua);
const sealBatches = createLuaCommand('sealBatches-3', sealBatchesLua);

/** With a lower `maxmemory`, the timeline's default size shrinks in proportion. */
const FULL_SIZE_MEMORY_BYTES = 1_024 * MIB;

/** History gives way while Redis uses more than this share of `maxmemory`. */
const MAX_MEMORY_SHARE = 0.75;

const UNKNOWN_ROOM: StorageRoom = { defaultMaxBytes: 100 * MIB, spareBytes: Infinity };

/** The dependencies and retention limits of `RedisTimeline`. */
interface RedisTimelineOptions {
  redis: RedisClient;
  keys: RedisKeys;
  name: LogTableName;
  clock: Clock;
  limits: TimelineLimits;
}

/**
 * The timeline in Redis: a stream with one entry for each unsealed batch. The states that deduplicate events are kept
 * in two hashes that are filled and emptied in turn, so that old states are deleted without a scan.
 */
export class RedisTimeline implements TimelineStore {
  readonly blocks: RedisBlocks;
  private readonly streamKey: string;

  constructor(private readonly options: RedisTimelineOptions) {
    const { redis, keys, name } = options;
    this.streamKey = keys[name]();
    this.blocks = new RedisBlocks(redis, keys.blocks(name), keys.blockIndex(name));
  }

  async append(events: readonly TimelineEvent[]): Promise<void> {
    const { redis, keys, clock, limits } = this.options;
    const nowMs = clock.nowMs();
    const stateHashes = [keys.timelineStates('a'), keys.timelineStates('b')];
    const relevant = await this.withoutUnknownResets(events, stateHashes);
    const settings = [nowMs, limits.retentionMs, getMaxStates(limits.maxBytes)];
    // The commands go through one connection, so Redis runs them in this order.
    const writes = splitIntoBatches(relevant).map((batch) => {
      const args = batch.flatMap((event) => {
        const text = encodeEvent(event);
        return [text, countEntries(text), event.state?.key ?? '', event.state?.value ?? ''];
      });
      return runLua(redis, appendTimeline, [this.streamKey, ...stateHashes], [...settings, ...args]);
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

  async readBatches(range: IdRange, maxCount: number): Promise<TimelineBatch[]> {
    const args = [
      range.isNewestFirst ? 'XREVRANGE' : 'XRANGE',
      ...toBounds(range),
      maxCount,
      PAGE_ENTRIES * ENTRY_LENGTH,
    ];
    const entries = await runLuaWithoutPrecondition(this.options.redis, readBatches, [this.streamKey], args);
    return (entries as [string, string[]][]).map(toBatch);
  }

  async deleteBatches(before: string): Promise<void> {
    await this.options.redis.xtrim(this.streamKey, 'MINID', before);
  }

  async seal(firstId: string, blocks: readonly StoredBlock[]): Promise<boolean> {
    const keys = [this.streamKey, this.blocks.dataKey, this.blocks.indexKey];
    const values = blocks.flatMap(({ id, index, data }) => [id, Buffer.from(index), Buffer.from(data)]);
    const args = [firstId, getNextId(blocks.at(-1)!.id), ...values];
    // A notifier that starts on a full Redis can't join the cluster until this has made room.
    return (await runLuaWithoutPrecondition(this.options.redis, sealBatches, keys, args)) === 1;
  }

  async isOwnId(id: string): Promise<boolean> {
    return /^\d{1,16}-\d{1,16}$/.test(id);
  }

  async readRoom(): Promise<StorageRoom> {
    const { redis, keys } = this.options;
    const reply = await runLuaWithoutPrecondition(redis, readMemory, [keys.timeline(), keys.audit()], []);
    const [infoText, unsealedEntries] = reply as [string, number];
    const info = parseInfo(infoText);
    const maxBytes = Number(info.get('maxmemory') ?? 0);
    if (maxBytes === 0) return UNKNOWN_ROOM;
    // Redis doesn't count the buffers of its replicas and its append-only file toward `maxmemory`.
    const usedBytes = Number(info.get('used_memory') ?? 0) - Number(info.get('mem_not_counted_for_evict') ?? 0);
    return {
      defaultMaxBytes: Math.floor(DEFAULT_MAX_BYTES * Math.min(1, maxBytes / FULL_SIZE_MEMORY_BYTES)),
      // Sealing is about to free most of what the batches take, so no block has to go for them.
      spareBytes: Math.floor(MAX_MEMORY_SHARE * maxBytes) - usedBytes + unsealedEntries * ENTRY_LENGTH,
    };
  }
}

/** The blocks of a log. Their indexes have a stream of their own, so that a search needn't read the data. */
class RedisBlocks {
  constructor(
    private readonly redis: RedisClient,
    readonly dataKey: string,
    readonly indexKey: string,
  ) {}

  async list(range: IdRange, count: number): Promise<ListedBlock[]> {
    const command = range.isNewestFirst ? 'xrevrangeBuffer' : 'xrangeBuffer';
    const entries = await this.redis[command](this.indexKey, ...toBounds(range), 'COUNT', count);
    return entries.map(([id, [, index = Buffer.alloc(0)]]) => ({ id: id.toString(), index }));
  }

  async read(ids: readonly string[]): Promise<(Uint8Array | null)[]> {
    const replies = await Promise.all(ids.map((id) => this.redis.xrangeBuffer(this.dataKey, id, id)));
    return replies.map(([entry]) => entry?.[1][1] ?? null);
  }

  /** Uses plain commands, which work even on a full Redis. If only the first one runs, the index causes a retry. */
  async deleteBefore(id: string): Promise<void> {
    await this.redis.xtrim(this.dataKey, 'MINID', id);
    await this.redis.xtrim(this.indexKey, 'MINID', id);
  }
}

function toBounds({ after, before, isNewestFirst }: IdRange): [from: string, to: string] {
  const low = after === null ? '-' : `(${after}`;
  const high = before === null ? '+' : `(${before}`;
  return isNewestFirst ? [high, low] : [low, high];
}

function toBatch([id, fields]: readonly [string, readonly string[]]): TimelineBatch {
  return { id, keptAtMs: Number.parseInt(id, 10), text: fields[1] ?? '' };
}
