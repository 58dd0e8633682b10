import type { MetricsSource, ScrapeFailure } from '@tocsin/promql-engine/metrics-source';
import { type Datasource, type DatasourceResult, FOUND_NOTHING, type RuleQuery } from './datasource';
import { ruleResult } from './query-samples';

/** Evaluates expressions with the built-in metrics source. */
export class BuiltInDatasource implements Datasource {
  readonly lookbackMs: number;

  constructor(private readonly source: Pick<MetricsSource, 'queryAll' | 'lookbackMs' | 'scrapeFailures'>) {
    this.lookbackMs = source.lookbackMs;
  }

  async query(expr: string, atMs: number, signal: AbortSignal): Promise<DatasourceResult> {
    const [result] = await this.queryAll([{ expr }], atMs, signal);
    return result!;
  }

  async queryAll(
    queries: readonly Pick<RuleQuery, 'expr'>[],
    atMs: number,
    signal: AbortSignal,
  ): Promise<readonly DatasourceResult[]> {
    const expressions = queries.map(({ expr }) => expr);
    const results = await this.source.queryAll(expressions, atMs, signal);
    if (results.kind === 'done') {
      return results.value.map((one) =>
        one === null ? FOUND_NOTHING : { ...ruleResult(one.result, !one.isPartial), durationMs: one.durationMs },
      );
    }
    const failed: DatasourceResult = { kind: 'failed', reason: `metrics source unavailable: ${results.reason}` };
    return queries.map(() => failed);
  }

  scrapeFailures(): Promise<readonly ScrapeFailure[]> {
    return this.source.scrapeFailures();
  }
}
