import { LAST_PUSHES } from '@tocsin/notifier/evaluator-api/datasource.client';
import { describe, expect, it } from 'vitest';
import { runScript } from '../processes/conformance/promql/run-script';

const NOW = 100 * 60;

describe('the last push of a group', () => {
  // In minutes.
  it.each([
    { every: 1, ago: 8, isLate: false },
    { every: 1, ago: 12, isLate: true },
    { every: 60, ago: 110, isLate: false },
    { every: 60, ago: 130, isLate: true },
    { every: 24 * 60, ago: 24.5 * 60, isLate: false },
    { every: 24 * 60, ago: 26 * 60, isLate: true },
  ])('is older than usual after $ago minutes if it pushes every $every: $isLate', ({ every, ago, isLate }) => {
    const last = NOW - ago;
    const pushedAt = (minute: number) => 60 * (last - Math.max(0, Math.ceil((last - minute) / every)) * every);
    const values = Array.from({ length: NOW + 1 }, (_, minute) => Math.max(0, pushedAt(minute)));
    const script = `load 1m
  push_time_seconds{job="a"} ${values.join(' ')}

eval instant at ${NOW}m sum(${LAST_PUSHES.replaceAll('\n', ' ')})
  {} ${isLate ? last * 60 : 0}`;
    expect(runScript(script)).toMatchObject([{ kind: 'passed' }]);
  });

  // A single push may be the first one of a daily job.
  it.each([
    { pushes: '60 120 180', isLate: true },
    { pushes: '180 180 180', isLate: false },
  ])('is older than usual after 27 minutes if it only pushed at $pushes seconds: $isLate', ({ pushes, isLate }) => {
    const script = `load 1m
  push_time_seconds{job="a"} _ ${pushes} 180x30

eval instant at 30m sum(${LAST_PUSHES.replaceAll('\n', ' ')})
  {} ${isLate ? 180 : 0}`;
    expect(runScript(script)).toMatchObject([{ kind: 'passed' }]);
  });
});
