import { describe, expect, it } from 'vitest';
import { combineRuns, compareWork, isRejected } from './work';

describe('the check of counted work', () => {
  const baseline = { send: { blocks: 1_000, bytes: 1_000 } };

  it.each([
    ['accepts less work', { send: { blocks: 500, bytes: 1_000 } }, []],
    ['accepts up to 5% more', { send: { blocks: 1_049, bytes: 1_049 } }, []],
    ['rejects more blocks', { send: { blocks: 1_051, bytes: 1_000 } }, ['blocks']],
    ['rejects more bytes', { send: { blocks: 1_000, bytes: 1_051 } }, ['bytes']],
    ['rejects a meter that counts nothing', { send: { blocks: 0, bytes: 1_000 } }, ['blocks']],
    ['rejects a workload without a baseline', { flush: { blocks: 1, bytes: 1 } }, ['blocks', 'bytes']],
  ])('%s', (_, counted, expected) => {
    const rejected = compareWork(counted, baseline).filter(isRejected);
    expect(rejected.map(({ measure }) => measure)).toEqual(expected);
  });
});

describe('combineRuns', () => {
  it('picks each count separately', () => {
    const runs = [{ send: { blocks: 100, bytes: 7 } }, { send: { blocks: 20, bytes: 30 } }];
    expect(combineRuns(runs, (sorted) => sorted[0]!)).toEqual({ send: { blocks: 20, bytes: 7 } });
  });
});
