import { describe, expect, it } from 'vitest';
import { createProgressBar, createProgressLog } from './progress-bar';

function drawn(isTTY: boolean): string[] {
  const written: string[] = [];
  const bar = createProgressBar({ isTTY, write: (text: unknown) => written.push(String(text)) > 0 });
  bar.show(0, 1_000);
  bar.show(1, 1_000);
  bar.show(500, 1_000);
  bar.clear();
  return written;
}

describe('createProgressBar', () => {
  it('draws on a terminal, and only changes', () => {
    const [none, half] = ['-'.repeat(30), '#'.repeat(15) + '-'.repeat(15)];
    expect(drawn(true)).toEqual([`\r\u001b[K[${none}] 0%`, `\r\u001b[K[${half}] 50%`, '\r\u001b[K']);
  });

  it('prints nothing to files and pipes', () => {
    expect(drawn(false)).toEqual([]);
  });
});

describe('createProgressLog', () => {
  it('prints a line every ten seconds, and so nothing in a short run', () => {
    const written: string[] = [];
    let nowMs = 0;
    const log = createProgressLog({ write: (text: unknown) => written.push(String(text)) > 0 }, { nowMs: () => nowMs });
    for (; nowMs <= 25_000; nowMs += 1_000) log.show(nowMs, 25_000);
    expect(written).toEqual(['40% done\n', '80% done\n']);
  });
});
