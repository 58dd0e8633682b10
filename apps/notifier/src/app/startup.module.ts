import { Module } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { HttpBaseModule } from '@tocsin/http/server/http-base.module';
import { findFatalStorageProblem } from '@tocsin/state/instance/backend.client';
import { Platform } from '@tocsin/state/instance/platform';
import { AlertsModule } from '../alerts/alerts.module';
import { ImportModule } from '../import/import.module';
import { IngestModule } from '../ingest/ingest.module';
import { OnCallModule } from '../on-call/on-call.module';
import { DispatchModule } from '../pipeline/dispatch.module';
import { ConfigReloadService } from '../reload/config-reload.service';
import { ReloadModule } from '../reload/reload.module';
import { ServerUrlsModule } from '../server-urls/server-urls.module';
import { ReadinessModule } from '../state/readiness.module';
import { StateReadiness } from '../state/state-readiness.service';
import { TimelineModule } from '../timeline/timeline.module';
import { TracingModule } from '../tracing/tracing.module';
import { WebModule } from '../web/web.module';
import { HttpServerService } from './http-server.service';
import { RestoreStateService } from './restore-state.service';
import { StartAnnouncementService } from './start-announcement.service';

/** Serves HTTP, and restores the state in the right order. */
@Module({
  imports: [
    AlertsModule,
    DispatchModule,
    ImportModule,
    IngestModule,
    OnCallModule,
    ReadinessModule,
    ReloadModule,
    ServerUrlsModule,
    TimelineModule,
    TracingModule,
    WebModule,
    HttpBaseModule.forRootAsync({
      hasHome: false,
      imports: [ReadinessModule, ReloadModule],
      inject: [Platform, StateReadiness, ConfigReloadService, MetricsRegistry],
      useFactory: ({ backend }, readiness, reloader, registry) => ({
        home: null,
        findFatalStorageProblem: () => findFatalStorageProblem(backend),
        readiness,
        reloader,
        registry,
      }),
    }),
  ],
  providers: [HttpServerService, RestoreStateService, StartAnnouncementService],
})
export class StartupModule {}
