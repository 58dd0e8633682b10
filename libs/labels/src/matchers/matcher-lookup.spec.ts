import { describe, expect, it } from 'vitest';
import type { Matcher } from './matcher';
import { createCoveringMatchersFinder, MatcherFacts } from './matcher-facts';
import { MatcherLookup } from './matcher-lookup';
import { parseMatchers } from './parse-matchers';

function parse(text: string): readonly Matcher[] {
  const parsed = parseMatchers(text, 'fallback');
  if (!parsed.ok) throw new Error(`invalid matchers: ${text}`);
  return parsed.matchers;
}

describe('MatcherLookup', () => {
  const teams = Array.from({ length: 300 }, (_, team) => parse(`pod=~"t${team}-.*",severity=~"warning|info"`));

  it("leaves out the lists that require another team's prefix", () => {
    expect(new MatcherLookup(teams).candidates({ pod: 't12-db', severity: 'info' })).toEqual([12]);
  });

  it.each(['', 'd', 'db', 'db-', 'db-1', 'DB-1', 'web'])('finds each list that matches %j once, in order', (pod) => {
    const tests = ['=~"db-.*"', '=~"db.*"', '="db"', '!~"db.*"', '=~"db?"', '=~"(?i)db.*"', '=~"db.*|web"', '=~"d*"'];
    const lists = tests.map((test) => parse(`pod${test}`));
    const matches = (at: number) => lists[at]!.every((matcher) => matcher.matches(pod));
    expect(new MatcherLookup(lists).candidates({ pod }).filter(matches)).toEqual([...lists.keys()].filter(matches));
  });

  it('lets the linter find an earlier list with the same regex', () => {
    const facts = new MatcherFacts(parse('pod=~"t.*",pod=~"t12-.*",severity="info"'));
    expect(createCoveringMatchersFinder(teams)(facts, () => true)).toBe(12);
  });
});
