import { getDeliveryDetail, type TimelineKind } from '@tocsin/api/timeline';
import { toChangeKey, toLabelKey } from './search-keys';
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
  /** The event must be about an alert with one of these fingerprints. */
  readonly alerts?: ReadonlySet<string> | undefined;
  /** Skips the stored lines that don't match this, without parsing them. */
  readonly linePattern?: RegExp | undefined;
  /** Leaves out the events that have an integration. With `alerts`, this skips far more blocks than `kinds` does. */
  readonly isChangesOnly?: boolean;
  /** Skips events that can't have an ended or rejected alert with all of these labels. Others may still match. */
  readonly labels?: readonly { readonly name: string; readonly value: string }[];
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

/** A follower's last batch. Its time tells it from one that got the same ID after a crash or a restore. */
export interface FeedPosition {
  readonly id: string;
  readonly keptAtMs: number | null;
}

/** Formats a position as `<batch ID>@<epoch ms>`, or as the ID alone. */
export function formatFeedPosition({ id, keptAtMs }: FeedPosition): string {
  return keptAtMs === null ? id : `${id}@${keptAtMs}`;
}

/** Parses the result of `formatFeedPosition`. Returns null if the text is malformed. */
export function parseFeedPosition(text: string): FeedPosition | null {
  const [, id = '', time] = /^([^@]*)(?:@(\d{1,15}))?$/.exec(text) ?? [];
  return isBatchId(id) ? { id, keptAtMs: time === undefined ? null : Number(time) } : null;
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

  constructor(private readonly filter: TimelineFilter) {
    const { fingerprint, kinds, group, receiver, integration, exceptReason, labels = [] } = filter;
    this.unwanted = exceptReason === undefined ? null : `{"reason":${JSON.stringify(exceptReason)}`;
    this.kinds = kinds && new RegExp(`"kind":"(?:${kinds.join('|')})"`);
    this.needles = [
      ...labels.map(({ value }) => `:${JSON.stringify(value)}`),
      ...(fingerprint === null ? [] : [JSON.stringify(fingerprint)]),
      // The value can be that of `receiver` or of `groupReceiver`.
      ...(receiver === null ? [] : [`:${JSON.stringify(receiver)}`]),
      ...Object.entries({ group, integration }).flatMap(([name, value]) =>
        value === null ? [] : [`"${name}":${JSON.stringify(value)}`],
      ),
    ];
  }

  /** Returns lists of search keys. A block with a matching event has a key from each list. */
  listKeys(): Iterable<string>[] {
    const { fingerprint, group, receiver, integration, kinds, alerts = null, labels = [] } = this.filter;
    const alertKeys = alerts && this.filter.isChangesOnly ? Array.from(alerts, toChangeKey) : alerts;
    const required = [
      fingerprint,
      group,
      receiver,
      integration,
      ...labels.map(({ name, value }) => toLabelKey(name, value)),
    ];
    return [...required.map((key) => (key === null ? null : [key])), kinds, alertKeys].filter((keys) => keys !== null);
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
      if (!this.mayMatch(candidate) || this.isUnwanted(candidate) || !this.hasWantedAlert(candidate)) continue;
      const event = decodeEvent(candidate);
      if (event !== null && this.matches(event)) yield { cursor: { batch, line }, event };
    }
  }

  private mayMatch(text: string): boolean {
    if (this.filter.linePattern?.test(text) === false) return false;
    return this.needles.every((needle) => text.includes(needle)) && (this.kinds?.test(text) ?? true);
  }

  /** Reads only the line's own list of fingerprints, which comes before any other. */
  private hasWantedAlert(line: string): boolean {
    const { alerts } = this.filter;
    if (alerts === undefined) return true;
    const [, list] = /"fingerprints":\["([^\]]*)"\]/.exec(line) ?? [];
    return list?.split('","').some((fingerprint) => alerts.has(fingerprint)) ?? false;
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
      (!this.filter.isChangesOnly || event.integration === undefined) &&
      (group === null || event.group === group) &&
      (receiver === null || event.receiver === receiver || getDeliveryDetail(event).groupReceiver === receiver) &&
      (integration === null || event.integration === integration) &&
      (fingerprint === null || (event.fingerprints?.includes(fingerprint) ?? false))
    );
  }
}
