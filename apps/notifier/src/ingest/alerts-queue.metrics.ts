import { Injectable, type OnModuleInit } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { Platform } from '@tocsin/state/instance/platform';
import { EMPTY_QUEUE, observeAlertsQueue } from '@tocsin/state/queue/queue.metrics';
import { StateConnection } from '../storage/connection/state-connection';

/** Reports the metrics of the queue through which evaluators send their alerts. The queue exists only with Redis. */
@Injectable()
export class AlertsQueueMetrics implements OnModuleInit {
  constructor(
    private readonly platform: Platform,
    private readonly connection: StateConnection,
    private readonly registry: MetricsRegistry,
  ) {}

  onModuleInit(): void {
    const hasQueue = this.platform.backend.kind === 'redis';
    observeAlertsQueue(this.registry, async () => (hasQueue ? this.connection.readQueueStatus() : EMPTY_QUEUE));
  }
}
