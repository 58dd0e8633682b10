import { getOrAdd, chunk } from '@tocsin/common/collections';
import type { EntryWriters } from '@tocsin/state/backup/snapshot';
import type { AlertWrite, StoredAlert } from '../../storage/alerts/alert-store';
import { MAX_BATCH_WRITES, createSettleWrite } from '../../storage/alerts/plan-writes';
import type { RecordWrite } from '../../storage/notifications/notification-log';
import type { NotificationRecord } from '../../storage/notifications/notification-record';
import type { RowKind, RowStore } from '../../storage/shared-rows/row-store';
import { decodeBatches, getAuditKey } from '../audit/audit-entry';
import { NOTIFIER_ENTRIES as DECODE } from './notifier-entries';
import type { RestorePorts } from './restore-ports.store';

/** A row of any shared table, in its encoded form. */
interface EncodedRow {
  readonly id: string;
  readonly json: string;
}

/**
 * Returns the functions that write a notifier's entries into an empty state.
 *
 * Alerts and notification records are marked with `snapshotAtMs`, because the installation may have kept running after
 * the snapshot. See `dispatch/flush-steps/restored-state.ts`. Due times are not restored: a notifier sets the missing
 * ones when it starts.
 */
export function createNotifierWriters(ports: RestorePorts, snapshotAtMs: number): EntryWriters<typeof DECODE> {
  const tablesByName = new Map<string, RowStore<EncodedRow>>();
  let keptAuditKeys: ReadonlySet<string> | undefined;
  return {
    // Restoring the old heartbeat makes the time since the backup count as downtime, so alerts don't time out for it.
    heartbeat: async (batch) => {
      for (const texts of batch) await ports.liveness.beat(DECODE.heartbeat(texts));
    },
    'link-key': async (batch) => {
      for (const texts of batch) await ports.linkKey.write(DECODE['link-key'](texts));
    },
    'used-config': async (batch) => {
      for (const texts of batch) await ports.usedConfigs.remember(DECODE['used-config'](texts));
    },
    audit: async (batch) => {
      const kept = (keptAuditKeys ??= await listAuditKeys(ports));
      await ports.audit.append(batch.map(DECODE.audit).filter((event) => !kept.has(getAuditKey(event))));
    },
    'silence-match': (batch) => ports.lastMatches.keep(new Map(batch.map(DECODE['silence-match']))),
    'notification-record': (batch) => writeRecords(ports, batch.map(DECODE['notification-record']), snapshotAtMs),
    row: async (batch) => {
      for (const [name, rows] of Map.groupBy(batch.map(DECODE.row), ({ table }) => table)) {
        const table = getOrAdd(tablesByName, name, () => ports.openTable(toEncodedKind(name)));
        const result = await table.write(rows.map((row) => ({ kind: 'store', expectedVersion: 0, row })));
        if (result !== 'written') throw new Error(`another process is writing to the table ${name}`);
      }
    },
    alert: (batch) => writeAlerts(ports, batch.map(DECODE.alert), snapshotAtMs),
  };
}

/**
 * Declares a table without knowing its rows, so that a restore also writes the tables of features that were added
 * later.
 */
function toEncodedKind(table: string): RowKind<EncodedRow> {
  return {
    table,
    idOf: ({ id }) => id,
    changedAtMs: () => 0,
    corrected: (row) => row,
    encode: ({ json }) => json,
    decode: (id, json) => ({ id, json }),
  };
}

/** Returns the keys of the audit entries that the store already has. */
async function listAuditKeys({ audit }: RestorePorts): Promise<Set<string>> {
  const keys = new Set<string>();
  for await (const batches of audit.batches()) {
    for (const event of decodeBatches(batches)) keys.add(getAuditKey(event));
  }
  return keys;
}

async function writeRecords(
  { records }: RestorePorts,
  entries: readonly ReturnType<(typeof DECODE)['notification-record']>[],
  snapshotAtMs: number,
): Promise<void> {
  const writes = entries.map(({ groupId, integration, record }): RecordWrite => {
    const change = { integration, expectedRevision: 0, record: markRecord(record, snapshotAtMs) };
    return { groupId, fence: null, changes: [change], arms: [] };
  });
  const results = await records.write(writes);
  if (results.includes('conflict')) throw new Error('another process is writing notification records');
  await records.expire(
    entries.flatMap(({ groupId, record, expiresAtMs }) => {
      const outlastsRetention = record.lastNotified?.acknowledged !== undefined;
      return expiresAtMs === null ? [] : [{ groupId, expiresAtMs, outlastsRetention }];
    }),
  );
}

/**
 * Marks a log entry's last notification with the time of the backup. An existing mark from an earlier restore is kept,
 * because it shows that nothing has been sent since that restore.
 */
function markRecord(record: NotificationRecord, snapshotAtMs: number): NotificationRecord {
  const { lastNotified } = record;
  return lastNotified === null ? record : { ...record, lastNotified: { snapshotAtMs, ...lastNotified } };
}

async function writeAlerts(ports: RestorePorts, alerts: readonly StoredAlert[], snapshotAtMs: number): Promise<void> {
  const stores = alerts.map((alert): AlertWrite => {
    return { kind: 'store', expected: null, alert: { ...alert, snapshotAtMs: alert.snapshotAtMs ?? snapshotAtMs } };
  });
  const version = await ports.commitAlerts(stores);
  const settles = alerts.flatMap(({ fingerprint, endsAtMs, settledIn }) =>
    settledIn.map((groupId) => createSettleWrite({ fingerprint, version, endsAtMs }, groupId)),
  );
  for (const batch of chunk(settles, MAX_BATCH_WRITES)) {
    await ports.commitAlerts(batch);
  }
}
