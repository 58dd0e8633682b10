import type { Explanation } from '@tocsin/api/explanation';
import type { Silence } from '@tocsin/api/silences';
import {
  type AcknowledgementDetail,
  toIntegrationName,
  isFailedNotification,
  type SilenceDetail,
  type SuppressionDetail,
  type SuppressionKind,
  type TimelineEvent,
} from '@tocsin/api/timeline';
import type { Period } from '../../graph/chart-data';
import type { FiringPeriod } from './firing-periods';

/** What is known of an alert. Times are epoch ms. */
export interface AlertHistory {
  readonly startsAtMs: number;
  /** Null: it is firing. */
  readonly endsAtMs: number | null;
  /** Whether it ended without data. */
  readonly isEndUnknown?: boolean;
  /** `for` of its rule; 0: none, or unknown. */
  readonly pendingMs: number;
  /** When it was firing before. */
  readonly earlier: readonly FiringPeriod[];
  /** Timeline events as far as they are about this alert, newest first. */
  readonly events: readonly TimelineEvent[];
  /** When a silence matched it. */
  readonly silenced: readonly Period[];
  /** Undefined: not loaded yet. */
  readonly explanation: Explanation | undefined;
  readonly nowMs: number;
}

export interface ChartRow {
  readonly name: string;
  readonly spans: readonly (Period & { readonly state: SpanState })[];
  readonly notifications: readonly ChartNotification[];
}

export type SpanState = 'pending' | 'firing' | 'resolved' | 'no data' | 'acknowledged' | 'suppressed';

export interface ChartNotification {
  readonly atMs: number;
  readonly outcome: 'sent' | 'failed' | 'scheduled';
}

export interface AlertChart extends Period {
  readonly rows: readonly ChartRow[];
}

const MIN_LENGTH_MS = 10 * 60_000;
/** Space before the alert and after the current time, as a part of the whole. */
const MARGIN = 0.08;

/** The states of an alert, when somebody had acknowledged it, why it was suppressed, and its notifications, a row for each receiver. */
export function alertChart(history: AlertHistory): AlertChart {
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
      spans: joined(within(spans, shown)).map((span) => ({ ...span, state })),
      notifications: [],
    })),
    ...notificationRows(history, range),
  ];
  return { ...range, rows: rows.filter(({ spans, notifications }) => spans.length + notifications.length > 0) };
}

/** Of a resolved alert: its resolved notifications may be sent a while after its end. */
function lastEventMs({ events }: AlertHistory, endsAtMs: number): number {
  return Math.max(endsAtMs, ...events.slice(0, 1).map(({ at }) => Date.parse(at)));
}

function stateSpans(history: AlertHistory, shown: Period): ChartRow['spans'] {
  const { startsAtMs, endsAtMs, pendingMs, earlier } = history;
  const after: SpanState = history.isEndUnknown ? 'no data' : 'resolved';
  const before = earlier.flatMap(({ startMs, endMs }) =>
    startMs === null || endMs === null ? [] : [{ startMs, endMs, state: 'firing' as const }],
  );
  return within(
    [
      ...before,
      { startMs: startsAtMs - pendingMs, endMs: startsAtMs, state: 'pending' },
      { startMs: startsAtMs, endMs: endsAtMs ?? shown.endMs, state: 'firing' },
      ...(endsAtMs === null ? [] : [{ startMs: endsAtMs, endMs: shown.endMs, state: after }]),
    ],
    shown,
  );
}

/** Cuts off what is outside of a period. */
function within<Part extends Period>(spans: readonly Part[], { startMs, endMs }: Period): Part[] {
  return spans
    .map((span) => ({ ...span, startMs: Math.max(span.startMs, startMs), endMs: Math.min(span.endMs, endMs) }))
    .filter((span) => span.startMs < span.endMs);
}

/** Joins spans that overlap. */
function joined(spans: readonly Period[]): Period[] {
  const result: Period[] = [];
  for (const span of spans.toSorted((a, b) => a.startMs - b.startMs)) {
    const last = result.at(-1);
    if (last === undefined || span.startMs > last.endMs) result.push(span);
    else result[result.length - 1] = { startMs: last.startMs, endMs: Math.max(last.endMs, span.endMs) };
  }
  return result;
}

/** When silences matched the alert. `recorded`: silences from the timeline; `current` has their latest times. */
export function silencedSpans(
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

/** From each acknowledgement to the next event of its group, its own end, or the end of the alert. */
function acknowledgedSpans({ events, earlier, endsAtMs, nowMs }: AlertHistory): Period[] {
  const alertEnds = [...earlier.flatMap(({ endMs }) => endMs ?? []), endsAtMs ?? nowMs];
  const spans: Period[] = [];
  /** Start of the next event by group ID. */
  const nextMs = new Map<string, number>();
  for (const { at, kind, group = '', detail = {} } of events) {
    if (kind !== 'acknowledgement') continue;
    const { action, untilMs = Infinity } = detail as unknown as AcknowledgementDetail;
    const startMs = Date.parse(at);
    const endsMs = [nextMs.get(group) ?? Infinity, untilMs, ...alertEnds.filter((endMs) => endMs >= startMs)];
    if (action === 'acknowledged') spans.push({ startMs, endMs: Math.min(...endsMs) });
    nextMs.set(group, startMs);
  }
  return spans;
}

/** From the events of the alert's groups, which say when the reasons changed. */
function suppressedSpans(history: AlertHistory, kinds: readonly SuppressionKind[]): Period[] {
  const { events, startsAtMs, endsAtMs, nowMs } = history;
  const spans: Period[] = [];
  /** Start by group ID. */
  const open = new Map<string, number>();
  for (const { at, kind, group = '', detail = {} } of events.toReversed()) {
    const startMs = open.get(group);
    const { suppressedBy } = (kind === 'verdict' ? detail : {}) as Partial<SuppressionDetail>;
    const isSuppressed = suppressedBy?.some((by) => kinds.includes(by));
    // Groups with a notification were not suppressed, even if there is no event for the end.
    const isEnd = isSuppressed === false || kind === 'delivered';
    if (isSuppressed && startMs === undefined) open.set(group, Date.parse(at));
    if (isEnd && startMs !== undefined) {
      spans.push({ startMs, endMs: Date.parse(at) });
      open.delete(group);
    }
  }
  // An alert that joins a suppressed group has no event of its own.
  if (open.size === 0 && endsAtMs === null && isSuppressedNow(history, kinds)) open.set('', startsAtMs);
  return [...spans, ...[...open.values()].map((startMs) => ({ startMs, endMs: endsAtMs ?? nowMs }))];
}

function isSuppressedNow({ explanation }: AlertHistory, kinds: readonly SuppressionKind[]): boolean {
  if (kinds.includes('inhibition')) return (explanation?.inhibitedBy ?? null) !== null;
  return explanation?.groups.some(({ mutedByTime }) => mutedByTime !== null) ?? false;
}

/** A row for each integration, in the order of the routes. */
function notificationRows(history: AlertHistory, { startMs, endMs }: Period): ChartRow[] {
  const scheduled = scheduledNotifications(history);
  const past = pastNotifications(history.events);
  const integrations = [...new Set([...scheduled.keys(), ...past.keys()])];
  return integrations.map((integration) => {
    const { receiver, name } = toIntegrationName(integration);
    const isOnlyOne = integrations.every(
      (other) => other === integration || toIntegrationName(other).receiver !== receiver,
    );
    const next = scheduled.get(integration) ?? null;
    const notifications = [
      ...(past.get(integration) ?? []).filter(({ atMs }) => atMs >= startMs),
      // The next repetition may be hours away: it is shown at the edge.
      ...(next === null ? [] : [{ atMs: Math.min(next, endMs), outcome: 'scheduled' as const }]),
    ];
    return { name: isOnlyOne ? receiver : `${receiver} ${name}`, spans: [], notifications };
  });
}

/** By integration. A notification that several attempts were made for counts once, with its last outcome. */
function pastNotifications(events: readonly TimelineEvent[]): Map<string, ChartNotification[]> {
  const seen = new Set<string>();
  const byIntegration = new Map<string, ChartNotification[]>();
  for (const event of events) {
    const { at, kind, integration, detail } = event;
    const isOutcome = kind === 'delivered' || kind === 'attempt' || isFailedNotification(event);
    if (integration === undefined || !isOutcome) continue;
    const notification = `${integration} ${String(detail?.['sequence'])}`;
    if (seen.has(notification)) continue;
    seen.add(notification);
    const dots = byIntegration.get(integration) ?? [];
    dots.push({ atMs: Date.parse(at), outcome: kind === 'delivered' ? 'sent' : 'failed' });
    byIntegration.set(integration, dots);
  }
  return byIntegration;
}

/** Times of the next notifications by integration; null: none is due. */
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

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const TICK_STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12, 24, 48, 168].map((hours) => hours * HOUR_MS),
];

/** Round times on the axis, at most `max`, and none at its ends, where a label has no room. `offsetMs`: of the time zone from
 *  UTC. */
export function axisTicks(axis: Period, max: number, offsetMs: number) {
  const roomMs = (axis.endMs - axis.startMs) / 25;
  const [startMs, endMs] = [axis.startMs + roomMs, axis.endMs - roomMs];
  const stepMs = TICK_STEPS_MS.find((step) => (endMs - startMs) / step <= max) ?? (endMs - startMs) / max;
  const firstMs = Math.ceil((startMs + offsetMs) / stepMs) * stepMs - offsetMs;
  const length = Math.max(0, Math.floor((endMs - firstMs) / stepMs) + 1);
  return { stepMs, times: Array.from({ length }, (_, at) => firstMs + at * stepMs) };
}
