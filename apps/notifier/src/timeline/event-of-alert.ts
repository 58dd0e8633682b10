import { type ReceivedDetail, RESOLVED_TEXTS, type SuppressionDetail } from '@tocsin/api/timeline';
import type { TimelineEvent } from './timeline-event';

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

const changeTexts: Readonly<Record<ReceivedDetail['change'], string>> = {
  started: 'firing',
  resolved: 'resolved',
  'in-doubt': 'in doubt',
  'data-back': 'no longer in doubt',
  changed: 'updated',
  ended: 'already ended when received',
};

/** Such as `resolved (its rule was removed)`. `names` lists the alerts; it is empty in the timeline of one alert. Newer versions may
 *  know other changes. */
export function changeText({ change, because, reason, alerts = [] }: ReceivedDetail, names = ''): string {
  const own = alerts.length === 1 ? alerts[0]?.reason : undefined;
  if (because === 'no-data') return `ended${names}. ${own ?? 'No data: nobody knows whether this goes on'}`;
  const why = because === undefined ? reason : (own ?? RESOLVED_TEXTS[because] ?? because);
  return `${changeTexts[change] ?? change}${names}${why === undefined ? '' : ` (${why})`}`;
}

/** `2 firing, 1 resolved`. `noData`: how many of those that were sent as resolved had no data. */
export function countsText(firing: number, resolved: number, noData = 0): string {
  const counts = [
    firing > 0 && `${firing} firing`,
    resolved > noData && `${resolved - noData} resolved`,
    noData > 0 && `${noData} without data`,
  ];
  return counts.filter((text) => text !== false).join(', ');
}
