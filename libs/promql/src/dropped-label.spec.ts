import { describe, expect, it } from 'vitest';
import { findDroppingOperation } from './dropped-label';
import { ALL_FEATURES } from './features';
import { parseExpression } from './parse-expression';

describe('findDroppingOperation', () => {
  it.each([
    ['rate(errors[5m]) > 1', null],
    ['1 < sum(rate(errors[5m]))', 'sum(…)'],
    ['sum by (team) (errors)', null],
    ['max by (team) (sum by (job, code) (errors))', 'sum by (job, code)'],
    ['avg without (team) (errors)', 'avg without (team)'],
    ['topk(3, errors)', null],
    ['histogram_quantile(0.9, sum by (le) (latency))', 'sum by (le)'],
    ['used / on (instance) size', 'on (instance)'],
    ['used / ignoring (team) size', 'ignoring (team)'],
    ['used / on (instance) group_left () sum by (instance) (size)', null],
    ['sum by (job) (used) * on (job) group_left (team) owner', null],
    ['owner * on (job) group_right () sum by (job) (used)', 'sum by (job)'],
    ['errors and on () sum(requests)', null],
    ['sum(errors) or failures', null],
    ['absent(up{team=~"db"})', 'absent(…)'],
    ['absent_over_time(up{team="db"}[5m])', null],
    ['label_replace(sum(errors), "team", "db", "", "")', null],
  ])('finds what drops the label team in %s', (text, operation) => {
    const parsed = parseExpression(text, ALL_FEATURES);
    if (!parsed.ok) throw new Error(`cannot parse ${text}`);
    expect(findDroppingOperation(parsed.expression, 'team')).toBe(operation);
  });
});
