import { NO_DATA } from '@tocsin/labels/alert';
import { afterEach, describe, expect, it } from 'vitest';
import { NOTIFIER_ENTRIES } from '../../admin/backup/notifier-entries';
import { DiskNotificationLog } from '../../storage/notifications/disk-notification-log.store';
import { isHistoryLost, type NotificationRecord } from '../../storage/notifications/notification-record';
import { encodeRecord } from '../../storage/notifications/record-codec';
import { DeliveryFixture } from '../delivery/testing/delivery-fixture';

const KEY = 'team/webhook/0';
const INTERVAL_MS = 300_000;

let fixture: DeliveryFixture;
afterEach(() => fixture.stop());

/** Makes a stored record unreadable. Version 0.4 had another name for this field. */
const corrupt = (stored: string): string => stored.replaceAll('lastNotified', 'told');

async function loadRecord(groupId: string, log = fixture.records): Promise<NotificationRecord> {
  return (await log.load([groupId])).records.get(groupId)!.byIntegration.get(KEY)!;
}

function loadAfterRestart(groupId: string): Promise<NotificationRecord> {
  const { store, clock, flushQueue, deliveryQueue } = fixture;
  const table = store.textTable('notification-log');
  for (const { key, value } of [...table.entries()]) table.put(key, corrupt(value));
  return loadRecord(groupId, new DiskNotificationLog({ store, clock, flushQueue, deliveryQueue, position: () => 0 }));
}

async function loadFromBackup(groupId: string): Promise<NotificationRecord> {
  const stored = corrupt(encodeRecord(await loadRecord(groupId)));
  return NOTIFIER_ENTRIES['notification-record']([groupId, KEY, stored, '']).record;
}

describe.each([
  ['on disk', loadAfterRestart],
  ['in a backup', loadFromBackup],
])('an unreadable record %s', (_, loadUnreadable) => {
  /** Fires `names`, lets `a` time out with no data, and then loses the record. */
  async function loseRecordAfterTimeout(...names: string[]): Promise<void> {
    fixture = new DeliveryFixture({}, { groupBy: [], groupIntervalMs: INTERVAL_MS });
    const { clock, records } = fixture;
    fixture.start();
    await fixture.fire(...names);
    await clock.advance(2_000);
    await fixture.send([{ alertname: 'a' }], { endsAtMs: clock.nowMs(), annotations: { [NO_DATA]: 'target is down' } });
    await clock.advance(INTERVAL_MS);
    const [groupId = ''] = records.groupIds();
    const expectedRevision = (await loadRecord(groupId)).revision;
    const record = await loadUnreadable(groupId);
    expect(isHistoryLost(record)).toBe(true);
    await records.write([
      { groupId, fence: null, changes: [{ integration: KEY, expectedRevision, record }], arms: [] },
    ]);
    fixture.attempts.length = 0;
  }
  const listReasons = (): string[] => fixture.attempts.map(({ notification }) => notification.reason);

  it.each([
    ['after the repeated notification', INTERVAL_MS, ['first notification', 'no data']],
    ['before the next flush', 0, ['no data']],
  ])('still ends with no data if the last alert resolves %s', async (_, waitMs, expected) => {
    await loseRecordAfterTimeout('a', 'b');
    await fixture.clock.advance(waitMs);
    await fixture.resolve('b');
    await fixture.clock.advance(INTERVAL_MS);
    expect(listReasons()).toEqual(expected);
  });

  it("doesn't carry a timeout over from a group that has had its final notification", async () => {
    await loseRecordAfterTimeout('a');
    await fixture.fire('b');
    await fixture.clock.advance(2_000);
    await fixture.resolve('b');
    await fixture.clock.advance(INTERVAL_MS);
    expect(listReasons()).toEqual(['first notification', 'all alerts resolved']);
  });
});
