import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DiskPushedGroupStore } from './disk-pushed-group.store';
import { PushInstance } from './testing/push-instance';

const maxBytes = 200_000;
const RUNS = 100;

/** Pushes each run of a job to its own group, all at the same time, and returns the responses. */
function pushRuns(push: PushInstance, body = 'a 1\n'): Promise<string[]> {
  return Promise.all(Array.from({ length: RUNS }, (_, run) => push.ask(`PUT /metrics/job/ci/run/${run}`, body)));
}

describe('the memory for pushed groups', () => {
  it('rejects new groups of the job that fills it, names that job, and leaves room for others', async () => {
    const push = new PushInstance({ maxBytes });
    await push.ask('PUT /metrics/job/backup', 'a 1\n');
    const responses = await pushRuns(push);
    const { size } = push.service;
    expect(responses.at(-1)).toMatch(`the job "ci" has the most groups (${size - 1} of ${size})`);
    expect(responses.at(-1)).toMatch(/^429 /);
    expect(push.samples('a')).toHaveLength(size);
    expect(await push.ask('PUT /metrics/job/restore', 'a 1\n')).toBe('200');
    expect(await push.ask('PUT /metrics/job/ci/run/0', 'a 2\nb 1\n')).toBe('200');
  });

  it('has room again after groups are deleted, or could not be stored', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    const push = new PushInstance({ maxBytes, store });
    const responses = await pushRuns(push);
    await push.service.removeAll();
    vi.spyOn(store, 'write').mockRejectedValueOnce(new Error('unavailable'));
    expect(await push.ask('PUT /metrics/job/backup', 'a 1\n')).toMatch(/^503 /);
    expect(await pushRuns(push)).toEqual(responses);
  });

  it('counts the groups that only record a rejected push', async () => {
    const push = new PushInstance({ maxBytes });
    await pushRuns(push, 'a 1\na 1\n');
    expect(push.service.size).toBeLessThan(RUNS);
  });

  it.each([
    ['help', `# HELP a ${'x'.repeat(maxBytes)}\na 2\n`],
    ['labels', Array.from({ length: 20 }, (_, at) => `a{b="${at}${'x'.repeat(10_000)}"} 2\n`).join('')],
  ])('keeps the old values of a group that would outgrow it with %s', async (_, body) => {
    const push = new PushInstance({ maxBytes });
    await push.ask('PUT /metrics/job/backup', 'a 1\n');
    expect(await push.ask('PUT /metrics/job/backup', body)).toMatch(/^429 .*push fewer series/);
    expect(await push.page()).toEqual(['a{instance="",job="backup"} 1']);
  });

  it('counts the buckets of histograms', async () => {
    const push = new PushInstance({ maxBytes });
    const buckets = Array.from({ length: 200 }, (_, at) => `h_bucket{le="${at}"} 1\n`);
    await pushRuns(push, `# TYPE h histogram\n${buckets.join('')}`);
    expect(push.service.size).toBe(4);
  });

  it('stops parsing a push that has more series than could fit', async () => {
    const response = await new PushInstance({ maxBytes }).ask('PUT /metrics/job/a', `${'a 1\n'.repeat(300)}invalid`);
    expect(response).toMatch(/^413 a push can have at most 250 series/);
  });

  it('loads and updates stored groups that exceed it', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    await pushRuns(new PushInstance({ store }));
    const push = new PushInstance({ store, maxBytes });
    await push.service.start();
    onTestFinished(() => push.service.stop());
    expect(await pushRuns(push, 'a 2\n')).toEqual(Array(RUNS).fill('200'));
    expect(await push.ask('PUT /metrics/job/ci/run/new', 'a 1\n')).toMatch(/^429 /);
  });
});
