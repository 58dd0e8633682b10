import { Module, type OnModuleInit } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { Clock } from '@tocsin/common/time/clock';
import { FailedNotificationIndex } from '../notifications/notification-log';
import { observeOnCall } from '../on-call/on-call.metrics';
import { ActiveConfig } from '../pipeline/active-config';
import { OnCallController } from './on-call.controller';

/** Shows who is on call and who has been paged. The flush decides whom to page. */
@Module({ controllers: [OnCallController] })
export class EscalationsModule implements OnModuleInit {
  constructor(
    private readonly registry: MetricsRegistry,
    private readonly active: ActiveConfig,
    private readonly records: FailedNotificationIndex,
    private readonly clock: Clock,
  ) {}

  onModuleInit(): void {
    const { registry, active, records, clock } = this;
    observeOnCall({ registry, active, records, clock });
  }
}
