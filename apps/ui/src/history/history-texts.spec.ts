import type { HistoryRow } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { affectedText, lastNight, tellingNames } from './history-texts';

const pods = ['a', 'b', 'c'].map((pod) => ({ alertname: 'NotReady', uid: `u${pod}`, job: 'ksm', pod }));
const rowOf = (...all: Labels[]) =>
  ({ alerts: all.map((labels) => ({ labels })), total: all.length, place: 'web' }) as unknown as HistoryRow;

describe('tellingNames', () => {
  it('has only what is needed to tell alerts apart', () =>
    expect(tellingNames(rowOf(...pods).alerts)).toEqual(['pod']));
});

describe('affectedText', () => {
  it('names what differs within a row, or what is special about its only alert', () => {
    const volume = { alertname: 'Full', cluster: 'eu1', namespace: 'web', zone: 'x', volume: 'data-0' };
    const rows = [rowOf(...pods), rowOf(volume), rowOf({ alertname: 'Down', zone: 'x' })];
    expect(rows.map((row) => affectedText(row, rows))).toEqual(['a, b and 1 more', 'data-0', 'x']);
  });
});

describe('lastNight', () => {
  it.each(['03:12', '08:40', '23:00'])('at %s is the night that ends on this day', (time) => {
    const night = { fromMs: Date.parse('2025-12-31T18:00Z'), toMs: Date.parse('2026-01-01T08:00Z') };
    expect(lastNight(Date.parse(`2026-01-01T${time}Z`), 'utc')).toEqual(night);
  });
});
