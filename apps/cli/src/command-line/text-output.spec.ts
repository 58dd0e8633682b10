import { describe, expect, it } from 'vitest';
import { formatTitledTable } from './text-output';

describe('formatTitledTable', () => {
  const rows = [
    ['Name', 'Note', 'Summary'],
    ['DiskFull', '', 'The disk is almost full.'],
  ];

  it.each([
    ['a pipe', undefined, 'NAME      SUMMARY\nDiskFull  The disk is almost full.'],
    ['a terminal', 24, 'NAME      SUMMARY\nDiskFull  The disk is a…'],
    ['a terminal that is too narrow for the other columns', 6, 'NAME\nDiskFull'],
  ])('leaves out an empty column, and shortens at most the last one, for %s', (_, width, lines) => {
    expect(formatTitledTable(rows, { optional: ['Name', 'Note'], width })).toBe(`${lines}\n`);
  });
});
