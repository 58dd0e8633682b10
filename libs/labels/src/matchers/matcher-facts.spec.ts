import { type Matcher, matchesLabels } from './matcher';
import { parseMatchers } from './parse-matchers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { createCoveringMatchersFinder, MatcherFacts } from './matcher-facts';

function matchers(text: string): readonly Matcher[] {
  const parsed = parseMatchers(text, 'utf8');
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.matchers;
}

describe('MatcherFacts.contradict', () => {
  it.each([
    ['', false],
    ['a=b', false],
    ['a=b,a=c', true],
    ['a=b,c=d', false],
    ['a=b,a!=b', true],
    ['a=b,a=~"b|c"', false],
    ['a=d,a=~"b|c"', true],
    ['a=~"b|c",a=~"c|d"', false],
    ['a=~"b|c",a=~"d|e"', true],
    ['a=~"b|c",a!~"[bc]"', true],
    ['a=~"b.*",a!~"b.*"', true],
    ['a="",a=~".+"', true],
    ['a="",a!=b', false],
    ['a!=b,a!=c', false],
    // Unknown: regexes that are not literal are not compared.
    ['a=~"b.*",a=~"c.*"', false],
  ])('{%s}: %s', (text, expected) => expect(new MatcherFacts(matchers(text)).contradict()).toBe(expected));
});

describe('MatcherFacts.imply', () => {
  it.each([
    ['', '', true],
    ['a=b', '', true],
    ['', 'a=b', false],
    ['a=b', 'a=b', true],
    ['a=b,c=d', 'a=b', true],
    ['a=b', 'a=b,c=d', false],
    ['a=b', 'a=~"b|c"', true],
    ['a=~"b|c"', 'a=~"[bc]"', true],
    ['a=~"b|c"', 'a=b', false],
    ['a=b', 'a!=c', true],
    ['a=b', 'c!=d', false],
    ['a=~"b.+"', 'a=~"b.+"', true],
    ['a=~"b.+"', 'a!=c', true],
    ['a=~"b.+"', 'a!=bc', false],
    ['a!~"b|c"', 'a!=b', true],
    ['a!=b,a!=c', 'a!~"b|c"', true],
    ['a!=b', 'a!~"b|c"', false],
    ['a!=""', 'a=~".+"', true],
    ['a=~"b.*"', 'a=~".+"', true],
    ['', 'a=~".*"', true],
    ['', 'a=~".+"', false],
    ['a=b', 'a!~"b"', false],
  ])('{%s} implies {%s}: %s', (known, implied, expected) =>
    expect(new MatcherFacts(matchers(known)).imply(matchers(implied))).toBe(expected),
  );
});

const matcher = fc
  .tuple(
    fc.constantFrom('a', 'b'),
    fc.constantFrom('=', '!=', '=~', '!~'),
    fc.constantFrom('x', 'y', '', 'x|y', 'x.*', '.+', '.*', '[xy]z?', 'xz'),
  )
  .map(([name, op, value]) => `${name}${op}"${value}"`);
const list = fc.array(matcher, { maxLength: 4 }).map((texts) => matchers(texts.join(',')));

it('MatcherFacts is right for random matchers and alerts', () => {
  const value = fc.constantFrom('', 'x', 'y', 'xz', 'yz', 'other');
  const alert = fc.record({ a: value, b: value });
  fc.assert(
    fc.property(list, list, fc.array(alert, { minLength: 20 }), (some, others, alerts) => {
      const matching = alerts.filter((labels) => matchesLabels(some, labels));
      const facts = new MatcherFacts(some);
      if (facts.contradict() && matching.length > 0) return false;
      return !facts.imply(others) || matching.every((labels) => matchesLabels(others, labels));
    }),
    { numRuns: randomRuns(2_000) },
  );
});

describe('createCoveringMatchersFinder', () => {
  it('finds the first list that the facts imply', () => {
    fc.assert(
      fc.property(fc.array(list, { maxLength: 30 }), list, fc.nat(3), (lists, known, wanted) => {
        const facts = new MatcherFacts(known);
        fc.pre(!facts.contradict());

        const isWanted = (at: number): boolean => at % 4 >= wanted;
        const first = lists.findIndex((implied, at) => facts.imply(implied) && isWanted(at));
        expect(createCoveringMatchersFinder(lists)(facts, isWanted)).toBe(first === -1 ? undefined : first);
      }),
      { numRuns: randomRuns(5_000) },
    );
  });

  it.each([
    ['different values', (at: number) => `severity=critical,team=t${at}`],
    ['different lists of values', (at: number) => `severity=critical,team=~"t${at}|u${at}"`],
    ['the same matchers', () => 'severity=critical,team=t'],
  ])('compares few of many lists with %s', (_, textOf) => {
    const count = 1_000;
    const lists = Array.from({ length: count }, (_, at) => matchers(textOf(at)));
    const findImplied = createCoveringMatchersFinder(lists);
    let compared = 0;
    for (const [at, own] of lists.entries()) {
      const facts = new MatcherFacts(own);
      const imply = facts.imply.bind(facts);
      facts.imply = (implied) => {
        compared++;
        return imply(implied);
      };
      findImplied(facts, (other) => other < at);
    }
    expect(compared).toBeLessThan(3 * count);
  });
});
