import { expect, it } from 'vitest';
import type { StoredMap } from './stored-map.store';

/** The behaviour of every `StoredMap`. `open`: each time with the same data. */
export function storedMapContract(name: string, open: (source: string) => StoredMap<string>): void {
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
