/**
 * How far the steps of an escalation policy have run for one group, and who was paged.
 *
 * It lists no alerts. What a person knows is read from what was delivered to them: see `what-people-know.ts`. An alert is *open* while
 * it fires and is neither suppressed nor acknowledged.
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
  /** The last step that has run, and when. The times of later steps count from it. Null if none has run. */
  readonly step: { readonly afterMs: number; readonly atMs: number } | null;
  /** The last page of each person and receiver in the steps, by name. */
  readonly pages: Readonly<Record<string, Page>>;
  /** Since when no alert is open. Absent while the steps run. */
  readonly pausedSinceMs?: number;
  /** Since when no one is reachable. Absent if someone is. */
  readonly unreachedMs?: number;
}

export interface Page {
  /** When it was decided, epoch ms. */
  readonly atMs: number;
  /** Null while the page is still owed. */
  readonly outcome: PageOutcome | null;
}

/** `accepted` by any contact method, or `failed` at all of them. */
export type PageOutcome = { readonly kind: 'accepted' } | { readonly kind: 'failed'; readonly error: string };
