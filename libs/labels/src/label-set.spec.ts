import { anyCharacter } from '@tocsin/go/testing/any-character';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  compareLabelSets,
  isValidLabelName,
  labelSetsEqual,
  formatLabelSet,
  createLabels,
  labelValue,
  pickLabels,
  sortedNames,
} from './label-set';

const text = fc.string({ unit: anyCharacter });
const hostile = ['__proto__', 'constructor', 'toString', 'hasOwnProperty'];

describe('label sets', () => {
  it.each(hostile)('contain a label named %s', (name) => {
    for (const labels of [createLabels([[name, 'x']]), JSON.parse(`{"${name}":"x"}`)]) {
      expect(labelValue(labels, name)).toBe('x');
      expect(sortedNames(labels)).toEqual([name]);
      expect(formatLabelSet(labels)).toBe(`{${name}="x"}`);
      expect(labelSetsEqual(pickLabels(labels, [name, 'other']), labels)).toBe(true);
    }
  });

  it.each(hostile)('have no label named %s by default', (name) => {
    expect(labelValue({}, name)).toBeUndefined();
    expect(pickLabels({ a: '1' }, [name])).toEqual({});
    expect(labelSetsEqual({ a: '1' }, createLabels([[name, '1']]))).toBe(false);
  });

  it('sort names by bytes', () => {
    fc.assert(
      fc.property(fc.uniqueArray(text, { maxLength: 80 }), (names) => {
        const sorted = [...names].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
        expect(sortedNames(createLabels(names.map((name) => [name, ''])))).toEqual(sorted);
      }),
    );
  });

  it.each([
    ['{}', {}],
    ['{alertname="x", job="y"}', { job: 'y', alertname: 'x' }],
    ['{foo🙂="say \\"hi\\"\\n"}', { 'foo🙂': 'say "hi"\n' }],
  ])('are printed as %s', (printed, labels) => expect(formatLabelSet(labels)).toBe(printed));

  it.each([
    ['fewer labels come first', { z: '9' }, { a: '1', b: '1' }],
    ['the side without the first name comes first', { b: '1', c: '1' }, { a: '1', c: '1' }],
    ['the smaller value of the first difference comes first', { a: '1', b: '1' }, { a: '1', b: '2' }],
    ['values are compared by bytes', { a: '\uffff' }, { a: '😀' }],
  ])('order: %s', (_, first, second) => {
    expect(compareLabelSets(first, second)).toBeLessThan(0);
    expect(compareLabelSets(second, first)).toBeGreaterThan(0);
    expect(compareLabelSets(first, { ...first })).toBe(0);
  });

  it.each([
    ['the same pairs in another order', { a: '1', b: '2' }, { b: '2', a: '1' }, true],
    ['another value', { a: '1' }, { a: '2' }, false],
    ['another name', { a: '1' }, { b: '1' }, false],
    ['an empty value is not a missing one', { a: '' }, {}, false],
  ])('equality: %s', (_, a, b, equal) => expect(labelSetsEqual(a, b)).toBe(equal));
});

describe('label names', () => {
  it.each([
    ['severity', true, true],
    ['_x9', true, true],
    ['9x', true, false],
    ['with space', true, false],
    ['colon:ed', true, false],
    ['foo🙂', true, false],
    ['name\n', true, false],
    ['', false, false],
    ['a\ud800', false, false],
  ])('%j is valid in UTF-8 mode: %j, in classic mode: %j', (name, utf8, classic) => {
    expect([isValidLabelName(name, 'utf8'), isValidLabelName(name, 'classic')]).toEqual([utf8, classic]);
  });

  it('rejects names with unpaired surrogates', () => {
    expect(['😀', '\ude00', '😀\ud83d'].map((name) => isValidLabelName(name, 'utf8'))).toEqual([true, false, false]);
  });
});
