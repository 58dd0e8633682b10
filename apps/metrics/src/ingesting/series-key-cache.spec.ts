import fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { parseExposition } from '../formats/parse-exposition';
import { DROPPED, SeriesKeyCache, UNKNOWN } from './series-key-cache';

const MINUTE = 60_000;

let stored: Set<number>;

beforeEach(() => {
  stored = new Set();
});

/** Looks up names that stand in one text, and remembers unknown ones as the next number. */
class Names {
  asked = 0;

  constructor(private readonly known: SeriesKeyCache) {}

  find(names: readonly string[], nowMs = 0): number[] {
    const text = Buffer.from(names.join('\n'));
    this.known.readFrom(text, nowMs);
    let start = 0;
    return names.map((name) => {
      const end = start + Buffer.byteLength(name);
      const series = this.known.find(start, end);
      start = end + 1;
      return series === UNKNOWN ? this.remember() : series;
    });
  }

  private remember(): number {
    const series = ++this.asked;
    stored.add(series);
    this.known.remember(series);
    return series;
  }
}

function knownNames(maxBytes?: number): Names {
  return new Names(new SeriesKeyCache({ has: (series) => stored.has(series) }, maxBytes));
}

describe('SeriesKeyCache', () => {
  it('knows names again, in any order', () => {
    const names = knownNames();
    expect(names.find(['a', 'abcd', 'abcde', 'abcd-'])).toEqual([1, 2, 3, 4]);
    expect(names.find(['a', 'abcd', 'abcde', 'abcd-'])).toEqual([1, 2, 3, 4]);
    expect(names.find(['abcd-', 'abcde', 'a', 'new', 'abcd'])).toEqual([4, 3, 1, 5, 2]);
  });

  it('asks again for series that left the store', () => {
    const names = knownNames();
    names.find(['a', 'b']);
    stored.delete(1);
    expect(names.find(['a', 'b', 'a'])).toEqual([3, 2, 3]);
  });

  it('knows what relabeling dropped', () => {
    const known = new SeriesKeyCache({ has: () => false });
    known.readFrom(Buffer.from('abc'), 0);
    expect(known.find(0, 3)).toBe(UNKNOWN);
    known.remember(DROPPED);
    expect(known.find(0, 3)).toBe(DROPPED);
    expect(known.find(0, 2)).toBe(UNKNOWN);
  });

  it('keeps thousands of names, and forgets those that were not used for ten minutes', () => {
    const names = knownNames();
    const many = (prefix: string) => Array.from({ length: 5_000 }, (_, at) => `${prefix}{instance="${at}"}`);
    names.find(many('old'), 0);
    for (let minute = 1; minute <= 12; minute++) names.find(many('a'), minute * MINUTE);
    expect(names.asked).toBe(10_000);
    // They need room, so the old ones go.
    names.find([...many('b'), ...many('c'), ...many('d')], 12 * MINUTE);
    names.find(many('a'), 12 * MINUTE);
    expect(names.asked).toBe(25_000);
    names.find(many('old'), 12 * MINUTE);
    expect(names.asked).toBe(30_000);
  });

  it('keeps what it knows if the memory is full, until it is unused', () => {
    const names = knownNames(10_000);
    const many = (prefix: string) => Array.from({ length: 100 }, (_, at) => `${prefix}${at}`.padEnd(100));
    names.find(many('a'));
    names.find([...many('a'), ...many('b')]);
    expect(names.asked).toBe(200);
    names.find([...many('a'), ...many('b')], MINUTE);
    expect(names.asked).toBe(300);
    for (const minute of [12, 13]) names.find(many('b'), minute * MINUTE);
    expect(names.asked).toBe(400);
  });

  it('forgets names from a time when the clock was ahead, if the memory is full', () => {
    const names = knownNames(10_000);
    const many = (prefix: string) => Array.from({ length: 100 }, (_, at) => `${prefix}${at}`.padEnd(100));
    names.find(many('a'), 1_440 * MINUTE);
    for (const minute of [0, 1]) names.find(many('b'), minute * MINUTE);
    expect(names.asked).toBe(200);
  });

  it('lets a reader skip expected names, with the same result', () => {
    const line = fc.constantFrom(
      'a 1',
      'a{x="1"} 1',
      'a {x="1"} 2',
      'a  3',
      'ab 4',
      'a\t5',
      '# TYPE a gauge',
      '{"a"} 6',
      'a{x="1",y="2"} 7',
    );
    fc.assert(
      fc.property(fc.array(fc.array(line, { maxLength: 5 }), { maxLength: 5 }), (pages) => {
        const known = new SeriesKeyCache({ has: () => true });
        for (const text of pages.map((lines) => Buffer.from(lines.join('\n')))) {
          known.readFrom(text, 0);
          const reader = parseExposition(text, 'text', undefined, known);
          const plain = parseExposition(text, 'text');
          while (plain.next()) {
            expect(reader.next()).toBe(true);
            expect([reader.value, reader.labels()]).toEqual([plain.value, plain.labels()]);
            if (known.find(reader.keyStart, reader.keyEnd) === UNKNOWN) known.remember(1);
          }
          expect(reader.next()).toBe(false);
        }
      }),
    );
  });

  it('never takes one name for another', () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 9 });
    fc.assert(
      fc.property(fc.array(name, { maxLength: 300 }), fc.boolean(), (asked, isSmall) => {
        const names = knownNames(isSmall ? 100 : undefined);
        const found = names.find(asked);
        const byNumber = new Map(found.map((series, at) => [series, asked[at]]));
        expect(found.map((series) => byNumber.get(series))).toEqual(asked);
        if (!isSmall) expect(names.asked).toBe(new Set(asked).size);
      }),
    );
  });
});
