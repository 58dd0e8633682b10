import { backtest } from './backtest';
import { type BenchRun } from './bench-case';
import { idle } from './idle';
import { inhibition } from './inhibition';
import { metrics } from './metrics';
import { type BenchOptions } from './options';
import { pagingReport } from './paging-report';
import { read } from './read';
import { type CaseResult, formatTable } from './report';
import { rules } from './rules';
import { schedules } from './schedules';
import { silences } from './silences';
import { targets } from './target';

interface Part {
  readonly name: string;
  readonly run: BenchRun;
  readonly options?: Partial<BenchOptions>;
}

const withRedis = ({ name, ...part }: Part): Part => ({
  ...part,
  name: `${name} with Redis`,
  options: { ...part.options, redis: true },
});

const IDLE: Part = { name: 'idle', run: idle };

const PARTS: readonly Part[] = [
  { name: 'inhibition', run: inhibition },
  { name: 'silences', run: silences },
  { name: 'read', run: read },
  { name: 'schedules', run: schedules },
  { name: 'backtest', run: backtest },
  { name: 'report', run: pagingReport },
  IDLE,
  withRedis(IDLE),
  { name: 'rules', run: rules, options: { alerts: [0, 1, 10_000] } },
  { name: 'metrics', run: metrics },
];

/** Measures the goals that the default comparison doesn't cover. If one part fails, the others still run. */
export async function allGoals(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<{ results: CaseResult[]; failed: string[] }> {
  const results: CaseResult[] = [];
  const failed: string[] = [];
  for (const [at, part] of PARTS.entries()) {
    progress(`${part.name} (${at + 1} of ${PARTS.length})`);
    const partOptions = { ...options, peer: true, ...part.options };
    try {
      const measured = await part.run({ options: partOptions, targets: targets(partOptions), progress });
      progress(`\n${formatTable(part.name, measured)}`);
      results.push(...measured);
    } catch (error) {
      progress(`${part.name} failed: ${error instanceof Error ? error.message : String(error)}`);
      failed.push(part.name);
    }
  }
  return { results, failed };
}
