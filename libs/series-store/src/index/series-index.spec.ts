import { describe, expect, it } from 'vitest';
import { PairMatchCache } from './series-index';

describe('PairMatchCache', () => {
  it('tests each pair once for each matcher', () => {
    const verdicts = new PairMatchCache();
    const tested: string[] = [];
    for (const [matcher, divisor] of [['even', 2] as const, ['third', 3] as const]) {
      const accepts = verdicts.remember(7, (pair) => {
        tested.push(`${matcher} ${pair}`);
        return pair % divisor === 0;
      });
      expect([3, 4, 3, 6, 4].map(accepts)).toEqual(
        divisor === 2 ? [false, true, false, true, true] : [true, false, true, true, false],
      );
    }
    expect(tested).toEqual(['even 3', 'even 4', 'even 6', 'third 3', 'third 4', 'third 6']);
  });
});
