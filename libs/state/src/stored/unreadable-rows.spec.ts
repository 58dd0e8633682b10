import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { describe, expect, it } from 'vitest';
import { UnreadableRows } from './unreadable-rows';

describe('UnreadableRows', () => {
  it('logs one warning for each table, and counts each row once', () => {
    const lines: (LogFields | undefined)[] = [];
    const rows = new UnreadableRows({ ...nullLog, warn: (_, fields) => void lines.push(fields) });
    for (let round = 0; round < 2; round++) {
      for (let n = 0; n < 100; n++) rows.add('silences', `s${n}`, new Error('it has no version'), { kept: 'a file' });
    }
    rows.add('alerts', 'a', new Error('it has no labels'));
    expect(rows.count).toBe(101);
    expect(lines).toEqual([
      { table: 'silences', firstKey: 's0', err: new Error('it has no version'), kept: 'a file' },
      { table: 'alerts', firstKey: 'a', err: new Error('it has no labels') },
    ]);
  });
});
