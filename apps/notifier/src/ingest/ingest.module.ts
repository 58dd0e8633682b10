import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { openHeap } from '@tocsin/common/lifecycle/heap.client';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { Platform } from '@tocsin/state/instance/platform';
import { AlertStore } from '../alerts/alert-store';
import { ActiveConfig } from '../pipeline/active-config';
import { NotifierMetrics } from '../pipeline/notifier.metrics';
import { SendersModule } from '../senders/senders.module';
import { Timeline } from '../timeline/timeline-event';
import { TimelineModule, TimelineOptions } from '../timeline/timeline.module';
import { TraceCauses } from '../tracing/trace-causes';
import { TracingModule } from '../tracing/tracing.module';
import { TracingService } from '../tracing/tracing.service';
import { AlertLimitService } from './alert-limit.service';
import { AlertsQueueService } from './alerts-queue.service';
import { AlertsController } from './alerts.controller';
import { AlertsProcessor } from './alerts.processor';
import { HeapLimitService } from './heap-limit.service';
import { EndedOnArrivalService } from './ended-on-arrival.service';
import { IngestAlertsService } from './ingest-alerts.service';
import { AlertIntake, traceAlertStore, traceIngest } from './ingest-spans.service';
import { RejectedAlertsService } from './rejected-alerts.service';

/** Accepts alerts over HTTP, from the queue in Redis, and from an evaluator in the same process. */
@Module({
  imports: [SendersModule, TimelineModule, TracingModule],
  controllers: [AlertsController],
  providers: [
    AlertLimitService,
    AlertsQueueService,
    factory({
      provide: AlertIntake,
      inject: [
        AlertStore,
        ActiveConfig,
        AlertLimitService,
        EndedOnArrivalService,
        TracingService,
        TraceCauses,
        Timeline,
        Clock,
      ],
      useFactory: (alertStore, active, { limit }, endedOnArrival, tracing, causes, timeline, clock) => {
        const tracedStore = traceAlertStore(tracing, causes, alertStore);
        const service = new IngestAlertsService(tracedStore, active, clock, timeline, limit, endedOnArrival);
        return traceIngest(tracing, service);
      },
    }),
    factory({
      provide: HeapLimitService,
      inject: [AlertIntake, AlertStore, RejectedAlertsService, Platform, Clock, Log],
      useFactory: (intake, { alerts }, rejectedAlerts, { hostname }, clock, log) =>
        new HeapLimitService({ heap: openHeap(), intake, alerts, rejectedAlerts, hostname, clock, log }),
    }),
    factory({
      provide: AlertsProcessor,
      inject: [HeapLimitService, AlertStore, Clock, NotifierMetrics],
      useFactory: (intake, { alerts }, clock, metrics) =>
        new AlertsProcessor(intake, clock, metrics, (id) => alerts.get(id)),
    }),
    factory({
      provide: EndedOnArrivalService,
      inject: [AlertStore, NotifierMetrics, Log],
      useFactory: ({ alerts }, metrics, log) => new EndedOnArrivalService(alerts, metrics, log),
    }),
    factory({
      provide: RejectedAlertsService,
      inject: [TimelineOptions, AlertStore, NotifierMetrics, Timeline, Clock, Log],
      useFactory: (options, { alerts }, metrics, timeline, clock, log) => {
        const limits = { maxEntries: options.timelineMaxEntries, retentionMs: options.timelineRetentionMs };
        return new RejectedAlertsService({ clock, log, metrics, timeline, alerts }, limits);
      },
    }),
  ],
  exports: [AlertIntake, AlertsProcessor, EndedOnArrivalService, RejectedAlertsService],
})
export class IngestModule {
  constructor(private readonly heapLimit: HeapLimitService) {}

  @OnStart('workers')
  start(): void {
    this.heapLimit.start();
  }

  @OnStop('workers', 'heap limit')
  stop(): Promise<void> {
    return this.heapLimit.stop();
  }
}
