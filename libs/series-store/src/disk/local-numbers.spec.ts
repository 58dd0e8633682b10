import { describe, expect, it } from 'vitest';
import { LocalIdMap } from './local-numbers';

describe('LocalIdMap', () => {
  it('numbers what is added, also after it was cleared', () => {
    const numbers = new LocalIdMap();
    const globals = [7, 0, 255, 256, 1_000_000, 4_294_967_294];
    expect(globals.map((global) => numbers.toLocal(global))).toEqual(globals.map(() => -1));
    expect(globals.map((global) => numbers.add(global))).toEqual([0, 1, 2, 3, 4, 5]);
    expect(globals.map((global) => numbers.toLocal(global))).toEqual([0, 1, 2, 3, 4, 5]);
    expect(globals.map((_, local) => numbers.toGlobal(local))).toEqual(globals);
    expect(numbers.toLocal(8)).toBe(-1);
    numbers.clear();
    expect(numbers.add(256)).toBe(0);
    expect([numbers.length, numbers.toLocal(7)]).toEqual([1, -1]);
  });

  it('frees the memory of removed series', () => {
    const before = process.memoryUsage().arrayBuffers;
    const numbers = new LocalIdMap();
    numbers.add(365_000_000);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(20e6);
    expect(numbers.length).toBe(1);
  });
});
