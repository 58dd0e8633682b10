import type { EndedAlert, TimelinePage } from '@tocsin/api/timeline';
import { describe, expect, it } from 'vitest';
import { foldRepeated, localizeMessage, sortByEventTime, mergeNewerEvents } from './events';

/** `ids`: of the events, newest first. */
function page(ids: readonly number[], next: string | null, latest: string): TimelinePage {
  const events = ids.map((id) => ({ id: String(id), at: '', kind: 'verdict' as const, message: '' }));
  return { events, next, latest };
}

const down = (from: number, to: number): number[] => Array.from({ length: from - to + 1 }, (_, index) => from - index);

describe('mergeNewerEvents', () => {
  const known = page([3, 2], '2', 'a');
  it.each([
    ['keeps the events if there are no new ones', known, page([], null, 'b'), page([3, 2], '2', 'b')],
    ['adds new events', known, page([4], null, 'b'), page([4, 3, 2], '2', 'b')],
    ['starts over if there are more new ones than fit', known, page([9, 8], '8', 'b'), page([9, 8], '8', 'b')],
    ['has no event twice', known, page([4, 3], null, 'b'), page([4, 3, 2], '2', 'b')],
    [
      'drops old events after a while',
      page(down(102, 1), null, 'a'),
      page([103], null, 'b'),
      page([103, 102], '102', 'b'),
    ],
  ])('%s', (_, before, newer, expected) => {
    expect(mergeNewerEvents(before, newer, 2)).toEqual(expected);
  });
});

const at = (second: number): string => new Date(second * 1_000).toISOString();
const ended = (endsAtMs: number): EndedAlert => ({
  fingerprint: 'a',
  labels: {},
  annotations: {},
  startsAtMs: 0,
  endsAtMs,
});

describe('sortByEventTime', () => {
  it('has an alert resolve at its end, even if the notifier noticed it later', () => {
    const events: TimelinePage['events'] = [
      {
        id: '4',
        at: at(9),
        kind: 'received',
        message: 'two',
        detail: { change: 'resolved', alerts: [ended(1), ended(2)] },
      },
      {
        id: '3',
        at: at(8),
        kind: 'received',
        message: 'timeout',
        detail: { change: 'resolved', alerts: [ended(3_000)] },
      },
      { id: '2', at: at(7), kind: 'received', message: 'late', detail: { change: 'ended', alerts: [ended(3_000)] } },
      { id: '1', at: at(4), kind: 'verdict', message: 'silenced' },
    ];
    expect(sortByEventTime(events).map(({ message, at }) => `${Date.parse(at) / 1_000} ${message}`)).toEqual([
      '9 two',
      '7 late',
      '4 silenced',
      '3 timeout',
    ]);
  });
});

/** One letter a message, newest first: `abc` is a at 3, b at 2, c at 1. */
const fold = (messages: string): string =>
  foldRepeated([...messages].map((message, index) => ({ message, at: String(messages.length - index) })))
    .map(({ latest, count, since }) => `${latest.message}${latest.at}×${count} since ${since}`)
    .join(', ');

describe('foldRepeated', () => {
  it.each([
    ['', ''],
    ['ab', 'a2×1 since 2, b1×1 since 1'],
    ['aaab', 'a4×3 since 2, b1×1 since 1'],
    ['ababc', 'a5×2 since 3, b4×2 since 2, c1×1 since 1'],
    ['abcda', 'a5×1 since 5, b4×1 since 4, c3×1 since 3, d2×1 since 2, a1×1 since 1'],
  ])('folds "%s"', (messages, folded) => expect(fold(messages)).toBe(folded));
});

describe('localizeMessage', () => {
  const event = { at: '2026-01-05T23:55:00.000Z', kind: 'verdict', message: 'ann was paged at 23:55 (UTC)' } as const;

  it('formats the times of an escalation', () => {
    const detail = { progress: ['ann was paged at ', { atMs: 7 }] };
    expect(localizeMessage({ ...event, detail }, (ms) => `<${ms}>`)).toBe('ann was paged at <7>');
  });

  it('shows the message of an event without times', () => expect(localizeMessage(event, String)).toBe(event.message));
});
