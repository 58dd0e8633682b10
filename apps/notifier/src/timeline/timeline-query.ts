import { isFailedNotification, isTestNotification, type TimelineKind } from '@tocsin/api/timeline';
import type { TimelineEvent } from './timeline-event';
import { decodeEvent } from './timeline-store';

/** Null: any value. */
export interface TimelineFilter {
  readonly fingerprint: string | null;
  readonly group: string | null;
  readonly receiver: string | null;
  readonly integration: string | null;
  /** Any of these. */
  readonly kinds: readonly TimelineKind[] | null;
  /** Inclusive, as `toMs`. */
  readonly fromMs: number | null;
  readonly toMs: number | null;
}

/** Position of an event. */
export interface TimelineCursor {
  readonly batch: string;
  /** Index in the batch. */
  readonly line: number;
}

export interface FoundEvent {
  readonly cursor: TimelineCursor;
  readonly event: TimelineEvent;
}

export function formatCursor({ batch, line }: TimelineCursor): string {
  return `${batch}.${line}`;
}

/** Null: not a cursor. */
export function parseCursor(text: string): TimelineCursor | null {
  const [, batch = '', line] = /^(.*)\.(\d{1,9})$/.exec(text) ?? [];
  return isBatchId(batch) ? { batch, line: Number(line) } : null;
}

export function isBatchId(text: string): boolean {
  return /^\d{1,20}(-\d{1,20})?$/.test(text);
}

/** Finds events in lines of JSON. To be fast, it only parses lines that contain all texts that a match must have. */
export class TimelineSearch {
  private readonly needles: readonly string[];
  /** One of them must be in a match. Null: any kind. */
  private readonly kinds: readonly string[] | null;

  /** `alerts`: fingerprints; only events about one of them are found. Null: all. */
  constructor(
    private readonly filter: TimelineFilter,
    private readonly alerts: ReadonlySet<string> | null = null,
  ) {
    const { fingerprint, kinds, group, receiver, integration } = filter;
    this.kinds = kinds && kinds.map((kind) => `"kind":${JSON.stringify(kind)}`);
    this.needles = [
      ...(fingerprint === null ? [] : [JSON.stringify(fingerprint)]),
      ...Object.entries({ group, receiver, integration }).flatMap(([name, value]) =>
        value === null ? [] : [`"${name}":${JSON.stringify(value)}`],
      ),
    ];
  }

  /** Whether all events that were stored at this time or before are too old. */
  isPast(keptAtMs: number): boolean {
    return this.filter.fromMs !== null && keptAtMs < this.filter.fromMs;
  }

  /** Matching events in the first `lines` lines of a batch, newest first. */
  *find(batch: string, text: string, lines = Infinity): Generator<FoundEvent> {
    if (!this.mayMatch(text)) return;
    const all = text.split('\n');
    for (let line = Math.min(all.length, lines) - 1; line >= 0; line--) {
      const candidate = all[line] as string;
      if (!this.mayMatch(candidate)) continue;
      const event = decodeEvent(candidate);
      if (event !== null && this.matches(event)) yield { cursor: { batch, line }, event };
    }
  }

  private mayMatch(text: string): boolean {
    const contains = (needle: string): boolean => text.includes(needle);
    return this.needles.every(contains) && (this.kinds === null || this.kinds.some(contains));
  }

  private matches(event: TimelineEvent): boolean {
    const { fingerprint, group, receiver, integration, kinds, fromMs, toMs } = this.filter;
    return (
      (fromMs === null || event.atMs >= fromMs) &&
      (toMs === null || event.atMs <= toMs) &&
      (kinds === null || kinds.includes(event.kind)) &&
      (group === null || event.group === group) &&
      (receiver === null || event.receiver === receiver) &&
      (integration === null || event.integration === integration) &&
      (fingerprint === null || (event.fingerprints?.includes(fingerprint) ?? false)) &&
      (this.alerts === null || (event.fingerprints?.some((each) => this.alerts?.has(each)) ?? false))
    );
  }
}

export const HOUR_MS = 3_600_000;

/** In UTC. */
export function startOfHour(ms: number): number {
  return Math.floor(ms / HOUR_MS) * HOUR_MS;
}

export interface CountedNotifications {
  /** No notification before this time is counted. */
  readonly fromMs: number;
  readonly integrations: readonly IntegrationCounts[];
}

/** Notifications to one integration. */
interface IntegrationCounts {
  readonly integration: string;
  /** Hours with notifications, oldest first. */
  readonly hours: readonly HourCounts[];
  /** Fallback messages; time and template error are those of the last one. Null: none. */
  readonly fallback: { readonly sent: number; readonly atMs: number; readonly error: string } | null;
}

interface HourCounts {
  readonly fromMs: number;
  readonly sent: number;
  /** Those of `sent` that needed several attempts. */
  readonly retried: number;
  readonly failed: number;
}

interface Draft {
  /** By start of the hour. */
  readonly hours: Map<number, Omit<HourCounts, 'fromMs'>>;
  fallback: IntegrationCounts['fallback'];
}

/** Counts the notifications in timeline events. */
export class NotificationCounts {
  private readonly byIntegration = new Map<string, Draft>();

  /** Newest events first. */
  add(event: TimelineEvent): void {
    const { atMs, kind, integration, detail = {} } = event;
    const isCounted = kind === 'delivered' ? !isTestNotification(event) : isFailedNotification(event);
    if (integration === undefined || !isCounted) return;
    const { attempts = 1, degraded } = detail as { attempts?: number; degraded?: string };
    const draft = this.draftOf(integration);
    const fromMs = startOfHour(atMs);
    const { sent, retried, failed } = draft.hours.get(fromMs) ?? { sent: 0, retried: 0, failed: 0 };
    const counts =
      kind === 'delivered'
        ? { sent: sent + 1, retried: attempts > 1 ? retried + 1 : retried, failed }
        : { sent, retried, failed: failed + 1 };
    draft.hours.set(fromMs, counts);
    if (degraded === undefined) return;
    draft.fallback = { atMs, error: degraded, ...draft.fallback, sent: (draft.fallback?.sent ?? 0) + 1 };
  }

  all(): readonly IntegrationCounts[] {
    return Array.from(this.byIntegration, ([integration, { hours, fallback }]) => ({
      integration,
      hours: Array.from(hours, ([fromMs, counts]) => ({ fromMs, ...counts })).sort((a, b) => a.fromMs - b.fromMs),
      fallback,
    }));
  }

  private draftOf(integration: string): Draft {
    const draft = this.byIntegration.get(integration) ?? { hours: new Map(), fallback: null };
    this.byIntegration.set(integration, draft);
    return draft;
  }
}
