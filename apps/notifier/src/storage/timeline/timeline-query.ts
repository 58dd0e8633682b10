import {
  type EscalationHistory,
  getDeliveryDetail,
  getFailureReason,
  type IntegrationHistory,
  isFailedNotification,
  isTestNotification,
  type TimelineKind,
} from '@tocsin/api/timeline';
import { countIf } from '@tocsin/common/collections';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { TimelineEvent } from './timeline-event';
import { decodeEvent } from './timeline-store';

/** Conditions on timeline events. A field that is null matches any value. */
export interface TimelineFilter {
  readonly fingerprint: string | null;
  readonly group: string | null;
  /** Also matches what the receiver's escalation policy sent to others. */
  readonly receiver: string | null;
  readonly integration: string | null;
  /** The event must be of one of these kinds. */
  readonly kinds: readonly TimelineKind[] | null;
  /** Both `fromMs` and `toMs` are inclusive. */
  readonly fromMs: number | null;
  readonly toMs: number | null;
  /** Leaves out the events about notifications that were sent for this reason, such as `all alerts resolved`. */
  readonly exceptReason?: string | undefined;
}

/** The position of an event in the timeline, for pagination. */
export interface TimelineCursor {
  readonly batch: string;
  /** Index in the batch. */
  readonly line: number;
}

/** A timeline event that matched a search, with its position. */
export interface FoundEvent {
  readonly cursor: TimelineCursor;
  readonly event: TimelineEvent;
}

/** Formats a cursor for the API as `<batch ID>.<line>`. */
export function formatCursor({ batch, line }: TimelineCursor): string {
  return `${batch}.${line}`;
}

/** Parses the result of `formatCursor`. Returns null if the text is malformed. */
export function parseCursor(text: string): TimelineCursor | null {
  const [, batch = '', line] = /^(.*)\.(\d{1,9})$/.exec(text) ?? [];
  return isBatchId(batch) ? { batch, line: Number(line) } : null;
}

/** Returns whether a text has the form of a batch ID: a row number on disk, or a Redis stream ID. */
export function isBatchId(text: string): boolean {
  return /^\d{1,20}(-\d{1,20})?$/.test(text);
}

/**
 * Searches stored timeline events, which are lines of JSON. For speed, it first checks that a line contains the
 * filter's values as substrings, and parses only the lines that do.
 */
export class TimelineSearch {
  private readonly needles: readonly string[];
  /** Finds the wanted kinds in a line. Null if any kind matches. */
  private readonly kinds: RegExp | null;
  /** The start of the `detail` of a notification with the unwanted reason. Null if any reason matches. */
  private readonly unwanted: string | null;

  /** If `alerts` is given, only events about one of those fingerprints match. */
  constructor(
    private readonly filter: TimelineFilter,
    private readonly alerts: ReadonlySet<string> | null = null,
  ) {
    const { fingerprint, kinds, group, receiver, integration, exceptReason } = filter;
    this.unwanted = exceptReason === undefined ? null : `{"reason":${JSON.stringify(exceptReason)}`;
    this.kinds = kinds && new RegExp(`"kind":"(?:${kinds.join('|')})"`);
    this.needles = [
      ...(fingerprint === null ? [] : [JSON.stringify(fingerprint)]),
      // The value can be that of `receiver` or of `groupReceiver`.
      ...(receiver === null ? [] : [`:${JSON.stringify(receiver)}`]),
      ...Object.entries({ group, integration }).flatMap(([name, value]) =>
        value === null ? [] : [`"${name}":${JSON.stringify(value)}`],
      ),
    ];
  }

  /** Returns whether a batch stored at this time, and so every earlier one, is before the searched period. */
  isPast(keptAtMs: number): boolean {
    return this.filter.fromMs !== null && keptAtMs < this.filter.fromMs;
  }

  /** Yields the matching events in the first `lines` lines of a batch, newest first. */
  *find(batch: string, text: string, lines = Infinity): Generator<FoundEvent> {
    if (!this.mayMatch(text)) return;
    const all = text.split('\n');
    for (let line = Math.min(all.length, lines) - 1; line >= 0; line--) {
      const candidate = all[line] as string;
      if (!this.mayMatch(candidate) || this.isUnwanted(candidate)) continue;
      const event = decodeEvent(candidate);
      if (event !== null && this.matches(event)) yield { cursor: { batch, line }, event };
    }
  }

  private mayMatch(text: string): boolean {
    return this.needles.every((needle) => text.includes(needle)) && (this.kinds?.test(text) ?? true);
  }

  private isUnwanted(line: string): boolean {
    // Quotes inside strings are escaped, so neither a message nor a label can contain this text. The search starts at
    // the brace, because it is several times faster for a text whose first character is rare.
    const at = this.unwanted === null ? -1 : line.indexOf(this.unwanted);
    return at !== -1 && line.endsWith('"detail":', at);
  }

  private matches(event: TimelineEvent): boolean {
    const { fingerprint, group, receiver, integration, kinds, fromMs, toMs, exceptReason } = this.filter;
    return (
      (fromMs === null || event.atMs >= fromMs) &&
      (toMs === null || event.atMs <= toMs) &&
      (exceptReason === undefined || getDeliveryDetail(event).reason !== exceptReason) &&
      (kinds === null || kinds.includes(event.kind)) &&
      (group === null || event.group === group) &&
      (receiver === null || event.receiver === receiver || getDeliveryDetail(event).groupReceiver === receiver) &&
      (integration === null || event.integration === integration) &&
      (fingerprint === null || (event.fingerprints?.includes(fingerprint) ?? false)) &&
      (this.alerts === null || (event.fingerprints?.some((each) => this.alerts?.has(each)) ?? false))
    );
  }
}

export const HOUR_MS = 3_600_000;

/** Rounds epoch ms down to a full hour in UTC. */
export function startOfHour(ms: number): number {
  return Math.floor(ms / HOUR_MS) * HOUR_MS;
}

/** Counts delivered and failed notifications by integration and hour. `events` must be ordered newest first. */
export function countNotificationsByHour(events: readonly TimelineEvent[]): IntegrationHistory[] {
  const outcomesByIntegration = Map.groupBy(events.filter(isOutcome), ({ integration }) => integration ?? '');
  const warnings = events.filter(({ kind }) => kind === 'warning');
  const warningsByIntegration = Map.groupBy(warnings, ({ integration }) => integration);
  return Array.from(outcomesByIntegration, ([integration, own]) => {
    const fallbacks = own.filter(
      (one) => getDeliveryDetail(one).fallbackReason !== undefined && !isTestNotification(one),
    );
    const last = fallbacks[0] && {
      at: formatRfc3339Millis(fallbacks[0].atMs),
      error: String(getDeliveryDetail(fallbacks[0]).fallbackReason),
    };
    const [warning] = warningsByIntegration.get(integration) ?? [];
    return {
      integration,
      ...summarizeOutcomes(own),
      fallback: last ? { sent: fallbacks.length, ...last } : null,
      ...(warning && { missedRecipients: toMissedRecipients(warning) }),
    };
  });
}

function toMissedRecipients(event: TimelineEvent): NonNullable<IntegrationHistory['missedRecipients']> {
  const { addresses = '', error = '' } = getDeliveryDetail(event);
  return { at: formatRfc3339Millis(event.atMs), addresses, error };
}

/** Counts the notifications that escalation policies sent, by the receiver that has the policy and by hour. */
export function countEscalationsByHour(events: readonly TimelineEvent[]): EscalationHistory[] {
  const escalated = events.filter((one) => isOutcome(one) && getDeliveryDetail(one).groupReceiver !== undefined);
  const outcomesByReceiver = Map.groupBy(escalated, (one) => String(getDeliveryDetail(one).groupReceiver));
  return Array.from(outcomesByReceiver, ([receiver, own]) => ({ receiver, ...summarizeOutcomes(own) }));
}

function isOutcome(event: TimelineEvent): boolean {
  return event.kind === 'delivered' || isFailedNotification(event);
}

/** Sums up at least one event of a delivered or failed notification. */
function summarizeOutcomes(events: readonly TimelineEvent[]): Pick<IntegrationHistory, 'hours' | 'last'> {
  const counted = events.filter((one) => !isTestNotification(one));
  const byHour = [...Map.groupBy(counted, ({ atMs }) => startOfHour(atMs))].sort(([a], [b]) => a - b);
  const hours = byHour.map(([fromMs, all]) => {
    const sent = all.filter(({ kind }) => kind === 'delivered');
    const retried = countIf(sent, (one) => Number(getDeliveryDetail(one).attempts) > 1);
    return { from: formatRfc3339Millis(fromMs), sent: sent.length, retried, failed: all.length - sent.length };
  });
  return { hours, last: toOutcome(events.reduce((a, b) => (b.atMs > a.atMs ? b : a))) };
}

function toOutcome(event: TimelineEvent): IntegrationHistory['last'] {
  const { atMs, kind } = event;
  const at = formatRfc3339Millis(atMs);
  return kind === 'delivered'
    ? { at, outcome: 'delivered' }
    : { at, outcome: 'failed', error: getFailureReason(event) };
}
