import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { describeRuleData, describeMissingSeries } from '../explain/rule-data-text';
import { buildDataQueries, readRuleData, type Series } from './rule-data';
import type { EvaluatedRule } from './rule-lookup';

const queriesOf = (query: string, labels: Labels = {}) => {
  const own = { severity: 'page' };
  const rule = { query, labels: own, sentLabels: { ...own, cluster: 'eu' } } as unknown as EvaluatedRule;
  return buildDataQueries(rule, { alertname: 'A', ...own, cluster: 'eu', ...labels });
};

describe('buildDataQueries', () => {
  it.each<[string, Labels, string[] | undefined]>([
    ['used > 0.9', { instance: 'a' }, ['used{instance="a"}']],
    ['used{job="n"} / size > 0.9', { job: 'n' }, ['used{job="n"}', 'size{job="n"}']],
    ['sum by (job) (rate(errors[5m])) > 1', { job: 'n', instance: 'a' }, ['errors{job="n"}']],
    ['used > 0.9', { cluster: 'us' }, ['used{cluster="us"}']],
    ['a + b + c + d + e + f + a > 1', {}, ['a', 'b', 'c', 'd', 'e']],
    ['absent(used)', {}, undefined],
    ['used default 0', {}, undefined],
  ])('looks for the series of %s with %o', (query, labels, selectors) => {
    const counts = queriesOf(query, labels)?.counts;
    expect(counts && [...counts.keys()]).toEqual(selectors);
  });
});

describe('the text about the data of a rule', () => {
  const one = (value: number, labels: Labels = {}): Series => ({ labels, value });
  const down = (count: number, ...names: string[]) => [...names.map((instance) => one(0, { instance })), one(count)];

  it.each<[Series[], Series[], string | null, string]>([
    [[], [], 'there is no series used', ''],
    [[], down(14, 'b', 'a', 'c'), 'there is no series used', ' Targets a, b, c and 11 more are down.'],
    [[one(0.712345)], [], null, ' The value is now 0.7123, threshold 0.9.'],
    [[one(0.5), one(0.2)], down(1, 'a'), null, ' The values are now 0.2 to 0.5, threshold 0.9. Target a is down.'],
  ])('%#', (values, targets, missing, text) => {
    const queries = queriesOf('used > 0.9')!;
    const data = readRuleData(queries, (query) => (query === queries.down ? targets : values));
    expect([describeMissingSeries(data), describeRuleData(data)]).toEqual([missing, [text]]);
  });
});
