import type { Clock } from '@tocsin/common/time/clock';
import type { ClientSpans } from '@tocsin/http/client/http-client.client';
import type { ServerSpans } from '@tocsin/http/server/http-server.service';
import type { AlertStore } from '../alerts/alert-store';
import type { SuppressedBy } from '../notifications/suppression';
import type { AroundAttempt } from '../pipeline/delivery/deliver-due.service';
import type { FlushReportService, GroupFlush } from '../pipeline/flush/flush-report.service';
import type { IngestAlertsService } from '../ingest/ingest-alerts.service';
import { formatTraceparent, parseTraceparent, type SpanAttributes, type TraceCauses, type Tracing } from './tracer';

/** Spans of requests to paths below `below` (`/prefix/api/`). They continue the trace of the client. */
export function serverSpans(tracing: Tracing, below: string): ServerSpans {
  return {
    begin({ method, route, headers }) {
      const { tracer } = tracing;
      if (tracer === null || !route.startsWith(below)) return null;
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
export function clientSpans(tracing: Tracing): ClientSpans {
  return {
    around({ method, host }, send) {
      const { tracer } = tracing;
      if (tracer === null) return send({});
      const attributes = { 'http.request.method': method, 'server.address': host };
      return tracer.run({ name: `HTTP ${method}`, kind: 'client', attributes }, async (span) => {
        const { ref } = span;
        const result = await send(ref.isSampled ? { traceparent: formatTraceparent(ref) } : {});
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

type Ingest = Pick<IngestAlertsService, 'ingest'>;

/** Creates a span for the alerts of a request. */
export function tracedIngest(tracing: Tracing, inner: Ingest): Ingest {
  return {
    ingest(alerts, nowMs, sender) {
      const { tracer } = tracing;
      if (tracer === null) return inner.ingest(alerts, nowMs, sender);
      const attributes = { 'alerting.alerts.count': alerts.length };
      return tracer.run({ name: 'provider.mem.Put', kind: 'producer', attributes }, () =>
        inner.ingest(alerts, nowMs, sender),
      );
    },
  };
}

/** Remembers for each commit which request changed the alerts of a group. */
export function tracedAlertStore(
  tracing: Tracing,
  causes: TraceCauses,
  alertStore: Pick<AlertStore, 'alerts' | 'commit'>,
): Pick<AlertStore, 'alerts' | 'commit'> {
  return {
    alerts: alertStore.alerts,
    commit(batch) {
      const request = tracing.tracer?.current();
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
export function tracedFlushReport(
  tracing: Tracing,
  causes: TraceCauses,
  clock: Clock,
  /** Returns the number of alerts in a group. */
  sizeOf: (groupId: string) => number,
  inner: Pick<FlushReportService, 'started' | 'flushed'>,
): typeof inner {
  const flushed = (flush: GroupFlush): void => {
    inner.flushed(flush);
    if (tracing.tracer === null) return;
    const { group, context, decision } = flush;
    const span = tracing.tracer.begin({
      name: 'dispatch.AggregationGroup.flush',
      kind: 'internal',
      parent: null,
      links: causes.takeRequests(group.id),
      startMs: context.nowMs,
    });
    if (span.isRecording) span.set(flushAttributes(flush, sizeOf(group.id)));
    if (decision.deliveries.length > 0) causes.flushed(group.id, span.ref);
    span.end(clock.nowMs());
  };
  return { started: (lateMs) => inner.started(lateMs), flushed };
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
export function attemptSpans(tracing: Tracing, causes: TraceCauses): AroundAttempt {
  return ({ integration, groupId, pending }, notification, attempt) => {
    const { tracer } = tracing;
    if (tracer === null) return attempt();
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
