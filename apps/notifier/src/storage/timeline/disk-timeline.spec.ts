import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { DiskTimeline } from './disk-timeline.store';
import { ENTRY_LENGTH, PAGE_ENTRIES } from './timeline-store';
import { CONTRACT_LIMITS, describeTimelineStore } from './timeline-store.contract';

const open = (store: MemoryStore, clock = new FakeClock()) =>
  new DiskTimeline({ store, clock, limits: CONTRACT_LIMITS });

describeTimelineStore('embedded', async () => {
  const store = new MemoryStore();
  const clock = new FakeClock();
  const timeline = open(store, clock);
  return { a: timeline, b: timeline, clock, reopen: async () => open(store, clock) };
});

describe('DiskTimeline', () => {
  it('reads large batches a few at a time', async () => {
    const limits = { ...CONTRACT_LIMITS, maxEntries: 1_000_000 };
    const timeline = new DiskTimeline({ store: new MemoryStore(), clock: new FakeClock(), limits });
    const message = 'x'.repeat(0.3 * PAGE_ENTRIES * ENTRY_LENGTH);
    for (let batch = 0; batch < 7; batch++) await timeline.append([{ atMs: 0, kind: 'system', message }]);
    const lengths = [];
    for await (const page of timeline.batches(null)) lengths.push(page.length);
    expect(lengths).toEqual([3, 3, 1]);
  });

  it('returns events even if the commit fails', async () => {
    const store = new MemoryStore();
    store.committed = () => Promise.reject(new Error('the disk is full'));
    const timeline = open(store);
    await timeline.append([{ atMs: 0, kind: 'system', message: 'x' }]);
    const pages = [];
    for await (const page of timeline.batches(null)) pages.push(...page.map(({ text }) => text));
    expect(pages).toEqual([expect.stringContaining('"x"')]);
  });
});
