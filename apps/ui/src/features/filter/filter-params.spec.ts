import { describe, expect, it } from 'vitest';
import { parseAddress } from '../../browser/address';
import { parseFilterParams, withFilterParams } from './filter-params';
import { parseTerms, formatTerm } from './term';

describe('parseFilterParams', () => {
  it.each([
    [
      "Alertmanager's page",
      '#/alerts?silenced=false&inhibited=false&active=true&filter=%7Ba%3D%22b%22%7D',
      ['a="b"', '@state!="silenced"', '@state!="inhibited"'],
    ],
    ["Alertmanager's page without active alerts", '#/alerts?active=false', ['@state="suppressed"']],
    ['notifications', '#/alerts?receiver=team%5C.x', ['@receiver=~"team\\\\.x"']],
  ])('parses links in %s, and what withFilterParams makes of them', (_, address, terms) => {
    const { params } = parseAddress(address);
    const parsed = parseFilterParams(params);
    expect(parsed.terms.map(formatTerm)).toEqual(terms);
    expect(parseFilterParams(withFilterParams(params, parsed.terms)).terms.map(formatTerm)).toEqual(terms);
  });

  it('returns an error for each value that cannot be parsed', () => {
    expect(parseFilterParams([['filter', '{a=~"("}']])).toEqual({
      terms: [],
      errors: [expect.stringContaining('missing closing')],
    });
  });
});

describe('withFilterParams', () => {
  it.each([
    ['a="b",c=~"d|e"', ['{a="b",c=~"d|e"}']],
    ['@age>2h', ['@age>2h']],
    ['some words', ['some words']],
    ['', []],
  ])('writes %j as %j and keeps other parameters', (text, values) => {
    const parsed = parseTerms(text);
    const params = withFilterParams([['sort', 'name']], parsed.ok ? parsed.terms : []);
    expect(params).toEqual([...values.map((value) => ['filter', value]), ['sort', 'name']]);
  });
});
