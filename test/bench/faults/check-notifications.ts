/** Judges a cluster from the outside, by comparing what its receiver got with what really happened. */

/** What really happened to one alert. */
export interface TrueAlert {
  readonly id: string;
  /** The latest time at which a healthy system notifies: after the next evaluation, if any, and `group_wait`. */
  readonly dueAtMs: number;
  /** Infinity if the alert never ends. */
  readonly endsAtMs: number;
}

/** One alert in a notification that the receiver got. */
export interface NotifiedAlert {
  readonly id: string;
  readonly isFiring: boolean;
  readonly atMs: number;
}

/** The record of one run. Each alert must be in a group of its own, and the run shorter than `repeat_interval`. */
export interface Observation {
  readonly alerts: readonly TrueAlert[];
  readonly notified: readonly NotifiedAlert[];
  readonly endedAtMs: number;
}

/** The outcome of one run. The lists contain the IDs of alerts. */
export interface Findings {
  /** The number of alerts that were still firing after the allowed delay. Only these can count as lost. */
  readonly expected: number;
  /** Never notified as firing. */
  readonly lost: readonly string[];
  /** First notified after the allowed delay. */
  readonly late: readonly string[];
  /** Notified as resolved while they were firing. */
  readonly falselyResolved: readonly string[];
  /** The number of notifications beyond one "firing" and one "resolved" for each alert. */
  readonly repeated: number;
  /** The longest time from when an alert was due to its first notification. Null if none was notified. */
  readonly worstDelayMs: number | null;
}

/** Finds the lost, late, repeated, and falsely resolved notifications. Throws if no alert could have counted as lost. */
export function checkNotifications({ alerts, notified, endedAtMs }: Observation, allowedDelayMs: number): Findings {
  const notifiedById = Map.groupBy(notified, ({ id }) => id);
  const lost: string[] = [];
  const late: string[] = [];
  const falselyResolved: string[] = [];
  let expected = 0;
  let repeated = 0;
  let worstDelayMs: number | null = null;

  for (const { id, dueAtMs, endsAtMs } of alerts) {
    const notifications = notifiedById.get(id) ?? [];
    const firing = notifications.filter(({ isFiring }) => isFiring);
    const resolved = notifications.filter(({ isFiring }) => !isFiring);
    repeated += Math.max(0, firing.length - 1) + Math.max(0, resolved.length - 1);
    if (resolved.some(({ atMs }) => atMs < endsAtMs)) falselyResolved.push(id);

    const isExpected = Math.min(endsAtMs, endedAtMs) > dueAtMs + allowedDelayMs;
    if (isExpected) expected++;
    if (firing.length === 0) {
      if (isExpected) lost.push(id);
      continue;
    }
    const delayMs = Math.min(...firing.map(({ atMs }) => atMs)) - dueAtMs;
    if (delayMs > allowedDelayMs) late.push(id);
    worstDelayMs = Math.max(worstDelayMs ?? 0, delayMs);
  }

  if (expected === 0) throw new Error('no alert fired for longer than the allowed delay, so the run proves nothing');
  return { expected, lost, late, falselyResolved, repeated, worstDelayMs };
}
