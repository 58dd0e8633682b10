import { findMax } from '@tocsin/common/collections';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisConnection } from '@tocsin/state/redis/redis-connection';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import writePushedGroupText from './commands/writePushedGroup-2.lua';
import {
  type GroupWriteResult,
  type PushedGroupRow,
  type PushedGroupRows,
  type PushedGroupStore,
  parseGroupRow,
} from './pushed-group.store';

const writePushedGroup = createLuaCommand('writePushedGroup-2', writePushedGroupText);

/** The status code with which the Lua script `writePushedGroup-2` reports a successful write. */
const WRITTEN = 1;

/** The default length of the Redis stream of changes. An instance that falls further behind rereads all groups. */
const KEPT_CHANGES = 10_000;

/** Pushed groups in Redis. */
export class RedisPushedGroupStore implements PushedGroupStore {
  readonly isShared = true;

  constructor(
    private readonly redis: RedisConnection,
    private readonly keys: RedisKeys,
    private readonly keptChanges = KEPT_CHANGES,
  ) {}

  async read(position: number | null): Promise<PushedGroupRows> {
    const stream = this.keys.pushedGroupChanges();
    const { commands } = this.redis;
    // ioredis sends both commands together. The range includes the last change that we already know: if that change is
    // missing, the stream was trimmed and we must reread all groups.
    const [[last], changes] = await Promise.all([
      commands.xrevrange(stream, '+', '-', 'COUNT', 1),
      position === null ? [] : commands.xrange(stream, `${position}-0`, '+'),
    ]);
    const lastPosition = last === undefined ? 0 : parseRevision(last);
    if (position !== null && lastPosition < position) return { kind: 'lost', groups: [], position: 0 };
    const isComplete = position !== null && (position === 0 || (changes[0] && parseRevision(changes[0]) === position));
    if (!isComplete) return { kind: 'all', groups: await this.readAll(), position: lastPosition };
    const newer = changes.filter((change) => parseRevision(change) > position);
    return {
      kind: 'changed',
      groups: await this.readGroups(newer),
      position: findMax(newer, parseRevision, position),
    };
  }

  async write(id: string, revision: number, text: string | null): Promise<GroupWriteResult> {
    const keys = [this.keys.pushedGroups(), this.keys.pushedGroupChanges()];
    const reply = await runLua(this.redis.commands, writePushedGroup, keys, [
      id,
      revision,
      text ?? '',
      this.keptChanges,
    ]);
    const [code, value] = reply as [number, number | string];
    if (code === WRITTEN) return { kind: 'written', revision: Number(value), problem: null };
    return { kind: 'outdated', stored: value === '' ? null : parseGroupRow(id, String(value)) };
  }

  private async readAll(): Promise<PushedGroupRow[]> {
    const rows = await this.redis.commands.hgetall(this.keys.pushedGroups());
    return Object.entries(rows).map(([id, value]) => parseGroupRow(id, value));
  }

  private async readGroups(changes: readonly Change[]): Promise<PushedGroupRow[]> {
    if (changes.length === 0) return [];
    // The last change of each group.
    const revisions = new Map(changes.map((change) => [change[1][1]!, parseRevision(change)]));
    const ids = [...revisions.keys()];
    const values = await this.redis.commands.hmget(this.keys.pushedGroups(), ...ids);
    return ids.map((id, at) => {
      const value = values[at];
      return value == null ? { id, revision: revisions.get(id)!, text: null } : parseGroupRow(id, value);
    });
  }
}

/** An entry of the stream: `REVISION-0`, and its fields. */
type Change = [id: string, fields: string[]];

function parseRevision([id]: Change): number {
  return Number.parseInt(id, 10);
}
