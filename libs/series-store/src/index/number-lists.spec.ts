import { randomRuns } from '@tocsin/common/testing/random-runs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PackedIntLists } from './number-lists';

function contentOf({ numbers, starts, lengths }: PackedIntLists, list: number): number[] {
  return [...numbers.subarray(starts[list]!, starts[list]! + lengths[list]!)];
}

describe('PackedIntLists', () => {
  it('is like arrays', () => {
    const change = fc.record({
      list: fc.nat(20),
      kind: fc.constantFrom('push', 'push', 'pushAll', 'filter', 'clear'),
      numbers: fc.array(fc.nat(1000), { maxLength: 40 }),
    });
    fc.assert(
      fc.property(fc.array(change, { maxLength: 200 }), (changes) => {
        const lists = new PackedIntLists();
        const arrays = Array.from({ length: 21 }, (): number[] => []);
        for (const { list, kind, numbers } of changes) {
          const isKept = (number: number): boolean => number % 3 !== numbers.length % 3;
          if (kind === 'push') {
            lists.push(list, numbers.length);
            arrays[list]!.push(numbers.length);
          } else if (kind === 'pushAll') {
            lists.pushAll(list, numbers);
            arrays[list]!.push(...numbers);
          } else if (kind === 'filter') {
            lists.filter(list, isKept);
            arrays[list] = arrays[list]!.filter(isKept);
          } else {
            lists.clear(list);
            arrays[list] = [];
          }
        }
        expect(arrays.map((_, list) => contentOf(lists, list))).toEqual(arrays);
      }),
      { numRuns: randomRuns(2_000) },
    );
  });

  it('uses the room of cleared lists again', () => {
    const lists = new PackedIntLists();
    const fill = (): void => {
      for (let list = 0; list < 100; list++)
        lists.pushAll(
          list,
          Array.from({ length: 1 + list }, () => 7),
        );
    };
    fill();
    const { bytes } = lists;
    for (let round = 0; round < 10; round++) {
      for (let list = 0; list < 100; list++) lists.clear(list);
      fill();
    }
    expect(lists.bytes).toBe(bytes);
  });
});
