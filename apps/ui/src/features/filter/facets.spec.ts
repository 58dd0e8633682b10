import { describe, expect, it } from 'vitest';
import { listSelectedValues, withValueToggled } from './facets';
import { parseTerms, type FilterTerm, formatTerm } from './term';

function termsOf(...texts: readonly string[]): readonly FilterTerm[] {
  return texts.flatMap((text) => {
    const parsed = parseTerms(text);
    if (!parsed.ok) throw new Error(parsed.error);
    return parsed.terms;
  });
}

describe('withValueToggled', () => {
  it.each([
    [[], 'x', ['a="x"']],
    [['a="x"'], 'y', ['a=~"x|y"']],
    [['a=~"x|y"'], 'z.1', ['a=~"x|y|z\\\\.1"']],
    [['a=~"x|y"'], 'x', ['a="y"']],
    [['a="x"'], 'x', []],
    [['a="x"'], '', ['a=~"|x"']],
    [['a=~"|x"'], 'x', ['a=""']],
    [['b="x"', 'a!="z"', 'a=~"x.*"'], 'y', ['b="x"', 'a!="z"', 'a=~"x.*"', 'a="y"']],
  ])('%j, and %j: %j', (before, value, after) => {
    expect(withValueToggled(termsOf(...before), 'a', value, 'only').map(formatTerm)).toEqual(after);
  });

  it('leaves out several values', () => {
    expect(withValueToggled(termsOf('a!="x"', 'a="z"'), 'a', 'y', 'without').map(formatTerm)).toEqual([
      'a="z"',
      'a!~"x|y"',
    ]);
  });
});

describe('listSelectedValues', () => {
  it('has fields of alerts, too', () => {
    expect(listSelectedValues(termsOf('@state=~"silenced|muted"'), '@state')).toEqual(['silenced', 'muted']);
  });
});
