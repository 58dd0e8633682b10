import { BullRegistrar, Processor } from '@nestjs/bullmq';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { BullmqConsumer, getWorkerOptions } from '@tocsin/state/queue/bullmq-consumer';
import { EvaluatorAlertsService } from './evaluator-alerts.service';

/** Consumes the queue through which evaluators send their alerts. */
@Processor(alertsQueue.name, { ...getWorkerOptions(alertsQueue), concurrency: 16 })
export class AlertsQueueProcessor extends BullmqConsumer<AlertsMessage> {
  constructor(
    private readonly alerts: EvaluatorAlertsService,
    private readonly registrar: BullRegistrar,
    { redis }: RedisBackend,
    log: Log,
  ) {
    super(alertsQueue, redis, log);
  }

  protected handle(message: AlertsMessage): Promise<void> {
    return this.alerts.process(message);
  }

  /** Starts the worker. By default, NestJS would start it before the notifier has restored its state. */
  @OnStart('intake')
  start(): void {
    this.registrar.register();
  }

  @OnStop('intake', 'alerts queue')
  stop(): Promise<void> {
    return this.close();
  }
}
