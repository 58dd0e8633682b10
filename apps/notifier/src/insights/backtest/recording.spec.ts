import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { CurrentAlert } from './recorded-firings';
import { buildRecording, NO_HISTORY } from './recording';

const ALERT = { fingerprint: 'a', labels: { alertname: 'DiskFull' }, annotations: {} };

function anEvent(atMs: number, kind: TimelineEvent['kind'], detail: Record<string, unknown>): TimelineEvent {
  return { atMs, kind, message: '', fingerprints: ['a'], detail } as TimelineEvent;
}

const started = (atMs: number) => anEvent(atMs, 'received', { change: 'started' });

function resolved(atMs: number, startsAtMs: number, endsAtMs: number, others: object = {}): TimelineEvent {
  const alerts = [{ ...ALERT, startsAtMs, endsAtMs }];
  return anEvent(atMs, 'received', { change: 'resolved', because: 'sender', alerts, ...others });
}

describe('buildRecording', () => {
  it.each<[string, TimelineEvent[], CurrentAlert[], [starts: number, received: number, ends: number][]]>([
    ['arrives after its start', [started(100), resolved(200, 50, 190)], [], [[50, 100, 200]]],
    ['times out', [started(100), resolved(500, 50, 200, { hasTimedOut: true })], [], [[50, 100, 200]]],
    ['is resolved with an end long ago', [started(100), resolved(200, 1, 1)], [], [[100, 100, 200]]],
    ['is still firing', [started(100)], [{ ...ALERT, startsAtMs: 50 }], [[50, 100, Infinity]]],
    ['is older than the timeline', [resolved(200, 50, 200)], [], [[50, 50, 200]]],
    ['has no end and is gone', [started(100)], [], []],
    [
      'is resolved by its sender after it timed out',
      [started(100), resolved(300, 50, 200, { because: 'resolve-timeout' }), resolved(400, 50, 400)],
      [],
      [[50, 100, 200]],
    ],
    [
      'returns with its old start before a flush',
      [started(100), started(150), resolved(200, 50, 200)],
      [],
      [[50, 100, 200]],
    ],
    [
      'returns with its old start, and with the time of its timeout',
      [started(100), anEvent(150, 'received', { change: 'started', timedOutAtMs: { a: 120 } }), resolved(200, 50, 200)],
      [],
      [
        [50, 100, 120],
        [50, 150, 200],
      ],
    ],
    [
      'returns with a new start before a flush',
      [started(100), started(150), resolved(200, 140, 200)],
      [],
      [
        [100, 100, 140],
        [140, 150, 200],
      ],
    ],
  ])('finds the firings of an alert that %s', (_, events, alerts, expected) => {
    const { firings } = buildRecording({ ...NO_HISTORY, events, alerts });
    expect(firings.all.map((one) => [one.startsAtMs, one.receivedAtMs, one.endsAtMs])).toEqual(expected);
  });

  it('knows when an alert had no data', () => {
    const lost = anEvent(120, 'received', { change: 'no-data', reason: 'target is down' });
    const events = [started(100), lost, anEvent(150, 'received', { change: 'data-back' }), resolved(200, 50, 200)];
    expect(buildRecording({ ...NO_HISTORY, events }).firings.all[0]?.noDataChanges).toEqual([
      { atMs: 120, reason: 'target is down' },
      { atMs: 150, reason: null },
    ]);
  });

  it('ends a silence when another replaces it, and reads several sets of matchers', () => {
    const silence = { startsAtMs: 100, endsAtMs: 900, createdBy: 'alice', comment: '' };
    const events = [
      anEvent(100, 'silence', { ...silence, id: 'old', matchers: '{a="} or {\\""} or {b=~"x"}' }),
      anEvent(300, 'silence', { ...silence, id: 'new', matchers: '{c="1"}', replaces: 'old' }),
    ];
    expect(buildRecording({ ...NO_HISTORY, events }).silences).toMatchObject([
      { id: 'old', endsAtMs: 300, matcherSets: [[{ name: 'a', value: '} or {"' }], [{ name: 'b', op: '=~' }]] },
      { id: 'new', endsAtMs: 900 },
    ]);
  });

  it('finds the periods in which events were dropped', () => {
    const events = [anEvent(500, 'system', { dropped: 7, fromMs: 100, toMs: 200 })];
    expect(buildRecording({ ...NO_HISTORY, events }).gaps).toEqual([
      { reason: 'dropped events', fromMs: 100, toMs: 200 },
    ]);
  });
});
