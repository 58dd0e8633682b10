import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from './timeline-event';
import { formatCursor, parseCursor, type TimelineFilter, TimelineSearch } from './timeline-query';
import { encodeEvent } from './timeline-store';

const anyEvent: TimelineFilter = {
  fingerprint: null,
  group: null,
  receiver: null,
  integration: null,
  kinds: null,
  fromMs: null,
  toMs: null,
};

const event = (overrides: Partial<TimelineEvent> = {}): TimelineEvent =>
  ({
    atMs: 1_000,
    kind: 'verdict',
    message: 'something',
    ...overrides,
  }) as TimelineEvent;

const search = (filter: Partial<TimelineFilter>, events: readonly TimelineEvent[], lines?: number) => {
  const text = events.map(encodeEvent).join('\n');
  return [...new TimelineSearch({ ...anyEvent, ...filter }).find('7', text, lines)];
};

describe('TimelineSearch', () => {
  it.each<[string, Partial<TimelineFilter>, Partial<TimelineEvent>]>([
    ['any event', {}, {}],
    ['one of several fingerprints', { fingerprint: 'bb' }, { fingerprints: ['aa', 'bb'] }],
    ['a group', { group: 'g' }, { group: 'g' }],
    ['a receiver with special characters', { receiver: 'a "b"\n' }, { receiver: 'a "b"\n' }],
    ['an integration', { integration: 'a/webhook/0' }, { integration: 'a/webhook/0' }],
    ['a kind', { kinds: ['verdict'] }, {}],
    ['several kinds', { kinds: ['system', 'verdict'] }, {}],
    ['another reason', { exceptReason: 'a' }, { detail: { reason: 'ab' } }],
    ['the unwanted reason in a label', { exceptReason: 'a' }, { detail: { groupLabels: { reason: 'a' } } }],
    ['the unwanted reason in the message', { exceptReason: 'a' }, { message: '"detail":{"reason":"a"' }],
    ['an event at the start time', { fromMs: 1_000 }, {}],
    ['an event at the end time', { toMs: 1_000 }, {}],
  ])('finds %s', (_, filter, overrides) => {
    expect(search(filter, [event(overrides)])).toHaveLength(1);
  });

  it.each<[string, Partial<TimelineFilter>, Partial<TimelineEvent>]>([
    ['an event without fingerprints', { fingerprint: 'bb' }, {}],
    ['a fingerprint that is only in the details', { fingerprint: 'bb' }, { detail: { by: 'bb' } }],
    ['part of a fingerprint', { fingerprint: 'b' }, { fingerprints: ['bb'] }],
    ['the unwanted reason', { exceptReason: 'a' }, { detail: { reason: 'a', sequence: 1 } }],
    [
      'the unwanted reason after other details',
      { exceptReason: 'a' },
      { kind: 'delivered', detail: { sequence: 1, reason: 'a' } },
    ],
    ['another group', { group: 'g' }, { group: 'gg' }],
    ['a group that is only in the details', { group: 'g' }, { group: 'h', detail: { groupLabels: { group: 'g' } } }],
    ['another integration', { integration: 'a/webhook/0' }, { integration: 'a/webhook/1' }],
    ['another kind', { kinds: ['received'] }, {}],
    ['several other kinds', { kinds: ['received', 'system'] }, {}],
    ['an event before the start time', { fromMs: 1_001 }, {}],
    ['an event after the end time', { toMs: 999 }, {}],
  ])('does not find %s', (_, filter, overrides) => {
    expect(search(filter, [event(overrides)])).toHaveLength(0);
  });

  it('returns the newest event first, with cursors', () => {
    const events = [event({ message: 'a' }), event({ message: 'b', kind: 'system' }), event({ message: 'c' })];
    expect(search({ kinds: ['verdict'] }, events)).toEqual([
      { cursor: { batch: '7', line: 2 }, event: events[2] },
      { cursor: { batch: '7', line: 0 }, event: events[0] },
    ]);
    expect(search({ kinds: ['verdict'] }, events, 2).map(({ event }) => event.message)).toEqual(['a']);
  });

  it('finds the same events as a comparison of all fields', () => {
    const text = fc.constantFrom('a', 'b', 'a"b', 'a\\', ',"kind":"system"', 'é\n');
    const optional = fc.option(text, { nil: undefined });
    const events = fc.array(
      fc
        .record({
          kind: fc.constantFrom('verdict', 'received', 'system'),
          fingerprints: fc.option(fc.array(text), { nil: undefined }),
          group: optional,
          receiver: optional,
          integration: optional,
          message: text,
          detail: fc.option(fc.record({ group: text, kind: text }), { nil: undefined }),
        })
        .map((fields) => JSON.parse(JSON.stringify({ atMs: 1, ...fields })) as TimelineEvent),
      { minLength: 1 },
    );
    const wanted = fc.option(text, { nil: null });
    const filter = fc.record({ fingerprint: wanted, group: wanted, receiver: wanted, integration: wanted });
    fc.assert(
      fc.property(events, filter, (events, filter) => {
        const expected = events.filter(
          ({ fingerprints, group, receiver, integration }) =>
            (filter.fingerprint === null || fingerprints?.includes(filter.fingerprint)) &&
            (filter.group === null || group === filter.group) &&
            (filter.receiver === null || receiver === filter.receiver) &&
            (filter.integration === null || integration === filter.integration),
        );
        expect(search(filter, events).map(({ event }) => event)).toEqual(expected.reverse());
      }),
      { numRuns: 2_000 },
    );
  });

  it('is past batches that were stored before the start time', () => {
    expect(new TimelineSearch({ ...anyEvent, fromMs: 5 }).isPast(4)).toBe(true);
    expect(new TimelineSearch({ ...anyEvent, fromMs: 5 }).isPast(5)).toBe(false);
    expect(new TimelineSearch(anyEvent).isPast(0)).toBe(false);
  });
});

describe('parseCursor', () => {
  it.each([
    { batch: '000000000012', line: 0 },
    { batch: '1767225600000-123456', line: 255 },
  ])('reads formatCursor(%j)', (cursor) => expect(parseCursor(formatCursor(cursor))).toEqual(cursor));

  it.each(['', '12', '+.1', '12.x', '1-2-3.4', '-.1'])('rejects %j', (text) => expect(parseCursor(text)).toBeNull());
});
