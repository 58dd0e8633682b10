import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { LiveItems } from './live-items';

describe('LiveItems', () => {
  it('forgets which items were removed after 50,000, but not those of the latest version', () => {
    const items = new LiveItems<number>((a, b) => a === b, 0);
    const removeMany = (version: number, count: number): void => {
      const added = Array.from({ length: count }, (_, index) => [`${version} ${index}`, index] as const);
      runToCompletion(items.put(added, version - 1));
      items.remove(runToCompletion(items.put([], version)), version);
    };
    removeMany(2, 30_000);
    removeMany(4, 60_000);
    expect(items.knownSince).toBe(2);
    expect(items.removedSince(2)).toHaveLength(60_000);
    removeMany(6, 1);
    expect(items.knownSince).toBe(4);
    expect(items.removedSince(4)).toEqual(['6 0']);
  });
});
