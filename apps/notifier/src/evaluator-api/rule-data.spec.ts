import type { Labels } from '@tocsin/labels/label-set';
import { printExpression } from '@tocsin/promql/print-expression';
import { describe, expect, it } from 'vitest';
import { buildDataQueries } from './rule-data';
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
    expect(queriesOf(query, labels)?.selectors.map((selector) => printExpression(selector))).toEqual(selectors);
  });
});
