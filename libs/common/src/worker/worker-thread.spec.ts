import { threadId } from 'node:worker_threads';
import { afterEach, describe, expect, it } from 'vitest';
import type { SampleTasks } from './testing/sample.worker';
import { type WorkerLimits, WorkerThread } from './worker-thread';

let thread: WorkerThread<SampleTasks>;
const open = (limits: Partial<WorkerLimits> = {}) =>
  (thread = new WorkerThread<SampleTasks>('sample', { deadlineMs: 60_000, ...limits }));

afterEach(() => thread.close());

const done = (value: unknown) => ({ kind: 'done', value });

describe('WorkerThread', () => {
  it('runs tasks one after another in the same thread', async () => {
    open();
    const threads = await Promise.all([thread.run('thread', undefined), thread.run('thread', undefined)]);
    expect(threads[0]).toEqual(threads[1]);
    expect(threads[0]).not.toEqual(done(threadId));
    expect(await thread.run('double', 21)).toEqual(done(42));
  });

  it('stops a task at its deadline, while this thread and the next task continue', async () => {
    open({ deadlineMs: 100 });
    const looping = thread.run('loop', undefined);
    const next = thread.run('double', 1);
    expect(await looping).toEqual({ kind: 'stopped', reason: 'takes longer than 0.1 s' });
    expect(await next).toEqual(done(2));
  });

  it('stops a task that needs too much memory', async () => {
    open({ maxMemoryMib: 32 });
    expect(await thread.run('fill', undefined)).toEqual({
      kind: 'stopped',
      reason: 'needs more than 32 MiB of memory',
    });
    expect(await thread.run('double', 1)).toEqual(done(2));
  });

  it.each(['fail', 'crash'] as const)('rejects if a task does: %s', async (task) => {
    open();
    await expect(thread.run(task, undefined)).rejects.toThrow(task === 'fail' ? 'no luck' : 'crashed');
    expect(await thread.run('double', 1)).toEqual(done(2));
  });

  it('rejects input that cannot be copied', async () => {
    open();
    await expect(thread.run('ask', (() => 1) as never)).rejects.toThrow('could not be cloned');
    expect(await thread.run('double', 1)).toEqual(done(2));
  });

  it('serves calls of a task, whose time does not count', async () => {
    open({ deadlineMs: 2_000 });
    const answer = async (question: string) => {
      await new Promise((resolve) => setTimeout(resolve, 2_500));
      return `${question.length}`;
    };
    expect(await thread.run('ask', 'how long', { answer })).toEqual(done('how long 8'));
  });

  it.each([
    ['fails', () => Promise.reject(new Error('no answer')), 'no answer'],
    ['has a result that cannot be copied', async () => () => 1, 'could not be cloned'],
  ])('rejects if a call of the task %s', async (_, answer, reason) => {
    open();
    await expect(thread.run('ask', 'why', { answer })).rejects.toThrow(reason);
    expect(await thread.run('double', 1)).toEqual(done(2));
  });

  it('rejects tasks if too many are waiting', async () => {
    open({ maxWaiting: 1 });
    const results = [thread.run('double', 1), thread.run('double', 2), thread.run('double', 3)];
    expect(await Promise.all(results)).toEqual([done(2), done(4), { kind: 'busy' }]);
  });

  it('ends all tasks on close', async () => {
    open();
    const results = [thread.run('loop', undefined), thread.run('double', 1)];
    // Let the first task start.
    await Promise.resolve();
    await thread.close();
    expect(await Promise.all(results)).toEqual([
      { kind: 'stopped', reason: 'the server shuts down' },
      { kind: 'busy' },
    ]);
    expect(await thread.run('double', 1)).toEqual({ kind: 'busy' });
  });
});
