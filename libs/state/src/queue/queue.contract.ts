import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import * as z from 'zod';
import type { QueueConsumer } from '../testing/bullmq-queue';
import type { QueueDefinition, QueueProducer } from './queue';

export const greetings: QueueDefinition<Greeting> = {
  name: 'greetings',
  payload: z.looseObject({ v: z.literal(1), to: z.string() }),
  key: ({ to }) => `greet-${to}`,
  merge: (waiting, added) => ({ ...waiting, ...added }),
  attempts: 3,
  backoffMs: 10,
};
export type Greeting = { v: 1; to: string; [more: string]: unknown };

/** An adapter under test. */
export interface QueueHarness {
  producer: QueueProducer<Greeting>;
  consume(handle: (greeting: Greeting) => Promise<void>): QueueConsumer;
}

/** Tests for all queues. */
export function queueContract(name: string, open: () => QueueHarness): void {
  describe(`${name} handles messages`, () => {
    let queue: QueueHarness;
    let consumers: QueueConsumer[] = [];
    const greeting = (to: string): Greeting => ({ v: 1, to });

    beforeEach(() => {
      queue = open();
      consumers = [];
    });
    afterEach(async () => {
      await queue.producer.close();
      for (const consumer of consumers) await consumer.close();
    });

    const consume = (handle: (greeting: Greeting) => Promise<void>): QueueConsumer => {
      const consumer = queue.consume(handle);
      consumers.push(consumer);
      return consumer;
    };

    it('passes each message to the consumer, including unknown fields', async () => {
      const got: Greeting[] = [];
      consume(async (message) => void got.push(message));
      await queue.producer.add({ ...greeting('a'), more: [1] });
      await queue.producer.add(greeting('b'));
      await expect.poll(() => got).toEqual([{ v: 1, to: 'a', more: [1] }, greeting('b')]);
    });

    it('retries a failed message', async () => {
      let attempts = 0;
      consume(async () => {
        if (++attempts < 3) throw new Error('not yet');
      });
      await queue.producer.add(greeting('a'));
      await expect.poll(() => attempts).toBe(3);
    });

    it('stops after the defined number of attempts', async () => {
      let attempts = 0;
      consume(async () => {
        attempts++;
        throw new Error('never');
      });
      await queue.producer.add(greeting('a')).catch(() => undefined);
      await expect.poll(() => attempts).toBe(3);
      await new Promise((done) => setTimeout(done, 100));
      expect(attempts).toBe(3);
    });

    it('drops invalid messages', async () => {
      const got: Greeting[] = [];
      consume(async (message) => void got.push(message));
      await queue.producer.add({ v: 1 } as unknown as Greeting).catch(() => undefined);
      await queue.producer.add(greeting('b'));
      await expect.poll(() => got).toEqual([greeting('b')]);
    });

    it('keeps messages until there is a consumer', async () => {
      const got: Greeting[] = [];
      const adding = queue.producer.add(greeting('a'));
      consume(async (message) => void got.push(message));
      await adding;
      await expect.poll(() => got).toEqual([greeting('a')]);
    });

    it('closes a consumer after its current message', async () => {
      const got: string[] = [];
      const held: (() => void)[] = [];
      const consumer = consume(async ({ to }) => {
        await new Promise<void>((done) => held.push(done));
        got.push(to);
      });
      const adding = queue.producer.add(greeting('a'));
      await expect.poll(() => held.length).toBe(1);
      const closing = consumer.close();
      held[0]?.();
      await Promise.all([closing, adding]);
      expect(got).toEqual(['a']);
      void queue.producer.add(greeting('b')).catch(() => undefined);
      await new Promise((done) => setTimeout(done, 50));
      expect(got).toEqual(['a']);
    });
  });
}
