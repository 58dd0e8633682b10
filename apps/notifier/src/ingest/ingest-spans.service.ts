import { Injectable } from '@nestjs/common';
import type { Alert } from '@tocsin/labels/alert';
import { Tracing } from '../tracing/tracer';
import { EndedOnArrivalService } from './ended-on-arrival.service';
import { IngestAlertsService, type PlanWrites } from './ingest-alerts.service';

/** Stores alerts, by default regardless of the memory budget. */
export abstract class AlertIntake {
  /** See `IngestAlertsService.ingest`. */
  abstract ingest(alerts: readonly Alert[], nowMs: number, sender?: string, plan?: PlanWrites): Promise<void>;
}

/** The intake of a server. It reports the alerts that have already ended, and creates a tracing span for each batch. */
@Injectable()
export class TracedIntake implements AlertIntake {
  constructor(
    private readonly tracing: Tracing,
    private readonly endedOnArrival: EndedOnArrivalService,
    private readonly ingestAlerts: IngestAlertsService,
  ) {}

  ingest(alerts: readonly Alert[], nowMs: number, sender?: string, plan?: PlanWrites): Promise<void> {
    const store = async (): Promise<void> => {
      await this.endedOnArrival.inspect(alerts, nowMs);
      await this.ingestAlerts.ingest(alerts, nowMs, sender, plan);
    };
    const { tracer } = this.tracing;
    if (tracer === null) return store();
    const attributes = { 'alerting.alerts.count': alerts.length };
    return tracer.run({ name: 'provider.mem.Put', kind: 'producer', attributes }, store);
  }
}
