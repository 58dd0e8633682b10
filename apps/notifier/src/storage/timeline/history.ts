// Builds the History screen's rows by joining the timeline events of a period by alert.
import * as api from '@tocsin/api/timeline';
import { countIf, getOrAdd, sumBy, unique } from '@tocsin/common/collections';
import { ascending, descending } from '@tocsin/common/order';
import { truncateRunes } from '@tocsin/common/text';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Sliced } from '@tocsin/common/time/slices';
import { getNoDataEndReason } from '@tocsin/labels/alert';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { narrowEventToAlert, readSuppressionText } from './alert-events';
import type { TimelineEvent } from './timeline-event';
import type { TimelineFilter } from './timeline-query';

/** The kinds of timeline events from which the History screen is built. */
export const HISTORY_KINDS = ['received', 'verdict', 'delivered', 'failed', 'acknowledgement'] as const;

/**
 * A filter for the History screen. `kinds` selects alerts that have an event of one of those kinds; `received` counts
 * only events about an alert's end.
 */
export interface HistoryQuery extends Pick<TimelineFilter, 'fingerprint' | 'kinds' | 'fromMs' | 'toMs'> {
  /** Matchers on the alert's labels. The name `@receiver` matches the receivers that were notified. */
  readonly matchers: readonly Matcher[];
  /** Text to find in a label, an annotation, or the name of anyone who was notified or acknowledged the alert. */
  readonly text: string | null;
  /** Selects only alerts for which someone was paged, or that someone acknowledged. */
  readonly isPeopleOnly: boolean;
  readonly limit: number;
}

interface Trace {
  /** One entry for each time that the alert fired. */
  readonly alerts: api.EndedAlert[];
  /** The events of the period, newest first. */
  readonly events: TimelineEvent[];
  /** The events after the period that show how the alert ended, or name someone new. */
  readonly later: TimelineEvent[];
}

const MAX_ALERTS = 50;

const MAX_DESCRIPTION_LENGTH = 500;
const MAX_PAGES = 1_000;

/** Returns whether the history uses an event. It ignores test notifications and flushes that suppressed nothing. */
function isForHistory(event: TimelineEvent): boolean {
  if (event.kind === 'verdict') return readSuppressionText(event) !== null;
  return event.kind === 'failed' ? api.isFailedNotification(event) : !api.isTestNotification(event);
}

// The approximate memory that a history needs for each alert, event, firing, and mention of an alert in an event.
const TRACE_BYTES = 600;
const EVENT_BYTES = 350;
const FIRING_BYTES = 700;
const MENTION_BYTES = 40;

/** Collects what the history needs about the alerts of a period. Add its events first, each part newest first. */
export class HistoryTraces {
  readonly byFingerprint = new Map<string, Trace>();
  /** The estimated memory of what has been collected. */
  bytes = 0;

  constructor(private readonly question: HistoryQuery) {}

  /** Adds an event of the period. With `selected`, only those of its alerts count. */
  add(event: TimelineEvent, selected?: ReadonlySet<string>): void {
    if (!isForHistory(event)) return;
    const reduced = reduceEvent(event);
    const known = this.byFingerprint.size;
    const { fingerprints = [] } = event;
    for (const fingerprint of fingerprints) {
      if (selected?.has(fingerprint) === false) continue;
      getOrAdd(this.byFingerprint, fingerprint, () => ({ alerts: [], events: [], later: [] })).events.push(reduced);
    }
    // An alert's first firing counts in advance, because it may be found only after the period has been read.
    this.bytes +=
      EVENT_BYTES +
      MENTION_BYTES * fingerprints.length +
      (TRACE_BYTES + FIRING_BYTES) * (this.byFingerprint.size - known);
    for (const alert of api.listEndedAlerts(event)) this.addFiring(alert);
  }

  /** Adds an alert that is stored or has ended, if the period has events about it. */
  addFiring(alert: api.EndedAlert): void {
    const trace = this.byFingerprint.get(alert.fingerprint);
    const isAfterPeriod = alert.startsAtMs > (this.question.toMs ?? Infinity);
    if (trace === undefined || (isAfterPeriod && trace.alerts.length > 0)) return;
    if (trace.alerts.length > 0) this.bytes += FIRING_BYTES;
    trace.alerts.push(alert);
    this.bytes += sumBy(Object.values(alert.annotations), ({ length }) => length);
  }

  /** Adds an event after the period. The stored alerts must have been added. */
  addLater(event: TimelineEvent): void {
    for (const alert of api.listEndedAlerts(event)) this.addFiring(alert);
    if (event.kind === 'received' || !isForHistory(event)) return;
    let reduced: TimelineEvent | undefined;
    for (const fingerprint of event.fingerprints ?? []) {
      const trace = this.byFingerprint.get(fingerprint);
      if (trace !== undefined && this.isWorthKeeping(event, trace)) trace.later.push((reduced ??= reduceEvent(event)));
    }
  }

  /** Returns the alerts whose later notifications matter: they can end a suppression, or have the searched name. */
  listNeedingNotifications(): Set<string> {
    const found = new Set<string>();
    for (const [fingerprint, { events, later }] of this.byFingerprint) {
      const wasSuppressed = [...events, ...later].some(({ kind }) => kind === 'verdict');
      if (wasSuppressed || this.question.text !== null) found.add(fingerprint);
    }
    return found;
  }

  /** Returns whether a later event is an acknowledgement, names someone new, or is the last one before the alert's end. */
  private isWorthKeeping({ kind, atMs, receiver }: TimelineEvent, { alerts, later }: Trace): boolean {
    const { toMs, text } = this.question;
    if (kind === 'acknowledgement' || (text !== null && later.every((one) => one.receiver !== receiver))) return true;
    const isLastBefore = (endsAtMs: number): boolean =>
      atMs <= endsAtMs && !later.some((one) => one.atMs >= atMs && one.atMs <= endsAtMs);
    return alerts.some(({ startsAtMs, endsAtMs }) => startsAtMs <= (toMs ?? Infinity) && isLastBefore(endsAtMs));
  }
}

/** Drops what the history doesn't show from the two most common kinds of events. */
function reduceEvent(event: TimelineEvent): TimelineEvent {
  const { atMs, kind, detail, fingerprints = [], group = '', receiver = '', integration = '' } = event;
  if (kind === 'received') return { atMs, kind, message: '', detail: { change: detail?.change ?? 'changed' } };
  if (kind !== 'delivered' || detail?.fallbackReason !== undefined) return event;
  const page = detail?.calledAtMs === undefined ? {} : { calledAtMs: detail.calledAtMs };
  return { atMs, kind, message: '', fingerprints, group, receiver, integration, detail: page };
}

/** Builds the history from the collected traces. */
export function* buildHistory(
  { byFingerprint: traces }: HistoryTraces,
  question: HistoryQuery,
  nowMs: number,
): Sliced<api.History> {
  const { toMs, limit } = question;
  const wanted: Trace[] = [];
  for (const trace of traces.values()) {
    if (isWanted(trace, question)) wanted.push(trace);
    yield;
  }
  const joined = Map.groupBy(wanted, ({ alerts: [first] }) => first && toRowKey(first));
  const rows: api.HistoryRow[] = [];
  for (const some of joined.values()) {
    const row = buildRow(some, toMs, nowMs);
    if (row !== null) rows.push(row);
    yield;
  }
  rows.sort(descending('startsAtMs'));
  return { rows: rows.slice(0, limit), total: rows.length, pages: listPages(collectEvents(wanted, toMs)) };
}

/**
 * Builds one row for alerts with the same name, severity, and namespace or node. Returns null if they all started after
 * `toMs`.
 */
function buildRow(traces: readonly Trace[], toMs: number | null, nowMs: number): api.HistoryRow | null {
  const all = traces.flatMap(({ alerts }) => alerts).filter(({ startsAtMs }) => startsAtMs <= (toMs ?? Infinity));
  all.sort(ascending('startsAtMs'));
  let [last] = all;
  if (last === undefined) return null;
  // Overlapping firings count as one. `last` is the alert that ends last.
  let times = 1;
  let { startsAtMs } = last;
  for (const alert of all) {
    if (alert.startsAtMs > last.endsAtMs) {
      times++;
      startsAtMs = alert.startsAtMs;
    }
    if (alert.endsAtMs > last.endsAtMs) last = alert;
  }
  const firing = new Set(all.filter((one) => one.endsAtMs > nowMs).map(({ fingerprint }) => fingerprint));
  const alerts = new Map(
    all
      .reverse()
      .map(({ fingerprint, labels }) => [fingerprint, { fingerprint, labels, hasEnded: !firing.has(fingerprint) }]),
  );
  const endsAtMs = last.endsAtMs > nowMs ? null : last.endsAtMs;
  const description = last.annotations['description'] ?? last.annotations['message'];
  const ofLastTime = collectEvents(traces, last.endsAtMs).filter(({ atMs }) => atMs >= startsAtMs);
  return {
    alerts: [...alerts.values()].slice(0, MAX_ALERTS),
    total: alerts.size,
    summary: last.annotations['summary'] ?? '',
    ...(description && { description: truncateRunes(description, MAX_DESCRIPTION_LENGTH) }),
    times,
    startsAtMs,
    endsAtMs,
    ...describeOutcome(last, ofLastTime, startsAtMs, endsAtMs === null),
    receivers: summarizeReceivers(collectEvents(traces, toMs)),
  };
}

function isWanted({ alerts: [alert], events, later }: Trace, question: HistoryQuery): boolean {
  const { fingerprint, matchers, kinds, text, toMs, isPeopleOnly } = question;
  if (alert === undefined || (fingerprint ?? alert.fingerprint) !== alert.fingerprint) return false;
  const receivers = matchers.filter(({ name }) => name === '@receiver');
  const ofLabels = matchers.filter((matcher) => !receivers.includes(matcher));
  const isAsked = (event: TimelineEvent): boolean =>
    event.atMs <= (toMs ?? Infinity) &&
    (kinds === null || (kinds.includes(event.kind) && (event.kind !== 'received' || isEnd(event.detail)))) &&
    receivers.every(({ matches }) => event.integration !== undefined && matches(event.receiver ?? '')) &&
    (!isPeopleOnly || event.kind === 'acknowledgement' || api.getDeliveryDetail(event).calledAtMs !== undefined);
  if (!matchesLabels(ofLabels, alert.labels) || !events.some(isAsked)) return false;
  if (text === null) return true;
  const people = [...events, ...later].flatMap(({ kind, receiver, detail }) => [
    receiver,
    kind === 'acknowledgement' ? detail?.by : '',
  ]);
  const texts = [...Object.values(alert.labels), ...Object.values(alert.annotations), ...new Set(people)];
  return texts.join('\n').toLowerCase().includes(text.toLowerCase());
}

function isEnd(detail: api.ReceivedDetail | undefined): boolean {
  return detail?.change === 'resolved' || detail?.change === 'ended';
}

function describeOutcome(
  alert: api.EndedAlert,
  events: readonly TimelineEvent[],
  startsAtMs: number,
  isFiring: boolean,
) {
  const noData = getNoDataEndReason(alert, alert.endsAtMs);
  if (!isFiring && noData !== undefined) return { state: 'no data', outcome: api.describeNoDataEnd(noData) } as const;
  const taken = events.find((event) => event.kind === 'acknowledgement');
  const { action, by } = taken?.detail ?? {};
  if (taken !== undefined && action === 'acknowledged') {
    const after = formatPrometheusDuration(Math.max(1, Math.round((taken.atMs - startsAtMs) / 60_000)) * 60_000);
    return {
      state: 'acknowledged',
      outcome: `${by} acknowledged after ${after}${isFiring ? ', still firing' : ''}`.trim(),
    } as const;
  }
  // Only the latest event counts, because a later notification shows that a suppression has ended.
  const latest = events.find((one) => one.kind !== 'received' && one.fingerprints?.includes(alert.fingerprint));
  const why = latest && readSuppressionText(narrowEventToAlert(latest, alert.fingerprint), { hasComments: false });
  const end = alert.isEndInferred ? 'ended' : 'resolved';
  if (why) return { state: 'suppressed', outcome: isFiring ? why : `${end} while ${why}` } as const;
  if (isFiring) return { state: 'firing', outcome: 'still firing' } as const;
  return { state: 'resolved', outcome: end === 'ended' ? `ended: ${alert.reason}` : 'resolved by itself' } as const;
}

function summarizeReceivers(events: readonly TimelineEvent[]): api.HistoryRow['receivers'] {
  const notifications = events.filter(({ integration }) => integration !== undefined);
  return Array.from(
    Map.groupBy(notifications, ({ receiver }) => receiver ?? ''),
    ([name, own]) => {
      const bad = own.find((one) => one.kind === 'failed' || api.getDeliveryDetail(one).fallbackReason !== undefined);
      const problem =
        bad && ({ kind: bad.kind === 'delivered' ? 'fallback message' : 'failed', message: bad.message } as const);
      const sent = countIf(own, ({ kind }) => kind === 'delivered');
      return { name, sent, pages: listPages(own).length, ...(problem && { problem }) };
    },
  );
}

/** Lists the pages in these events, oldest first. A page to several contact methods counts once. */
function listPages(events: readonly TimelineEvent[]): api.History['pages'] {
  const pages = new Map<string, api.History['pages'][number]>();
  for (const event of events) {
    const { kind, group, receiver = '' } = event;
    const atMs = api.getDeliveryDetail(event).calledAtMs;
    if (typeof atMs !== 'number') continue;
    const key = `${atMs} ${group} ${receiver}`;
    pages.set(key, { receiver, atMs, isDelivered: kind === 'delivered' || pages.get(key)?.isDelivered === true });
  }
  return [...pages.values()].slice(0, MAX_PAGES).reverse();
}

/** Returns the distinct events of these alerts up to `toMs`, newest first. */
function collectEvents(traces: readonly Trace[], toMs: number | null): TimelineEvent[] {
  const all = unique(traces.flatMap(({ events, later }) => [...later, ...events]));
  return all.filter(({ atMs }) => atMs <= (toMs ?? Infinity)).sort(descending('atMs'));
}

/** Returns the key by which alerts share a row: their name, severity, and namespace or node. */
function toRowKey({ labels }: api.EndedAlert): string {
  const place = labels['namespace'] ?? labels['node'] ?? '';
  return `${labels['alertname']} ${labels['severity']} ${place}`;
}
