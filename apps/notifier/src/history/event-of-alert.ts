import { type ReceivedDetail, type SuppressionDetail } from '@tocsin/api/timeline';
import { countsText } from '../dispatch/delivery/delivery-report.service';
import { changeText } from '../dispatch/ingest/received-events';
import { type TimelineEvent } from '../telemetry/timeline-event';

/** An event about several alerts, as far as it is about this one. */
export function eventOfAlert(event: TimelineEvent, fingerprint: string): TimelineEvent {
  if ((event.fingerprints?.length ?? 0) <= 1) return event;
  const one = { ...event, fingerprints: [fingerprint] };
  if (event.kind === 'received') return receivedOf(one, fingerprint);
  if (event.kind === 'verdict') return suppressedOf(one, fingerprint);
  return event.kind === 'delivered' ? deliveredOf(one, event.fingerprints?.length ?? 0, fingerprint) : one;
}

function receivedOf(event: TimelineEvent, fingerprint: string): TimelineEvent {
  const { alerts, ...change } = (event.detail ?? {}) as unknown as ReceivedDetail;
  const detail = { ...change, ...(alerts && { alerts: alerts.filter((alert) => alert.fingerprint === fingerprint) }) };
  return { ...event, message: changeText(detail), detail };
}

function suppressedOf(event: TimelineEvent, fingerprint: string): TimelineEvent {
  const { suppressed = [] } = (event.detail ?? {}) as Partial<SuppressionDetail>;
  const own = suppressed.find(({ fingerprints }) => fingerprints.includes(fingerprint));
  if (own === undefined) return event;
  return { ...event, message: own.text, detail: own.kind === undefined ? {} : { suppressedBy: [own.kind] } };
}

/** Replaces the numbers of alerts by the state in which this one was sent. */
function deliveredOf(event: TimelineEvent, count: number, fingerprint: string): TimelineEvent {
  const resolved = (event.detail?.['resolved'] ?? []) as readonly string[];
  const noData = (event.detail?.['noData'] ?? []) as readonly string[];
  const isResolved = resolved.includes(fingerprint);
  const message = event.message.replace(
    `: ${countsText(count - resolved.length, resolved.length, noData.length)}`,
    noData.includes(fingerprint) ? ': without data' : isResolved ? ': resolved' : ': firing',
  );
  return {
    ...event,
    message,
    detail: { ...event.detail, ...(resolved.length > 0 && { resolved: isResolved ? [fingerprint] : [] }) },
  };
}
