// What became of the alerts of a period: the events of the timeline, joined by alert.
import * as api from '@tocsin/api/timeline';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Sliced } from '@tocsin/common/time/slices';
import { NO_DATA } from '@tocsin/labels/alert';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { eventOfAlert, suppressionIn } from './alert-events';
import type { TimelineEvent } from './timeline-event';
import type { TimelineFilter } from './timeline-query';

export const HISTORY_KINDS = ['received', 'verdict', 'delivered', 'dead-letter', 'acknowledgement'] as const;

/** `kinds`: only alerts with such an event. Of `received`, only their end counts. */
export interface HistoryQuestion extends Pick<TimelineFilter, 'fingerprint' | 'kinds' | 'fromMs' | 'toMs'> {
  /** For labels, or with the name `@receiver` for somebody who was notified. */
  readonly matchers: readonly Matcher[];
  /** In a label, an annotation, or the name of somebody who was notified or has acknowledged. */
  readonly text: string | null;
  /** Only alerts for which somebody was called, or that somebody acknowledged. */
  readonly isPeopleOnly: boolean;
  readonly limit: number;
}

interface Trace {
  /** Each time that the alert fired. */
  readonly alerts: api.EndedAlert[];
  /** Newest first. Also those after the period: they say what became of it. */
  readonly events: TimelineEvent[];
}

const MAX_ALERTS = 50;
const MAX_CALLS = 1_000;

export function isForHistory(event: TimelineEvent): boolean {
  if (event.kind === 'verdict') return suppressionIn(event) !== null;
  return event.kind === 'dead-letter' ? api.isFailedNotification(event) : !api.isTestNotification(event);
}

/** `events`: newest first. `stored`: the alerts that the notifier still has. */
export function* historyOf(
  events: readonly TimelineEvent[],
  stored: readonly api.EndedAlert[],
  question: HistoryQuestion,
  nowMs: number,
): Sliced<api.History> {
  const { toMs, limit } = question;
  const traces = new Map<string, Trace>();
  for (const event of events) {
    for (const fingerprint of event.fingerprints ?? []) {
      if (!traces.has(fingerprint)) traces.set(fingerprint, { alerts: [], events: [] });
      traces.get(fingerprint)!.events.push(event);
    }
    yield;
  }
  for (const alert of [...events.flatMap(endedIn), ...stored]) traces.get(alert.fingerprint)?.alerts.push(alert);
  const wanted: Trace[] = [];
  for (const trace of traces.values()) {
    if (isWanted(trace, question)) wanted.push(trace);
    yield;
  }
  const joined = Map.groupBy(
    wanted,
    ({ alerts: [one] }) => `${one!.labels['alertname']} ${one!.labels['severity']} ${placeOf(one!)}`,
  );
  const rows: api.HistoryRow[] = [];
  for (const some of joined.values()) {
    const row = rowOf(some, toMs, nowMs);
    if (row !== null) rows.push(row);
    yield;
  }
  rows.sort((a, b) => b.startsAtMs - a.startsAtMs);
  return { rows: rows.slice(0, limit), total: rows.length, calls: callsIn(eventsOf(wanted, toMs)) };
}

/** Null: the alerts fired only after `toMs`. */
function rowOf(traces: readonly Trace[], toMs: number | null, nowMs: number): api.HistoryRow | null {
  const all = traces.flatMap(({ alerts }) => alerts).filter(({ startsAtMs }) => startsAtMs <= (toMs ?? Infinity));
  all.sort((a, b) => a.startsAtMs - b.startsAtMs);
  let [last] = all;
  if (last === undefined) return null;
  // Alerts that overlap count as one time. `last` is the one that ends last.
  let [times, startsAtMs] = [1, last.startsAtMs];
  for (const alert of all) {
    if (alert.startsAtMs > last.endsAtMs) [times, startsAtMs] = [times + 1, alert.startsAtMs];
    if (alert.endsAtMs > last.endsAtMs) last = alert;
  }
  const firing = new Set(all.filter((one) => one.endsAtMs > nowMs).map(({ fingerprint }) => fingerprint));
  const alerts = new Map(
    all
      .reverse()
      .map(({ fingerprint, labels }) => [fingerprint, { fingerprint, labels, hasEnded: !firing.has(fingerprint) }]),
  );
  const endsAtMs = last.endsAtMs > nowMs ? null : last.endsAtMs;
  const ofLastTime = eventsOf(traces, last.endsAtMs).filter(({ atMs }) => atMs >= startsAtMs);
  return {
    alerts: [...alerts.values()].slice(0, MAX_ALERTS),
    total: alerts.size,
    summary: last.annotations['summary'] ?? '',
    ...{ times, startsAtMs, endsAtMs },
    ...outcomeOf(last, ofLastTime, startsAtMs, endsAtMs === null),
    receivers: receiversIn(eventsOf(traces, toMs)),
  };
}

function isWanted({ alerts: [alert], events }: Trace, question: HistoryQuestion): boolean {
  const { fingerprint, matchers, kinds, text, toMs, isPeopleOnly } = question;
  if (alert === undefined || (fingerprint ?? alert.fingerprint) !== alert.fingerprint) return false;
  const receivers = matchers.filter(({ name }) => name === '@receiver');
  const ofLabels = matchers.filter((matcher) => !receivers.includes(matcher));
  const isAsked = (event: TimelineEvent): boolean =>
    event.atMs <= (toMs ?? Infinity) &&
    (kinds === null || (kinds.includes(event.kind) && (event.kind !== 'received' || endedIn(event).length > 0))) &&
    receivers.every(({ matches }) => event.integration !== undefined && matches(event.receiver ?? '')) &&
    (!isPeopleOnly || event.kind === 'acknowledgement' || event.detail?.['calledAtMs'] !== undefined);
  if (!matchesLabels(ofLabels, alert.labels) || !events.some(isAsked)) return false;
  if (text === null) return true;
  const people = events.flatMap((event) => [event.receiver, event.detail?.['by']]);
  const texts = [...Object.values(alert.labels), ...Object.values(alert.annotations), ...new Set(people)];
  return texts.join('\n').toLowerCase().includes(text.toLowerCase());
}

function outcomeOf(alert: api.EndedAlert, events: readonly TimelineEvent[], startsAtMs: number, isFiring: boolean) {
  const noData = alert.annotations[NO_DATA];
  if (!isFiring && noData !== undefined) return { state: 'no data', outcome: api.describeNoDataEnd(noData) } as const;
  const taken = events.find(({ kind }) => kind === 'acknowledgement');
  const { action, by } = (taken?.detail ?? {}) as Partial<api.AcknowledgementDetail>;
  if (taken !== undefined && action === 'acknowledged') {
    const after = formatPrometheusDuration(Math.max(1, Math.round((taken.atMs - startsAtMs) / 60_000)) * 60_000);
    return {
      state: 'acknowledged',
      outcome: `${by} acknowledged after ${after}${isFiring ? ', still firing' : ''}`.trim(),
    } as const;
  }
  // A notification after it shows that the suppression has ended.
  const latest = events.find((one) => one.kind !== 'received' && one.fingerprints?.includes(alert.fingerprint));
  const suppression = latest && suppressionIn(eventOfAlert(latest, alert.fingerprint));
  const why = suppression?.replace(/^(silenced.*?): .*/s, '$1');
  const end = api.isInferredEnd(alert.reason) ? 'ended' : 'resolved';
  if (why) return { state: 'suppressed', outcome: isFiring ? why : `${end} while ${why}` } as const;
  if (isFiring) return { state: 'firing', outcome: 'still firing' } as const;
  return { state: 'resolved', outcome: end === 'ended' ? `ended: ${alert.reason}` : 'resolved by itself' } as const;
}

function receiversIn(events: readonly TimelineEvent[]): api.HistoryRow['receivers'] {
  const notifications = events.filter(({ integration }) => integration !== undefined);
  return Array.from(
    Map.groupBy(notifications, ({ receiver }) => receiver ?? ''),
    ([name, own]) => {
      const bad = own.find(({ kind, detail }) => kind === 'dead-letter' || detail?.['degraded'] !== undefined);
      const problem =
        bad && ({ kind: bad.kind === 'delivered' ? 'fallback message' : 'failed', message: bad.message } as const);
      const sent = own.filter(({ kind }) => kind === 'delivered').length;
      return { name, sent, calls: callsIn(own).length, ...(problem && { problem }) };
    },
  );
}

/** A person with several contacts has an event for each. */
function callsIn(events: readonly TimelineEvent[]): api.History['calls'] {
  const calls = new Map<string, api.History['calls'][number]>();
  for (const { kind, group, receiver = '', detail = {} } of events) {
    const atMs = detail['calledAtMs'];
    if (typeof atMs !== 'number') continue;
    const key = `${atMs} ${group} ${receiver}`;
    calls.set(key, { receiver, atMs, isReached: kind === 'delivered' || calls.get(key)?.isReached === true });
  }
  return [...calls.values()].slice(0, MAX_CALLS).reverse();
}

/** Each one once, newest first. */
function eventsOf(traces: readonly Trace[], toMs: number | null): TimelineEvent[] {
  const all = [...new Set(traces.flatMap(({ events }) => events))];
  return all.filter(({ atMs }) => atMs <= (toMs ?? Infinity)).sort((a, b) => b.atMs - a.atMs);
}

function endedIn({ detail }: TimelineEvent): readonly api.EndedAlert[] {
  return (detail as Partial<api.ReceivedDetail> | undefined)?.alerts ?? [];
}

function placeOf({ labels }: api.EndedAlert): string {
  return labels['namespace'] ?? labels['node'] ?? '';
}
