import { getOrAdd } from '@tocsin/common/collections';
import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import type { QueryOptions } from '@tocsin/promql-engine/query-options';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { type ParsedExpression, parseExpression } from '@tocsin/promql/parse-expression';
import { type Datasource, type DatasourceResult, toRuleResult } from './datasource';

/** A datasource that runs the PromQL engine in the current thread, on series held in memory. */
export class SeriesDatasource implements Datasource {
  private readonly parsed = new Map<string, ParsedExpression>();

  constructor(
    private readonly series: SeriesSource,
    private readonly options: Partial<QueryOptions> = {},
  ) {}

  async query(text: string, atMs: number): Promise<DatasourceResult> {
    const parsed = getOrAdd(this.parsed, text, () => parseExpression(text, ALL_FEATURES));
    if (!parsed.ok) return { kind: 'failed', reason: parsed.error };
    return toRuleResult(evaluateInstant({ text, expression: parsed.expression }, this.series, atMs, this.options));
  }
}
