import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { sortByLabels } from './series-labels';

describe('sortByLabels', () => {
  it('orders series by names and values, not by the number of labels', () => {
    const sorted = [{ a: '1' }, { a: '1', b: '1' }, { a: '1', c: '0' }, { a: '2' }, { b: '0' }];
    const series = sorted.map((labels) => ({ labels }));
    expect(runToCompletion(sortByLabels(series.toReversed()))).toEqual(series);
  });
});
