import { chunk, getOrAdd, splitBySize, sumBy, unique } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import { toArmArgs, dueSnippets, toNextDueArgs, type RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import { type RedisSource } from '../shared-rows/redis-stream';
import forgetFailedNotificationsLua from './commands/forgetFailedNotifications-N.lua';
import loadRecordsLua from './commands/loadRecords-N.lua';
import writeRecordsLua from './commands/writeRecords-N.lua';
import { type GroupRecords, NO_GROUP_RECORDS } from './group-records';
import {
  type FailedNotificationEntry,
  type FailedNotificationIndex,
  toFailedNotificationKey,
  type FailedNotificationPage,
  type Fence,
  type LoadedRecords,
  type NotificationLog,
  parseFailedNotificationKey,
  type RecordExpiry,
  type RecordWrite,
  type RecordWriteResult,
} from './notification-log';
import { createUnreadableRecord } from './notification-record';
import { decodeRecord, encodeRecord, salvageRecord } from './record-codec';
import { LEFT_OPEN_MS } from './record-expiry';
import { listRowChanges, type RecordRow, toGroupRecords, toGroupRows } from './record-rows';

const loadRecords = createLuaCommand('loadRecords-N', loadRecordsLua);
const writeRecords = createLuaCommand('writeRecords-N', writeRecordsLua, dueSnippets);
const forgetFailedNotifications = createLuaCommand('forgetFailedNotifications-N', forgetFailedNotificationsLua);

/** Due queue of deliveries. */
const DELIVERIES_QUEUE = 'deliveries';

/** The number of Lua arguments that `toArmArgs` produces for each queue entry to schedule. */
const ARGS_PER_ARM = 4;

/** Maximum number of groups in one command. */
const MAX_GROUPS = 128;

/** Maximum length of all records in one command, UTF-16 units. A single group may be larger. */
const MAX_TEXT = 256 * 1024;

/** How many entries of the failed-notification index are checked for expired records each time a failure is stored. */
const CHECKED_ENTRIES = 32;

/** The dependencies and settings of `RedisNotificationLog`. */
interface RedisNotificationLogOptions extends RedisSource {
  clock: Clock;
  /** The flush and delivery queues, which must be told when a write schedules or releases one of their entries. */
  queues: Readonly<Record<Fence['queue'], Pick<RedisDueQueue, 'armed' | 'completed'>>>;
  /** The longest time that records of empty groups are kept; see `NotificationLog.expire`. Unlimited by default. */
  retentionMs?: number;
}

/** The notification records in Redis, with one hash for each group. */
export class RedisNotificationLog implements NotificationLog, FailedNotificationIndex {
  /** The cursor at which the next cleanup of the failed-notification index continues. */
  private checkedTo = '';

  constructor(private readonly options: RedisNotificationLogOptions) {}

  async load(groupIds: readonly string[]): Promise<LoadedRecords> {
    const records = new Map<string, GroupRecords>();
    let position = 0;
    for (let start = 0; start === 0 || start < groupIds.length; start += MAX_GROUPS) {
      const part = groupIds.slice(start, start + MAX_GROUPS);
      const [head, ...groups] = await this.loadPart(part);
      position = Math.max(position, head);
      part.forEach((groupId, index) => records.set(groupId, this.decode(groupId, groups[index] ?? [])));
    }
    return { position, records };
  }

  private decode(groupId: string, flat: readonly string[]): GroupRecords {
    const { unreadable } = this.options;
    const rows = new Map<string, RecordRow>();
    for (const [integration = '', text = ''] of chunk(flat, 2)) {
      const record = unreadable.read('notification-records', `${groupId} ${integration}`, () => decodeRecord(text));
      rows.set(
        integration,
        record ?? { ...createUnreadableRecord(Number.parseInt(text, 10) || 0), ...salvageRecord(text) },
      );
    }
    return toGroupRecords(rows);
  }

  async write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]> {
    const results: RecordWriteResult[] = [];
    const encoded = writes.map(encodeWrite);
    const parts = splitBySize(encoded, MAX_GROUPS, MAX_TEXT, ({ records }) => sumBy(records, ({ length }) => length));
    for (const part of parts) results.push(...(await this.writePart(part)));
    if (encoded.some(({ changes }) => changes.some(({ isFailed }) => isFailed))) await this.checkIndex();
    return results;
  }

  async expire(groups: readonly RecordExpiry[]): Promise<void> {
    if (groups.length === 0) return;
    const { redis, keys, clock, retentionMs = Infinity } = this.options;
    const nowMs = clock.nowMs();
    const pipeline = redis.pipeline();
    for (const { groupId, expiresAtMs, outlastsRetention } of groups) {
      const keptMs = Math.min(expiresAtMs - nowMs, outlastsRetention ? Infinity : retentionMs);
      pipeline.pexpire(keys.notificationRecords(groupId), Math.max(1, keptMs));
      if (outlastsRetention) pipeline.zadd(keys.acknowledgedGroups(), expiresAtMs, groupId);
    }
    if (groups.some(({ outlastsRetention }) => outlastsRetention)) {
      pipeline.zremrangebyscore(keys.acknowledgedGroups(), '-inf', nowMs);
      pipeline.pexpire(keys.acknowledgedGroups(), LEFT_OPEN_MS);
    }
    const replies = await pipeline.exec();
    for (const [error] of replies ?? []) if (error) throw error;
  }

  async failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage> {
    const { redis, keys } = this.options;
    const from = cursor === '' ? '-' : `(${cursor}`;
    const names = await redis.zrangebylex(keys.failedNotifications(), from, '+', 'LIMIT', 0, limit);
    const places = names.map(parseFailedNotificationKey);
    const { records } = await this.load(unique(places.map(({ groupId }) => groupId)));
    const entries: FailedNotificationEntry[] = [];
    const outdated: typeof places = [];
    for (const place of places) {
      const rows = toGroupRows(records.get(place.groupId) ?? NO_GROUP_RECORDS);
      const failed = rows.get(place.integration)?.lastFailed ?? null;
      if (failed === null) outdated.push(place);
      else entries.push({ ...place, failed });
    }
    await this.removeFromIndex(outdated);
    return { entries, next: names.length < limit ? null : (names.at(-1) ?? null) };
  }

  failedCount(): Promise<number> {
    return this.options.redis.zcard(this.options.keys.failedNotifications());
  }

  /**
   * Checks the next few entries of the failed-notification index, and removes those whose records have expired. Errors
   * are ignored, because the caller has already written its records.
   */
  private async checkIndex(): Promise<void> {
    const { next } = await this.failedNotifications(CHECKED_ENTRIES, this.checkedTo).catch(() => ({ next: null }));
    this.checkedTo = next ?? '';
  }

  /**
   * Removes index entries whose record has no failed notification. The script checks each one again to avoid a race.
   */
  private async removeFromIndex(places: readonly { groupId: string; integration: string }[]): Promise<void> {
    if (places.length === 0) return;
    const { redis, keys } = this.options;
    const recordKeys = places.map(({ groupId }) => keys.notificationRecords(groupId));
    const args = places.flatMap(({ groupId, integration }) => [
      integration,
      toFailedNotificationKey(groupId, integration),
    ]);
    await runLua(redis, forgetFailedNotifications, [keys.failedNotifications(), ...recordKeys], args);
  }

  private async loadPart(groupIds: readonly string[]): Promise<[number, ...string[][]]> {
    const { redis, keys } = this.options;
    const recordKeys = groupIds.map((groupId) => keys.notificationRecords(groupId));
    return (await runLua(redis, loadRecords, [keys.alertPosition(), ...recordKeys], [])) as [number, ...string[][]];
  }

  private async writePart(part: readonly EncodedWrite[]): Promise<RecordWriteResult[]> {
    const { redis, keys, clock, queues } = this.options;
    const partitions = new Map<string, number>();
    const partitionKeys: string[] = [];
    const numberOf = ({ queue, claim }: Fence): number => {
      return getOrAdd(partitions, `${queue} ${claim.partition}`, () => {
        partitionKeys.push(keys.due(queue, claim.partition), keys.dueMeta(queue, claim.partition));
        return partitions.size + 1;
      });
    };
    const arms = part.flatMap(({ write }) => write.arms);
    const arming = toArmArgs(keys, DELIVERIES_QUEUE, arms);
    const membersAt = arming.args.length - ARGS_PER_ARM * arms.length;
    let nextAt = membersAt;
    // This runs twice for each notification: writing out all fields is faster than spreading some.
    const groups = part.map(({ write: { fence, arms, keepsExpiry }, changes }) => {
      const at = nextAt;
      nextAt += ARGS_PER_ARM * arms.length;
      return {
        claim: fence === null ? undefined : encodeClaim(fence, numberOf(fence)),
        persists: keepsExpiry !== true,
        changes,
        arms: arming.args.slice(at, nextAt),
      };
    });
    const reply = await runLua(
      redis,
      writeRecords,
      [
        keys.failedNotifications(),
        ...part.map(({ write }) => keys.notificationRecords(write.groupId)),
        ...partitionKeys,
        ...arming.keys,
      ],
      [
        clock.nowMs(),
        JSON.stringify({ groups, partitions: partitions.size, arms: arming.args.slice(0, membersAt) }),
        ...part.flatMap(({ records }) => records),
      ],
    );
    queues.deliveries.armed(arms);
    const replies = reply as (number | string)[];
    return part.map(({ write: { fence } }, index) => {
      if (fence !== null) queues[fence.queue].completed(fence.claim, replies[2 * index + 1]);
      return resultOf(replies[2 * index] as number);
    });
  }
}

/** A write in the form that `writeRecords-N.lua` expects. */
interface EncodedWrite {
  readonly write: RecordWrite;
  readonly changes: readonly {
    readonly integration: string;
    readonly revision: string;
    readonly name: string;
    readonly isFailed: boolean;
  }[];
  /** `revision record` of each change. */
  readonly records: readonly string[];
}

function encodeWrite(write: RecordWrite): EncodedWrite {
  const changes = listRowChanges(write);
  return {
    write,
    changes: changes.map(({ integration, expectedRevision, record }) => ({
      integration,
      revision: String(expectedRevision),
      name: toFailedNotificationKey(write.groupId, integration),
      isFailed: record.lastFailed !== null,
    })),
    records: changes.map(({ expectedRevision, record }) => encodeRecord({ ...record, revision: expectedRevision + 1 })),
  };
}

function encodeClaim({ claim, next }: Fence, partition: number) {
  const completion = next === null ? undefined : toNextDueArgs(claim, next).map(String);
  return { partition, member: claim.id, token: String(claim.token), next: completion };
}

/** Result codes of `writeRecords-N.lua`. */
function resultOf(code: number): RecordWriteResult {
  if (code === 0) return 'written';
  return code === -1 ? 'lost' : 'conflict';
}
