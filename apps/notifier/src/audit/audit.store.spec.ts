import { describe, expect, it } from 'vitest';
import { encodeEvent } from '../timeline/timeline-store';
import { type AuditStore, readOldestFirst } from './audit.store';

describe('readOldestFirst', () => {
  it('yields each entry once and in order, across several sections', async () => {
    const times = Array.from({ length: 40 }, (_, index) => index + 1);
    const stored = times.map((atMs) => {
      return {
        id: String(atMs),
        keptAtMs: atMs,
        text: encodeEvent({ atMs, kind: 'system', message: 'x'.repeat(1e5) }),
      };
    });
    const store: AuditStore = {
      append: async () => {},
      async *batches(upTo, after) {
        for (const batch of stored.slice(Number(after ?? 0), Number(upTo ?? Infinity)).reverse()) yield [batch];
      },
    };
    const read: number[] = [];
    for await (const { atMs } of readOldestFirst(store)) read.push(atMs);
    expect(read).toEqual(times);
  });
});
