import { fingerprint } from '@tocsin/labels/fingerprint';
import { describe, expect, it } from 'vitest';
import type { AlertWrite } from '../../alerts/alert-store';
import { receivedEvents } from './received-events';
import { anAlert } from '../../testing/an-alert';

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

describe('receivedEvents', () => {
  it.each([
    ['a new alert', store('x', later, null), 'started', 'firing'],
    ['an alert that fires again', store('x', later, past), 'started', 'firing'],
    ['a firing alert that has changed', store('x', later, later), 'changed', 'updated'],
    ['a resolved alert that has changed', store('x', past, past), 'changed', 'updated'],
  ])('reports %s', (_, write, change, text) => {
    expect(receivedEvents([write], [], nowMs)).toEqual([
      { atMs: nowMs, kind: 'received', fingerprints: ['fp-x'], message: `${text}: x`, detail: { change } },
    ]);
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
    expect(receivedEvents([store('x', past, before, updatedAtMs)], [], nowMs)).toEqual([
      { atMs: nowMs, kind: 'received', fingerprints: ['fp-x'], message, detail: { ...detail, alerts } },
    ]);
  });

  it('makes one event for each reason', () => {
    const [first, second] = [store('a', past, later), store('b', past, later)];
    if (second.kind === 'store') {
      const resolution = { because: 'rule-relabelled', continuedBy: { alertname: 'c' } } as const;
      second.alert = { ...second.alert, resolution, generatorURL: 'http://x' };
    }
    const events = receivedEvents([first, second], [], nowMs);
    expect(events.map(({ message }) => message)).toEqual([
      'resolved: a (its sender resolved it)',
      'resolved: b (the labels of its rule were changed)',
    ]);
    expect(events[1]?.detail).toMatchObject({
      alerts: [{ continuedBy: fingerprint({ alertname: 'c' }), generatorURL: 'http://x' }],
    });
  });

  it.each<AlertWrite>([
    { kind: 'touch', fingerprint: 'a', expected: null, endsAtMs: 1, updatedAtMs: 1 },
    { kind: 'settle', fingerprint: 'a', version: 1, endsAtMs: 1, groupId: 'g' },
    { kind: 'forget', fingerprint: 'a', expected: null },
  ])('ignores a $kind', (write) => expect(receivedEvents([write], [], nowMs)).toEqual([]));

  it('makes one event for all alerts with the same kind of change', () => {
    const names = ['a', 'b', '', 'd', 'e'];
    const writes = [...names.map((name) => store(name, later, null)), store('f', past, later)];
    expect(receivedEvents(writes, [], nowMs).map(({ message }) => message)).toEqual([
      'firing: a, b, (no alertname) and 2 more',
      'resolved: f (its sender resolved it)',
    ]);
  });

  it('ignores refused writes', () => {
    const [event] = receivedEvents([store('a', later, null), store('b', later, null)], ['fp-a'], nowMs);
    expect(event?.fingerprints).toEqual(['fp-b']);
  });
});
