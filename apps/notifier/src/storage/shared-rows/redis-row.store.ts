import { chunk } from '@tocsin/common/collections';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import readRowsLua from './commands/readRows-2.lua';
import scanRowsLua from './commands/scanRows-2.lua';
import writeRowsLua from './commands/writeRows-4.lua';
import { changeSnippets, type RedisSource } from './redis-stream';
import {
  decodeRow,
  fromRowKey,
  getStoredNames,
  NO_LIMIT,
  type RowKind,
  RowReplica,
  type RowState,
  type RowStore,
  type RowWrite,
  type RowWriteResult,
  toRowState,
  type StoredNames,
  toRowKey,
} from './row-store';

const readRows = createLuaCommand('readRows-2', readRowsLua);
const scanRows = createLuaCommand('scanRows-2', scanRowsLua);
const writeRows = createLuaCommand('writeRows-4', writeRowsLua, changeSnippets);

/** Results of `writeRows-4.lua`. */
const CONFLICT = -1;
const LIMIT = -2;
const WRITTEN = 1;

/** The approximate number of rows to fetch per `HSCAN` when the whole table is loaded. */
const SCAN_COUNT = 1_000;

/** Maximum number of IDs in one read. */
const READ_COUNT = 500;

/** Arguments of a command that appends to the change stream. */
interface StreamWriter extends RedisSource {
  readonly nowMs: number;
  /** Name of this process. */
  readonly writer: string;
  /** Minimum retention of entries, ms. */
  readonly keepMs: number;
}

/**
 * A function that writes to Redis, appends an entry to the change stream, and updates the in-memory copy of its table.
 * It returns the entry's position, or null if nothing changed.
 */
export type WriteEntry = (stream: StreamWriter) => Promise<number | null>;

/** The change stream, which the alert store follows. */
interface ChangeStream {
  /** Returns the position up to which this notifier has applied the change stream. */
  readonly appliedTo: () => number;
  readonly writeEntry: (write: WriteEntry) => Promise<void>;
}

/** A shared table, such as the silences, in Redis. `RedisChangeFollower` keeps its in-memory copy up to date. */
export class RedisRowStore<Row> extends RowReplica<Row> implements RowStore<Row> {
  readonly names: StoredNames;
  /** Versions of rows that cannot be read. They count as missing, so a new row may replace them. */
  private readonly unreadableVersions = new Map<string, string>();

  constructor(
    private readonly kind: RowKind<Row>,
    private readonly stream: ChangeStream,
  ) {
    super(stream.appliedTo);
    this.names = getStoredNames(kind);
  }

  async write(writes: readonly RowWrite<Row>[], maxCount = NO_LIMIT): Promise<RowWriteResult> {
    let result: RowWriteResult = 'written';
    await this.stream.writeEntry(async (stream) => {
      const [position, code, ...pairs] = await this.run(stream, writes, maxCount);
      if (code === WRITTEN) {
        const states = writes.map((write) => toRowState(this.kind, write, position));
        for (const { id } of states) this.unreadableVersions.delete(id);
        this.apply(position, states);
      }
      if (code === CONFLICT) {
        this.apply(position, this.decodeStates(stream, pairs));
        result = 'conflict';
      }
      if (code === LIMIT) result = 'limit';
      return code === WRITTEN ? position : null;
    });
    return result;
  }

  /** Reads the current state of these rows from Redis into the in-memory copy. */
  async read(source: RedisSource, ids: readonly string[]): Promise<void> {
    for (const part of chunk(ids, READ_COUNT)) {
      const reply = await runLua(source.redis, readRows, this.keys(source), part.map(toRowKey));
      const [position, texts] = reply as [number, (string | null)[]];
      this.apply(
        position,
        part.map((id, index) => this.decodeState(source, id, texts[index] ?? null)),
      );
    }
  }

  /**
   * Loads all rows from Redis into memory, in batches. Returns the change stream's position at the time of the last
   * batch.
   */
  async readAll(source: RedisSource, onProgress?: () => void): Promise<number> {
    for (let cursor = '0'; ;) {
      const reply = await runLua(source.redis, scanRows, this.keys(source), [cursor, SCAN_COUNT]);
      const [next, position, pairs] = reply as [string, number, string[]];
      this.apply(position, this.decodeStates(source, pairs));
      onProgress?.();
      if (next === '0') return position;
      cursor = next;
    }
  }

  /** Applies deletions from an entry of the stream. */
  delete(position: number, ids: readonly string[]): void {
    this.apply(
      position,
      ids.map((id) => ({ id, row: null })),
    );
  }

  private async run(
    { redis, keys, nowMs, writer, keepMs }: StreamWriter,
    writes: readonly RowWrite<Row>[],
    maxCount: number,
  ): Promise<[position: number, code: number, ...pairs: (string | null)[]]> {
    const stores = { ids: [] as string[], versions: [] as string[] };
    const deletes = { ids: [] as string[], versions: [] as string[] };
    const bodies: string[] = [];
    for (const write of writes) {
      if (write.kind === 'delete') {
        deletes.ids.push(toRowKey(write.id));
        deletes.versions.push(`${write.expectedVersion ?? 'any'}`);
        continue;
      }
      const id = this.kind.idOf(write.row);
      stores.ids.push(toRowKey(id));
      stores.versions.push(
        (write.expectedVersion === 0 && this.unreadableVersions.get(id)) || `${write.expectedVersion}`,
      );
      bodies.push(this.kind.encode(write.row));
    }
    const { table, lines } = this.names;
    const reply = await runLua(
      redis,
      writeRows,
      [keys.alertPosition(), keys.rows(table), keys.alertChanges(), keys.alertChangeMarks()],
      [nowMs, writer, keepMs, maxCount, JSON.stringify({ stores, deletes, lines }), ...bodies],
    );
    return reply as [number, number, ...(string | null)[]];
  }

  /** Decodes a flat reply of alternating keys and values. */
  private decodeStates(source: RedisSource, pairs: readonly (string | null)[]): RowState<Row>[] {
    return chunk(pairs, 2).map(([key, text = null]) => this.decodeState(source, fromRowKey(key ?? ''), text));
  }

  /** Decodes a row. A corrupt row stays in Redis, but is treated as missing. */
  private decodeState({ unreadable }: RedisSource, id: string, text: string | null): RowState<Row> {
    const row = text === null ? null : unreadable.read(this.kind.table, id, () => decodeRow(this.kind, id, text));
    if (text === null || row !== null) this.unreadableVersions.delete(id);
    else this.unreadableVersions.set(id, /^\d*/.exec(text)?.[0] ?? '');
    return { id, row };
  }

  private keys({ keys }: RedisSource): string[] {
    return [keys.alertPosition(), keys.rows(this.names.table)];
  }
}
