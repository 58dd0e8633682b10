import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { describe, expect, it } from 'vitest';
import { UnreadableRows } from './unreadable-rows';

describe('UnreadableRows', () => {
  it('logs the first rows, then only that there are more, and counts each once', () => {
    const lines: (LogFields | undefined)[] = [];
    const rows = new UnreadableRows({ ...nullLog, error: (_, fields) => void lines.push(fields) });
    for (let round = 0; round < 2; round++) {
      for (let n = 0; n < 100; n++) rows.add('silences', `s${n}`, new Error('it has no version'), { kept: 'a file' });
    }
    expect(rows.count).toBe(100);
    expect(lines).toHaveLength(11);
    expect(lines[0]).toEqual({ table: 'silences', key: 's0', err: 'it has no version', kept: 'a file' });
    expect(lines[10]).toEqual({ metric: 'tocsin_state_unreadable_rows', kept: 'a file' });
  });
});
