import type { SilenceLimits } from '@tocsin/http/server/access/identity';
import { compileQueryMatchers, type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkSilencePermission } from './silence-permission';

const DAY_MS = 86_400_000;

function parse(text: string): readonly Matcher[] {
  const parsed = parseMatchers(text, 'fallback');
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.matchers;
}

function aSilence(matchers: readonly Matcher[], changes: object = {}) {
  return { matcherSets: [matchers], startsAtMs: 0, endsAtMs: DAY_MS, comment: 'see OPS-1', ...changes };
}

describe('checkSilencePermission with `only`', () => {
  it.each([
    [['team="web"'], 'team="web", job="a"', null],
    [['team=~"web|shop"'], 'team="shop"', null],
    [['team=~"web|shop"'], 'team=~"web|shop"', null],
    [['team="web"', 'team="db"'], 'team="db"', null],
    [['team="web"'], 'job="web"', 'You may silence only team="web": add this matcher.'],
    [['team="web"'], 'team=~"web|db"', 'You may silence only team="web": add this matcher.'],
    [['team="web", env="test"'], 'team="web"', 'You may silence only team="web" and env="test": add these matchers.'],
    [['a="1", b="1"', 'a="2"'], 'a="1"', 'You may silence only a="1" and b="1", or a="2": add one of these.'],
  ])('%j and the silence %s', (only, matchers, expected) => {
    const rights = { only: only.map(parse), silenceLimits: null };
    expect(checkSilencePermission(rights, aSilence(parse(matchers)), null, 0)).toBe(expected);
  });

  it.each([
    ['team="web", job="a"', null],
    ['team="db"', 'You may silence only team="web": add this matcher.'],
  ])('also checks the second matcher set %s', (second, expected) => {
    const own = parse('team="web"');
    const silence = aSilence(own, { matcherSets: [own, parse(second)] });
    expect(checkSilencePermission({ only: [own], silenceLimits: null }, silence, null, 0)).toBe(expected);
  });

  it('accepts none of 10,000 random silences that matches an alert outside of it', () => {
    const values = ['', 'web', 'db', 'webshop'];
    const matcher = fc.record({
      name: fc.constantFrom('team', 'env'),
      op: fc.constantFrom('=', '!=', '=~', '!~'),
      value: fc.constantFrom(...values, 'web|db', 'web.*', '.*', '.+', 'web|'),
    });
    const matchers = (maxLength: number) =>
      fc.array(matcher, { minLength: 1, maxLength }).map((list) => compileQueryMatchers(list));
    const alerts = [...values, 'web|db', '.*'].flatMap((team, _, all) => all.map((env) => ({ team, env })));
    let accepted = 0;
    const staysWithin = (only: Matcher[][], silence: Matcher[]): boolean => {
      if (checkSilencePermission({ only, silenceLimits: null }, aSilence(silence), null, 0) !== null) return true;
      accepted++;
      const silenced = alerts.filter((labels) => matchesLabels(silence, labels));
      return silenced.every((labels) => only.some((required) => matchesLabels(required, labels)));
    };
    fc.assert(fc.property(fc.array(matchers(2), { minLength: 1, maxLength: 2 }), matchers(4), staysWithin), {
      numRuns: 10_000,
    });
    expect(accepted).toBeGreaterThan(1_000);
  });
});

describe('checkSilencePermission with limits', () => {
  const silenceLimits: SilenceLimits = {
    maxDurationMs: 7 * DAY_MS,
    commentPattern: { text: 'OPS', test: (comment) => comment.includes('OPS') },
    requireOneOf: ['alertname', 'instance'],
  };

  it.each([
    ['alertname="A"', { endsAtMs: 7 * DAY_MS }, null],
    ['alertname="A"', { endsAtMs: 7 * DAY_MS + 1 }, 'at most 1w'],
    ['alertname="A"', { startsAtMs: -30 * DAY_MS }, null],
    ['alertname="A"', { startsAtMs: 30 * DAY_MS, endsAtMs: 31 * DAY_MS }, null],
    ['alertname="A"', { comment: 'later' }, 'a match of OPS'],
    ['instance=~"db1|db2"', {}, null],
    ['instance=~"db.*"', {}, 'must name alertname or instance'],
    ['instance=~"db1|"', {}, 'must name'],
    ['instance="", job="a"', {}, 'must name'],
    ['instance!="db1"', {}, 'must name'],
    ['job="a"', {}, 'must name'],
  ])('%s with %j', (matchers, changes, expected) => {
    const reason = checkSilencePermission({ only: null, silenceLimits }, aSilence(parse(matchers), changes), null, 0);
    expect(reason).toEqual(expected && expect.stringContaining(expected));
  });
});
