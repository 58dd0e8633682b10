import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Log, nullLog } from '../log/log';
import { FakeClock } from '../testing/fake-clock';
import type { SampleMethods } from './testing/sample-service.worker';
import { ServiceThread } from './service-thread';

let thread: ServiceThread<SampleMethods>;
let clock: FakeClock;
let lines: unknown[];
let crashes: number;
let restarts: number;

const answer = async (question: string): Promise<unknown> => {
  if (question === 'why?') throw new Error('nobody knows');
  return question === 'how?' ? () => 1 : 'yes';
};

const open = (data: object = {}) => {
  const line = (message: string, fields: object = {}) => void lines.push([message, fields]);
  const log: Log = { ...nullLog, info: line, warn: line, error: line };
  const onCrash = () => crashes++;
  const onRestart = () => restarts++;
  const calls = { answer };
  thread = new ServiceThread({ name: 'sample-service', data: () => data, calls, log, clock, onCrash, onRestart });
  return thread.start();
};

beforeEach(() => {
  clock = new FakeClock();
  lines = [];
  crashes = 0;
  restarts = 0;
});
afterEach(() => thread.stop());

const done = (value: unknown) => ({ kind: 'done', value });

describe('ServiceThread', () => {
  it('serves calls while others wait, and cancels these', async () => {
    await open();
    const canceling = new AbortController();
    const waiting = thread.call('wait', undefined, canceling.signal);
    expect(await thread.call('double', 21)).toEqual(done(42));
    canceling.abort();
    expect(await waiting).toEqual(done(undefined));
    expect(await thread.call('canceled', undefined)).toEqual(done(1));
  });

  it('cancels a call whose signal was aborted before', async () => {
    await open();
    expect(await thread.call('wait', undefined, AbortSignal.abort())).toEqual(done(undefined));
  });

  it('rejects if the method throws an error', async () => {
    await open();
    await expect(thread.call('fail', undefined)).rejects.toThrow('no luck');
  });

  it('hands large buffers over, and copies small ones, whose memory others use', async () => {
    await open();
    const large = new Uint8Array(10_000).fill(1, 0, 1);
    const small = Buffer.from('abc');
    const reversed = await thread.call('reverse', { body: large });
    expect(reversed.kind === 'done' && reversed.value.body.at(-1)).toBe(1);
    expect(large.length).toBe(0);
    await thread.call('reverse', { body: small });
    expect(small.toString()).toBe('abc');
  });

  it('rejects only the call whose input or result cannot be copied', async () => {
    await open();
    const input = thread.call('double', (() => 1) as never);
    const result = thread.call('newFunction', undefined);
    const others = [thread.call('double', 1), thread.call('double', 2)];
    await expect(input).rejects.toThrow('could not be cloned');
    await expect(result).rejects.toThrow('could not be cloned');
    expect(await Promise.all(others)).toEqual([done(2), done(4)]);
  });

  it('hands over the calls of one turn of the event loop together', async () => {
    await open();
    await thread.call('double', 0);
    const posted = vi.spyOn(Worker.prototype, 'postMessage');
    const results = await Promise.all([1, 2, 3].map((value) => thread.call('double', value)));
    expect(results).toEqual([done(2), done(4), done(6)]);
    expect(posted.mock.calls.map(([messages]) => (messages as unknown[]).length)).toEqual([3]);
    posted.mockRestore();
  });

  it('serves calls from the thread', async () => {
    await open();
    expect(await thread.call('ask', 'ready?')).toEqual(done('ready? yes'));
    await expect(thread.call('ask', 'why?')).rejects.toThrow('nobody knows');
    await expect(thread.call('ask', 'how?')).rejects.toThrow('could not be cloned');
  });

  it('logs the lines of the thread', async () => {
    await open();
    await thread.call('log', 'hello');
    expect(lines).toEqual([['Sample line', { part: 'sample', text: 'hello', err: 'why' }]]);
  });

  it('rejects if the thread cannot start', async () => {
    await expect(open({ isBroken: true })).rejects.toThrow('the directory is locked');
  });

  it('starts the thread again after a crash, and is unavailable until then', async () => {
    await open();
    const waiting = thread.call('wait', undefined);
    const unavailable = { kind: 'unavailable', reason: 'the sample-service thread is starting again' };
    expect(await thread.call('crash', undefined)).toEqual(unavailable);
    expect(await waiting).toEqual(unavailable);
    expect(await thread.call('double', 1)).toEqual(unavailable);
    expect(crashes).toBe(1);
    const fields = { thread: 'sample-service', err: new Error('crashed'), waitMs: 1000 };
    expect(lines).toEqual([['Thread ended unexpectedly, starting it again', fields]]);
    await clock.advance(1000);
    expect(restarts).toBe(0);
    await expect.poll(() => thread.call('double', 1)).toEqual(done(2));
    expect(restarts).toBe(1);
  });

  it('is not started again after it was stopped', async () => {
    await open();
    await thread.stop('canceled');
    expect(await thread.call('double', 1)).toEqual({ kind: 'unavailable', reason: 'the server shuts down' });
    expect([crashes, lines]).toEqual([0, []]);
  });
});
