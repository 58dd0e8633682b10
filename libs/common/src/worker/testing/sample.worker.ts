import { threadId } from 'node:worker_threads';
import type { CallMain } from '../channel';
import { serveTasks } from '../serve.worker';

const tasks = {
  double: (value: number) => value * 2,
  thread: () => threadId,
  loop: () => {
    for (;;);
  },
  fail: () => {
    throw new Error('no luck');
  },
  crash: () => new Promise<void>(() => queueMicrotask(() => void Promise.reject(new Error('crashed')))),
  fill: () => {
    const filled: number[][] = [];
    for (;;) filled.push(Array.from({ length: 100_000 }, (_, at) => at + 0.5));
  },
  ask: async (question: string, call: CallMain) => `${question} ${String(await call('answer', question))}`,
};

/** The tasks of the worker `sample`, which only tests have. */
export type SampleTasks = typeof tasks;

serveTasks(tasks);
