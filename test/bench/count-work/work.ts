/** The work of the main thread: executed blocks of JavaScript, and bytes allocated on the heap. */
export interface Work {
  readonly blocks: number;
  readonly bytes: number;
}

/** The work for one alert or group, by the name of the workload. */
export type WorkByName = Readonly<Record<string, Work>>;

/** One count beside its baseline. */
export interface Change {
  readonly workload: string;
  readonly measure: keyof Work;
  readonly count: number;
  /** Zero if the baseline doesn't have the workload. */
  readonly baseline: number;
  /** Such as 0.03 for 3% more than the baseline. Infinite if the baseline doesn't have the workload. */
  readonly growth: number;
}

/** How far a count may exceed its baseline, as a fraction. */
export const TOLERANCE = 0.05;

const MEASURES = ['blocks', 'bytes'] as const;

export function compareWork(counted: WorkByName, baselines: WorkByName): Change[] {
  return Object.entries(counted).flatMap(([workload, work]) =>
    MEASURES.map((measure) => {
      const count = work[measure];
      const baseline = baselines[workload]?.[measure] ?? 0;
      return { workload, measure, count, baseline, growth: count / baseline - 1 };
    }),
  );
}

/** Returns whether a count fails the check. So does a count of zero, which means that the meter is broken. */
export function isRejected({ count, growth }: Change): boolean {
  return !(count > 0 && growth <= TOLERANCE);
}

/** Combines runs of the same workloads. `pick` gets the values of one count in ascending order. */
export function combineRuns(runs: readonly WorkByName[], pick: (sorted: number[]) => number): WorkByName {
  const combine = (workload: string, measure: keyof Work) => {
    const counts = runs.map((run) => run[workload]![measure]);
    return pick(counts.sort((a, b) => a - b));
  };
  const entries = Object.keys(runs[0] ?? {}).map((workload) => {
    return [workload, { blocks: combine(workload, 'blocks'), bytes: combine(workload, 'bytes') }] as const;
  });
  return Object.fromEntries(entries);
}
