import { type Contender, type MeasuredFigure, type Workload } from './workload';

const CONTENDER_NAMES: Record<Contender, string> = { peer: 'peer', tocsin: 'Tocsin', redis: 'Tocsin with Redis' };

export interface Comparison {
  readonly figures: MeasuredFigure[];
  /** A message for each run that failed. The other runs still count. */
  readonly failures: string[];
}

/**
 * Runs each workload on its contenders in turns, so that a machine that changes speed affects them all alike.
 * Each run begins with a different contender. If `runs` is null, each workload has its default. Never throws.
 */
export async function measureInTurns(
  workloads: readonly Workload[],
  runs: number | null,
  progress: (text: string) => void,
): Promise<Comparison> {
  const comparison: Comparison = { figures: [], failures: [] };
  const steps = workloads.reduce((sum, one) => sum + (runs ?? one.defaultRuns) * one.measurements.size, 0);
  let step = 0;
  for (const { name, defaultRuns, figures, measurements } of workloads) {
    const turns = [...measurements].map(([contender, measure]) => {
      return { contender, measure, results: [] as Record<string, number>[] };
    });
    for (let run = 0; run < (runs ?? defaultRuns); run++) {
      for (const { contender, measure, results } of rotate(turns, run)) {
        const what = `${name}, run ${run + 1}, ${CONTENDER_NAMES[contender]}`;
        progress(`${++step}/${steps} ${what}`);
        try {
          results.push(await measure());
        } catch (error) {
          comparison.failures.push(`${what}: ${error instanceof Error ? error.message : String(error)}`);
        }
      }
    }
    for (const [key, figure] of Object.entries(figures)) {
      const samples = new Map(turns.map(({ contender, results }) => [contender, results.map((one) => one[key]!)]));
      comparison.figures.push({ ...figure, samples });
    }
  }
  return comparison;
}

function rotate<T>(items: readonly T[], by: number): T[] {
  const first = by % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}
