import { describe, expect, it } from 'vitest';
import { MetricMetadata } from './metric-metadata';

const entry = (help: string) => ({ type: 'gauge', help, unit: '' });

describe('MetricMetadata', () => {
  it('keeps each description once, and the latest ten', () => {
    const metadata = new MetricMetadata();
    for (let at = 0; at < 12; at++) for (let time = 0; time < 2; time++) metadata.add('a', entry(`${at}`));
    expect(metadata.entries.get('a')?.map(({ help }) => help)).toEqual('2 3 4 5 6 7 8 9 10 11'.split(' '));
  });

  it('forgets the names that were added first if they take too many bytes', () => {
    const metadata = new MetricMetadata(8_000);
    for (const name of ['a', 'b', 'a', 'c']) metadata.add(name, entry(name.repeat(3_000)));
    expect([...metadata.entries.keys()]).toEqual(['b', 'c']);
  });
});
