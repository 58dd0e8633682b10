import type { Clock } from '@tocsin/common/time/clock';
import type { SuppressedBy } from '../../notifications/suppression';
import type { AroundAttempt } from '../../pipeline/delivery/deliver-due.service';
import type { FlushReportService, GroupFlush } from '../../pipeline/flush/flush-report.service';
import type { SpanAttributes, Tracer } from '../../pipeline/tracer';
import type { TraceCauses } from './trace-causes';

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
