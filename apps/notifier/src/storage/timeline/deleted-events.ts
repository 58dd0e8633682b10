import type { TimelineEvent } from './timeline-event';

/** A notifier records a few events, such as an import, up to this long before it records its start. */
const STARTUP_MS = 10 * 60_000;

/**
 * Returns whether the timeline has deleted its oldest events. One that hasn't begins with the start of a notifier.
 * `events` are ordered oldest first, and include all `system` events. `beginsAtMs` is the time of the timeline's oldest
 * event, or Infinity if it is empty.
 */
export function hasDeletedEvents(events: readonly TimelineEvent[], beginsAtMs: number): boolean {
  const first = events.find(({ kind, detail }) => kind === 'system' && detail?.notifier !== undefined);
  if (first?.kind !== 'system') return Number.isFinite(beginsAtMs);
  const { notifier } = first.detail ?? {};
  return notifier !== 'started' || first.atMs - beginsAtMs > STARTUP_MS;
}
