import { describe, expect, it } from 'vitest';
import { formatTitledTable } from './text-output';

describe('formatTitledTable', () => {
  const rows = [
    ['Name', 'Note', 'Summary'],
    ['DiskFull', '', 'The disk is almost full.'],
  ];

  it.each([
    ['a pipe', undefined, 'DiskFull  The disk is almost full.'],
    ['a terminal', 24, 'DiskFull  The disk is a…'],
    ['a terminal that is too narrow for the other columns', 6, 'DiskFull  The disk is almost full.'],
  ])('leaves out an empty column, and shortens at most the last one, for %s', (_, width, line) => {
    expect(formatTitledTable(rows, { optional: ['Name', 'Note'], width })).toBe(`NAME      SUMMARY\n${line}\n`);
  });
});
