import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { ParsedRuleFiles, parseRuleFiles } from '../rules/parse-rule-files';
import { encodeRuleVersions, RuleDifferences } from './rule-versions';

const OPTIONS = { defaults: { intervalMs: 60_000, queryOffsetMs: 0 }, nameMode: 'utf8', language: 'promql' } as const;
const PLAIN = `groups:
  - name: a
    rules: [{ alert: A, expr: load > 1, for: 5m, annotations: { summary: High } }]
  - name: b
    rules: [{ alert: B, expr: up == 0 }]
`;
const WITH_VARIABLE = PLAIN.replace('> 1', '> %{LIMIT}');

function load(unexpanded: string, limit = '1') {
  const text = unexpanded.replace('%{LIMIT}', limit);
  const files = new Map([['rules.yml', { ok: true as const, text, ...(text !== unexpanded && { unexpanded }) }]]);
  const loaded = runToCompletion(parseRuleFiles(files, new ParsedRuleFiles(), OPTIONS));
  if (!loaded.ok) throw new Error(loaded.errors.join());
  return { groups: loaded.groups, versions: runToCompletion(encodeRuleVersions(loaded.groups)) };
}

describe('RuleDifferences', () => {
  it.each([
    ['a threshold', '== 0', '== 1', ['b']],
    ['a duration', '5m', '6m', ['a']],
    ['an annotation', 'High', 'Too high', ['a']],
    ['a comment', '    rules', '    # Reviewed\n\n    rules', []],
    ['which groups exist', 'name: b', 'name: c', []],
  ])('compares files that differ in %s, whatever the values of variables are', (_, from, to, names) => {
    for (const text of [PLAIN, WITH_VARIABLE]) {
      const { groups, versions } = load(text);
      const differing = new RuleDifferences().compare(
        groups,
        versions,
        [load(text.replace(from, to), '2').versions],
        0,
      );
      expect(differing.map(({ group }) => group.name)).toEqual(names);
    }
  });

  it('gives each rollout five minutes, and ignores an evaluator that reports nothing', () => {
    const { groups, versions } = load(PLAIN);
    const changed = load(PLAIN.replace('5m', '6m')).versions;
    const differences = new RuleDifferences();
    const isOverdue = (other: string, seconds: number) =>
      differences.compare(groups, versions, [other], seconds * 1_000)[0]?.isOverdue;
    expect([isOverdue(changed, 0), isOverdue(changed, 299), isOverdue(changed, 300)]).toEqual([false, false, true]);
    // The other evaluator restarts, and later returns last from an outage of Redis.
    expect([isOverdue('', 301), isOverdue(changed, 302)]).toEqual([true, true]);
    expect([isOverdue('', 400), isOverdue(changed, 405)]).toEqual([true, true]);
    expect([isOverdue(versions, 406), isOverdue('', 407)]).toEqual([undefined, undefined]);
    // It differs again, and then stops for good.
    expect(isOverdue(changed, 408)).toBe(true);
    expect([416, 424, 432, 440].map((seconds) => isOverdue('', seconds))).toEqual([true, true, true, undefined]);
    expect(isOverdue(changed, 441)).toBe(false);
  });
});
