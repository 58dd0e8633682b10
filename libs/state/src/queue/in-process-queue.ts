import { AppError } from '@tocsin/common/errors/app-error';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import {
  MESSAGE_FAILED,
  MESSAGE_INVALID,
  QUEUE_CLOSED,
  type QueueConsumer,
  type QueueDefinition,
  type QueueProducer,
  readPayload,
} from './queue';

type Handler<Payload> = (payload: Payload) => Promise<void>;

/**
 * Passes messages to a consumer in the same process. `add` resolves when the consumer has handled the message. If it fails, or there
 * is no consumer yet, `add` retries.
 */
export class InProcessQueue<Payload> implements QueueProducer<Payload> {
  private handler: Handler<Payload> | null = null;
  private readonly running = new Set<Promise<void>>();
  private readonly closing = new AbortController();

  constructor(private readonly options: { definition: QueueDefinition<Payload>; clock: Clock; log: Log }) {}

  /** Sets the consumer. There can be only one. */
  consume(handler: Handler<Payload>): QueueConsumer {
    this.handler = handler;
    return {
      close: async () => {
        if (this.handler === handler) this.handler = null;
        await Promise.allSettled(this.running);
      },
    };
  }

  async add(message: Payload): Promise<void> {
    const { definition, clock, log } = this.options;
    const read = readPayload(definition, message);
    if (read.kind !== 'known')
      throw new AppError(
        MESSAGE_INVALID,
        `queue ${definition.name}: ${read.kind === 'newer' ? 'unknown version' : read.reason}`,
      );
    for (let attempt = 1; ; attempt++) {
      if (this.closing.signal.aborted) throw new AppError(QUEUE_CLOSED, `queue ${definition.name} is closed`);
      try {
        return await this.handle(read.payload);
      } catch (cause) {
        log.warn('Message failed', {
          queue: definition.name,
          id: definition.jobId(message),
          attempt,
          err: cause,
        });
        if (attempt === definition.attempts)
          throw new AppError(MESSAGE_FAILED, `queue ${definition.name}: failed after ${attempt} attempts`, { cause });
      }
      await sleep(clock, definition.backoffMs * 2 ** (attempt - 1), this.closing.signal);
    }
  }

  /** Stops retries and waits for the current messages. */
  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled(this.running);
  }

  private async handle(payload: Payload): Promise<void> {
    if (!this.handler) throw new AppError(QUEUE_CLOSED, 'there is no consumer');
    const work = this.handler(payload);
    this.running.add(work);
    try {
      await work;
    } finally {
      this.running.delete(work);
    }
  }
}
