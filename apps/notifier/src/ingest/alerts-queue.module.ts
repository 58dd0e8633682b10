import { type DynamicModule, Module } from '@nestjs/common';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { getConsumerImports } from '@tocsin/state/queue/bullmq-consumer';
import { AlertsQueueProcessor } from './alerts-queue.processor';
import { IngestModule } from './ingest.module';

/** Takes the alerts of evaluators from the BullMQ queue. Only a notifier with Redis has this module. */
@Module({ imports: [IngestModule], providers: [AlertsQueueProcessor] })
export class AlertsQueueModule {
  static forRoot(backend: RedisBackend): DynamicModule {
    return {
      module: AlertsQueueModule,
      imports: getConsumerImports(backend),
      providers: [{ provide: RedisBackend, useValue: backend }],
    };
  }
}
