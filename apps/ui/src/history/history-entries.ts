import {
  type AcknowledgementDetail,
  type EndedAlert,
  integrationName,
  isFailedNotification,
  notificationMessageStart,
  type TimelineEvent,
  type TimelinePage,
} from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';

/** What the history lists. */
export type HistoryEntry = GroupEntry | PastAlert;

/** A notification that a receiver accepted, or that failed; or somebody acknowledged the alerts of a group, or withdrew that. */
export interface GroupEntry {
  readonly kind: 'notified' | 'failed' | AcknowledgementDetail['action'];
  readonly key: string;
  readonly atMs: number;
  readonly receiver: string;
  /** `receiver/kind/index`. Empty for acknowledgements. */
  readonly integration: string;
  readonly groupLabels: Labels;
  /** Of its alerts. */
  readonly fingerprints: readonly string[];
  readonly text: string;
}

/** An alert that has ended. */
export interface PastAlert {
  readonly kind: 'resolved';
  readonly key: string;
  readonly atMs: number;
  readonly alert: EndedAlert;
}

/** Entries of timeline events, newest first. An event about several alerts has an entry for each one that matches. `only`:
 *  fingerprints of the past alerts to show; undefined: all. */
export function historyEntries(
  events: TimelinePage['events'],
  matchers: readonly Matcher[],
  only?: ReadonlySet<string>,
): HistoryEntry[] {
  const entries = events.flatMap((event): HistoryEntry[] => {
    const { id, at, kind, receiver = '', integration = '', fingerprints = [], detail = {} } = event;
    const atMs = Date.parse(at);
    if (kind === 'received') {
      const alerts = ((detail['alerts'] ?? []) as readonly EndedAlert[]).filter(
        ({ fingerprint, labels }) => matchesLabels(matchers, labels) && only?.has(fingerprint) !== false,
      );
      return alerts.map((alert) => {
        return { kind: 'resolved', key: `${id} ${alert.fingerprint}`, atMs: alert.endsAtMs, alert };
      });
    }
    const outcome = outcomeOf(event);
    if (outcome === null) return [];
    const groupLabels = (detail['groupLabels'] ?? {}) as Labels;
    const text = textOf(event);
    return [{ kind: outcome, key: id, atMs, receiver, integration, groupLabels, fingerprints, text }];
  });
  return entries.sort((a, b) => b.atMs - a.atMs);
}

/** Equal entries in a row. */
export interface JoinedEntry {
  /** The latest one. */
  readonly entry: HistoryEntry;
  readonly count: number;
  /** Of the earliest one. */
  readonly sinceMs: number;
}

/** Joins the equal entries of each group and integration, unless another outcome came between, so that those of a failing receiver do
 *  not hide everything else. Newest first, as the result. */
export function joinRepeated(entries: readonly HistoryEntry[]): JoinedEntry[] {
  const joined: JoinedEntry[] = [];
  const lastIndex = new Map<string, number>();
  for (const entry of entries) {
    const key =
      entry.kind === 'resolved' ? entry.key : JSON.stringify([entry.integration, entry.receiver, entry.groupLabels]);
    const index = lastIndex.get(key) ?? -1;
    const later = joined[index];
    if (later !== undefined && isEqual(later.entry, entry)) {
      joined[index] = { ...later, count: later.count + 1, sinceMs: entry.atMs };
    } else {
      lastIndex.set(key, joined.push({ entry, count: 1, sinceMs: entry.atMs }) - 1);
    }
  }
  return joined;
}

function isEqual(a: HistoryEntry, b: HistoryEntry): boolean {
  return a.kind !== 'resolved' && b.kind !== 'resolved' && a.kind === b.kind && a.text === b.text;
}

/** Null: the history does not list the event. */
function outcomeOf(event: TimelineEvent): GroupEntry['kind'] | null {
  if (event.kind === 'acknowledgement') return (event.detail as unknown as AcknowledgementDetail).action;
  if (event.kind === 'delivered') return 'notified';
  return isFailedNotification(event) ? 'failed' : null;
}

/** The message without the outcome and the receiver, which are shown beside it: `webhook (first notification): 1 firing`, or
 *  `by bob: looking at it`. */
function textOf({ kind, message, integration = '' }: TimelineEvent): string {
  if (kind === 'acknowledgement') return message.replace(/^acknowledged /, '');
  const start = notificationMessageStart(kind === 'delivered' ? kind : 'dead-letter', integration);
  return message.startsWith(start) ? `${integrationName(integration).name} ${message.slice(start.length)}` : message;
}
