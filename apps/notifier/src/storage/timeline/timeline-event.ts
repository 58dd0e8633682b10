import type * as api from '@tocsin/api/timeline';

/** An event of the notification history. Its message must not contain secrets. */
export type TimelineEvent = StoredFields & api.EventFacts;

/** The events of one kind. */
export type EventOfKind<Kind extends api.TimelineKind> = TimelineEvent & { readonly kind: Kind };

interface StoredFields extends api.EventFields {
  readonly atMs: number;
  /**
   * Deduplicates events that every flush repeats: the event is stored only if `value` differs from the last one stored
   * for `key`. Every key starts with the value ''.
   */
  readonly state?: { readonly key: string; readonly value: string };
}

/** Records events for `tocsin timeline` and the History screen. */
export abstract class Timeline {
  /** Never throws and never waits. Events that cannot be stored are dropped and counted. */
  abstract record(event: TimelineEvent): void;
}

/** A timeline that discards all events. */
export const NO_TIMELINE: Timeline = { record: () => {} };
