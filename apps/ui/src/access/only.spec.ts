import type { OnlyMatcher } from '@tocsin/api/access';
import { describe, expect, it } from 'vitest';
import { coversAlert, proposeMatchers } from './only';

const equal = (name: string, value: string): OnlyMatcher => ({ name, op: '=', value });
const web = equal('team', 'web');
const shops: OnlyMatcher = { name: 'team', op: '=~', value: 'shop|cart' };
const test = equal('env', 'test');
const only = [[web, test], [shops]];

describe('coversAlert', () => {
  it.each([
    [{ team: 'web', env: 'test' }, true],
    [{ team: 'cart' }, true],
    [{ team: 'web' }, false],
  ])('%j: %s', (labels, expected) => expect(coversAlert(only, labels)).toBe(expected));
});

describe('proposeMatchers', () => {
  it.each([
    ['the first choice for an empty silence', [], [web, test]],
    ['only what is missing', [web], [test]],
    ['a choice that does not contradict the silence', [equal('env', 'prod')], [shops]],
    ['nothing for a covered silence', [equal('team', 'cart')], []],
    ["nothing for another team's silence", [equal('team', 'db')], []],
  ])('proposes %s', (_, matchers, expected) => expect(proposeMatchers(only, matchers)).toEqual(expected));
});
