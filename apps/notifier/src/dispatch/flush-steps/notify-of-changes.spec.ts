import { labelHash } from '@tocsin/labels/label-hash';
import { describe, expect, it } from 'vitest';
import type { DeliveredNotification } from '../../storage/notifications/notification-record';
import type { LabelledAlert } from '../../suppression/suppression';
import { decideNotification, type NotifyInput, filterOpenAlerts } from './notify-of-changes';

const HOUR = 3_600_000;
const [HASH_A, HASH_B] = [labelHash({ alertname: 'a' }), labelHash({ alertname: 'b' })];
const notified = (firing: string[], resolved: string[] = [], atMs = 10 * HOUR): DeliveredNotification => ({
  sequence: 1,
  atMs,
  firing,
  resolved,
});

describe('decideNotification', () => {
  const now = 11 * HOUR;
  const silenced = { ...notified([], ['b']), open: ['a'] };
  it.each([
    ['first firing alerts', null, ['a'], [], true, now, 'first notification'],
    ['no firing alerts yet', null, [], ['a'], true, now, 'none'],
    ['firing again after all had resolved', notified([]), ['a'], [], true, now, 'first notification'],
    ['a new firing alert', notified(['a']), ['a', 'b'], [], true, now, 'new alerts added'],
    ['one alert resolved, another one firing', notified(['a']), ['b'], ['a'], true, now, 'new alerts added'],
    ['all alerts resolved', notified(['a']), [], ['a'], true, now, 'all alerts resolved'],
    ['all alerts resolved, with `send_resolved: false`', notified(['a']), [], ['a'], false, now, 'all alerts resolved'],
    ['all alerts resolved, already notified', notified([], ['a']), [], ['a'], true, now, 'none'],
    [
      'an alert resolved of which it is unknown whether it was sent as resolved',
      { ...notified([], ['a']), open: ['a'] },
      [],
      ['a'],
      true,
      now,
      'all alerts resolved',
    ],
    ['the same alert resolved while another one is silenced', silenced, [], ['b'], true, now, 'none'],
    [
      'an alert resolved that was never notified, while another one is silenced',
      silenced,
      [],
      ['c'],
      true,
      now,
      'none',
    ],
    ['one of two alerts resolved', notified(['a', 'b']), ['a'], ['b'], true, now, 'some alerts resolved'],
    ['one of two alerts resolved, with `send_resolved: false`', notified(['a', 'b']), ['a'], ['b'], false, now, 'none'],
    ['one of two alerts resolved, already notified', notified(['a'], ['b']), ['a'], ['b'], true, now, 'none'],
    ['an alert that fired only between two flushes', notified(['a']), ['a'], ['b'], true, now, 'some alerts resolved'],
    ['no change within the repeat interval', notified(['a']), ['a'], [], true, now, 'none'],
    ['no change exactly at the end of the repeat interval', notified(['a']), ['a'], [], true, 14 * HOUR, 'none'],
    ['no change after the repeat interval', notified(['a']), ['a'], [], true, 14 * HOUR + 1, 'repeat interval elapsed'],
    [
      'a notification sent while the clock was days ahead',
      notified(['a']),
      ['a'],
      [],
      true,
      HOUR,
      'repeat interval elapsed',
    ],
    ['a notification sent while the clock was ahead', notified(['a']), ['a'], [], true, 9 * HOUR, 'none'],
    ['no firing alerts after the repeat interval', notified([], ['a']), [], ['a'], true, 20 * HOUR, 'none'],
  ])('decides on %s', (_, before, firing, resolved, sendResolved, nowMs, verdict) => {
    expect(decideNotification(before, inputOf({ firing, resolved, sendResolved, nowMs }))).toBe(verdict);
  });

  it.each([
    ['a known alert', notified([HASH_A]), ['a'], [], 'none'],
    ['a new alert', notified([HASH_A]), ['a', 'b'], [], 'new alerts added'],
    ['the known alert resolved', notified([HASH_A]), [], ['a'], 'all alerts resolved'],
    ['a resolved alert, already notified', notified([HASH_A], [HASH_B]), ['a'], ['b'], 'none'],
  ])('compares label hashes in an imported record: %s', (_, before, firing, resolved, verdict) => {
    const imported: DeliveredNotification = { ...before, hashing: 'xxhash' };
    expect(decideNotification(imported, inputOf({ firing, resolved, nowMs: now }))).toBe(verdict);
  });
});

describe('decideNotification with `on_muted: close`', () => {
  const now = 11 * HOUR;
  it.each([
    ['first firing alerts', null, ['a'], [], 'first notification'],
    ['no firing alerts yet', null, [], [], 'none'],
    ['a new firing alert', notified(['a']), ['a', 'b'], [], 'new alerts added'],
    ['the only open alert resolved', notified(['a']), [], ['a'], 'all alerts resolved'],
    ['no firing alerts, and none to send as resolved', notified(['a']), [], [], 'none'],
    ['one of two open alerts resolved', notified(['a', 'b'], ['b']), ['a'], ['b'], 'some alerts resolved'],
    ['firing again after it was sent as resolved', notified([], ['a']), ['a'], [], 'first notification'],
  ])('decides on %s', (_, before, firing, resolved, verdict) => {
    expect(decideNotification(before, inputOf({ firing, resolved, nowMs: now, onMuted: 'close' }))).toBe(verdict);
  });
});

describe('filterOpenAlerts', () => {
  it.each([
    ['the list of open alerts', { ...notified(['b']), open: ['a', 'b'] }, ['a', 'b']],
    ['the firing alerts of the last notification if there is no such list', notified(['b']), ['b']],
    [
      'alerts with the label hashes of an imported record',
      { ...notified([HASH_A]), hashing: 'xxhash' as const },
      ['a'],
    ],
    ['none before the first notification', null, []],
  ])('are %s', (_, before, expected) => {
    const alerts = ['a', 'b', 'c'].map(alert);
    expect(filterOpenAlerts(before, alerts).map(({ fingerprint }) => fingerprint)).toEqual(expected);
  });
});

const alert = (fingerprint: string): LabelledAlert => ({ fingerprint, labels: { alertname: fingerprint } });

function inputOf(
  input: Pick<NotifyInput, 'nowMs'> & {
    firing: readonly string[];
    resolved: readonly string[];
    sendResolved?: boolean;
    onMuted?: NotifyInput['onMuted'];
  },
): NotifyInput {
  return {
    sendResolved: true,
    onMuted: 'ignore',
    repeatIntervalMs: 4 * HOUR,
    ...input,
    firing: input.firing.map(alert),
    resolved: input.resolved.map(alert),
  };
}
