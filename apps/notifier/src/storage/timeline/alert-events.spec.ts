import { fingerprint } from '@tocsin/labels/fingerprint';
import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import type { AlertWrite } from '../alerts/alert-store';
import type { NotifyReason } from '../notifications/notification-record';
import { narrowEventToAlert, describeNotifyReason, buildReceivedEvents } from './alert-events';
import type { TimelineEvent } from './timeline-event';

const batch = (event: object): TimelineEvent => {
  return { atMs: 1, kind: 'received', fingerprints: ['a', 'b', 'c'], message: '', ...event } as TimelineEvent;
};
const messageOf = (event: object, fingerprint = 'b') => narrowEventToAlert(batch(event), fingerprint).message;

describe('narrowEventToAlert', () => {
  it('keeps what is known of this alert', () => {
    const alerts = ['a', 'b'].map((fingerprint) => ({ fingerprint, labels: { alertname: fingerprint } }));
    const detail = { change: 'resolved', because: 'rule-removed' };
    expect(narrowEventToAlert(batch({ message: 'resolved: a, b', detail: { ...detail, alerts } }), 'b')).toEqual(
      batch({
        fingerprints: ['b'],
        message: 'resolved (its rule was removed)',
        detail: { ...detail, alerts: alerts.slice(1) },
      }),
    );
  });

  it.each([
    [{ resolved: ['c'] }, 'notified x by slack (r): firing'],
    [{ resolved: ['b'], fallbackReason: '1' }, 'notified x by slack (r): resolved, fallback message sent: 1'],
    [{ resolved: ['b'], noData: ['b'] }, 'notified x by slack (r): timed out with no data'],
    [
      { isShadow: true, reasonText: 'r: {a=": 3 firing"}' },
      'would have notified x by slack (r: {a=": 3 firing"}): firing',
    ],
  ])('says in which state the alert was sent, given %j', (detail, message) => {
    const sent = { kind: 'delivered', integration: 'x/slack/0', message: 'any wording' } as const;
    expect(messageOf({ ...sent, detail: { reason: 'r', ...detail } })).toBe(message);
  });

  it('says what suppresses this alert', () => {
    const suppressed = [
      { kind: 'silence', text: 'silenced by s', fingerprints: ['a'] },
      { kind: 'inhibition', text: 'inhibited by i', fingerprints: ['b', 'c'] },
    ];
    const message = 'silenced by s; inhibited by i';
    const detail = { suppressedBy: ['silence', 'inhibition'], suppressed };
    expect(narrowEventToAlert(batch({ kind: 'verdict', message, detail }), 'b')).toMatchObject({
      message: 'inhibited by i',
      detail: { suppressedBy: ['inhibition'] },
    });
    expect(messageOf({ kind: 'verdict', message })).toBe(message);
  });

  it('does not change events about one alert, or without details', () => {
    const one = batch({ fingerprints: ['b'], message: 'firing: B' });
    expect(narrowEventToAlert(one, 'b')).toBe(one);
    expect(messageOf({ kind: 'delivered', message: 'notified x: 5 firing' })).toBe('notified x: 5 firing');
  });
});

const nowMs = 1_000;

/** `before`: its end before. `updatedAtMs`: when it was last received. */
function store(name: string, endsAtMs: number, before: number | null, updatedAtMs = nowMs): AlertWrite {
  return {
    kind: 'store',
    expected: before === null ? null : { version: 1, endsAtMs: before, updatedAtMs, settledIn: [] },
    alert: anAlert(`fp-${name}`, {
      labels: name === '' ? {} : { alertname: name },
      annotations: {},
      startsAtMs: 0,
      endsAtMs,
      updatedAtMs: nowMs,
      generatorURL: '',
    }),
  };
}

const [later, past] = [nowMs + 1, nowMs];

describe('buildReceivedEvents', () => {
  it.each([
    ['a new alert', store('x', later, null), 'started', 'firing'],
    ['an alert that fires again', store('x', later, past), 'started', 'firing'],
    ['a firing alert that has changed', store('x', later, later), 'changed', 'updated'],
    ['a resolved alert that has changed', store('x', past, past), 'changed', 'updated'],
  ])('reports %s', (_, write, change, text) => {
    expect(buildReceivedEvents([write], [], nowMs)).toEqual([
      { atMs: nowMs, kind: 'received', fingerprints: ['fp-x'], message: `${text}: x`, detail: { change } },
    ]);
  });

  it('says when an alert that fires again had timed out', () => {
    const [event] = buildReceivedEvents([store('x', later, 500, 400), store('y', later, null)], [], nowMs);
    expect(event?.detail).toEqual({ change: 'started', timedOutAtMs: { 'fp-x': 500 } });
  });

  it.each([
    ['a resolved alert', later, 'resolved: x (its sender resolved it)', { change: 'resolved', because: 'sender' }],
    [
      'an alert that had timed out before its sender resolved it',
      500,
      'resolved: x (its sender resolved it)',
      { change: 'resolved', because: 'sender' },
      400,
    ],
    ['a new alert that had ended before', null, 'already ended when received: x', { change: 'ended' }],
  ])('describes %s, because it is deleted soon', (_, before, message, detail, updatedAtMs?: number) => {
    const alerts = [
      { fingerprint: 'fp-x', labels: { alertname: 'x' }, annotations: {}, startsAtMs: 0, endsAtMs: past },
    ];
    expect(buildReceivedEvents([store('x', past, before, updatedAtMs)], [], nowMs)).toEqual([
      { atMs: nowMs, kind: 'received', fingerprints: ['fp-x'], message, detail: { ...detail, alerts } },
    ]);
  });

  it('makes one event for each reason', () => {
    const [first, second] = [store('a', past, later), store('b', past, later)];
    if (second.kind === 'store') {
      const resolution = { because: 'rule-relabelled', continuedBy: { alertname: 'c' } } as const;
      second.alert = { ...second.alert, resolution, generatorURL: 'http://x' };
    }
    const events = buildReceivedEvents([first, second], [], nowMs);
    expect(events.map(({ message }) => message)).toEqual([
      'resolved: a (its sender resolved it)',
      'resolved: b (the labels of its rule were changed)',
    ]);
    expect(events[1]?.detail).toMatchObject({
      alerts: [{ continuedBy: fingerprint({ alertname: 'c' }), generatorURL: 'http://x', isEndInferred: true }],
    });
  });

  it.each<AlertWrite>([
    { kind: 'touch', fingerprint: 'a', expected: null, endsAtMs: 1, updatedAtMs: 1 },
    { kind: 'settle', fingerprint: 'a', version: 1, endsAtMs: 1, groupId: 'g' },
    { kind: 'forget', fingerprint: 'a', expected: null },
  ])('ignores a $kind', (write) => expect(buildReceivedEvents([write], [], nowMs)).toEqual([]));

  it('makes one event for all alerts with the same kind of change', () => {
    const names = ['a', 'b', '', 'd', 'e'];
    const writes = [...names.map((name) => store(name, later, null)), store('f', past, later)];
    expect(buildReceivedEvents(writes, [], nowMs).map(({ message }) => message)).toEqual([
      'firing: a, b, (no alertname) and 2 more',
      'resolved: f (its sender resolved it)',
    ]);
  });

  it('ignores rejected writes', () => {
    const [event] = buildReceivedEvents([store('a', later, null), store('b', later, null)], ['fp-a'], nowMs);
    expect(event?.fingerprints).toEqual(['fp-b']);
  });
});

const alerts = (...hosts: string[]) => hosts.map((host) => ({ labels: { alertname: 'Disk', host } }));

describe('describeNotifyReason', () => {
  it.each<[NotifyReason, string[], string[], string]>([
    ['new alerts added', ['b'], ['a', 'b'], 'new alerts added: {host="b"}'],
    [
      'new alerts added',
      ['b', 'c', 'd', 'e'],
      ['b', 'c', 'd', 'e'],
      'new alerts added: {host="b"}, {host="c"}, {host="d"} and 1 more',
    ],
    ['new alerts added', ['b'], ['b'], 'new alerts added: {alertname="Disk", host="b"}'],
    ['new alerts added', [], ['b'], 'new alerts added'],
    ['first notification', ['b'], ['b'], 'first notification'],
  ])('of %s %j', (reason, added, all, text) => {
    expect(describeNotifyReason(reason, alerts(...added), alerts(...all))).toBe(text);
  });
});
