import type { Labels } from '@tocsin/labels/label-set';
import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import { minutely } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { describe, expect, it } from 'vitest';
import type { Sample } from './datasource';
import { joinExpressions, splitSamples } from './joined-query';
import { ruleResult } from './query-samples';

const series = minutely('up{job="a"} 1x5', 'up{job="b"} 0x5', 'other{job="a"} 7x5');

function evaluated(text: string) {
  const parsed = parseExpression(text);
  if (!parsed.ok) throw new Error(parsed.error);
  const result = ruleResult(evaluateInstant({ text, expression: parsed.expression }, series, 60_000));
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
