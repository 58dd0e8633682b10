import { describe, expect, it } from 'vitest';
import { readAhead } from './read-ahead';
import { pause } from './slices';

/** Yields 1 and 2 and then fails. It notes each step in `log`. */
async function* readRows(log: string[]): AsyncGenerator<number> {
  try {
    for (const row of [1, 2]) {
      log.push(`read ${row}`);
      yield await Promise.resolve(row);
    }
    throw new Error('the disk failed');
  } finally {
    log.push('closed');
  }
}

describe('readAhead', () => {
  it('reads one item ahead, and throws an error only after the items before it', async () => {
    const log: string[] = [];
    const consume = async (): Promise<void> => {
      for await (const row of readAhead(readRows(log))) {
        await pause();
        log.push(`used ${row}`);
      }
    };
    await expect(consume()).rejects.toThrow('the disk failed');
    expect(log).toEqual(['read 1', 'read 2', 'used 1', 'closed', 'used 2']);
  });

  it.each([1, 2])('closes the source without an error if the consumer stops at item %i', async (last) => {
    const log: string[] = [];
    for await (const row of readAhead(readRows(log))) if (row === last) break;
    expect(log).toEqual(['read 1', 'read 2', 'closed']);
  });
});
