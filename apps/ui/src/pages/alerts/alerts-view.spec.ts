import { describe, expect, it } from 'vitest';
import { parseView } from './alerts-view';

describe('parseView', () => {
  it('ignores unknown values of sort', () => {
    expect(parseView([['sort', 'toString']]).sorting).toBe('urgent');
  });

  it.each([
    ['', { kind: 'notification group' }],
    ['none', { kind: 'none' }],
    ['cluster,job', { kind: 'labels', names: ['cluster', 'job'] }],
  ])('parses the grouping "%s"', (text, grouping) => {
    expect(parseView([['group', text]]).grouping).toEqual(grouping);
  });
});
