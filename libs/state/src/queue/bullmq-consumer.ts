import { setTimeout as wait } from 'node:timers/promises';
import { BullModule, OnWorkerEvent, WorkerHost } from '@nestjs/bullmq';
import type { DynamicModule } from '@nestjs/common';
import { isRedisCommandDenied, isRedisUnreachable } from '@tocsin/common/errors/redis-unreachable';
import { createFailureLog, type FailureLog, type Log } from '@tocsin/common/log/log';
import { machineClock, resultWithin } from '@tocsin/common/time/clock';
import {
  type BackendFactory,
  createRedisBackend,
  DelayedError,
  type Job,
  type Processor,
  type RedisQueueBackend,
  UnrecoverableError,
  Worker,
  type WorkerOptions,
} from 'bullmq';
import type { RedisClient } from '../redis/lua-command.loader';
import type { RedisAccess, RedisConnection } from '../redis/redis-connection';
import { getConnectionOptions } from './bullmq-connection';
import { type QueueDefinition, readPayload } from './queue';

/** How long a message stays locked after a crash of its consumer, ms. */
const LOCK_MS = 3_000;
const STALLED_CHECK_MS = 1_000;

/** Longest blocking call of BullMQ, ms. */
const MAX_BLOCKING_MS = 10_000;

/** On close, how long to wait for a response from Redis, ms. */
const PING_LIMIT_MS = 1_000;

/** Delay of a message with an unknown version, ms. */
const NEWER_DELAY_MS = 2_000;

/**
 * How long to delay errors before BullMQ sees them, because it retries some failed commands immediately and forever.
 */
const FAILURE_DELAY_MS = 1_000;

/** Returns the imports of a module with a `@Processor`. Its worker starts when you call `BullRegistrar.register`. */
export function getConsumerImports({ redis, keys }: Omit<RedisAccess, 'clock'>): DynamicModule[] {
  BullModule.workerClass = PatientWorker;
  return [
    BullModule.forRootAsync({
      useFactory: () => getConnectionOptions(redis.blocking(MAX_BLOCKING_MS), keys),
      extraOptions: { manualRegistration: true },
    }),
    // This provides `BullRegistrar`. It names no queue, because a consumer adds no jobs.
    BullModule.registerQueue(),
  ];
}

/** Returns the options for `@Processor`. */
export function getWorkerOptions<Payload>(definition: QueueDefinition<Payload>): Omit<WorkerOptions, 'connection'> {
  return {
    // NestJS doesn't pass this connection option on to workers.
    skipVersionCheck: true,
    lockDuration: LOCK_MS,
    stalledInterval: STALLED_CHECK_MS,
    // A crash of the consumer does not count as a failure of the message.
    maxStalledCount: definition.attempts,
  };
}

/**
 * The base class of a `@Processor`. Failed messages are retried as the queue's definition says. Messages with an
 * unknown version stay in the queue until a newer process handles them.
 */
export abstract class BullmqConsumer<Payload> extends WorkerHost {
  private readonly failure: FailureLog;

  constructor(
    private readonly definition: QueueDefinition<Payload>,
    private readonly redis: RedisConnection,
    private readonly log: Log,
  ) {
    super();
    this.failure = createFailureLog(log);
  }

  /** Handles a valid message. If it rejects, the message is retried. */
  protected abstract handle(payload: Payload): Promise<void>;

  /** Throws BullMQ's `UnrecoverableError` for an invalid message, and its `DelayedError` for a newer one. */
  async process(job: Job<unknown>, token?: string): Promise<void> {
    const { definition, log } = this;
    const read = readPayload(definition, job.data);
    switch (read.kind) {
      case 'known':
        return this.handle(read.payload);
      case 'invalid':
        throw new UnrecoverableError(read.reason);
      case 'newer':
        log.debug('Message left for a newer version', { queue: definition.name, id: job.id, version: read.version });
        // BullMQ uses the clock of this machine.
        await job.moveToDelayed(Date.now() + NEWER_DELAY_MS, token);
        throw new DelayedError();
    }
  }

  @OnWorkerEvent('error')
  onError(error: Error): void {
    // Outages and missing permissions are logged where Redis is opened.
    if (isRedisUnreachable(error) || isRedisCommandDenied(error)) return;
    this.failure.failed('Queue failed', error, { queue: this.definition.name });
  }

  @OnWorkerEvent('completed')
  onCompleted(): void {
    this.failure.recovered('Queue available again', { queue: this.definition.name });
  }

  @OnWorkerEvent('failed')
  onFailed(job: Job | undefined, error: Error): void {
    const { definition, log } = this;
    const isLast = error instanceof UnrecoverableError || (job?.attemptsMade ?? 0) >= definition.attempts;
    const fields = { queue: definition.name, id: job?.id, attempt: job?.attemptsMade, err: error };
    if (isLast) log.error('Message failed permanently', fields);
    else log.warn('Message failed', fields);
  }

  /**
   * Stops taking messages, and waits for the current ones unless Redis doesn't respond. In that case, they are retried
   * when their locks expire.
   */
  async close(): Promise<void> {
    const isForced = !(await this.isRedisResponding());
    await this.worker.close(isForced);
  }

  private async isRedisResponding(): Promise<boolean> {
    const connection = this.worker.opts.connection as RedisClient;
    if (connection.status !== 'ready') return false;
    const response = await resultWithin(machineClock, PING_LIMIT_MS, this.redis.commands.ping()).catch(() => null);
    return response !== null;
  }
}

/** A worker that pauses after a Redis command fails. */
class PatientWorker extends Worker {
  constructor(name: string, processor: Processor, options: WorkerOptions) {
    super(name, processor, options, openPatientBackend);
  }
}

/** Creates BullMQ's Redis backend, wrapped so that each failure is delayed by `FAILURE_DELAY_MS`. */
const openPatientBackend: BackendFactory<RedisQueueBackend> = (...options) =>
  new Proxy(createRedisBackend(...options), {
    get: (backend, name) => {
      const member: unknown = Reflect.get(backend, name, backend);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        const result: unknown = member.apply(backend, args);
        return result instanceof Promise ? result.catch(rethrowLater) : result;
      };
    },
  });

async function rethrowLater(error: unknown): Promise<never> {
  // Don't delay "connection closed" errors: BullMQ closes a connection on purpose to interrupt a blocking read, and it
  // already backs off after losing a connection.
  if (!isConnectionClosed(error)) await wait(FAILURE_DELAY_MS);
  throw error;
}

function isConnectionClosed(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith('Connection is closed');
}
