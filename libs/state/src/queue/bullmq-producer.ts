import { randomUUID } from 'node:crypto';
import { isRedisUnreachable } from '@tocsin/common/errors/redis-unreachable';
import { createFailureLog, type FailureLog, type Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { Queue, QueueOptions } from 'bullmq';
import type { RedisAccess } from '../redis/redis-connection';
import { getConnectionOptions } from './bullmq-connection';
import { type QueueDefinition, type QueueProducer, readPayload } from './queue';

/** Number of failed messages that are kept for inspection. */
const MAX_FAILURES = 100;
/**
 * Attempts to add a message. Another attempt is only needed if a second producer adds one with the same key at the same
 * time.
 */
const MAX_ADD_ATTEMPTS = 5;
/** Length of BullMQ's event stream, which is not used. */
const MAX_EVENTS = 100;

/** Returns the options for `BullModule.registerQueue`. The queue fails instead of waiting if Redis is unavailable. */
export function getQueueOptions<Payload>(
  definition: QueueDefinition<Payload>,
  { redis, keys }: Omit<RedisAccess, 'clock'>,
): QueueOptions {
  return {
    ...getConnectionOptions(redis.commands, keys),
    streams: { events: { maxLen: MAX_EVENTS } },
    skipWaitingForReady: true,
    defaultJobOptions: {
      attempts: definition.attempts,
      backoff: { type: 'exponential', delay: definition.backoffMs },
      removeOnComplete: true,
      removeOnFail: { count: MAX_FAILURES },
    },
  };
}

/** Adds messages to a queue in Redis. A new message replaces a waiting one with the same key. */
export class BullmqProducer<Payload> implements QueueProducer<Payload> {
  private readonly failure: FailureLog;

  constructor(
    private readonly definition: QueueDefinition<Payload>,
    private readonly queue: Queue<unknown>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    log: Log,
  ) {
    this.failure = createFailureLog(log);
    queue.on('error', (error) => {
      if (!isRedisUnreachable(error)) this.failure.failed('Queue failed', error, { queue: queue.name });
    });
  }

  /** Rejects if Redis fails or other producers keep interfering. */
  async add(payload: Payload): Promise<void> {
    await this.addOrReplace(payload);
    this.failure.recovered('Queue available again', { queue: this.queue.name });
  }

  close(): Promise<void> {
    return this.queue.close();
  }

  /**
   * Adds a message, merged with the waiting message that has the same key.
   *
   * BullMQ's deduplication finds the waiting job. Its `replace` option doesn't fit, because it only replaces delayed
   * jobs and discards their data. The old job is removed last, so a crash in between leaves a duplicate instead of
   * losing a message.
   */
  private async addOrReplace(added: Payload): Promise<void> {
    const { definition, queue, clock } = this;
    const key = definition.key(added);
    const priority = definition.priority?.(added) ?? 0;
    const replacedIds: string[] = [];
    let payload = added;
    let timestamp = clock.nowMs();
    for (let attempt = 0; attempt < MAX_ADD_ATTEMPTS; attempt++) {
      const jobId = randomUUID();
      const jobOptions = { jobId, timestamp, priority, deduplication: { id: key } };
      const { id = jobId } = await queue.add(definition.name, payload, jobOptions);
      if (id === jobId) {
        // Remove the jobs that the new job replaces. BullMQ won't remove a job that a worker has started meanwhile.
        for (const replacedId of replacedIds) await queue.remove(replacedId);
        return;
      }
      const existing = await queue.getJob(id);
      const read = readPayload(definition, existing?.data);
      // Merge only with a job that no worker has started. Otherwise, a message that keeps failing would be merged into
      // later messages and make them fail too.
      if (existing?.attemptsStarted === 0 && read.kind === 'known') {
        payload = definition.merge(read.payload, payload, clock.nowMs());
        timestamp = Math.min(timestamp, existing.timestamp);
        replacedIds.push(id);
      }
      await queue.removeDeduplicationKey(key);
    }
    throw new Error(`cannot add a message to the queue ${definition.name}: other producers keep replacing it`);
  }
}
