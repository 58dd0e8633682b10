import type { AlertingRule, RuleGroup } from '@tocsin/api/rules';
import { describe, expect, it } from 'vitest';
import { parseAddress } from '../../browser/address';
import {
  formatRuleAddress,
  countFailingRules,
  filterRules,
  groupByWarning,
  listRuleEntries,
  getRuleStatus,
  formatSeconds,
} from './rules';

const rule = (name: string, changes: Partial<AlertingRule> = {}): AlertingRule => ({
  id: name,
  name,
  type: 'alerting',
  query: `${name} > 0`,
  state: 'inactive',
  health: 'ok',
  duration: 0,
  keepFiringFor: 0,
  evaluationTime: 0.001,
  lastEvaluation: '',
  labels: {},
  annotations: {},
  alerts: null,
  ...changes,
});
const group = (name: string, rules: AlertingRule[]): RuleGroup => ({
  id: name,
  name,
  file: `${name}.yml`,
  interval: 60,
  limit: 0,
  evaluationTime: 0,
  lastEvaluation: '',
  rules,
});
const entries = listRuleEntries([
  group('a', [
    rule('Inactive'),
    rule('Slow', { evaluationTime: 2 }),
    rule('Failing', { health: 'err', state: 'firing' }),
  ]),
  group('b', [rule('Firing', { state: 'firing' }), rule('Pending', { state: 'pending' })]),
]);

describe('filterRules', () => {
  const names = (...args: [Parameters<typeof filterRules>[1], string, Parameters<typeof filterRules>[3]]) =>
    filterRules(entries, ...args).map(({ rule: { name } }) => name);

  it('sorts by state, duration, or position in the files', () => {
    expect(names('all', '', 'urgent')).toEqual(['Failing', 'Firing', 'Pending', 'Inactive', 'Slow']);
    expect(names('all', '', 'slowest')[0]).toBe('Slow');
    expect(names('all', '', 'file')).toEqual(['Inactive', 'Slow', 'Failing', 'Firing', 'Pending']);
  });

  it('sorts firing rules by severity', () => {
    const firing = ['info', 'critical', 'warning'].map((name) =>
      rule(name, { state: 'firing', labels: { severity: name } }),
    );
    const sorted = filterRules(listRuleEntries([group('a', firing)]), 'all', '', 'urgent');
    expect(sorted.map((entry) => entry.rule.name)).toEqual(['critical', 'warning', 'info']);
  });

  it('filters by state, and by text ignoring case', () => {
    expect(names('firing', '', 'file')).toEqual(['Firing']);
    expect(names('all', 'B.YML', 'file')).toEqual(['Firing', 'Pending']);
    expect(names('all', 'slow >', 'file')).toEqual(['Slow']);
  });
});

describe('formatRuleAddress', () => {
  it('opens the rule that an alert is about', () => {
    const labels = { alertname: 'TocsinRuleFailing', rule: 'Failing', rule_group: 'a.yml;a', rule_id: 'Failing' };
    const { params } = parseAddress(formatRuleAddress(labels) ?? '');
    const failing = entries.find(({ rule: { name } }) => name === 'Failing');
    expect(Object.fromEntries(params)).toEqual({ text: 'Failing', rule: failing?.key });
  });

  it('lists the failing rules for an alert about many, and nothing for other alerts', () => {
    expect(formatRuleAddress({ alertname: 'TocsinRuleFailing' })).toBe('#/rules?state=failing');
    expect(formatRuleAddress({ alertname: 'DiskFull', rule: 'x' })).toBeNull();
  });
});

describe('countFailingRules', () => {
  const failing = (rule: string) => ({ labels: { alertname: 'TocsinRuleFailing', rule } });

  it('counts alerts about failing rules, of which one may be about many', () => {
    expect(countFailingRules([{ labels: { alertname: 'DiskFull' } }])).toBe(0);
    expect(countFailingRules([failing('A'), failing('B')])).toBe(2);
    expect(countFailingRules([failing('A'), failing('')])).toBe(Infinity);
  });
});

describe('getRuleStatus', () => {
  it('is unknown before the first evaluation', () => {
    expect(getRuleStatus(rule('New', { health: 'unknown', state: 'unknown' }))).toBe('unknown');
  });

  it('is ok for a recording rule without errors', () => {
    const { id, name, query, labels, evaluationTime, lastEvaluation } = rule('recorded');
    const fields = { id, name, query, labels, evaluationTime, lastEvaluation };
    expect(getRuleStatus({ ...fields, type: 'recording', health: 'ok' })).toBe('ok');
  });
});

describe('formatSeconds', () => {
  it.each([
    [0, '< 1 ms'],
    [0.0042, '4 ms'],
    [1.26, '1.3 s'],
  ])('formats %s seconds as %s', (seconds, text) => expect(formatSeconds(seconds)).toBe(text));
});

describe('groupByWarning', () => {
  it('lists each warning once, with its first rule and the number of rules', () => {
    const rules = [rule('A'), rule('B', { warnings: ['down'] }), rule('C', { warnings: ['down', 'odd'] })];
    expect(groupByWarning(listRuleEntries([group('g', rules)]))).toMatchObject([
      { text: 'down', first: { rule: { name: 'B' } }, count: 2 },
      { text: 'odd', first: { rule: { name: 'C' } }, count: 1 },
    ]);
  });
});
