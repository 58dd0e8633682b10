import { describe, expect, it } from 'vitest';
import {
  LOST_RECORD,
  NO_RECORD,
  type NotificationRecord,
  createUnreadableRecord,
} from '../../storage/notifications/notification-record';
import { toGroupRecords } from '../../storage/notifications/record-rows';
import { NotificationReplica, ReplicatedNotificationLog } from './replicated-notification-log.store';

const notified: NotificationRecord = {
  ...NO_RECORD,
  revision: 3,
  sequence: 5,
  lastNotified: { sequence: 5, atMs: 5, firing: ['a'], resolved: [] },
};

describe('ReplicatedNotificationLog', () => {
  it('replaces unreadable records by the last notifications it knows, and expects an attempt under way', async () => {
    let stored = notified;
    const inner = {
      load: async () => ({
        position: 1,
        records: new Map([['g', toGroupRecords(new Map([['team/webhook/0', stored]]))]]),
      }),
    };
    const log = new ReplicatedNotificationLog(inner as never, new NotificationReplica(), () => {});
    const load = async () => (await log.load(['g'])).records.get('g')?.byIntegration.get('team/webhook/0');
    stored = createUnreadableRecord(4);
    expect(await load()).toEqual({ ...LOST_RECORD, revision: 4, isCancelled: true });
    const salvaged = { salvagedWithoutData: { b: 'B' } };
    stored = { ...createUnreadableRecord(4), ...salvaged };
    expect(await load()).toMatchObject(salvaged);
    stored = notified;
    expect(await load()).toEqual(notified);
    stored = createUnreadableRecord(4);
    expect(await load()).toEqual({ ...notified, revision: 4, isCancelled: true });
  });

  it('replaces an unreadable record by a notification whose write has not returned yet', async () => {
    const inner = {
      load: async () => ({
        position: 1,
        records: new Map([['g', toGroupRecords(new Map([['team/webhook/0', createUnreadableRecord(4)]]))]]),
      }),
      write: () => new Promise(() => {}),
    };
    const log = new ReplicatedNotificationLog(inner as never, new NotificationReplica(), () => {});
    const changes = [{ integration: 'team/webhook/0', expectedRevision: 2, record: notified }];
    void log.write([
      { groupId: 'g', fence: { queue: 'deliveries', claim: {} as never, next: null }, changes, arms: [] },
    ]);
    const { records } = await log.load(['g']);
    expect(records.get('g')?.byIntegration.get('team/webhook/0')?.lastNotified).toEqual(notified.lastNotified);
  });

  it('publishes a notification that it has read before its write returned', async () => {
    const written: string[] = [];
    const inner = {
      load: async () => ({
        position: 1,
        records: new Map([['g', toGroupRecords(new Map([['team/webhook/0', notified]]))]]),
      }),
      write: async () => {
        await log.load(['g']);
        return ['written'];
      },
    };
    const log = new ReplicatedNotificationLog(inner as never, new NotificationReplica(), (records, sent) =>
      written.push(`${records.length} ${sent}`),
    );
    const changes = [{ integration: 'team/webhook/0', expectedRevision: 2, record: notified }];
    const fence = { queue: 'deliveries' as const, claim: {} as never, next: null };
    await log.write([{ groupId: 'g', fence, changes, arms: [] }]);
    await log.write([{ groupId: 'g', fence, changes, arms: [] }]);
    expect(written).toEqual(['1 1']);
  });

  it('publishes a notification whose write was executed but not confirmed', async () => {
    const published: string[] = [];
    let isStored = false;
    const inner = {
      load: async () => ({
        position: 1,
        records: new Map([['g', toGroupRecords(new Map([['team/webhook/0', notified]]))]]),
      }),
      write: async () => {
        if (isStored) return ['written'];
        isStored = true;
        throw new Error('connection lost');
      },
    };
    const log = new ReplicatedNotificationLog(inner as never, new NotificationReplica(), (records, sent) =>
      published.push(`${records.length} ${sent}`),
    );
    const changes = [{ integration: 'team/webhook/0', expectedRevision: 2, record: notified }];
    const fence = { queue: 'deliveries' as const, claim: {} as never, next: null };
    const write = () => log.write([{ groupId: 'g', fence, changes, arms: [] }]);
    await expect(write()).rejects.toThrow();
    await log.load(['g']);
    await write();
    await write();
    expect(published).toEqual(['1 1']);
  });

  it('publishes a merged notification, which only this notifier knows', async () => {
    const replica = new NotificationReplica();
    replica.put({ groupId: 'g', integration: 'team/webhook/0', record: notified });
    const published: string[] = [];
    const inner = { write: async () => ['written'] };
    const log = new ReplicatedNotificationLog(inner as never, replica, (records, sent) =>
      published.push(`${records.length} ${sent}`),
    );
    const changes = [{ integration: 'team/webhook/0', expectedRevision: 2, record: notified }];
    await log.write([{ groupId: 'g', fence: null, changes, arms: [] }]);
    expect(published).toEqual(['1 0']);
  });
});
