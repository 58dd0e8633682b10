import { describe, expect, it } from 'vitest';
import { parseMatchers } from './parse-matchers';
import { findIneffectiveReasons } from './ineffective-reasons';

const names = new Set(['alertname', 'instance', 'team']);
const labels = { has: (name: string) => names.has(name), names: () => names };

function why(text: string): string[] {
  const parsed = parseMatchers(text, 'fallback');
  if (!parsed.ok) throw new Error(parsed.error);
  return findIneffectiveReasons(parsed.matchers, labels).map(({ kind, message }) => `${kind}: ${message}`);
}

describe('findIneffectiveReasons', () => {
  it.each([
    ['{team="a",team="b"}', 'contradiction: no alert can match: {team="a",team="b"} contradict each other'],
    ['{team="a",team=~"b|c"}', 'contradiction: no alert can match: {team="a",team=~"b|c"} contradict each other'],
    ['{instances="a"}', 'unknown label: no alert has the label "instances", did you mean "instance"?'],
    ['{alertname="a",zone=~".+"}', 'unknown label: no alert has the label "zone"'],
  ])('explains %s', (matchers, reason) => expect(why(matchers)).toEqual([reason]));

  it('does not compare each of thousands of names with the other matchers', () => {
    expect(why(`{team=~"${Array.from({ length: 2_000 }, (_, at) => at).join('|')}",team=~"a.*"}`)).toEqual([]);
  });

  it.each(['{team="a"}', '{alertname="a",zone!="b"}', '{alertname="a",zone=""}', '{alertname="a",zone=~"b?"}'])(
    'accepts %s',
    (matchers) => expect(why(matchers)).toEqual([]),
  );
});
