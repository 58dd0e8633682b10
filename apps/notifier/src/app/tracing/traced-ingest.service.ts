import type { Alert } from '@tocsin/labels/alert';
import type { AlertStore } from '../../alerts/alert-store';
import type { IngestAlertsService } from '../../pipeline/ingest/ingest-alerts.service';
import type { Tracer } from '../../pipeline/tracer';
import type { TraceCauses } from './trace-causes';

/** Creates a span for the alerts of a request. */
export class TracedIngest implements Pick<IngestAlertsService, 'ingest'> {
  constructor(
    private readonly tracer: Tracer,
    private readonly inner: Pick<IngestAlertsService, 'ingest'>,
  ) {}

  ingest(alerts: readonly Alert[], nowMs: number): Promise<void> {
    if (!this.tracer.isOn) return this.inner.ingest(alerts, nowMs);
    const attributes = { 'alerting.alerts.count': alerts.length };
    return this.tracer.run({ name: 'provider.mem.Put', kind: 'producer', attributes }, () =>
      this.inner.ingest(alerts, nowMs),
    );
  }
}

/** Remembers for each commit which request changed the alerts of a group. */
export function tracedAlertStore(
  tracer: Tracer,
  causes: TraceCauses,
  alertStore: Pick<AlertStore, 'alerts' | 'commit'>,
): Pick<AlertStore, 'alerts' | 'commit'> {
  return {
    get alerts() {
      return alertStore.alerts;
    },
    commit(batch) {
      const request = tracer.current();
      if (request?.isSampled) {
        causes.armed(
          batch.arms.map(({ id }) => id),
          request,
        );
      }
      return alertStore.commit(batch);
    },
  };
}
