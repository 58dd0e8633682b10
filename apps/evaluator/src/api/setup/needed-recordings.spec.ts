import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { aRuleGroup } from '../../testing/a-rule-group';
import { listNeededRecordings } from './needed-recordings';

describe('listNeededRecordings', () => {
  it.each([
    ['job:a > 1 or rate(job:a[5m]) > 1', ['job:a']],
    ['{__name__="job:b"}', ['job:b']],
    ['{__name__=~"job:.+"}', ['job:a', 'job:b']],
    ['count({__name__=~".+"}) > 1e6', []],
    ['job:a default 0', ['job:a']],
    ['{job="job:a"} or job:other', []],
  ])('finds what %s reads from another group', (expr, names) => {
    const recordings = aRuleGroup({
      rules: [
        { record: 'job:a', expr: 'up' },
        { record: 'job:b', expr: 'job:a' },
      ],
    });
    const needed = runToCompletion(listNeededRecordings([aRuleGroup({ rules: [{ alert: 'A', expr }] }), recordings]));
    expect(needed.map(({ name }) => name)).toEqual(names);
  });

  it('lists a recording once for each tenant that reads it', () => {
    const group = aRuleGroup({
      rules: [
        { record: 'job:a', expr: 'up' },
        { alert: 'A', expr: 'job:a' },
      ],
    });
    const ofTenant = { ...group, queryExtras: { params: [['tenant', 'b'] as const], headers: [] } };
    expect(runToCompletion(listNeededRecordings([group, group, ofTenant]))).toHaveLength(2);
  });
});
