import { NO_DATA } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { aStoredAlert } from '../../app/testing/an-alert';
import type { StoredAlert } from '../alerts/alert-store';
import { expandNotification, hasReferencedAlerts, mapAlertLists, toAlertReference } from './alert-references';
import {
  isNotifiedAsNoData,
  NO_RECORD,
  type NotifiedAlert,
  type PendingContent,
  type PendingNotification,
} from './notification-record';
import { decodeRecord, encodeRecord } from './record-codec';

const STORED = aStoredAlert({ alertname: 'DiskFull' }, { annotations: { summary: '91%' }, endsAtOffsetMin: 60 });
const OTHER = aStoredAlert({ alertname: 'Other' });

function notified(stored: StoredAlert, changes: Partial<NotifiedAlert> = {}): NotifiedAlert {
  const { timeout: _timeout, updatedAtMs: _updated, settledIn: _settled, resolution: _why, ...fields } = stored;
  return { ...fields, endsAtMs: 0, ...changes };
}

function aPending(fields: Partial<PendingContent<NotifiedAlert>>): PendingNotification<NotifiedAlert> {
  const labels = { groupLabels: {}, routeLabels: {} };
  const group = { receiver: 'r', groupKey: 'k', ...labels, repeatIntervalMs: 1, partition: 'p', revision: 1 };
  const attempt = { kind: 'alerts' as const, decidedAtMs: 1, deadlineMs: 2, attempts: 0, lastError: null };
  return { sequence: 1, reason: 'first notification', ...attempt, alerts: [], group, ...fields };
}

function encode(created: PendingNotification<NotifiedAlert>): string {
  return encodeRecord({ ...NO_RECORD, pending: mapAlertLists(created, (alerts) => alerts.map(toAlertReference)) });
}

const store = (created: PendingNotification<NotifiedAlert>) => decodeRecord(encode(created)).pending!;
const view = (...alerts: StoredAlert[]) => new Map(alerts.map((alert) => [alert.fingerprint, alert]));

describe('a stored notification', () => {
  const noData = { ...STORED, annotations: { [NO_DATA]: 'target db1 is down' } };
  const stopped = { summary: '91%', [NO_DATA]: 'its sender has stopped sending it' };
  const unsent = { summary: '91%', [NO_DATA]: 'no data from its evaluator: nobody knows whether this goes on' };

  it.each<[string, StoredAlert, Partial<NotifiedAlert>]>([
    ['firing', STORED, {}],
    ['acknowledged', STORED, { acknowledgedBy: 'bob' }],
    ['resolved', STORED, { endsAtMs: 9, resolution: { text: 'timed out', isInferred: true } }],
    ['suppressed', STORED, { endsAtMs: 9, endsAtOffsetMin: 0, muted: true }],
    ['firing with no data', noData, {}],
    ['timed out with no data', noData, { endsAtMs: 9 }],
    ['no longer sent by its rule engine', STORED, { endsAtMs: 9, annotations: stopped }],
    ['no longer evaluated', { ...STORED, resolution: { because: 'no-data' } }, { endsAtMs: 9, annotations: unsent }],
  ])('expands to what the flush decided for an alert that is %s', (_, stored, changes) => {
    const created = aPending({ alerts: [notified(stored, changes)] });
    expect(expandNotification(store(created), view(stored))).toEqual(created);
  });

  it('refers to the alerts of an acknowledgement too', () => {
    const lists = { unacknowledged: [notified(OTHER)], knownAlerts: [notified(STORED), notified(OTHER)] };
    const acknowledgement = { by: 'bob', atMs: 1, note: '', untilMs: null, ...lists };
    const created = {
      ...aPending({ alerts: [notified(STORED)] }),
      kind: 'acknowledgement',
      acknowledgement,
      keepsConfiguredPriority: true,
    } as const;
    expect(encode(created)).not.toMatch(/DiskFull|Other|91%/);
    expect(expandNotification(store(created), view(STORED, OTHER))).toEqual(created);
    expect(hasReferencedAlerts(view(STORED), store(created))).toBe(false);
    expect(expandNotification(store(created), view(STORED))).toBeNull();
  });

  it('takes about 50 bytes for each alert, however long its texts are', () => {
    const alert = notified({ ...STORED, version: 1_000_000, annotations: { text: 'x'.repeat(4_000) } });
    const alerts = Array.from({ length: 1_000 }, () => alert);
    expect(encode(aPending({ alerts })).length).toBeLessThan(50 * 1_000);
  });

  it.each([
    ['a timeout with no data', noData, STORED, true],
    ['a recovery', STORED, noData, false],
  ])('still reports %s, with its times, after the alert has fired again', (_, ended, firing, isUnknown) => {
    const pending = store(aPending({ alerts: [notified(ended, { startsAtMs: 5, endsAtMs: 9 })] }));
    const [alert] = expandNotification(pending, view({ ...firing, version: 2 }))?.alerts ?? [];
    // The old version keeps the delivery from removing the firing alert from its group.
    expect(alert).toMatchObject({ startsAtMs: 5, endsAtMs: 9, version: 1 });
    expect(isNotifiedAsNoData(alert!)).toBe(isUnknown);
  });

  it('is unreadable if it has copies of its alerts, rather than losing what they say', () => {
    const record = { ...NO_RECORD, pending: aPending({ alerts: [notified(noData, { endsAtMs: 9 })] }) };
    expect(() => decodeRecord(`0 ${JSON.stringify(record)}`)).toThrow('pending.alerts[0]');
  });
});
