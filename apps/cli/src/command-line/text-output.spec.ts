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

  it('aligns and shortens by columns, not by characters', () => {
    const wide = [
      ['Host', 'Summary'],
      ['数据库', '磁盘空间已经不足'],
      ['e\u0301🔥', 'Full'],
    ];
    expect(formatTitledTable(wide, { width: 20 })).toBe('HOST    SUMMARY\n数据库  磁盘空间已…\ne\u0301🔥     Full\n');
  });

  it('does not widen the other rows for one huge cell', () => {
    const huge = 'x'.repeat(500);
    const table = formatTitledTable(
      [
        ['Name', 'State'],
        [huge, 'firing'],
        ['a', 'muted'],
      ],
      { width: 80 },
    );
    expect(table).toBe(`NAME  STATE\n${huge}  firing\na     muted\n`);
  });
});
