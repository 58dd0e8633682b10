import { checkStored, parseStored, time } from '@tocsin/common/stored.schema';
import type { EntryChecks, SnapshotEntry } from '@tocsin/state/backup/snapshot';
import { type UsedConfig, usedConfig } from '../../config/reload/used-configs.store';
import { ACKNOWLEDGEMENTS } from '../../on-call/acknowledgements/acknowledgement';
import { decodeAlert, encodeBody, encodeMeta, encodeSettled } from '../../storage/alerts/alert-codec';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { LOST_RECORD } from '../../storage/notifications/notification-record';
import { decodeRecord, encodeRecord, salvageRecord } from '../../storage/notifications/record-codec';
import type { RecordRow } from '../../storage/notifications/record-rows';
import type { RowKind } from '../../storage/shared-rows/row-store';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { decodeEvent } from '../../storage/timeline/timeline-store';
import { SILENCES } from '../../suppression/silences/silence-store';

type Texts = readonly string[];

/** The tables whose rows a restore checks before it changes anything. */
const CHECKED_TABLES: readonly Pick<RowKind<unknown>, 'table' | 'decode'>[] = [SILENCES, ACKNOWLEDGEMENTS];

/** The kind of the entry that every snapshot of a notifier begins with. */
export const HEARTBEAT = 'heartbeat';

/**
 * Decodes each kind of entry that a notifier adds to a snapshot. The values have the same form as in SQLite and Redis.
 */
export const NOTIFIER_ENTRIES = {
  [HEARTBEAT]: ([atMs]: Texts): number => toTime(atMs),
  'link-key': ([key = '']: Texts): string => {
    if (key === '') throw new Error('the signing key is empty');
    return key;
  },
  'used-config': ([json = '']: Texts): UsedConfig => parseStored(json, usedConfig),
  audit: ([line = '']: Texts): TimelineEvent => {
    const event = decodeEvent(line);
    if (event?.detail === undefined) throw new Error('an audit entry is unreadable');
    return event;
  },
  /** `expiresAtMs` is empty if the group has alerts. */
  'notification-record': ([groupId = '', integration = '', stored = '', expiresAtMs = '']: Texts) => ({
    groupId,
    integration,
    record: decodeRecordOrLost(stored),
    expiresAtMs: expiresAtMs === '' ? null : toTime(expiresAtMs),
  }),
  row: ([table = '', id = '', json = '']: Texts) => {
    if (!/^[a-z][a-z\d-]*$/.test(table)) throw new Error('a table has an invalid name');
    CHECKED_TABLES.find((kind) => kind.table === table)?.decode(id, json);
    return { table, id, json };
  },
  'silence-match': ([id = '', atMs]: Texts): [id: string, atMs: number] => [id, toTime(atMs)],
  alert: ([fingerprint = '', meta = '', body = '', settled = '']: Texts): StoredAlert =>
    decodeAlert(fingerprint, { meta, body, settled }),
} satisfies EntryChecks;

export function toAlertEntry(alert: StoredAlert): SnapshotEntry {
  const settled = alert.settledIn.length > 0 ? encodeSettled(alert) : '';
  return ['alert', alert.fingerprint, encodeMeta(alert), encodeBody(alert), settled];
}

/** Returns the snapshot entry for a notification record. `expiresAtMs` is null if the group has alerts. */
export function toRecordEntry(
  groupId: string,
  integration: string,
  record: RecordRow,
  expiresAtMs: number | null,
): SnapshotEntry {
  return ['notification-record', groupId, integration, encodeRecord(record), String(expiresAtMs ?? '')];
}

/** An unreadable record only repeats a notification, so it must not prevent the restore of everything else. */
function decodeRecordOrLost(stored: string): RecordRow {
  try {
    return decodeRecord(stored);
  } catch {
    return { ...LOST_RECORD, ...salvageRecord(stored) };
  }
}

function toTime(text: string | undefined): number {
  return checkStored(Number(text), time);
}
