import { describe, expect, it } from 'vitest';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import { ESCALATION_ROW, type RecordRow } from '../../storage/notifications/record-rows';
import { NotificationReplica } from './replicated-notification-log.store';

const notified = (groupId: string, atMs: number, integration = 'i') => ({
  groupId,
  integration,
  record: { ...NO_RECORD, sequence: atMs, lastNotified: { sequence: atMs, atMs, firing: ['a'], resolved: [] } },
});

const withPending = (groupId: string) => {
  const notification = notified(groupId, 1);
  return { ...notification, record: { ...notification.record, pending: {} as never } };
};

describe('NotificationReplica', () => {
  it('limits the groups that no longer exist, unless a receiver still has them as firing', () => {
    const replica = new NotificationReplica();
    const resolved = { ...NO_RECORD, lastNotified: { sequence: 1, atMs: 1, firing: [], resolved: ['a'] } };
    replica.put(notified('open', 1));
    for (const groupId of ['exists', ...'abcdefghij']) {
      replica.put({ groupId, integration: 'i', record: resolved });
      replica.limitEmptyGroups(() => new Set(['exists']), 4);
    }
    expect([...replica.groups().keys()]).toEqual(['open', 'exists', 'i', 'j']);
  });

  it('keeps a paused escalation through a flood of groups without one', () => {
    const replica = new NotificationReplica();
    const escalation = { startMs: 1, step: null, pages: {}, pausedSinceMs: 1 };
    const resolved = { ...NO_RECORD, lastNotified: { sequence: 1, atMs: 1, firing: [], resolved: ['a'] } };
    replica.put({ groupId: 'paused', integration: ESCALATION_ROW, record: { ...NO_RECORD, sequence: 1, escalation } });
    for (const groupId of 'abcdefghi') {
      replica.put({ groupId, integration: 'i', record: resolved });
      replica.limitEmptyGroups(() => new Set(), 4);
    }
    expect([...replica.groups().keys()]).toEqual(['paused', 'i']);
  });

  it('keeps the last notification of each integration, in any order of arrival', () => {
    const replica = new NotificationReplica();
    replica.put(notified('g', 2));
    const later = [notified('g', 1), notified('g', 2), notified('g', 3), notified('g', 1, 'other')];
    expect(later.map((one) => replica.isNew(one))).toEqual([false, false, true, true]);
    replica.put(notified('g', 1));
    replica.put(notified('g', 3, 'other'));
    const records = [...(replica.groups().get('g') ?? [])];
    expect(records.map(([integration, { lastNotified }]) => [integration, lastNotified?.atMs])).toEqual([
      ['i', 2],
      ['other', 3],
    ]);
  });

  it('keeps the latest decision if an older notification was confirmed late, as its notifier was suspended', () => {
    const replica = new NotificationReplica();
    const { record } = notified('g', 5);
    replica.put({ groupId: 'g', integration: 'i', record });
    const late = { sequence: 3, atMs: 9, firing: ['a'], resolved: [] };
    expect(replica.isNew({ groupId: 'g', integration: 'i', record: { ...record, lastNotified: late } })).toBe(false);
  });

  it('keeps the latest escalation of a group, even if no one was notified yet', () => {
    const replica = new NotificationReplica();
    const put = (sequence: number, escalation?: RecordRow['escalation']): boolean => {
      const record = { ...NO_RECORD, sequence, ...(escalation && { escalation }) };
      const read = { groupId: 'g', integration: ESCALATION_ROW, record };
      const isNew = replica.isNew(read);
      replica.put(read);
      return isNew;
    };
    const first = { startMs: 1, step: null, pages: {} };
    expect([put(1), put(2, first), put(2, first), put(1, first), put(3), put(4)]).toEqual([
      false,
      true,
      false,
      false,
      true,
      false,
    ]);
  });

  it('knows which groups have pending notifications, without keeping these', () => {
    const replica = new NotificationReplica();
    replica.put(withPending('g'));
    expect(replica.hasPending('g')).toBe(true);
    expect(replica.groups().get('g')?.get('i')?.pending).toBe(null);
    replica.put(notified('g', 2, 'other'));
    expect(replica.hasPending('g')).toBe(true);
    replica.put(notified('g', 2));
    expect(replica.hasPending('g')).toBe(false);
  });

  it('removes groups that no longer exist some time after their last notification', () => {
    const replica = new NotificationReplica();
    replica.put(notified('exists', 1));
    replica.put(notified('old', 1));
    replica.put(notified('recent', 10));
    // These records list a firing alert, so they are needed for 15 more minutes.
    replica.prune((id) => id === 'exists', 15 * 60_000 + 5);
    expect([...replica.groups().keys()]).toEqual(['exists', 'recent']);
  });

  it('removes groups that no longer exist and were never notified', () => {
    const replica = new NotificationReplica();
    for (const groupId of ['exists', 'removed']) {
      replica.put({ groupId, integration: 'i', record: { ...NO_RECORD, pending: {} as never } });
    }
    replica.prune((id) => id === 'exists', 5);
    expect(['exists', 'removed'].map((id) => replica.hasPending(id))).toEqual([true, false]);
  });
});
