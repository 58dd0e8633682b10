/**
 * How far the steps of an escalation policy have run for one group, and who was paged.
 *
 * It doesn't list the alerts that people were paged for: `page-outcomes.ts` derives those from the notifications that
 * each person received. An alert is *open* while it fires and is neither suppressed nor acknowledged.
 *
 *   an alert is open           no alert is open          after 15 minutes
 *  ─────────────────▶ running ─────────────────▶ paused ─────────────────▶ (ended)
 *                      │   ▲   an alert is open    │
 *                      │   └───────────────────────┘
 *                      └──▶ (ended), when everything is acknowledged
 */
export interface Escalation {
  /** When the steps last started from the beginning, epoch ms. A pause moves it, and the time of `step`, forward. */
  readonly startMs: number;
  /**
   * The last step that has run: its `after` delay in the policy, and when it ran, in epoch ms. Later steps are timed
   * from `atMs`. Null if no step has run.
   */
  readonly step: { readonly afterMs: number; readonly atMs: number } | null;
  /** The last page of each person and receiver in the steps, and of each assignee, by name. */
  readonly pages: Readonly<Record<string, Page>>;
  /**
   * Since when no firing alert has been both unacknowledged and unsuppressed, in epoch ms. Absent while the steps run.
   */
  readonly pausedSinceMs?: number;
  /** When Tocsin found that everyone is unreachable, in epoch ms. Absent while someone is reachable. */
  readonly unreachedMs?: number;
  /** Until when the first step waits for an assignee to take over, in epoch ms. Absent if it doesn't. */
  readonly heldUntilMs?: number;
}

/** A page to one person or receiver, through all of their contact methods. */
export interface Page {
  /**
   * When a flush decided to send it, epoch ms. This also identifies the page in notification records, as `pagedAtMs`.
   */
  readonly atMs: number;
  /** When the person was first paged in this escalation, epoch ms. Absent if this is that page. */
  readonly firstMs?: number;
  /**
   * The fingerprints of the alerts that the person has since been notified of only in an update. They are paged for
   * these alerts when it is their turn. An alert from this page can be listed too, for example after a failed update or
   * a silence, or once someone else has been told of its end. Absent if there have been none.
   */
  readonly unpaged?: readonly string[];
  /** Null while the page is undelivered: no contact method has accepted it, and not all of them have failed. */
  readonly outcome: PageOutcome | null;
}

/** The result of a page: `accepted` if any contact method accepted it, and `failed` if all of them failed. */
export type PageOutcome = { readonly kind: 'accepted' } | { readonly kind: 'failed'; readonly error: string };

/** An escalation ends when no alert has been open for this long. */
export const MAX_PAUSE_MS = 15 * 60_000;
