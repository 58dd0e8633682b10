import type { AuditEntry } from '@tocsin/api/access';
import type { SystemDetail } from '@tocsin/api/timeline';
import { descending } from '@tocsin/common/order';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Actor, type AuditedChange, describeChange, shortenAuditText } from '@tocsin/http/server/access/audit-log';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { decodeEvent, type TimelineBatch } from '../../storage/timeline/timeline-store';

/** The maximum length of each field, in characters. Without it, a few long entries could evict the whole log. */
const MAX_LENGTHS = { login: 256, id: 200, summary: 1_000 };

/** The fields of an entry that a timeline event has no place for. */
interface AuditDetail extends SystemDetail, Pick<AuditEntry, 'login' | 'via' | 'action' | 'id' | 'given'> {
  /** Unique, so that an entry counts once even if a write that seemed to fail is repeated. */
  readonly key: string;
}

/** The entries that a client asks for. A null field matches all. */
export interface AuditQuery {
  readonly login: string | null;
  /** Inclusive, epoch ms. */
  readonly fromMs: number | null;
  /** Inclusive, epoch ms. */
  readonly toMs: number | null;
  readonly limit: number;
}

/** Combines an actor and their change, and reduces each text to one line of limited length. */
export function limitFields(
  { login, via }: Actor,
  { action, id, summary, givenName }: AuditedChange,
): Actor & AuditedChange {
  return {
    login: shortenAuditText(login, MAX_LENGTHS.login),
    via,
    action,
    ...(id !== undefined && { id: shortenAuditText(id, MAX_LENGTHS.id) }),
    summary: shortenAuditText(summary, MAX_LENGTHS.summary),
    ...(givenName !== undefined && { givenName: shortenAuditText(givenName, MAX_LENGTHS.login) }),
  };
}

/** Converts a change to the form in which the timeline's stores keep it. */
export function toAuditEvent(change: Actor & AuditedChange, atMs: number, key: string): TimelineEvent {
  const { summary, givenName: name, ...fields } = change;
  const detail: AuditDetail = { key, ...fields, ...(name !== undefined && { given: { name, change: summary } }) };
  return { atMs, kind: 'system', message: describeChange(change), detail };
}

/** Converts a stored event to the API's form. */
export function toAuditEntry(event: TimelineEvent): AuditEntry {
  const { login, via, action, id, given } = getDetail(event);
  const at = formatRfc3339Millis(event.atMs);
  return { at, login, via, action, ...(id !== undefined && { id }), summary: event.message, ...(given && { given }) };
}

/** Returns the events of a page of batches, the last stored one first. It leaves out corrupt lines. */
export function decodeBatches(batches: readonly TimelineBatch[]): TimelineEvent[] {
  const lines = batches.flatMap(({ text }) => text.split('\n').reverse());
  return lines.flatMap((line) => decodeEvent(line) ?? []);
}

/** Returns the random text that identifies an entry, however often it was written. */
export function getAuditKey(event: TimelineEvent): string {
  return getDetail(event).key;
}

/** Collects the newest events that match a query. An entry that had to wait is stored after newer ones. */
export class AuditSearch {
  private found: TimelineEvent[] = [];

  constructor(private readonly query: AuditQuery) {}

  /** The matching events, newest first, with one more than the limit if there are more. */
  get events(): readonly TimelineEvent[] {
    return this.found;
  }

  /** Adds events that were stored before the ones added so far, the last one first. */
  add(events: readonly TimelineEvent[]): void {
    const matching = events.filter((event) => this.matches(event));
    if (matching.length === 0) return;
    const eventsByKey = new Map([...this.found, ...matching].map((event) => [getAuditKey(event), event]));
    this.found = [...eventsByKey.values()].sort(descending('atMs')).slice(0, this.query.limit + 1);
  }

  /** Returns whether events that were stored at or before this time can't change the result. */
  isCompleteAt(storedAtMs: number): boolean {
    const { fromMs, limit } = this.query;
    return storedAtMs < Math.max(fromMs ?? -Infinity, this.found[limit]?.atMs ?? -Infinity);
  }

  private matches(event: TimelineEvent): boolean {
    const { login, fromMs, toMs } = this.query;
    const isInPeriod = event.atMs >= (fromMs ?? -Infinity) && event.atMs <= (toMs ?? Infinity);
    return isInPeriod && (login === null || getDetail(event).login.toLowerCase() === login.toLowerCase());
  }
}

function getDetail({ detail }: TimelineEvent): AuditDetail {
  return detail as AuditDetail;
}
