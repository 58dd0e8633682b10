import { describe, expect, it } from 'vitest';
import type { Escalation } from '../../storage/notifications/escalation';
import { type EscalationRecord, NO_ESCALATION } from '../../storage/notifications/group-records';
import {
  type DeliveredNotification,
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { cancelIfOutdated, mergeEscalations, mergeRecords } from './merge-records';

const notified = (atMs: number, sequence: number, ...firing: string[]): DeliveredNotification => ({
  sequence,
  atMs,
  firing,
  resolved: [],
});

const record = (fields: Partial<NotificationRecord>): NotificationRecord => ({ ...NO_RECORD, revision: 3, ...fields });

const pending = (decidedAtMs: number, sequence: number): PendingNotification => ({
  sequence,
  reason: 'new alerts added',
  kind: 'alerts',
  decidedAtMs,
  deadlineMs: decidedAtMs + 10_000,
  attempts: 0,
  lastError: null,
  alerts: [],
  group: {
    receiver: 'team',
    groupKey: '{}:{}',
    groupLabels: {},
    routeLabels: {},
    repeatIntervalMs: 1_000,
    partition: 'partition',
    revision: 1,
  },
});

const escalationWith = (pagedAtMs: Record<string, number>): Escalation => {
  const pages = Object.entries(pagedAtMs).map(([name, atMs]) => [name, { atMs, outcome: null }]);
  return { startMs: 1, step: null, pages: Object.fromEntries(pages) };
};

describe('mergeRecords', () => {
  it.each<[string, NotificationRecord, NotificationRecord, NotificationRecord | null]>([
    [
      'keeps the stored record without a local notification',
      record({ lastNotified: notified(1, 1) }),
      record({}),
      null,
    ],
    [
      'keeps the later notification, if stored',
      record({ lastNotified: notified(5, 5) }),
      record({ lastNotified: notified(4, 4) }),
      null,
    ],
    ['keeps an equal record', record({ lastNotified: notified(5, 1) }), record({ lastNotified: notified(5, 1) }), null],
    [
      'writes an equal record if its notification was sent alone, because a damaged one is read like that',
      record({ lastNotified: notified(11, 1) }),
      record({ lastNotified: notified(11, 1) }),
      record({ lastNotified: notified(11, 1) }),
    ],
    [
      'takes the later notification, if local, and the highest sequence',
      record({ sequence: 9, lastNotified: notified(5, 5, 'a') }),
      record({ sequence: 7, lastNotified: notified(6, 7, 'b') }),
      record({ sequence: 9, lastNotified: notified(6, 7, 'b') }),
    ],
    [
      'takes the local record without its pending notification if none is stored',
      NO_RECORD,
      record({ sequence: 7, lastNotified: notified(6, 7), pending: pending(7, 8), isCancelled: true }),
      record({ revision: 0, sequence: 7, lastNotified: notified(6, 7) }),
    ],
    [
      'removes a pending notification that was decided before the local one was delivered',
      record({ sequence: 8, lastNotified: notified(1, 7), pending: pending(5, 8) }),
      record({ sequence: 9, lastNotified: notified(6, 9) }),
      record({ sequence: 9, lastNotified: notified(6, 9) }),
    ],
    [
      'keeps a pending notification that was decided later, with the higher sequence',
      record({ sequence: 8, lastNotified: notified(1, 7), pending: pending(7, 8) }),
      record({ sequence: 9, lastNotified: notified(6, 9) }),
      record({ sequence: 9, lastNotified: notified(6, 7), pending: pending(7, 8) }),
    ],
  ])('%s', (_, stored, local, merged) => expect(mergeRecords(stored, local, 10)).toEqual(merged));

  describe('with notifications sent independently', () => {
    const sent = (
      atMs: number,
      firing: string[],
      resolved: string[],
      open?: string[],
      decidedAtMs = 5,
    ): DeliveredNotification => ({
      sequence: decidedAtMs,
      atMs,
      firing,
      resolved,
      ...(open && { open }),
    });
    const merged = (a: DeliveredNotification, b: DeliveredNotification) =>
      mergeRecords(record({ lastNotified: a }), record({ lastNotified: b }), 0)?.lastNotified ?? a;

    it.each<[string, DeliveredNotification, DeliveredNotification, DeliveredNotification]>([
      [
        'adds alerts that only the earlier one mentions',
        sent(5, ['a'], ['b']),
        sent(6, ['c'], []),
        sent(7, ['c', 'a'], ['b']),
      ],
      [
        'takes the later one for alerts that both mention if it was decided after the earlier one was delivered',
        sent(5, ['a'], ['b']),
        sent(9, ['b'], ['a'], undefined, 8),
        sent(9, ['b'], ['a'], undefined, 8),
      ],
      [
        'sends an alert again that the other notifier may have reported as resolved in between',
        sent(5, ['a', 'b'], []),
        sent(9, ['a'], [], undefined, 8),
        sent(10, ['a'], [], ['a', 'b'], 8),
      ],
      [
        'remembers a timeout that only the earlier one reported, so that the group does not end as resolved',
        { ...sent(5, ['a'], []), withoutData: { b: 'B', c: 'C' } },
        sent(9, ['a', 'c'], [], undefined, 8),
        { ...sent(10, ['a', 'c'], [], undefined, 8), withoutData: { b: 'B' } },
      ],
      [
        'remembers that the receiver may still show an acknowledgement that only the earlier one reported',
        { ...sent(5, ['a', 'b'], []), acknowledged: { a: 3, b: 3 } },
        sent(9, ['a'], ['b'], undefined, 8),
        { ...sent(10, ['a'], ['b'], undefined, 8), acknowledged: { a: 1 } },
      ],
      [
        'keeps alerts open if it is unknown whether they were sent as resolved last',
        sent(5, ['a'], ['b']),
        sent(6, ['b'], ['a']),
        sent(7, [], ['a'], ['b', 'a']),
      ],
      [
        'keeps an alert open that only one reports as resolved (on_muted: close)',
        sent(5, ['a', 'b'], [], ['a', 'b']),
        sent(6, ['a'], ['b'], ['a']),
        sent(7, ['a'], ['b'], ['a', 'b']),
      ],
      [
        'keeps an alert open that the later one reports as firing (on_muted: close)',
        sent(5, [], ['a'], []),
        sent(6, ['a'], [], ['a']),
        sent(7, [], [], ['a']),
      ],
      [
        'takes the later one if it was decided after the earlier one was delivered (on_muted: close)',
        sent(5, ['a', 'b'], [], ['a', 'b']),
        sent(9, ['c'], ['a'], ['c'], 8),
        sent(10, ['c'], ['a'], ['c', 'b'], 8),
      ],
      [
        'replaces both if they were sent at the same time and one includes the other',
        sent(6, ['a'], ['b']),
        sent(6, ['a', 'c'], ['b']),
        sent(7, ['a', 'c'], ['b']),
      ],
      [
        'replaces both if they were sent at the same time and one includes the other (on_muted: close)',
        sent(6, ['a'], ['b'], ['a']),
        sent(6, ['a', 'c'], ['b'], ['a', 'c']),
        sent(7, ['a', 'c'], ['b'], ['a', 'c']),
      ],
    ])('%s', (_, earlier, later, expected) => {
      expect(merged(earlier, later)).toEqual(expected);
      expect(merged(later, earlier)).toEqual(expected);
      expect(merged(expected, earlier)).toEqual(expected);
      expect(merged(expected, later)).toEqual(expected);
    });

    it('sends again whether an alert fires if two of the same time disagree', () => {
      const [firing, resolved] = [sent(6, ['a', 'b'], []), sent(6, ['b'], ['a'])];
      for (const both of [merged(firing, resolved), merged(resolved, firing)]) {
        expect(both).toMatchObject({ atMs: 7, firing: ['b'] });
        expect(both.open?.toSorted()).toEqual(['a', 'b']);
      }
    });

    it('does so, too, if this notifier knows its own since an earlier outage', () => {
      const [firing, resolved] = [sent(6, ['a'], []), sent(6, [], ['a'])];
      const merge = mergeRecords(record({ lastNotified: firing }), record({ lastNotified: resolved }), 6);
      expect(merge?.lastNotified).toMatchObject({ firing: [], open: ['a'] });
    });
  });
});

describe('cancelIfOutdated', () => {
  it.each<[string, PendingNotification | null, NotificationRecord | null]>([
    ['cancels a notification from before outage mode', pending(9, 9), record({ isCancelled: true })],
    ['keeps a notification that another notifier has decided on since', pending(11, 11), null],
    ['keeps a page', { ...pending(9, 9), kind: 'page', keepsConfiguredPriority: false, pagedAtMs: 9 }, null],
    ['keeps a record without a pending notification', null, null],
  ])('%s', (_, stored, expected) => expect(cancelIfOutdated(record({ pending: stored }), 10)).toEqual(expected));
});

describe('mergeEscalations', () => {
  const escalated = (fields: Partial<EscalationRecord>) => ({ ...NO_ESCALATION, revision: 3, ...fields });

  it('leaves a page that failed in outage mode to the cluster, unless it had failed there too', () => {
    const failed = { atMs: 5, outcome: { kind: 'failed', error: '403' } } as const;
    const stored = escalated({ current: { ...escalationWith({}), pages: { alice: failed } } });
    const local = escalated({ sequence: 9, current: { ...escalationWith({}), pages: { alice: failed, bob: failed } } });
    expect(mergeEscalations(stored, local)?.current?.pages).toEqual({
      alice: failed,
      bob: { atMs: 5, outcome: null },
    });
  });

  it.each<[string, EscalationRecord, EscalationRecord, EscalationRecord | null]>([
    [
      'takes the later escalation, with the last page of each person',
      escalated({ sequence: 5, current: escalationWith({ alice: 5, bob: 4 }) }),
      escalated({ sequence: 8, current: escalationWith({ alice: 1, carol: 8 }) }),
      escalated({ sequence: 8, current: escalationWith({ alice: 5, bob: 4, carol: 8 }) }),
    ],
    [
      'keeps the later escalation',
      escalated({ sequence: 8, current: escalationWith({ alice: 8 }) }),
      escalated({ sequence: 5, current: escalationWith({ alice: 5 }) }),
      null,
    ],
    [
      'ends the escalation if the later decision did',
      escalated({ sequence: 5, current: escalationWith({ alice: 5 }) }),
      escalated({ sequence: 8 }),
      escalated({ sequence: 8 }),
    ],
  ])('%s', (_, stored, local, merged) => {
    expect(mergeEscalations(stored, local)).toEqual(merged);
  });
});
