import { chunk } from '@tocsin/common/collections';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import { toArmArgs } from '@tocsin/state/due-queue/redis-due-queue';
import { createLuaCommand, type RedisClient, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import { changeSnippets, type RedisSource } from '../shared-rows/redis-stream';
import { decodeAlert, decodeMeta, decodeSettled, encodeBody, encodeMeta, formatMeta } from './alert-codec';
import type { AlertState } from './alert-replica';
import type { AlertWrite, StoredAlert } from './alert-store';
import commitAlertsLua from './commands/commitAlerts-N.lua';
import readAlertsLua from './commands/readAlerts-4.lua';
import readHeadLua from './commands/readHead-1.lua';
import scanAlertsLua from './commands/scanAlerts-4.lua';

const commitAlerts = createLuaCommand('commitAlerts-N', commitAlertsLua, changeSnippets);
const readAlerts = createLuaCommand('readAlerts-4', readAlertsLua);
const readPosition = createLuaCommand('readHead-1', readHeadLua);
const scanAlerts = createLuaCommand('scanAlerts-4', scanAlertsLua);

/** Due queue of group flushes. */
const GROUPS_QUEUE = 'groups';

/** The approximate number of alerts to fetch per `HSCAN` when all alerts are loaded. */
const SCAN_COUNT = 1_000;

/** Maximum number of fingerprints in one read. */
const READ_COUNT = 500;

/** Flushes wait for these reads, so a round trip must fetch more alerts than other notifiers write in that time. */
const CONCURRENT_READS = 16;

interface CommitResult {
  /** Position of this commit's entry in the change stream, or of the last entry if nothing was written. */
  position: number;
  written: boolean;
  /** The alerts whose writes were rejected, as they were stored at `position`. */
  refused: readonly RawAlert[];
}

/** An alert as Redis returns it, before decoding. */
interface RawAlert {
  fingerprint: string;
  texts: StoredTexts;
}

interface StoredTexts {
  /** Empty if the alert doesn't exist. */
  meta: string;
  /** Null if the body hasn't changed since the expected version. */
  body: string | null;
  settled: string | null;
}

/** Runs the Lua command `commitAlerts`. `writer` names this process, and `keepMs` is the change stream's retention. */
export async function runCommit(
  redis: RedisClient,
  keys: RedisKeys,
  commit: { writes: readonly AlertWrite[]; arms: readonly Arm[]; nowMs: number; writer: string; keepMs: number },
): Promise<CommitResult> {
  const { writes, arms, nowMs, writer, keepMs } = commit;
  const { lists, bodies } = encodeWrites(writes);
  const arming = toArmArgs(keys, GROUPS_QUEUE, arms);
  const reply = await runLua(
    redis,
    commitAlerts,
    [...alertKeys(keys), keys.alertChanges(), keys.alertChangeMarks(), ...arming.keys],
    [nowMs, writer, keepMs, JSON.stringify({ ...lists, arms: arming.args }), ...bodies],
  );
  const [position, written, ...rest] = reply as [number, number, ...(string | null)[]];
  return { position, written: written === 1, refused: readAlertTexts(rest) };
}

/**
 * Builds the lists that `commitAlerts-N.lua` describes. Bodies are passed separately, because they are already JSON.
 */
function encodeWrites(writes: readonly AlertWrite[]) {
  const bodies: string[] = [];
  const stores = { fingerprints: [] as string[], expected: [] as string[], times: [] as string[] };
  const touches = { fingerprints: [] as string[], expected: [] as string[], metas: [] as string[] };
  const settles = { fingerprints: [] as string[], expected: [] as string[], groupIds: [] as string[] };
  const forgets = { fingerprints: [] as string[], expected: [] as string[] };
  for (const write of writes) {
    switch (write.kind) {
      case 'store':
        stores.fingerprints.push(write.alert.fingerprint);
        stores.expected.push(encodeMeta(write.expected));
        stores.times.push(`${write.alert.endsAtMs} ${write.alert.updatedAtMs}`);
        bodies.push(encodeBody(write.alert));
        break;
      case 'touch': {
        const { fingerprint, expected, endsAtMs, updatedAtMs } = write;
        const isSettled = expected !== null && expected.settledIn.length > 0;
        touches.fingerprints.push(fingerprint);
        touches.expected.push(encodeMeta(expected) + (isSettled ? ' settled' : ''));
        touches.metas.push(formatMeta(expected?.version ?? 0, endsAtMs, updatedAtMs));
        break;
      }
      case 'settle':
        settles.fingerprints.push(write.fingerprint);
        settles.expected.push(`${write.version} ${write.endsAtMs}`);
        settles.groupIds.push(write.groupId);
        break;
      case 'forget':
        forgets.fingerprints.push(write.fingerprint);
        forgets.expected.push(encodeMeta(write.expected));
        break;
    }
  }
  return { lists: { stores, touches, settles, forgets }, bodies };
}

/** Reads alerts in batches. Each batch comes with the position of the change stream at the time of its read. */
export async function readStates(
  source: RedisSource,
  fingerprints: readonly string[],
): Promise<{ position: number; states: AlertState[] }[]> {
  const read = async (part: readonly string[]) => {
    const reply = await runLua(source.redis, readAlerts, alertKeys(source.keys), part);
    const [position, ...rest] = reply as [number, ...(string | null)[]];
    return { position, states: readAlertTexts(rest).map((alert) => decodeState(source, alert)) };
  };
  const parts = [];
  for (const round of chunk(fingerprints, CONCURRENT_READS * READ_COUNT))
    parts.push(...(await Promise.all(chunk(round, READ_COUNT).map(read))));
  return parts;
}

/**
 * Returns the last position of the change stream. It uses Lua instead of `GET`, because only Lua commands are rejected
 * if Redis has lost data.
 */
export async function readHead({ redis, keys }: RedisSource): Promise<number> {
  return (await runLua(redis, readPosition, [keys.alertPosition()], [])) as number;
}

/** Reads all alerts from Redis, and passes them to `take` in batches. The next batch is fetched while `take` runs. */
export async function scanStates(
  source: RedisSource,
  take: (position: number, states: AlertState[]) => void,
): Promise<void> {
  const scan = async (cursor: string): Promise<ScanReply> =>
    (await runLua(source.redis, scanAlerts, alertKeys(source.keys), [cursor, SCAN_COUNT])) as ScanReply;
  for (let request: Promise<ScanReply> | null = scan('0'); request !== null;) {
    const reply: ScanReply = await request;
    const [next, position, ...rest] = reply;
    request = next === '0' ? null : scan(next);
    // If `take` throws, nothing awaits this request.
    request?.catch(() => undefined);
    take(
      position,
      readAlertTexts(rest).map((alert) => decodeState(source, alert)),
    );
  }
}

type ScanReply = [next: string, position: number, ...texts: (string | null)[]];

/**
 * Returns the current state of an alert whose write Redis has rejected. Redis omits the alert's body if the version is
 * unchanged, and the body then comes from `known`, the copy in memory. Returns null if `known` has another version.
 */
export function toRejectedState(source: RedisSource, refused: RawAlert, known?: StoredAlert): AlertState | null {
  const { fingerprint, texts } = refused;
  const meta = decodeMeta(texts.meta);
  if (meta === null || texts.body !== null) {
    const state = decodeState(source, refused);
    // Delete a corrupt alert, or every further write of it would be rejected, too.
    if (texts.meta !== '' && state.alert === null) removeAlert(source, fingerprint);
    return state;
  }
  if (known?.version !== meta.version) return null;
  return { fingerprint, alert: { ...known, ...meta, settledIn: decodeSettled(texts.settled, meta.version) } };
}

/** Decodes an alert. A corrupt one is treated as missing, because its sender will send it again. */
function decodeState({ unreadable }: RedisSource, { fingerprint, texts }: RawAlert): AlertState {
  const { meta, body, settled } = texts;
  const read = () => decodeAlert(fingerprint, { meta, body: body ?? '', settled });
  return { fingerprint, alert: meta === '' ? null : unreadable.read('alerts', fingerprint, read) };
}

/**
 * Deletes an alert without waiting. Redis runs commands in order, so the next one on this connection sees the deletion.
 */
function removeAlert({ redis, keys }: RedisSource, fingerprint: string): void {
  for (const key of [keys.alerts(), keys.alertMeta(), keys.alertSettled()]) {
    redis.hdel(key, fingerprint).catch(() => undefined);
  }
}

/** Parses a flat reply that has four elements per alert: fingerprint, meta, body, and settled. */
function readAlertTexts(reply: readonly (string | null)[]): RawAlert[] {
  return chunk(reply, 4).map(([fingerprint, meta, body = null, settled = null]) => ({
    fingerprint: fingerprint ?? '',
    texts: { meta: meta ?? '', body, settled },
  }));
}

function alertKeys(keys: RedisKeys): string[] {
  return [keys.alertPosition(), keys.alerts(), keys.alertMeta(), keys.alertSettled()];
}
