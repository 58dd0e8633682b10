import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { GROUP_INTERVAL_MS, GROUP_WAIT_MS, Pipeline } from './support/pipeline';

/** Points before and after each await of a flush and its delivery, where something else can happen. */
const POINTS_OF_FIRST_FLUSH = numbered(14);
const POINTS_OF_LAST_FLUSH = numbered(22);

function numbered(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

class Killed extends Error {}

let pipeline: Pipeline;
beforeEach(async () => {
  pipeline = await Pipeline.open();
});
afterEach(() => pipeline.close());

/** Runs `step` once, at this point. The returned function says whether it has run. */
function stepInAt(point: number, step: () => Promise<void>): () => boolean {
  let happened = false;
  pipeline.resetPoints();
  pipeline.pause = async (at) => {
    if (at !== point || happened) return;
    happened = true;
    await step();
  };
  return () => happened;
}

/** The status of each alert in the last notification about it. */
function lastStatuses(received: readonly string[]): Record<string, string> {
  const last: Record<string, string> = {};
  for (const message of received) {
    for (const part of message.split('; ')) {
      const [status = '', names = ''] = part.split(' ');
      for (const name of names.split(',')) last[name] = status;
    }
  }
  return last;
}

async function notifyFiring(...names: string[]): Promise<void> {
  await pipeline.fire(...names);
  await pipeline.workFor(GROUP_WAIT_MS);
  expect(pipeline.received).toEqual([`firing ${names.join(',')}`]);
}

describe('flush and delivery', () => {
  it('send a firing and a resolved notification and leave an empty queue', async () => {
    await notifyFiring('a');
    await pipeline.resolve('a');
    await pipeline.workFor(GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a', 'resolved a']);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('have the awaits that the tests below interrupt', async () => {
    let points = 0;
    const counting = () => {
      points = 0;
      pipeline.pause = async () => {
        points++;
      };
    };
    await pipeline.fire('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_WAIT_MS);
    counting();
    await pipeline.work();
    expect(points).toBe(POINTS_OF_FIRST_FLUSH.length);
    await pipeline.resolve('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_INTERVAL_MS);
    counting();
    await pipeline.work();
    expect(points).toBe(POINTS_OF_LAST_FLUSH.length);
  });
});

describe.each(POINTS_OF_FIRST_FLUSH)('at await %i of a first flush and delivery', (point) => {
  async function firstFlush(step: () => Promise<void>): Promise<void> {
    await pipeline.fire('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_WAIT_MS);
    const happened = stepInAt(point, step);
    await pipeline.work().catch((error: unknown) => {
      if (!(error instanceof Killed)) throw error;
    });
    expect(happened()).toBe(true);
    pipeline.pause = async () => {};
  }

  it('a new alert is notified once, with this flush or the next', async () => {
    await firstFlush(() => pipeline.fire('b'));
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(lastStatuses(pipeline.received)).toEqual({ a: 'firing', b: 'firing' });
    expect(pipeline.received.length).toBeLessThanOrEqual(2);
    await pipeline.resolve('a', 'b');
    await pipeline.workFor(GROUP_INTERVAL_MS);
    expect(pipeline.received.at(-1)).toBe('resolved a,b');
  });

  it('an alert that resolves is notified as resolved only if it was notified as firing', async () => {
    await firstFlush(() => pipeline.resolve('a'));
    await pipeline.workFor(3 * GROUP_INTERVAL_MS);
    expect([[], ['firing a', 'resolved a']]).toContainEqual(pipeline.received);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('a crash loses no notification, and repeats at most the one in flight', async () => {
    await firstFlush(async () => {
      pipeline.cancelRetries();
      throw new Killed();
    });
    await pipeline.restart();
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(lastStatuses(pipeline.received)).toEqual({ a: 'firing' });
    expect(pipeline.received.length).toBeLessThanOrEqual(2);
    await pipeline.resolve('a');
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(pipeline.received.at(-1)).toBe('resolved a');
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('a worker whose lease expires is replaced, and the receiver learns the end after what it still sends', async () => {
    await firstFlush(async () => {
      pipeline.pause = async () => {};
      pipeline.clock.set(pipeline.clock.nowMs() + LEASE_MS + 1);
      await pipeline.work();
      await pipeline.resolve('a');
      await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    });
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(pipeline.received.filter((message) => message === 'firing a').length).toBeLessThanOrEqual(2);
    expect(pipeline.received.filter((message) => message === 'resolved a').length).toBeLessThanOrEqual(2);
    expect([undefined, 'resolved a']).toContain(pipeline.received.at(-1));
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });
});

describe.each(POINTS_OF_LAST_FLUSH)('at await %i of a flush with resolved alerts', (point) => {
  it('an alert that fires again is notified as firing', async () => {
    await notifyFiring('a');
    await pipeline.resolve('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_INTERVAL_MS);
    const happened = stepInAt(point, async () => {
      pipeline.clock.set(pipeline.clock.nowMs() + 1);
      await pipeline.fire('a');
    });
    await pipeline.work();
    expect(happened()).toBe(true);
    pipeline.pause = async () => {};
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(lastStatuses(pipeline.received)).toEqual({ a: 'firing' });
  });

  it('a crash does not lose the resolved notification', async () => {
    await notifyFiring('a');
    await pipeline.resolve('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_INTERVAL_MS);
    const happened = stepInAt(point, async () => {
      pipeline.cancelRetries();
      throw new Killed();
    });
    await pipeline.work().catch((error: unknown) => {
      if (!(error instanceof Killed)) throw error;
    });
    expect(happened()).toBe(true);
    pipeline.pause = async () => {};
    await pipeline.restart();
    await pipeline.workFor(3 * GROUP_INTERVAL_MS);
    expect(lastStatuses(pipeline.received)).toEqual({ a: 'resolved' });
    expect(pipeline.received.length).toBeLessThanOrEqual(3);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });
});

describe('a receiver that is slow or down', () => {
  it('is notified of an alert that resolves during its firing notification', async () => {
    await pipeline.fire('a');
    pipeline.respond = async () => {
      pipeline.respond = async () => ({ kind: 'delivered' });
      await pipeline.resolve('a');
      pipeline.clock.set(pipeline.clock.nowMs() + GROUP_INTERVAL_MS);
      await pipeline.flush();
      return { kind: 'delivered' };
    };
    await pipeline.workFor(4 * GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a', 'resolved a']);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('is notified once if it needs longer than group_interval', async () => {
    await pipeline.fire('a');
    pipeline.respond = async () => {
      pipeline.respond = async () => ({ kind: 'delivered' });
      pipeline.clock.set(pipeline.clock.nowMs() + GROUP_INTERVAL_MS);
      await pipeline.flush();
      return { kind: 'delivered' };
    };
    await pipeline.workFor(4 * GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a']);
  });

  const down = async () =>
    ({ kind: 'retryable', reason: 'serverError', message: 'unexpected status code 503' }) as const;
  const up = async () => ({ kind: 'delivered' }) as const;

  it('is not notified of an alert that fired and resolved while it was down', async () => {
    pipeline.respond = down;
    await pipeline.fire('a');
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    await pipeline.resolve('a');
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    pipeline.respond = up;
    await pipeline.workFor(4 * GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual([]);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('is notified after it is up again that an alert has resolved', async () => {
    await notifyFiring('a');
    pipeline.respond = down;
    await pipeline.resolve('a');
    await pipeline.workFor(4 * GROUP_INTERVAL_MS);
    pipeline.respond = up;
    await pipeline.workFor(4 * GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a', 'resolved a']);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });

  it('is notified of the current alerts at the next flush after it rejected a notification', async () => {
    pipeline.respond = async () => ({ kind: 'rejected', reason: 'clientError', message: 'unexpected status code 400' });
    await pipeline.fire('a');
    await pipeline.workFor(GROUP_WAIT_MS);
    await pipeline.fire('b');
    pipeline.respond = up;
    await pipeline.workFor(GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a,b']);
  });

  it('is sent a rejected resolved notification again at the next flush, even if another integration accepted it', async () => {
    await pipeline.close();
    pipeline = await Pipeline.open(2);
    await pipeline.fire('a');
    await pipeline.workFor(GROUP_WAIT_MS);
    const busy = { kind: 'rejected', reason: 'rateLimited', message: 'unexpected status code 429' } as const;
    pipeline.respond = async (_, index) => (index === 0 ? busy : up());
    await pipeline.resolve('a');
    await pipeline.workFor(GROUP_INTERVAL_MS);
    pipeline.respond = up;
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect([...pipeline.received].sort()).toEqual(['1: firing a', '1: resolved a', 'firing a', 'resolved a']);
    expect(await pipeline.countScheduledGroups()).toBe(0);
  });
});
