import type { Labels } from '@tocsin/labels/label-set';
import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import { minutely } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { describe, expect, it } from 'vitest';
import { toRuleResult, type Sample } from './datasource';
import { type SeparateQueryOutcome, joinExpressions, JoinLimits, splitSamples } from './joined-query';

const series = minutely('up{job="a"} 1x5', 'up{job="b"} 0x5', 'other{job="a"} 7x5');

function evaluated(text: string) {
  const parsed = parseExpression(text);
  if (!parsed.ok) throw new Error(parsed.error);
  const result = toRuleResult(evaluateInstant({ text, expression: parsed.expression }, series, 60_000));
  if (result.kind === 'failed') throw new Error(result.reason);
  return result.samples;
}

describe('a joined query', () => {
  it('has the results of its expressions', () => {
    const expressions = ['up', 'up == 0', 'missing', 'up or other', 'sum(up)', 'up', 'vector(5)'];
    const split = splitSamples(evaluated(joinExpressions(expressions)), expressions.length);
    expect(split).toEqual(expressions.map(evaluated));
    expect(split?.map(({ length }) => length)).toEqual([2, 1, 0, 2, 1, 2, 1]);
  });

  it('keeps a label called __proto__', () => {
    const [sample] = evaluated(joinExpressions(['sum(up)']));
    const labels = { ...sample!.labels, ...(JSON.parse('{ "__proto__": "x" }') as Labels) };
    const [[own]] = splitSamples([{ labels, value: 1 }], 1) as [[Sample]];
    expect(Object.entries(own.labels)).toEqual([['__proto__', 'x']]);
  });

  it('cannot be split if a series has no valid mark', () => {
    const [sample] = evaluated(joinExpressions(['sum(up)']));
    expect(splitSamples([sample!], 1)).toEqual([[{ labels: {}, value: 1 }]]);
    expect(splitSamples([{ labels: { job: 'a' }, value: 1 }], 1)).toBeNull();
    const [other] = evaluated(joinExpressions(['missing', 'sum(up)']));
    expect(splitSamples([other!], 1)).toBeNull();
  });
});

const HOUR = 3_600_000;
const all = ['a', 'b', 'c', 'd', 'e'];

/** The limits of all expressions after a query with them failed and each was queried separately. */
function limitsAfter(outcomes: readonly SeparateQueryOutcome[], nowMs = 0): number[] {
  const limits = new JoinLimits();
  limits.onJoinedQueryFailed(all, 0);
  all.forEach((one, at) => limits.onQueriedSeparately(one, outcomes[at]!, 0));
  return all.map((one) => limits.maxJoined(one, nowMs));
}

describe('JoinLimits', () => {
  it('queries each separately after a failure', () => {
    const limits = new JoinLimits();
    limits.onJoinedQueryFailed(['a', 'b'], 0);
    expect(['a', 'b', 'c'].map((one) => limits.maxJoined(one, 0))).toEqual([1, 1, Infinity]);
  });

  it.each<[string, SeparateQueryOutcome[], number[]]>([
    ['keeps only the cause alone', ['innocent', 'cause', 'innocent', 'innocent', 'innocent'], [5, 1, 5, 5, 5]],
    [
      'joins half as many if none is the cause',
      ['innocent', 'innocent', 'innocent', 'innocent', 'innocent'],
      [3, 3, 3, 3, 3],
    ],
    [
      'joins half as many if most seem to be the cause',
      ['cause', 'cause', 'innocent', 'cause', 'cause'],
      [3, 3, 3, 3, 3],
    ],
    ['forgets the failure if the datasource was unavailable', all.map(() => 'unknown'), all.map(() => Infinity)],
  ])('%s, for an hour', (_, outcomes, expected) => {
    expect(limitsAfter(outcomes, HOUR - 1)).toEqual(expected);
    expect(limitsAfter(outcomes, HOUR)).toEqual(all.map(() => Infinity));
  });

  it('forgets what happened while the clock was ahead', () => {
    expect(limitsAfter(['cause', 'innocent', 'innocent', 'innocent', 'innocent'], -24 * HOUR)).toEqual(
      all.map(() => Infinity),
    );
  });

  it('forgets expressions that are no longer queried', () => {
    const limits = new JoinLimits();
    limits.onJoinedQueryFailed(['edited', 'too'], 0);
    limits.onJoinedQueryFailed(['a', 'b'], HOUR);
    expect(limits.size).toBe(2);
  });

  it('does not judge expressions that were never joined', () => {
    const limits = new JoinLimits();
    limits.onQueriedSeparately('a', 'cause', 0);
    limits.excludeFromJoins('b', 0);
    expect(['a', 'b'].map((one) => limits.maxJoined(one, 1))).toEqual([Infinity, 1]);
  });
});
