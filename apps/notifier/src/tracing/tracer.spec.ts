import { describe, expect, it } from 'vitest';
import { aRef } from './testing/fake-tracer';
import { TraceCauses } from './trace-causes';
import { formatTraceparent, parseTraceparent } from './tracer';

const trace = '4bf92f3577b34da6a3ce929d0e0e4736';
const span = '00f067aa0ba902b7';
const read = { traceId: trace, spanId: span, isSampled: true, isRemote: true };

describe('parseTraceparent', () => {
  it.each([
    ['reads a sampled span', `00-${trace}-${span}-01`, read],
    ['reads a span that is not sampled', `00-${trace}-${span}-00`, { ...read, isSampled: false }],
    ['ignores other flags', `00-${trace}-${span}-03`, read],
    ['accepts more fields in a later version', `cc-${trace}-${span}-01-what`, read],
    ['rejects more fields in version 00', `00-${trace}-${span}-01-what`, null],
    ['rejects the invalid version ff', `ff-${trace}-${span}-01`, null],
    ['rejects an empty trace ID', `00-${'0'.repeat(32)}-${span}-01`, null],
    ['rejects an empty span ID', `00-${trace}-${'0'.repeat(16)}-01`, null],
    ['rejects upper case', `00-${trace.toUpperCase()}-${span}-01`, null],
    ['rejects missing fields', `00-${trace}-01`, null],
    ['returns null without a header', undefined, null],
    ['rejects two headers', [`00-${trace}-${span}-01`, `00-${trace}-${span}-01`], null],
  ])('%s', (_, header, expected) => expect(parseTraceparent(header)).toEqual(expected));
});

describe('formatTraceparent', () => {
  it.each([
    ['sampled', `00-${trace}-${span}-01`],
    ['not sampled', `00-${trace}-${span}-00`],
  ])('returns the header that was parsed: %s', (_, header) => {
    const ref = parseTraceparent(header);
    expect(ref && formatTraceparent(ref)).toBe(header);
  });
});

describe('TraceCauses', () => {
  it('returns the requests of a group only once', () => {
    const causes = new TraceCauses({ tracer: null });
    causes.armed(['a', 'b'], aRef(1));
    causes.armed(['a'], aRef(2));
    expect(causes.takeRequests('a')).toEqual([aRef(1), aRef(2)]);
    expect(causes.takeRequests('a')).toEqual([]);
    expect(causes.takeRequests('b')).toEqual([aRef(1)]);
  });

  it('keeps up to eight different requests for each group', () => {
    const causes = new TraceCauses({ tracer: null });
    for (let number = 1; number <= 20; number++) {
      const ref = aRef(number);
      causes.armed(['a'], ref);
      causes.armed(['a'], ref);
    }
    expect(causes.takeRequests('a')).toEqual([1, 2, 3, 4, 5, 6, 7, 8].map((number) => aRef(number)));
  });

  it('returns the last flush of a group repeatedly', () => {
    const causes = new TraceCauses({ tracer: null });
    causes.flushed('a', aRef(1));
    causes.flushed('a', aRef(2));
    expect([causes.getFlushSpan('a'), causes.getFlushSpan('a'), causes.getFlushSpan('b')]).toEqual([
      aRef(2),
      aRef(2),
      null,
    ]);
  });

  it('removes the oldest group if there are more than 10 000', () => {
    const causes = new TraceCauses({ tracer: null });
    for (let number = 0; number <= 10_000; number++) causes.flushed(`g${number}`, aRef(number));
    causes.flushed('g1', aRef(7));
    causes.flushed('new', aRef(8));
    expect(['g0', 'g1', 'g2', 'g3'].map((id) => causes.getFlushSpan(id) !== null)).toEqual([false, true, false, true]);
  });
});
