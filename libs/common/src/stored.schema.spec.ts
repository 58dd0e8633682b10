import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { checkStored, count, fields, labels, parseStored, time } from './stored.schema';

describe('parseStored', () => {
  const row = z.object({ atMs: time, items: z.array(z.object({ count })) });

  it('keeps the fields of a newer version at every depth', () => {
    const json = '{"added":1,"atMs":5,"items":[{"count":0,"added":[2]}]}';
    expect(JSON.stringify(parseStored(json, row))).toBe(json);
  });

  it.each([
    ['null', 'expected an object, got null'],
    ['{"items":7}', /^atMs: expected a number, got nothing$/],
    ['{"atMs":9e15,"items":[]}', 'atMs: '],
    ['{"atMs":5,"items":[{"count":1},{"count":-1}]}', 'items[1].count: '],
  ])('names the first invalid field of %s', (json, message) => {
    expect(() => parseStored(json, row)).toThrow(message);
  });

  it.each(['constructor', '__proto__', 'toString', 'then'])('keeps an entry named %s', (name) => {
    expect(Object.entries(parseStored(`{"${name}":"a"}`, labels))).toEqual([[name, 'a']]);
    expect(Object.keys(parseStored(`{"${name}":{}}`, z.record(z.string(), labels)))).toEqual([name]);
  });
});

describe('checkStored', () => {
  it.each([null, { count: 'a' }, { count: -1 }, { count: 1, time: 9e15 }])('reads no item after %j', (invalid) => {
    const items = Object.defineProperty([invalid], 1, { get: () => expect.unreachable() });
    const schema = z.object({ items: z.array(z.object({ count, time: time.optional() })) });
    expect(() => checkStored({ items }, schema)).toThrow(/^items\[0\]/);
  });
});

describe('fields', () => {
  it('does not compile with a schema that would reject a value of the type', () => {
    // @ts-expect-error The field is optional.
    expect(fields<{ note?: string }>({ note: z.string() }).validate({})).toBe(false);
    // @ts-expect-error A member of the union is missing.
    expect(fields<{ kind: 'a' | 'b' }>({ kind: z.enum(['a']) }).validate({ kind: 'b' })).toBe(false);
  });
});
