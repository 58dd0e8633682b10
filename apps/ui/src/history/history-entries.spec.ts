import type { EndedAlert, TimelinePage } from '@tocsin/api/timeline';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { describe, expect, it } from 'vitest';
import { type GroupEntry, historyEntries, joinRepeated } from './history-entries';

const at = '2026-01-01T00:00:00.000Z';
const endsAtMs = Date.parse(at);
const ended = (fingerprint: string, alertname: string): EndedAlert => ({
  fingerprint,
  labels: { alertname },
  annotations: {},
  startsAtMs: 0,
  endsAtMs,
});
const detail = { reason: 'first notification', groupLabels: { cluster: 'eu' } };
const events: TimelinePage['events'] = [
  {
    id: '5.0',
    at,
    kind: 'received',
    message: 'resolved: a, b',
    detail: { alerts: [ended('1', 'a'), ended('2', 'b')] },
  },
  { id: '4.0', at, kind: 'received', message: 'firing: a', detail: { change: 'started' } },
  { id: '3.0', at, kind: 'dead-letter', message: 'dismissed', detail: { sequence: 1 } },
  { id: '2.0', at, kind: 'dead-letter', message: 'HTTP 500', receiver: 'pager', detail },
  { id: '1.0', at, kind: 'delivered', message: 'notified', receiver: 'team', fingerprints: ['1'], detail },
];

describe('historyEntries', () => {
  it('lists past alerts, and notifications with their outcome', () => {
    expect(historyEntries(events, []).map(({ kind, key }) => [kind, key])).toEqual([
      ['resolved', '5.0 1'],
      ['resolved', '5.0 2'],
      ['failed', '2.0'],
      ['notified', '1.0'],
    ]);
  });

  it('leaves out alerts that do not match, which ended at the same time', () => {
    const parsed = parseMatchers('alertname="b"', 'utf8');
    const [first] = historyEntries(events, parsed.ok ? parsed.matchers : []);
    expect(first).toMatchObject({ alert: { fingerprint: '2' } });
    expect(historyEntries(events, [], new Set(['2']))[0]).toMatchObject({ alert: { fingerprint: '2' } });
  });

  it('says who acknowledged the alerts of a group', () => {
    const event = { id: '1.0', at, kind: 'acknowledgement', receiver: 'team' } as const;
    const [first, second] = historyEntries(
      [
        { ...event, message: 'acknowledgement of bob withdrawn', detail: { ...detail, action: 'withdrawn' } },
        { ...event, message: 'acknowledged by bob: looking', detail: { ...detail, action: 'acknowledged' } },
      ],
      [],
    );
    expect(first).toMatchObject({ kind: 'withdrawn', text: 'acknowledgement of bob withdrawn' });
    expect(second).toMatchObject({ kind: 'acknowledged', text: 'by bob: looking', groupLabels: { cluster: 'eu' } });
  });

  it.each([
    ['notified a b by slack 2 (first notification): 1 firing', 'slack 2 (first notification): 1 firing'],
    ['notification to a b by slack 2 failed (repeat interval elapsed): no', 'slack 2 (repeat interval elapsed): no'],
    ['test notification to a b by slack 2 delivered', 'test notification to a b by slack 2 delivered'],
  ])('does not repeat outcome and receiver: %s', (message, text) => {
    const kind = message.includes('failed') ? 'dead-letter' : 'delivered';
    const event = { id: '1.0', at, kind, receiver: 'a b', integration: 'a b/slack/1', message, detail } as const;
    expect(historyEntries([event], [])).toMatchObject([{ text }]);
  });
});

describe('joinRepeated', () => {
  /** Newest first: `a!` is a failed notification of group a, `a` one that arrived. */
  const join = (...outcomes: string[]): string[] => {
    const entries = outcomes.map((outcome, index): GroupEntry => {
      const kind = outcome.endsWith('!') ? 'failed' : 'notified';
      const groupLabels = { alertname: outcome.replace('!', '') };
      const common = { receiver: 'team', integration: 'team/webhook/0', fingerprints: [], text: kind };
      return { kind, key: String(index), atMs: outcomes.length - index, groupLabels, ...common };
    });
    return joinRepeated(entries).map(({ entry, count, sinceMs }) => {
      return `${outcomes[Number(entry.key)]} ×${count} since ${sinceMs}`;
    });
  };

  it('joins equal notifications of each group, also if those of many groups alternate', () => {
    expect(join('a!', 'b!', 'c!', 'd!', 'e!', 'a!', 'b!', 'c!', 'd!', 'e!').slice(0, 2)).toEqual([
      'a! ×2 since 5',
      'b! ×2 since 4',
    ]);
  });

  it('does not join failures before and after a notification that arrived', () => {
    expect(join('a!', 'a', 'a!')).toEqual(['a! ×1 since 3', 'a ×1 since 2', 'a! ×1 since 1']);
  });

  it('lists every past alert', () => {
    expect(joinRepeated(historyEntries(events, [])).map(({ count }) => count)).toEqual([1, 1, 1, 1]);
  });
});
