import type { Alert } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import { mergeAlert } from './plan-writes';

const nowMs = 1_000;

/** Times as [startsAt, endsAt, updatedAt]. */
type Times = readonly [number, number, number];

function sentAt(name: string, [startsAtMs, endsAtMs, updatedAtMs]: Times, timeout = false): Alert {
  return anAlert('f', {
    labels: { from: name },
    annotations: { from: name },
    startsAtMs,
    endsAtMs,
    updatedAtMs,
    generatorURL: name,
    timeout,
    startsAtOffsetMin: name === 'old' ? 60 : 120,
    endsAtOffsetMin: name === 'old' ? 60 : 120,
  });
}

/** A time keeps the UTC offset of its message; if both messages have the time, that of the younger one. */
function offsetOf(oldMs: number, newMs: number, mergedMs: number, younger: Alert): number {
  if (oldMs === newMs) return younger.endsAtOffsetMin;
  return mergedMs === oldMs ? 60 : 120;
}

describe('mergeAlert', () => {
  it('returns an unknown alert unchanged', () => {
    const incoming = sentAt('new', [0, 1, 2]);
    expect(mergeAlert(undefined, incoming, nowMs)).toBe(incoming);
  });

  it.each<[string, Times, Times]>([
    ['same start, later end: the usual refresh', [100, 1_100, 500], [100, 1_200, 600]],
    ['same start and end: posted again', [100, 1_100, 500], [100, 1_100, 600]],
    ['begins when the old one ends', [100, 1_100, 500], [1_100, 1_200, 600]],
    ['begins after the old one ended: a new incident', [100, 400, 300], [900, 1_200, 900]],
    ['ends when the old one begins', [500, 1_100, 500], [100, 500, 600]],
    ['ends before the old one begins', [500, 1_100, 500], [100, 400, 600]],
    ['begins earlier and ends later: covers the old one', [500, 1_100, 500], [400, 1_200, 600]],
    ['begins earlier and ends with the old one', [500, 1_100, 500], [400, 1_100, 600]],
    ['an alert of no length', [500, 500, 500], [500, 500, 600]],
  ])('replaces an alert that does not overlap: %s', (_, old, incoming) => {
    const alert = sentAt('new', incoming);
    expect(mergeAlert(sentAt('old', old), alert, nowMs)).toBe(alert);
  });

  it.each<[string, Times, Times]>([
    ['later end', [100, 1_100, 500], [100, 1_200, 400]],
    ['begins after the old one ended', [100, 400, 700], [500, 1_200, 600]],
    ['ended before the old one began', [500, 1_100, 700], [100, 400, 600]],
  ])('ignores a late message that does not overlap: %s', (_, old, incoming) => {
    const known = sentAt('old', old);
    expect(mergeAlert(known, sentAt('new', incoming), nowMs)).toBe(known);
  });

  it.each<[string, Times, Times]>([
    ['resolves it', [100, 90_000, 80_000], [100, 900, 1_000]],
    ['refreshes it', [100, 90_000, 80_000], [100, 1_200, 1_000]],
    ['ended before the old one began', [70_000, 90_000, 80_000], [100, 1_200, 1_000]],
  ])('prefers an incoming alert if the known one was updated before the clock was set back: %s', (_, old, incoming) => {
    const merged = mergeAlert(sentAt('old', old), sentAt('new', incoming), nowMs);
    expect([merged.startsAtMs, merged.endsAtMs, merged.updatedAtMs]).toEqual(incoming);
  });

  it.each<[string, Times, boolean, Times, boolean, [string, number, number, number]]>([
    // what, old, timeout?, incoming, timeout?, [texts from, startsAt, endsAt, updatedAt]
    ['starts are the earliest', [100, 1_100, 500], false, [200, 1_200, 600], false, ['new', 100, 1_200, 600]],
    ['an earlier start moves it', [300, 1_100, 500], false, [200, 1_050, 600], true, ['new', 200, 1_100, 600]],
    ['firing: a later explicit end stays', [100, 1_500, 500], false, [100, 1_200, 600], true, ['new', 100, 1_500, 600]],
    ['firing: a later timeout does not', [100, 1_500, 500], true, [100, 1_200, 600], false, ['new', 100, 1_200, 600]],
    ['firing: its own end if later', [100, 1_100, 500], false, [200, 1_200, 600], true, ['new', 100, 1_200, 600]],
    ['resolved now: its end counts', [100, 1_500, 500], false, [100, 900, 600], false, ['new', 100, 900, 600]],
    [
      'an end at this instant is resolved',
      [100, 1_500, 500],
      false,
      [100, 1_000, 600],
      false,
      ['new', 100, 1_000, 600],
    ],
    ['both resolved: the later end', [100, 950, 500], false, [100, 900, 600], false, ['new', 100, 950, 600]],
    ['both resolved, old a timeout', [100, 950, 500], true, [100, 900, 600], false, ['new', 100, 950, 600]],
    [
      'equally old: the message is the younger',
      [100, 1_100, 500],
      false,
      [200, 1_200, 500],
      false,
      ['new', 100, 1_200, 500],
    ],
    [
      'late: the known one is the younger',
      [200, 1_200, 600],
      false,
      [100, 1_100, 500],
      false,
      ['old', 100, 1_200, 600],
    ],
    ['late: its later explicit end stays', [200, 1_200, 600], true, [300, 1_500, 500], false, ['old', 200, 1_500, 600]],
    ['late: its later timeout does not', [200, 1_200, 600], true, [300, 1_500, 500], true, ['old', 200, 1_200, 600]],
    ['late: it resolves nothing', [200, 1_200, 600], true, [200, 900, 500], false, ['old', 200, 1_200, 600]],
  ])(
    'merges alerts that overlap: %s',
    (_, old, oldTimeout, incoming, timeout, [from, startsAtMs, endsAtMs, updatedAtMs]) => {
      const [known, alert] = [sentAt('old', old, oldTimeout), sentAt('new', incoming, timeout)];
      const younger = from === 'old' ? known : alert;
      expect(mergeAlert(known, alert, nowMs)).toEqual({
        ...younger,
        startsAtMs,
        endsAtMs,
        updatedAtMs,
        startsAtOffsetMin: offsetOf(known.startsAtMs, alert.startsAtMs, startsAtMs, younger),
        endsAtOffsetMin: offsetOf(known.endsAtMs, alert.endsAtMs, endsAtMs, younger),
      });
    },
  );

  it('keeps the first start if the sender gives no times', () => {
    const first = sentAt('old', [100, 400, 100], true);
    expect(mergeAlert(first, sentAt('new', [200, 500, 200], true), 200)).toMatchObject({
      startsAtMs: 100,
      endsAtMs: 500,
    });
    expect(mergeAlert(first, sentAt('new', [401, 701, 401], true), 401)).toMatchObject({ startsAtMs: 401 });
  });

  it('takes the reason of a real end that arrives after the alert has timed out', () => {
    const timedOut: Alert = { ...sentAt('old', [100, 900, 500]), resolution: { because: 'no-data' } };
    const ended: Alert = { ...sentAt('new', [100, 600, 950]), resolution: { because: 'series-gone' } };
    expect(mergeAlert(timedOut, ended, nowMs).resolution).toEqual({ because: 'series-gone' });
  });

  it('drops other fields of the known alert', () => {
    const stored = { ...sentAt('old', [100, 1_100, 500]), version: 7, settledIn: ['g'] };
    const merged = mergeAlert(stored, sentAt('new', [200, 1_050, 400]), nowMs);
    expect(Object.keys(merged).sort()).toEqual(
      Object.keys({
        ...sentAt('old', [0, 0, 0]),
        resolution: '',
        isUnconfirmed: true,
        snapshotAtMs: 0,
        returnsAtMs: [],
      }).sort(),
    );
  });
});

describe('mergeAlert for an evaluator', () => {
  it('ignores a message about an earlier evaluation even if it overlaps', () => {
    const stored = sentAt('old', [900, 1_300, 900]);
    const late = { ...sentAt('new', [100, 1_200, 800]), resolution: { because: 'no-data' as const } };
    expect(mergeAlert(stored, late, nowMs)).toBe(stored);
  });
});
