import type { Labels } from '@tocsin/labels/label-set';
import {
  type Datasource,
  type DatasourceResult,
  NO_EXTRAS,
  type QueryExtras,
  type QueryVector,
  type Sample,
} from './datasource';

export interface SeenQuery {
  readonly expr: string;
  readonly atMs: number;
}

/** Returns what the test sets as `answer`, and records all queries. */
export class FakeDatasource implements Datasource {
  readonly seen: SeenQuery[] = [];
  answer: (expr: string, atMs: number, extras: QueryExtras) => DatasourceResult | Promise<DatasourceResult> = () =>
    vector();

  async query(expr: string, atMs: number, _: AbortSignal, extras: QueryExtras = NO_EXTRAS): Promise<DatasourceResult> {
    this.seen.push({ expr, atMs });
    return this.answer(expr, atMs, extras);
  }
}

/** The labels of a series with value 1, or a sample. */
export type FakeSeries = Labels | Sample;

/** Returns a complete query result with these series. */
export function vector(...series: readonly FakeSeries[]): QueryVector {
  const samples = series.map((one) => (isSample(one) ? one : { labels: one, value: 1 }));
  return { kind: 'vector', samples, isComplete: true, warnings: [] };
}

function isSample(series: FakeSeries): series is Sample {
  return typeof series['value'] === 'number' || typeof series['value'] === 'object';
}
