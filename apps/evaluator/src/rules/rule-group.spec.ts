import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { parseRuleFile } from './parse-rule-files';
import { diffRules, toGroupId, type RuleGroup, createRuleIds } from './rule-group';

describe('toGroupId', () => {
  it('depends on file and name only', () => {
    expect(toGroupId('rules.yml', 'g')).toBe(toGroupId('rules.yml', 'g'));
    expect(toGroupId('rules.yml', 'g')).toMatch(/^[0-9a-f]{24}$/);
    expect(new Set([toGroupId('a', 'g'), toGroupId('b', 'g'), toGroupId('a', 'h')]).size).toBe(3);
  });
});

describe('ruleIds', () => {
  it('differ by kind, name and labels, but not by the order of labels', () => {
    const [a, swapped, other, named, recorded] = createRuleIds([
      { kind: 'alerting', name: 'A', labels: { x: '1', y: '2' } },
      { kind: 'alerting', name: 'A', labels: { y: '2', x: '1' } },
      { kind: 'alerting', name: 'A', labels: { x: '1', y: '3' } },
      { kind: 'alerting', name: 'B', labels: { x: '1', y: '2' } },
      { kind: 'recording', name: 'A', labels: { x: '1', y: '2' } },
    ]);
    expect(swapped).toBe(`${a}-2`);
    expect(new Set([a, other, named, recorded]).size).toBe(4);
  });

  it('number equal rules: -2, -3', () => {
    const [first, second, third] = createRuleIds(
      ['A', 'A', 'A'].map((name) => ({ kind: 'alerting', name, labels: {} }) as const),
    );
    expect([second, third]).toEqual([`${first}-2`, `${first}-3`]);
  });
});

const options = { defaults: { intervalMs: 60_000, queryOffsetMs: 0 }, nameMode: 'utf8', language: 'promql' } as const;

function groupsOf(text: string): readonly RuleGroup[] {
  const parsed = parseRuleFile('rules.yml', text, options);
  if (!parsed.ok) throw new Error(parsed.errors.join('\n'));
  return parsed.groups;
}

const before = groupsOf(
  'groups: [{name: g, rules: [{alert: A, expr: up, for: 1m, labels: {a: "1", b: "2"}}, {alert: B, expr: up}]}]',
);

describe('diffRules', () => {
  it.each([
    ['the same text', '[{alert: A, expr: up, for: 1m, labels: {a: "1", b: "2"}}, {alert: B, expr: up}]', true],
    [
      'the same content, written differently',
      '[{labels: {b: 2, a: 1}, for: 60s, expr: up, alert: A}, {alert: B, expr: up}]',
      true,
    ],
    ['another expression', '[{alert: A, expr: up == 0, for: 1m, labels: {a: 1, b: 2}}, {alert: B, expr: up}]', false],
    ['another `for`', '[{alert: A, expr: up, for: 2m, labels: {a: 1, b: 2}}, {alert: B, expr: up}]', false],
    ['another label', '[{alert: A, expr: up, for: 1m, labels: {a: 1, b: 3}}, {alert: B, expr: up}]', false],
    ['another order', '[{alert: B, expr: up}, {alert: A, expr: up, for: 1m, labels: {a: 1, b: 2}}]', false],
    ['a removed rule', '[{alert: A, expr: up, for: 1m, labels: {a: 1, b: 2}}]', false],
  ])('compares a group with %s', (_, rules, isUnchanged) => {
    const diff = runToCompletion(diffRules(before, groupsOf(`groups: [{name: g, rules: ${rules}}]`)));
    expect(diff).toMatchObject({ added: [], removed: [] });
    expect(diff.changed.length).toBe(isUnchanged ? 0 : 1);
  });

  it.each(['interval: 30s', 'limit: 1', 'query_offset: 1s', 'concurrency: 2', 'headers: ["A: b"]'])(
    'notices a change of %s',
    (field) => {
      const text = `groups: [{name: g, ${field}, rules: []}]`;
      expect(
        runToCompletion(diffRules(groupsOf('groups: [{name: g, rules: []}]'), groupsOf(text))).changed,
      ).toHaveLength(1);
    },
  );

  it('treats a renamed group as removed and added', () => {
    const diff = runToCompletion(diffRules(before, groupsOf('groups: [{name: renamed}]')));
    expect(diff.removed.map(({ name }) => name)).toEqual(['g']);
    expect(diff.added.map(({ name }) => name)).toEqual(['renamed']);
  });
});
