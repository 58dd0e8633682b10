import type { Clock } from '@tocsin/common/time/clock';
import type { ClientSpans, ServerSpans } from '@tocsin/http/client/http-spans';
import type { Alert } from '@tocsin/labels/alert';
import type { AlertStore } from '../../alerts/alert-store';
import type { SuppressedBy } from '../../notifications/suppression';
import type { AroundAttempt } from '../../pipeline/delivery/deliver-due.service';
import type { FlushReportService, GroupFlush } from '../../pipeline/flush/flush-report.service';
import type { IngestAlertsService } from '../../pipeline/ingest/ingest-alerts.service';
import { formatTraceparent, parseTraceparent, type SpanAttributes, type TraceCauses, type Tracer } from './tracer';

/** Spans of requests to paths below `below` (`/prefix/api/`). They continue the trace of the client. */
export function serverSpans(tracer: Tracer, below: string): ServerSpans {
  return {
    begin({ method, route, headers }) {
      if (!tracer.isOn || !route.startsWith(below)) return null;
      const span = tracer.begin({
        name: `${method} ${route}`,
        kind: 'server',
        parent: parseTraceparent(headers['traceparent']),
        attributes: { 'http.request.method': method, 'http.route': route },
      });
      return {
        run: (work) => span.within(work),
        end(status) {
          if (status === null) span.fail('client closed the connection');
          else span.set({ 'http.response.status_code': status });
          if (status !== null && status >= 500) span.fail(`status ${status}`);
          span.end();
        },
      };
    },
  };
}

/** Spans of outgoing requests, which pass the trace on. They contain only the host, because URLs can be secret. */
export function clientSpans(tracer: Tracer): ClientSpans {
  return {
    around({ method, host }, send) {
      if (!tracer.isOn) return send({});
      const attributes = { 'http.request.method': method, 'server.address': host };
      return tracer.run({ name: `HTTP ${method}`, kind: 'client', attributes }, async (span) => {
        const { ref } = span;
        const result = await send(ref?.isSampled ? { traceparent: formatTraceparent(ref) } : {});
        if (result.kind === 'error') span.fail(result.message);
        else {
          span.set({ 'http.response.status_code': result.status });
          if (result.status >= 400) span.fail(`status ${result.status}`);
        }
        return result;
      });
    },
  };
}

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

/** Reports flushes and creates a span for each, with its decisions and links to the requests that caused it. */
export class TracedFlushReport implements Pick<FlushReportService, 'started' | 'flushed'> {
  constructor(
    private readonly tracer: Tracer,
    private readonly causes: TraceCauses,
    private readonly clock: Clock,
    /** Returns the number of alerts in a group. */
    private readonly sizeOf: (groupId: string) => number,
    private readonly inner: Pick<FlushReportService, 'started' | 'flushed'>,
  ) {}

  started(lateMs: number): void {
    this.inner.started(lateMs);
  }

  flushed(flush: GroupFlush): void {
    this.inner.flushed(flush);
    if (this.tracer.isOn) this.trace(flush);
  }

  private trace(flush: GroupFlush): void {
    const { group, context, decision } = flush;
    const span = this.tracer.begin({
      name: 'dispatch.AggregationGroup.flush',
      kind: 'internal',
      parent: null,
      links: this.causes.takeRequests(group.id),
      startMs: context.nowMs,
    });
    if (span.isRecording) span.set(flushAttributes(flush, this.sizeOf(group.id)));
    if (span.ref !== null && decision.deliveries.length > 0) this.causes.flushed(group.id, span.ref);
    span.end(this.clock.nowMs());
  }
}

function flushAttributes(
  { group, context: { integrations, suppressed }, decision }: GroupFlush,
  alertCount: number,
): SpanAttributes {
  return {
    'alerting.aggregation_group.key': group.key,
    'alerting.alerts.count': alertCount,
    'alerting.route.receiver.name': group.route.receiver,
    ...suppressedCounts(suppressed.values()),
    'tocsin.verdicts': integrations.map(({ key }, index) => `${key}: ${decision.verdicts[index] ?? 'none'}`),
  };
}

function suppressedCounts(suppressed: Iterable<SuppressedBy>): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { kind } of suppressed) counts[`tocsin.muted.${kind}`] = (counts[`tocsin.muted.${kind}`] ?? 0) + 1;
  return counts;
}

/** Creates a span for each delivery attempt. Its parent is the flush that caused the notification. */
export function attemptSpans(tracer: Tracer, causes: TraceCauses): AroundAttempt {
  return ({ integration, groupId, pending }, notification, attempt) => {
    if (!tracer.isOn) return attempt();
    const attributes = {
      'alerting.notify.integration.name': integration.kind,
      'alerting.route.receiver.name': integration.receiver,
      'alerting.aggregation_group.key': notification.groupKey,
      'alerting.alerts.count': notification.alerts.length,
      'tocsin.integration': integration.key,
      'tocsin.reason': notification.reason,
      'tocsin.attempt': pending.attempts + 1,
    };
    const parent = causes.flushOf(groupId);
    return tracer.run({ name: 'notify.Integration.Notify', kind: 'client', parent, attributes }, async (span) => {
      const outcome = await attempt();
      span.set({ 'tocsin.outcome': outcome.kind, 'alerting.notify.error.recoverable': outcome.kind === 'retryable' });
      if (outcome.kind !== 'delivered') span.fail(outcome.message);
      return outcome;
    });
  };
}
