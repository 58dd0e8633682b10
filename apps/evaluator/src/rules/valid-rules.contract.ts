import { expect, it } from 'vitest';
import type { ValidRulesStore } from './valid-rules.service';

/** The behaviour of every `ValidRulesStore`. `open`: each time with the same data. */
export function validRulesContract(name: string, open: (source: string) => ValidRulesStore): void {
  it(`${name} keeps the texts of each source over a restart`, async () => {
    const files = open('files');
    expect(await files.all()).toEqual(new Map());
    await files.change(new Map([['a', 'A'], ['b', 'ü\n'], ['c', '']]), []); // prettier-ignore
    await open('resources').change(new Map([['a', 'other']]), []);
    await files.change(new Map([['b', 'B']]), ['a', 'never there']);
    await files.change(new Map(), []);
    const reopened = open('files');
    expect(await reopened.all()).toEqual(new Map([['b', 'B'], ['c', '']])); // prettier-ignore
    expect(Object.fromEntries(await reopened.all())).toEqual({ b: 'B', c: '' });
    expect((await open('resources').all()).get('a')).toBe('other');
  });
}
