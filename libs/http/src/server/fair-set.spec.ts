import { describe, expect, it } from 'vitest';
import { FairSet, toClientKey } from './fair-set';

describe('FairSet', () => {
  it('displaces the oldest item of the client that has the most', () => {
    const set = new FairSet<string>(3);
    const displaced = ['a1', 'b1', 'b2', 'b3', 'c1'].map((item) => set.add(item, item.charAt(0)));
    expect(displaced).toEqual([null, null, null, 'b1', 'b2']);
    expect([set.takeTurn(), set.takeTurn(), set.takeTurn(), set.takeTurn()]).toEqual([['a1'], ['b3'], ['c1'], ['a1']]);
  });
});

describe('toClientKey', () => {
  it.each([
    ['10.0.0.1', '10.0.0.1'],
    ['::ffff:10.0.0.1', '::ffff:10.0.0.1'],
    ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2'],
    ['2001:db8::3:4:5:6', '2001:db8:0:0'],
    ['2001::1:2:3:4:5:6', '2001:0:1:2'],
  ])('counts %s as %s', (address, key) => expect(toClientKey(address)).toBe(key));
});
