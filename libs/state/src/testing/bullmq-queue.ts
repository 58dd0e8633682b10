import { BullRegistrar, Processor } from '@nestjs/bullmq';
import { NestFactory } from '@nestjs/core';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, machineClock } from '@tocsin/common/time/clock';
import { Queue } from 'bullmq';
import { BullmqConsumer, getConsumerImports, getWorkerOptions } from '../queue/bullmq-consumer';
import { BullmqProducer, getQueueOptions } from '../queue/bullmq-producer';
import type { QueueDefinition, QueueProducer } from '../queue/queue';
import type { RedisConnection } from '../redis/redis-connection';
import type { RedisKeys } from '../redis/redis-keys';

interface BullmqOptions<Payload> {
  readonly definition: QueueDefinition<Payload>;
  readonly redis: RedisConnection;
  readonly keys: RedisKeys;
  readonly log: Log;
  /** The clock that all instances share, for the age of jobs. Default: this machine's. */
  readonly clock?: Pick<Clock, 'nowMs'>;
}

interface BullmqConsumerOptions<Payload> extends BullmqOptions<Payload> {
  readonly handle: (payload: Payload) => Promise<void>;
  /** Maximum number of concurrent messages. */
  readonly concurrency: number;
}

/** The receiving end of a queue. */
export interface QueueConsumer {
  /** Stops accepting messages and waits for the current ones. */
  close(): Promise<void>;
}

/** Opens a producer outside an application. */
export function openBullmqProducer<Payload>(options: BullmqOptions<Payload>): QueueProducer<Payload> {
  const { definition, clock = machineClock, log } = options;
  const queue = new Queue<unknown>(definition.name, getQueueOptions(definition, options));
  return new BullmqProducer(definition, queue, clock, log);
}

/** Starts an application that consists of one `@Processor`. */
export function openBullmqConsumer<Payload>(options: BullmqConsumerOptions<Payload>): QueueConsumer {
  const { definition, redis, log, concurrency } = options;

  @Processor(definition.name, { ...getWorkerOptions(definition), concurrency })
  class TestProcessor extends BullmqConsumer<Payload> {
    protected handle = options.handle;
  }

  const processor = new TestProcessor(definition, redis, log);
  const root = {
    module: class TestModule {},
    imports: getConsumerImports(options),
    providers: [{ provide: TestProcessor, useValue: processor }],
  };
  const created = NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  const started = created.then((app) => app.get(BullRegistrar).register());
  return { close: () => started.then(() => processor.close()) };
}
