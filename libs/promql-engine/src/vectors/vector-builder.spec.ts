import { describe, expect, it } from 'vitest';
import type { Budget } from '../budget';
import { SeriesLabels } from './series-labels';
import { VectorBuilder } from './vector-builder';

describe('VectorBuilder', () => {
  it('asks for memory before it grows', () => {
    let left = 4;
    const hold = (values: number): void => {
      if (values > left) throw new Error('too many values');
      left -= values;
    };
    const budget: Budget = { hold, needsPause: () => false };
    const builder = new VectorBuilder(budget, 2, 1);
    const add = (x: string): number => builder.getOrAddRow(SeriesLabels.of({ x }));
    expect([add('1'), add('2'), add('1')]).toEqual([0, 1, 0]);
    expect(() => add('3')).toThrow('too many values');
    expect(builder.vector.values).toHaveLength(4);
  });
});
