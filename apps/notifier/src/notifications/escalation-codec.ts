import { fields, listOf, mapOf, nullable, oneOf, optional, type Shape, text, time } from '@tocsin/common/shape';
import type { Escalation, Page, PageOutcome } from './escalation';

/**
 * An escalation in the form that version 0.3 also reads and writes, so that it continues through a rolling upgrade or a
 * rollback.
 */
export interface StoredEscalation {
  /**
   * Version 0.3 stores each alert of the group here, by fingerprint. This version writes a single placeholder, `all`.
   */
  readonly alerts: Readonly<Record<string, StoredAlert>>;
  /** Null if version 0.3 found all alerts acknowledged. */
  readonly run: StoredRun | null;
}

interface StoredAlert {
  readonly startsAtMs: number;
  /** Anyone whose last page is older still has to be paged for this alert. */
  readonly sinceMs: number;
  readonly isAcknowledged?: true;
  /** When the alert resolved or was suppressed. Absent while it fires. */
  readonly goneMs?: number;
}

interface StoredRun extends Pick<Escalation, 'startMs' | 'step' | 'unreachedMs' | 'heldUntilMs'> {
  readonly calls: Escalation['pages'];
}

/**
 * Converts an escalation to its stored form. A pause is stored as the end time (`goneMs`) of a placeholder alert, which
 * is how version 0.3 represents it.
 */
export function toStoredEscalation({ pages, pausedSinceMs, ...run }: Escalation): StoredEscalation {
  const placeholder = { startsAtMs: 0, sinceMs: 0, ...(pausedSinceMs !== undefined && { goneMs: pausedSinceMs }) };
  return { alerts: { all: placeholder }, run: { ...run, calls: pages } };
}

/** Converts an escalation that this version or version 0.3 has stored. Null if the escalation has ended. */
export function fromStoredEscalation({ alerts, run }: StoredEscalation): Escalation | null {
  if (run === null) return null;
  const { calls, ...progress } = run;
  const unacknowledged = Object.values(alerts).filter(({ isAcknowledged }) => !isAcknowledged);
  const open = unacknowledged.filter(({ goneMs }) => goneMs === undefined);
  if (open.length === 0) {
    const pausedSinceMs = unacknowledged.reduce((latestMs, { goneMs = 0 }) => Math.max(latestMs, goneMs), 0);
    return { ...progress, pages: calls, pausedSinceMs };
  }
  // Version 0.3 delayed pages for new alerts. Drop pages that are older than the newest alert, so that those people are
  // paged again.
  const newestMs = open.reduce((latestMs, { sinceMs }) => Math.max(latestMs, sinceMs), 0);
  const pages = Object.entries(calls).filter(([, { atMs }]) => atMs >= newestMs);
  return { ...progress, pages: Object.fromEntries(pages) };
}

const outcome = fields<{ kind: PageOutcome['kind']; error?: string }>({
  kind: oneOf('accepted', 'failed'),
  error: optional(text),
}) as Shape<PageOutcome>;

/** The schema that validates an escalation when it is read from storage. */
export const storedEscalation = fields<StoredEscalation>({
  alerts: mapOf(
    fields<StoredAlert>({
      startsAtMs: time,
      sinceMs: time,
      isAcknowledged: optional(oneOf(true)),
      goneMs: optional(time),
    }),
  ),
  run: nullable(
    fields<StoredRun>({
      startMs: time,
      step: nullable(fields<NonNullable<Escalation['step']>>({ afterMs: time, atMs: time })),
      calls: mapOf(
        fields<Page>({
          atMs: time,
          firstMs: optional(time),
          unpaged: optional(listOf(text)),
          outcome: nullable(outcome),
        }),
      ),
      unreachedMs: optional(time),
      heldUntilMs: optional(time),
    }),
  ),
});
