import { type FileHandle, open } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { nullLog, describeError } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { createRuleStateWriters, RULE_STATE_ENTRIES } from '@tocsin/evaluator/backup';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { openPushedGroupWriters, PUSHED_GROUP_ENTRIES } from '@tocsin/metrics/backup';
import {
  createNotifierWriters,
  HEARTBEAT,
  isHistoryLost,
  NOTIFIER_ENTRIES,
  openRestorePorts,
  replaceRedisState,
} from '@tocsin/notifier/backup';
import { replaceDiskState } from '@tocsin/state/backup/replace-directory.store';
import { checkSnapshot, type SnapshotSummary, writeEntries } from '@tocsin/state/backup/snapshot-stream';
import { hasState } from '@tocsin/state/disk/state-file.store';
import { type Backend, type BackendOptions, openBackend } from '@tocsin/state/instance/backend';
import { toDisplayRedisUrl } from '@tocsin/state/redis/redis-url';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { failToRead } from '../command-line/read-input';
import { readBackendOptions } from '../servers/platform';
import { describeSnapshot } from './describe-snapshot';

const ENTRY_CHECKS = { ...NOTIFIER_ENTRIES, ...RULE_STATE_ENTRIES, ...PUSHED_GROUP_ENTRIES };

/**
 * If a snapshot is younger than this and is restored to an empty store, the user is assumed to be migrating Tocsin
 * rather than recovering lost data. Alerts that are still firing are then not notified again.
 */
const PLANNED_MOVE_MS = 15 * 60_000;

/** An open backup file whose contents have passed `checkSnapshot`. */
interface Snapshot extends SnapshotSummary {
  readonly file: FileHandle;
  /**
   * Whether this is a migration, in which the old installation stopped right after the snapshot. The snapshot is then
   * up to date, so its firing alerts don't need to be notified again.
   */
  readonly isPlannedMove: boolean;
}

/**
 * Runs `tocsin restore`, which replaces the state in Redis or in the data directory with a backup file. Throws a
 * `UsageError` if the backup can't be read or restored.
 */
export const restore: RunCommand = async (flags, [path = ''], console) => {
  const options = { ...readBackendOptions(flags), clock: machineClock, log: nullLog };
  const file = await open(path).catch(failToRead(path));
  try {
    const { summary, unreadableRecords } = await checkBackup(file);
    const isRecent = machineClock.nowMs() - summary.createdAtMs < PLANNED_MOVE_MS;
    const isPlannedMove = isRecent && !flags.isOn('notify-again') && !(await isTargetInUse(options));
    const snapshot = { ...summary, file, isPlannedMove };
    const previous = await (options.redisUrl === null ? restoreToDisk : restoreToRedis)(snapshot, options);
    const place = options.redisUrl === null ? resolve(options.storagePath) : toDisplayRedisUrl(options.redisUrl);
    const time = formatEventTime(formatRfc3339Millis(snapshot.createdAtMs));
    console.out(`Restored the backup of ${time} to ${place}.\n${describeSnapshot(snapshot)}`);
    if (previous !== null) console.out(`The previous state is in ${previous}.\n`);
    if (unreadableRecords > 0) {
      console.err(
        `tocsin: warning: skipped unreadable notification records (${unreadableRecords}); their notifications will be repeated\n`,
      );
    } else if (isPlannedMove) {
      console.out(
        'Firing alerts are not sent again. If the old installation has sent notifications since the backup, restore with --notify-again.\n',
      );
    }
    if (!isEvaluatorSnapshot(snapshot)) {
      console.out(
        'Start Tocsin and review its silences and acknowledgements: any that were ended since the backup are back.\n',
      );
      console.out('If you have run "tocsin links revoke" since the backup, run it again.\n');
    }
    return 0;
  } catch (error) {
    throw new UsageError(`cannot restore ${path}: ${describeError(error)}`);
  } finally {
    await file.close();
  }
};

/** Checks a backup file, and counts the notification records that a restore skips. Throws if the file is unusable. */
async function checkBackup(file: FileHandle): Promise<{ summary: SnapshotSummary; unreadableRecords: number }> {
  let unreadableRecords = 0;
  const checkRecord = (texts: readonly string[]): void => {
    if (isHistoryLost(ENTRY_CHECKS['notification-record'](texts).record)) unreadableRecords++;
  };
  const summary = await checkSnapshot(file, { ...ENTRY_CHECKS, 'notification-record': checkRecord });
  return { summary, unreadableRecords };
}

/** Returns the file that keeps the previous state, or null if there was none. */
async function restoreToDisk(snapshot: Snapshot, options: BackendOptions): Promise<string | null> {
  const { storagePath, clock } = options;
  if (isEvaluatorSnapshot(snapshot) && hasState(storagePath)) await protectNotifierState(options);
  return replaceDiskState(storagePath, (store) =>
    writeSnapshot(snapshot, { kind: 'embedded', clock, store, close: async () => {} }, storagePath),
  );
}

async function restoreToRedis(snapshot: Snapshot, options: BackendOptions): Promise<null> {
  let connectionError: unknown = null;
  const log = {
    ...nullLog,
    error: (_: string, fields: { err?: unknown } = {}) => void (connectionError ??= fields.err),
  };
  const backend = await openBackend({ ...options, log });
  try {
    if (backend.kind !== 'redis') throw new Error('expected a connection to Redis');
    const problem = backend.unusableBecause();
    if (problem !== null) throw new Error(`Redis is unavailable: ${describeError(connectionError ?? problem)}`);
    if (isEvaluatorSnapshot(snapshot)) await protectNotifierState(options);
    await replaceRedisState(backend, () => writeSnapshot(snapshot, backend, options.storagePath));
    return null;
  } finally {
    await backend.close();
  }
}

function isEvaluatorSnapshot({ countsByKind }: Snapshot): boolean {
  return !countsByKind.has(HEARTBEAT);
}

/**
 * Throws if the restore target holds a notifier's state. An evaluator-only backup has no alerts or silences, so
 * restoring it there would delete all of the notifier's alerts and silences.
 */
async function protectNotifierState(options: BackendOptions): Promise<void> {
  if (!(await hasNotifierState(options))) return;
  throw new Error("it contains only an evaluator's state, and would delete the alerts and silences of a notifier");
}

/** Returns whether the restore replaces an earlier state. A Redis that can't be read counts as in use. */
async function isTargetInUse(options: BackendOptions): Promise<boolean> {
  return options.redisUrl === null ? hasState(options.storagePath) : hasNotifierState(options).catch(() => true);
}

async function hasNotifierState(options: BackendOptions): Promise<boolean> {
  const target = await openBackend(options);
  const heartbeatMs = await openRestorePorts(target).liveness.lastBeatMs().finally(target.close);
  return heartbeatMs !== null;
}

async function writeSnapshot(snapshot: Snapshot, backend: Backend, storagePath: string): Promise<void> {
  const { file, createdAtMs, isPlannedMove } = snapshot;
  const ruleStates = createRuleStateWriters(backend, isPlannedMove ? null : createdAtMs + 1);
  const pushed = openPushedGroupWriters(backend, join(storagePath, 'metrics'));
  const notifier = createNotifierWriters(openRestorePorts(backend), createdAtMs);
  try {
    await writeEntries(file, { ...notifier, ...ruleStates, ...pushed.writers });
  } finally {
    await pushed.close();
  }
}
