import { BullModule } from '@nestjs/bullmq';
import { type DynamicModule, Global, Module } from '@nestjs/common';
import type { RedisBackend } from '@tocsin/state/instance/backend';
import { alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { getQueueOptions } from '@tocsin/state/queue/bullmq-producer';
import { AlertsQueueProducer } from './alerts-queue.client';
import { ALERTS_PRODUCER } from './own-notifiers.client';

/**
 * Provides the producer of the BullMQ queue. Only an evaluator that uses the queue has this module, so it is global
 * instead of being imported by `SendingModule`.
 */
@Global()
@Module({ providers: [{ provide: ALERTS_PRODUCER, useClass: AlertsQueueProducer }], exports: [ALERTS_PRODUCER] })
export class AlertsQueueModule {
  static forRoot(backend: RedisBackend): DynamicModule {
    const queue = BullModule.registerQueue({ name: alertsQueue.name, ...getQueueOptions(alertsQueue, backend) });
    return { module: AlertsQueueModule, imports: [queue] };
  }
}
