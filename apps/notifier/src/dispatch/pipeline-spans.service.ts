import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { DeliveryOutcome } from '../receivers/delivery';
import type { Notification } from '../receivers/integration';
import type { SuppressedBy } from '../suppression/suppression';
import { ActiveDispatch } from './active-dispatch';
import type { Delivery } from './delivery/delivery-report.service';
import { type FlushReports, FlushReportService, type GroupFlush } from './flush/flush-report.service';
import { TraceCauses } from '../tracing/trace-causes';
import { type SpanAttributes, Tracing } from '../tracing/tracer';

/** Reports flushes and creates a span for each, with its decisions and links to the requests that caused it. */
@Injectable()
export class TracedFlushReports implements FlushReports {
  constructor(
    private readonly inner: FlushReportService,
    private readonly tracing: Tracing,
    private readonly causes: TraceCauses,
    private readonly active: ActiveDispatch,
    private readonly clock: Clock,
  ) {}

  started(lateMs: number): void {
    this.inner.started(lateMs);
  }

  flushed(flush: GroupFlush): void {
    const { inner, tracing, causes, active, clock } = this;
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
    if (span.isRecording) span.set(flushAttributes(flush, active.groups.members(group.id).size));
    if (decision.deliveries.length > 0) causes.flushed(group.id, span.ref);
    span.end(clock.nowMs());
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
@Injectable()
export class AttemptSpans {
  constructor(
    private readonly tracing: Tracing,
    private readonly causes: TraceCauses,
  ) {}

  trace(
    { integration, groupId, pending }: Delivery,
    notification: Notification,
    attempt: () => Promise<DeliveryOutcome>,
  ): Promise<DeliveryOutcome> {
    const { tracer } = this.tracing;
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
    const parent = this.causes.getFlushSpan(groupId);
    return tracer.run({ name: 'notify.Integration.Notify', kind: 'client', parent, attributes }, async (span) => {
      const outcome = await attempt();
      span.set({ 'tocsin.outcome': outcome.kind, 'alerting.notify.error.recoverable': outcome.kind === 'retryable' });
      if (outcome.kind !== 'delivered') span.fail(outcome.message);
      return outcome;
    });
  }
}
