import { MIB } from '@tocsin/common/byte-units';
import { chunk, sumBy } from '@tocsin/common/collections';
import { readAhead } from '@tocsin/common/time/read-ahead';
import { pause, runInSlices } from '@tocsin/common/time/slices';
import { DAY_MS, MINUTE_MS } from '@tocsin/common/time/units';
import type { IdRange, ListedBlock } from '@tocsin/state/disk/block-table';
import type { LogTableName } from '@tocsin/state/disk/disk-table';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { BLOCK_LENGTH, type BlockIndex, decodeIndex, findEarliestMs, packBlocks, unpackBlock } from './block';
import { createKeyTest } from './search-keys';
import type { TimelineEvent } from './timeline-event';
import {
  compareIds,
  getNextId,
  PAGE_ENTRIES,
  type TimelineBatch,
  type TimelineLimits,
  type TimelineStore,
} from './timeline-store';

/** The part of a log that a reader needs. The reader may get more, and must filter the events itself. */
export interface LogSelection {
  /** The ID of the newest batch to read, which may have been deleted. */
  readonly upTo?: string | null;
  /** Selects only later batches. An ID from another store is ignored. */
  readonly after?: string | null;
  readonly fromMs?: number | null;
  readonly toMs?: number | null;
  /** A block is read only if it has a search key from each of these lists. */
  readonly keys?: readonly Iterable<string>[];
  /** Makes the reading throw its reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each selected block that is corrupt, or was deleted during the reading. */
  readonly onSkipped?: () => void;
}

/** The space that the blocks of a log take. */
export interface LogUsage {
  readonly bytes: number;
  /** The limit, or less if the storage has less to spare. */
  readonly maxBytes: number;
  /** How much history fits at its average rate so far, but no more than the retention. */
  readonly capacityMs: number;
}

const OLDEST_FIRST: IdRange = { after: null, before: null, isNewestFirst: false };
const NEWEST_FIRST: IdRange = { ...OLDEST_FIRST, isNewestFirst: true };

// How much one request to the store reads.
const BATCHES_PER_READ = 256;
const INDEXES_PER_READ = 256;
const BLOCKS_PER_READ = 32;

/** A log keeps this much even if its storage is short of space. */
const MIN_KEPT_BYTES = 16 * MIB;

/** Unsealed batches give way only after sealing has failed for this long, so that a brief fault costs no events. */
const SEALING_GRACE_MS = 10 * MINUTE_MS;

/** Reads, seals, and trims a log of events, in the same way for SQLite and Redis. See ADR 10. */
export class EventLog {
  /** Whether this notifier has appended events since the last `maintain`. */
  hasGrown = false;

  /** How much this notifier has deleted because the storage was short of space. */
  givenUpBytes = 0;

  private failingSinceMs: number | null = null;

  constructor(
    readonly name: LogTableName,
    private readonly store: TimelineStore,
    private readonly limits: TimelineLimits,
    private readonly unreadable: UnreadableRows,
  ) {}

  /** See `TimelineStore.append`. */
  async append(events: readonly TimelineEvent[]): Promise<void> {
    await this.store.append(events);
    this.hasGrown = true;
  }

  /** Yields pages of batches, newest first, and lets other work run between two pages. */
  async *batches(selection: LogSelection = {}): AsyncGenerator<readonly TimelineBatch[]> {
    const { upTo = null, fromMs, signal } = selection;
    if (upTo !== null && !(await this.store.isOwnId(upTo))) return;
    const after = await this.keepOwnId(selection.after ?? null);
    let range = { ...NEWEST_FIRST, after, before: upTo && getNextId(upTo) };
    // The unsealed batches come first, so that one that is sealed in the meantime is found in its block.
    for (;;) {
      signal?.throwIfAborted();
      const page = await this.store.readBatches(range, BATCHES_PER_READ);
      const oldest = page.at(-1);
      if (oldest === undefined) break;
      yield page;
      if (oldest.keptAtMs < (fromMs ?? -Infinity)) return;
      range = { ...range, before: oldest.id };
    }
    for await (const ids of readAhead(this.findBlocks(range, selection))) yield* this.openBlocks(ids, range, selection);
  }

  /** Yields pages of batches in the order in which they were stored, up to about the newest one at the call. */
  async *batchesOldestFirst(
    selection: Pick<LogSelection, 'after' | 'fromMs' | 'signal' | 'onSkipped'> = {},
  ): AsyncGenerator<readonly TimelineBatch[]> {
    const { fromMs, signal } = selection;
    const [newest] = await this.store.readBatches(NEWEST_FIRST, 1);
    let after = await this.keepOwnId(selection.after ?? null);
    while (after === null || newest === undefined || compareIds(after, newest.id) < 0) {
      signal?.throwIfAborted();
      const range = { ...OLDEST_FIRST, after };
      // The unsealed batches are next only if, after they were read, still no block comes before them.
      const page = await this.store.readBatches(range, BATCHES_PER_READ);
      const blocks = await this.store.blocks.list(range, INDEXES_PER_READ);
      const last = blocks.at(-1) ?? page.at(-1);
      if (last === undefined) return;
      const wanted = blocks.filter((block) => (this.readIndex(block)?.toMs ?? Infinity) >= (fromMs ?? -Infinity));
      if (blocks.length === 0) yield page;
      else
        yield* this.openBlocks(
          wanted.map(({ id }) => id),
          range,
          selection,
        );
      after = last.id;
    }
  }

  /** Returns the ID of the oldest batch, and the time of its earliest event. Null if the log is empty. */
  async readStart(): Promise<{ id: string; atMs: number } | null> {
    const [batch] = await this.store.readBatches(OLDEST_FIRST, 1);
    const block = await this.findFirstIndex(OLDEST_FIRST);
    if (block !== null) return { id: block.firstId, atMs: block.fromMs };
    return batch === undefined ? null : { id: batch.id, atMs: findEarliestMs(batch) };
  }

  /** Returns whether the log still reaches back to a batch. If not, later ones may be gone, too. */
  async reachesBackTo(id: string): Promise<boolean> {
    const start = await this.readStart();
    return start !== null && (await this.store.isOwnId(id)) && compareIds(start.id, id) <= 0;
  }

  /** Returns a batch, or null if the log doesn't have it. */
  async findBatch(id: string): Promise<TimelineBatch | null> {
    for await (const [batch] of this.batches({ upTo: id })) {
      if (batch !== undefined) return batch.id === id ? batch : null;
    }
    return null;
  }

  async readUsage(nowMs: number): Promise<LogUsage> {
    const { retentionMs } = this.limits;
    const { oldest, bytes, maxBytes } = await this.measure();
    if (oldest === null) return { bytes, maxBytes, capacityMs: retentionMs };
    // A busy first hour says little about the days to come.
    const spanMs = Math.max(nowMs - oldest.fromMs, oldest.startBytes === 0 ? DAY_MS : 0);
    return { bytes, maxBytes, capacityMs: Math.min(retentionMs, Math.round((spanMs * maxBytes) / bytes)) };
  }

  /** Does a short step of trimming and sealing. Returns whether it changed anything, so that more may be left to do. */
  async maintain(nowMs: number): Promise<boolean> {
    this.hasGrown = false;
    const keepFromMs = nowMs - this.limits.retentionMs;
    try {
      // Trimming comes first, because sealing fails on a full disk.
      const hasTrimmed = await this.trimBlocks(keepFromMs);
      const hasSealed = await this.sealOldest(keepFromMs);
      this.failingSinceMs = null;
      return hasSealed || hasTrimmed;
    } catch (error) {
      this.failingSinceMs ??= nowMs;
      if (nowMs - this.failingSinceMs >= SEALING_GRACE_MS) await this.trimBatches();
      throw error;
    }
  }

  /** Keeps only the newest of the unsealed batches if the storage is short of space. */
  private async trimBatches(): Promise<void> {
    if (!this.limits.givesWay || (await this.store.readRoom()).spareBytes >= 0) return;
    let bytes = 0;
    let kept = { id: '', bytes };
    for (let range = NEWEST_FIRST; ;) {
      const page = await this.store.readBatches(range, BATCHES_PER_READ);
      const oldest = page.at(-1);
      if (oldest === undefined) break;
      bytes += sumBy(page, ({ text }) => text.length);
      if (kept.bytes < MIN_KEPT_BYTES) kept = { id: oldest.id, bytes };
      range = { ...range, before: oldest.id };
    }
    if (bytes === kept.bytes) return;
    await this.store.deleteBatches(kept.id);
    this.givenUpBytes += bytes - kept.bytes;
    // The blocks are older still, and readers assume that a log has no holes.
    await this.store.blocks.deleteBefore(kept.id);
  }

  private async trimBlocks(keepFromMs: number): Promise<boolean> {
    const { oldest, bytes, maxBytes, isShort } = await this.measure();
    if (oldest === null) return false;
    const keepFromBytes = oldest.startBytes + bytes - maxBytes;
    const isOver = (index: BlockIndex | null): boolean =>
      index !== null && (index.toMs < keepFromMs || index.endBytes <= keepFromBytes);
    if (!isOver(oldest)) return false;
    const blocks = await this.store.blocks.list(OLDEST_FIRST, INDEXES_PER_READ);
    const last = blocks.findLast((block) => isOver(this.readIndex(block)));
    if (last === undefined) return false;
    await this.store.blocks.deleteBefore(getNextId(last.id));
    const { toMs, endBytes } = decodeIndex(last);
    if (isShort && toMs >= keepFromMs) this.givenUpBytes += endBytes - oldest.startBytes;
    return true;
  }

  private async sealOldest(keepFromMs: number): Promise<boolean> {
    // The newest batch always stays, because the next ID is computed from it.
    const [newest] = await this.store.readBatches(NEWEST_FIRST, 1);
    if (newest === undefined) return false;
    const batches = await this.store.readBatches({ ...OLDEST_FIRST, before: newest.id }, PAGE_ENTRIES);
    const expired = batches.findLast(({ keptAtMs }) => keptAtMs < keepFromMs);
    if (expired !== undefined) {
      await this.store.deleteBatches(getNextId(expired.id));
      return true;
    }
    const previous = await this.findFirstIndex(NEWEST_FIRST);
    const length = Math.min(BLOCK_LENGTH, (this.limits.maxBytes ?? Infinity) / 4);
    const blocks = await runInSlices(packBlocks(batches, length, previous?.endBytes ?? 0));
    return blocks.length > 0 && this.store.seal(batches[0]!.id, blocks);
  }

  private async measure(): Promise<{ oldest: BlockIndex | null; bytes: number; maxBytes: number; isShort: boolean }> {
    // The blocks are read before the room. Otherwise, two notifiers could each free the same shortage.
    const oldest = await this.findFirstIndex(OLDEST_FIRST);
    const newest = oldest && (await this.findFirstIndex(NEWEST_FIRST));
    const bytes = oldest && newest ? newest.endBytes - oldest.startBytes : 0;
    const { defaultMaxBytes, spareBytes } = await this.store.readRoom();
    const availableBytes = this.limits.givesWay ? Math.max(MIN_KEPT_BYTES, bytes + spareBytes) : Infinity;
    const limitBytes = this.limits.maxBytes ?? defaultMaxBytes;
    return { oldest, bytes, maxBytes: Math.min(limitBytes, availableBytes), isShort: availableBytes < limitBytes };
  }

  /** Yields lists of the IDs of the blocks that may have selected events, newest first. */
  private async *findBlocks(
    range: IdRange,
    { fromMs, toMs, keys = [], signal }: LogSelection,
  ): AsyncGenerator<string[]> {
    const keyTests = keys.map(createKeyTest);
    const isTooOld = (index: BlockIndex | null): boolean => index !== null && index.toMs < (fromMs ?? -Infinity);
    const mayMatch = (index: BlockIndex | null): boolean =>
      index === null ||
      (!isTooOld(index) && index.fromMs <= (toMs ?? Infinity) && keyTests.every((test) => test(index.keys)));
    // The range can end in the middle of a block, whose ID is then beyond it.
    const [beyond] =
      range.before === null ? [] : await this.store.blocks.list({ ...OLDEST_FIRST, after: range.before }, 1);
    let before = beyond === undefined ? null : getNextId(beyond.id);
    for (;;) {
      signal?.throwIfAborted();
      const blocks = await this.store.blocks.list({ ...range, before }, INDEXES_PER_READ);
      const indexes = blocks.map((block) => this.readIndex(block));
      yield blocks.filter((_, at) => mayMatch(indexes[at] ?? null)).map(({ id }) => id);
      if (blocks.length < INDEXES_PER_READ || indexes.some(isTooOld)) return;
      before = blocks.at(-1)!.id;
    }
  }

  /** Yields the batches of each block that are in the range. A corrupt block is reported and skipped. */
  private async *openBlocks(
    ids: readonly string[],
    { after, before, isNewestFirst }: IdRange,
    { signal, onSkipped }: LogSelection,
  ): AsyncGenerator<TimelineBatch[]> {
    const isInRange = ({ id }: TimelineBatch): boolean =>
      (after === null || compareIds(id, after) > 0) && (before === null || compareIds(id, before) < 0);
    for await (const blocks of readAhead(this.readBlocks(ids))) {
      for (const { id, data } of blocks) {
        signal?.throwIfAborted();
        const batches = data && this.unreadable.read(`${this.name}-blocks`, id, () => unpackBlock(id, data));
        if (batches) yield (isNewestFirst ? batches.reverse() : batches).filter(isInRange);
        else onSkipped?.();
        await pause();
      }
    }
  }

  /** Yields a few blocks at a time. The data is null if a block has been deleted. */
  private async *readBlocks(ids: readonly string[]): AsyncGenerator<{ id: string; data: Uint8Array | null }[]> {
    for (const some of chunk(ids, BLOCKS_PER_READ)) {
      const contents = await this.store.blocks.read(some);
      yield some.map((id, at) => ({ id, data: contents[at] ?? null }));
    }
  }

  /** Returns the first readable index in this order, or null if there is none. */
  private async findFirstIndex(order: IdRange): Promise<BlockIndex | null> {
    for (let range = order; ;) {
      const [block] = await this.store.blocks.list(range, 1);
      if (block === undefined) return null;
      const index = this.readIndex(block);
      if (index !== null) return index;
      range = order.isNewestFirst ? { ...order, before: block.id } : { ...order, after: block.id };
    }
  }

  /** Returns null for a corrupt index, and reports it. Every search then opens its block. */
  private readIndex(block: ListedBlock): BlockIndex | null {
    return this.unreadable.read(`${this.name}-blocks`, block.id, () => decodeIndex(block));
  }

  private async keepOwnId(id: string | null): Promise<string | null> {
    return id !== null && (await this.store.isOwnId(id)) ? id : null;
  }
}
