import { Module, type OnModuleInit } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { IngestModule } from '../../ingest/ingest.module';
import { registerAlwaysZeroMetrics } from './always-zero.metrics';
import { OpenApiController } from './openapi.controller';
import { StatusController } from './status.controller';
import { V1RemovedController } from './v1-removed.controller';

/** Serves the parts of the APIs and of Alertmanager's metrics that belong to no feature. */
@Module({ imports: [IngestModule], controllers: [OpenApiController, StatusController, V1RemovedController] })
export class StatusModule implements OnModuleInit {
  constructor(private readonly registry: MetricsRegistry) {}

  onModuleInit(): void {
    registerAlwaysZeroMetrics(this.registry);
  }
}
