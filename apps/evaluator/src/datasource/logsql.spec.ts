import { describe, expect, it } from 'vitest';
import { findCountedLines, hasStatsPipe, hasTimeRange } from './logsql';

describe('LogsQL', () => {
  it.each([
    '_time:5m (error or panic)',
    '{app="a"} AND ("_time":"5m" error)',
    '_time:[2026-01-01T00:00Z, 2026-01-02T00:00Z) "a or b"',
    '_time:>2026-01-01Z _time:<2026-01-02Z',
    '* | "error" AND _time:5m',
    'options(global_filter=(_time:5m)) error',
    'error | filter _time:5m offset 1h',
  ])('%s has a time range', (filter) => {
    expect(hasTimeRange(`${filter} | count()`)).toBe(true);
  });

  it.each([
    'error # _time:5m\n',
    '"_time:5m"',
    '_time:5m error or panic',
    'not (_time:5m) -_time:1h !_time:2h',
    'id:in(_time:5m | keep id)',
    '_time:>5m',
    '_time:day_range[08:00, 18:00)',
    '* | unpack_json | filter _time:5m',
  ])('%s has no time range', (filter) => {
    expect(hasTimeRange(`${filter} | count()`)).toBe(false);
  });

  it.each([
    ['a | unpack_json | stats by (k8s.pod, "x y", size:1KB) count() n | n:>1', 'a | unpack_json', ['k8s.pod', 'x y']],
    ['"| stats" id:in(b | count()) | count(id)', '"| stats" id:in(b | count())', []],
  ])('finds the lines that %s counts', (expr, query, fields) => {
    expect(findCountedLines(expr)).toEqual({ query, fields });
  });

  it('does not take a regular expression, a comment, or a typo in PromQL for a pipe', () => {
    expect(['up{job=~"a|b"} # a | b', 'up == 0 || foo', '* | count()'].map(hasStatsPipe)).toEqual([false, false, true]);
  });
});
