import type { Explanation } from '@tocsin/api/explanation';
import type { Silence } from '@tocsin/api/silences';
import {
  getDeliveryDetail,
  isFailedNotification,
  type SilenceDetail,
  type SuppressionKind,
  type TimelineEvent,
  toIntegrationName,
} from '@tocsin/api/timeline';
import { appendTo, unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import type { Period } from '../../features/graph/chart-data';
import type { FiringPeriod } from './firing-periods';

/** The input for an alert's timeline chart. Times are in epoch ms. */
export interface AlertHistory {
  readonly startsAtMs: number;
  /** Null if the alert is still firing. */
  readonly endsAtMs: number | null;
  /** Whether the alert timed out with no data instead of resolving. */
  readonly isEndUnknown?: boolean;
  /** The `for` duration of the alert's rule, or 0 if it has none or is unknown. */
  readonly pendingMs: number;
  /** The earlier periods when the alert was firing. */
  readonly earlier: readonly FiringPeriod[];
  /** The timeline events about this alert, newest first. */
  readonly events: readonly TimelineEvent[];
  /** The periods when a silence matched the alert. */
  readonly silenced: readonly Period[];
  /** Undefined while the explanation is loading. */
  readonly explanation: Explanation | undefined;
  readonly nowMs: number;
}

/** One row of an alert's timeline chart: bars for states such as firing, or dots for an integration's notifications. */
export interface ChartRow {
  readonly name: string;
  readonly spans: readonly (Period & { readonly state: SpanState })[];
  readonly notifications: readonly ChartNotification[];
}

type SpanState = 'pending' | 'firing' | 'resolved' | 'no data' | 'acknowledged' | 'suppressed';

interface ChartNotification {
  readonly atMs: number;
  readonly outcome: 'sent' | 'failed' | 'scheduled';
}

export interface AlertChart extends Period {
  readonly rows: readonly ChartRow[];
}

const MIN_LENGTH_MS = 10 * 60_000;
/** The padding at each end of the chart, as a fraction of the charted period. */
const MARGIN = 0.08;

/** Builds the chart's rows: the alert's state, its acknowledgements and suppressions, and one for each integration. */
export function buildAlertChart(history: AlertHistory): AlertChart {
  const { startsAtMs, endsAtMs, pendingMs, nowMs, silenced } = history;
  const lastMs = Math.min(nowMs, endsAtMs === null ? nowMs : lastEventMs(history, endsAtMs));
  const lengthMs = Math.max(lastMs - startsAtMs + pendingMs, MIN_LENGTH_MS);
  const range = { startMs: lastMs - lengthMs * (1 + MARGIN), endMs: lastMs + lengthMs * MARGIN };
  const shown = { startMs: range.startMs, endMs: Math.min(nowMs, range.endMs) };
  const inactive = [
    { name: 'Acknowledged', state: 'acknowledged', spans: acknowledgedSpans(history) },
    { name: 'Silenced', state: 'suppressed', spans: silenced },
    { name: 'Inhibited', state: 'suppressed', spans: suppressedSpans(history, ['inhibition']) },
    {
      name: 'Muted',
      state: 'suppressed',
      spans: suppressedSpans(history, ['active_time_interval', 'mute_time_interval']),
    },
  ] as const;
  const rows = [
    { name: 'Alert', spans: stateSpans(history, shown), notifications: [] },
    ...inactive.map(({ name, state, spans }) => ({
      name,
      spans: mergeSpans(clipSpans(spans, shown)).map((span) => ({ ...span, state })),
      notifications: [],
    })),
    ...notificationRows(history, range),
  ];
  return { ...range, rows: rows.filter(({ spans, notifications }) => spans.length + notifications.length > 0) };
}

/** Returns the time of a resolved alert's last event. Resolved notifications can go out a while after its end. */
function lastEventMs({ events }: AlertHistory, endsAtMs: number): number {
  return Math.max(endsAtMs, ...events.slice(0, 1).map(({ at }) => Date.parse(at)));
}

function stateSpans(history: AlertHistory, shown: Period): ChartRow['spans'] {
  const { startsAtMs, endsAtMs, pendingMs, earlier } = history;
  const after: SpanState = history.isEndUnknown ? 'no data' : 'resolved';
  const before = earlier.flatMap(({ startMs, endMs }) =>
    startMs === null || endMs === null ? [] : [{ startMs, endMs, state: 'firing' as const }],
  );
  return clipSpans(
    [
      ...before,
      { startMs: startsAtMs - pendingMs, endMs: startsAtMs, state: 'pending' },
      { startMs: startsAtMs, endMs: endsAtMs ?? shown.endMs, state: 'firing' },
      ...(endsAtMs === null ? [] : [{ startMs: endsAtMs, endMs: shown.endMs, state: after }]),
    ],
    shown,
  );
}

/** Clips spans to a period and drops those that lie outside it. */
function clipSpans<Part extends Period>(spans: readonly Part[], { startMs, endMs }: Period): Part[] {
  return spans
    .map((span) => ({ ...span, startMs: Math.max(span.startMs, startMs), endMs: Math.min(span.endMs, endMs) }))
    .filter((span) => span.startMs < span.endMs);
}

/** Merges overlapping spans. */
function mergeSpans(spans: readonly Period[]): Period[] {
  const result: Period[] = [];
  for (const span of spans.toSorted(ascending('startMs'))) {
    const last = result.at(-1);
    if (last === undefined || span.startMs > last.endMs) result.push(span);
    else result[result.length - 1] = { startMs: last.startMs, endMs: Math.max(last.endMs, span.endMs) };
  }
  return result;
}

/**
 * Returns the periods when silences matched the alert. Times in `current` override those `recorded` in the timeline.
 */
export function listSilencedSpans(
  recorded: readonly SilenceDetail[],
  { silencedBy }: Pick<Explanation, 'silencedBy'>,
  current: ReadonlyMap<string, Pick<Silence, 'startsAt' | 'endsAt'>>,
): Period[] {
  const spans = new Map<string, Period>();
  for (const { id, startsAtMs, endsAtMs } of recorded) spans.set(id, { startMs: startsAtMs, endMs: endsAtMs });
  for (const { id } of [...recorded, ...silencedBy]) {
    const silence = current.get(id) ?? silencedBy.find((other) => other.id === id);
    if (silence) spans.set(id, { startMs: Date.parse(silence.startsAt), endMs: Date.parse(silence.endsAt) });
  }
  return [...spans.values()];
}

/** Returns the acknowledged periods. Each lasts until it is replaced or removed, it times out, or the alert ends. */
function acknowledgedSpans({ events, earlier, endsAtMs, nowMs }: AlertHistory): Period[] {
  const alertEnds = [...earlier.flatMap(({ endMs }) => endMs ?? []), endsAtMs ?? nowMs];
  const spans: Period[] = [];
  // The time of the following acknowledgement event, by group ID. The loop goes from newest to oldest.
  const nextMs = new Map<string, number>();
  for (const { at, kind, group = '', detail } of events) {
    if (kind !== 'acknowledgement') continue;
    const { action, untilMs = Infinity } = detail ?? {};
    const startMs = Date.parse(at);
    const endsMs = [nextMs.get(group) ?? Infinity, untilMs, ...alertEnds.filter((endMs) => endMs >= startMs)];
    if (action === 'acknowledged') spans.push({ startMs, endMs: Math.min(...endsMs) });
    nextMs.set(group, startMs);
  }
  return spans;
}

/** Returns the periods when the alert was suppressed for one of these reasons, based on the events of its groups. */
function suppressedSpans(history: AlertHistory, kinds: readonly SuppressionKind[]): Period[] {
  const { events, startsAtMs, endsAtMs, nowMs } = history;
  const spans: Period[] = [];
  // The start of each suppression that hasn't ended yet, by group ID.
  const open = new Map<string, number>();
  for (const { at, kind, group = '', detail } of events.toReversed()) {
    const startMs = open.get(group);
    const suppressedBy = kind === 'verdict' ? detail?.suppressedBy : undefined;
    const isSuppressed = suppressedBy?.some((by) => kinds.includes(by));
    // A delivered notification proves that the suppression is over, even if no event recorded its end.
    const isEnd = isSuppressed === false || kind === 'delivered';
    if (isSuppressed && startMs === undefined) open.set(group, Date.parse(at));
    if (isEnd && startMs !== undefined) {
      spans.push({ startMs, endMs: Date.parse(at) });
      open.delete(group);
    }
  }
  // If the group was already suppressed when this alert joined it, no event records the start. Use the alert's start.
  if (open.size === 0 && endsAtMs === null && isSuppressedNow(history, kinds)) open.set('', startsAtMs);
  return [...spans, ...[...open.values()].map((startMs) => ({ startMs, endMs: endsAtMs ?? nowMs }))];
}

function isSuppressedNow({ explanation }: AlertHistory, kinds: readonly SuppressionKind[]): boolean {
  if (kinds.includes('inhibition')) return (explanation?.inhibitedBy ?? null) !== null;
  return explanation?.groups.some(({ mutedByTime }) => mutedByTime !== null) ?? false;
}

/** Returns a chart row for each integration, in route order. */
function notificationRows(history: AlertHistory, { startMs, endMs }: Period): ChartRow[] {
  const scheduled = scheduledNotifications(history);
  const past = pastNotifications(history.events);
  const integrations = unique([...scheduled.keys(), ...past.keys()]);
  return integrations.map((integration) => {
    const { receiver, name } = toIntegrationName(integration);
    const isOnlyOne = integrations.every(
      (other) => other === integration || toIntegrationName(other).receiver !== receiver,
    );
    const next = scheduled.get(integration) ?? null;
    const notifications = [
      ...(past.get(integration) ?? []).filter(({ atMs }) => atMs >= startMs),
      // The next repeat notification may be hours away, so clamp it to the edge of the chart.
      ...(next === null ? [] : [{ atMs: Math.min(next, endMs), outcome: 'scheduled' as const }]),
    ];
    return { name: isOnlyOne ? receiver : `${receiver} ${name}`, spans: [], notifications };
  });
}

/** Returns past notifications by integration. A notification that was retried counts once, with its last outcome. */
function pastNotifications(events: readonly TimelineEvent[]): Map<string, ChartNotification[]> {
  const seen = new Set<string>();
  const byIntegration = new Map<string, ChartNotification[]>();
  for (const event of events) {
    const { at, kind, integration } = event;
    const isOutcome = kind === 'delivered' || kind === 'attempt' || isFailedNotification(event);
    if (integration === undefined || !isOutcome) continue;
    const notification = `${integration} ${getDeliveryDetail(event).sequence}`;
    if (seen.has(notification)) continue;
    seen.add(notification);
    appendTo(byIntegration, integration, { atMs: Date.parse(at), outcome: kind === 'delivered' ? 'sent' : 'failed' });
  }
  return byIntegration;
}

/** Returns the time of each integration's next notification, or null for integrations with none scheduled. */
function scheduledNotifications({ explanation, endsAtMs }: AlertHistory): Map<string, number | null> {
  const scheduled = new Map<string, number | null>();
  for (const { integrations, nextFlush } of explanation?.groups ?? []) {
    for (const { integration, verdict, pending, nextRepeat } of integrations) {
      const isSuppressed = verdict === 'muted' || pending !== null;
      const repeat = endsAtMs === null ? nextRepeat : null;
      const next = verdict === 'none' ? repeat : nextFlush;
      scheduled.set(integration, isSuppressed || next === null ? null : Date.parse(next));
    }
  }
  return scheduled;
}

const TICK_STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12, 24, 48, 168].map((hours) => hours * HOUR_MS),
];

/**
 * Returns up to about `max` round times for the axis, avoiding its ends, where a label wouldn't fit.
 * `offsetMs` is the offset of the displayed time zone from UTC.
 */
export function chooseAxisTicks(axis: Period, max: number, offsetMs: number) {
  const roomMs = (axis.endMs - axis.startMs) / 25;
  const startMs = axis.startMs + roomMs;
  const endMs = axis.endMs - roomMs;
  const stepMs = TICK_STEPS_MS.find((step) => (endMs - startMs) / step <= max) ?? (endMs - startMs) / max;
  const firstMs = Math.ceil((startMs + offsetMs) / stepMs) * stepMs - offsetMs;
  const length = Math.max(0, Math.floor((endMs - firstMs) / stepMs) + 1);
  return { stepMs, times: Array.from({ length }, (_, at) => firstMs + at * stepMs) };
}
