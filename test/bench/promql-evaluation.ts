import { evaluateInstant, type Query } from '@tocsin/promql-engine/evaluate-query';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import type { QueryResult } from '@tocsin/promql-engine/query-result';
import { evaluateRange } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { Prometheus } from '../support/prometheus';
import { writeSeries, type WrittenSeries } from '../support/write-series';
import type { BenchContext } from './bench-case';
import { cpuOfCalls, percentile } from './measure';
import type { CaseResult, Values } from './report';

const INTERVAL_MS = 15_000;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Series in a request to Prometheus. */
const BATCH = 5_000;
const ROUNDS = 10;
const ROUND_MS = 1_000;

interface EvaluationCase {
  readonly name: string;
  readonly metric: string;
  readonly series: number;
  /** 0 for an instant query. */
  readonly rangeMs: number;
}

/** The range query is first, because Prometheus accepts samples of an hour ago only while it has no newer ones. */
const CASES: readonly EvaluationCase[] = [
  { name: 'range, 1,000 series, 241 steps', metric: 'range_total', series: 1_000, rangeMs: HOUR_MS },
  ...[1_000, 10_000, 100_000].map((series) => ({
    name: `instant, ${series.toLocaleString('en-US')} series`,
    metric: `instant_${series}_total`,
    series,
    rangeMs: 0,
  })),
];

/** CPU time to evaluate `sum by (job) (rate(…[5m]))`, in the process of the benchmark, and with `--peer` in Debian's
 *  Prometheus. */
export async function measureEvaluations({ options, progress }: BenchContext): Promise<CaseResult[]> {
  const endMs = Math.floor(Date.now() / INTERVAL_MS) * INTERVAL_MS;
  const prometheus = options.peer ? await Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] }) : null;
  try {
    const results: CaseResult[] = [];
    for (const one of CASES) {
      const source = new MemorySeries();
      const series = fill(source, one, endMs);
      progress(`${one.name}: tocsin`);
      const byTarget = new Map([['tocsin', measureOurs(one, source, endMs)]]);
      if (prometheus !== null) {
        progress(`${one.name}: prometheus`);
        for (let at = 0; at < series.length; at += BATCH)
          await writeSeries(prometheus.url, series.slice(at, at + BATCH));
        byTarget.set('prometheus', await measurePrometheus(one, prometheus, endMs));
      }
      results.push({ name: one.name, byTarget });
    }
    return results;
  } finally {
    await prometheus?.stop();
  }
}

function fill(source: MemorySeries, { metric, series, rangeMs }: EvaluationCase, endMs: number): WrittenSeries[] {
  return Array.from({ length: series }, (_, number) => {
    const labels = {
      __name__: metric,
      cluster: 'eu-1',
      code: '200',
      container: 'api',
      endpoint: 'http',
      instance: `10.0.${number >> 8}.${number & 255}:9100`,
      job: `job-${number % 20}`,
      method: 'get',
      namespace: 'shop',
      pod: `api-${number}`,
    };
    const samples = source.getOrCreateSamples(labels);
    let value = number % 7;
    for (let timeMs = endMs - rangeMs - 5 * MINUTE_MS; timeMs <= endMs; timeMs += INTERVAL_MS) {
      value += (samples.length * 7 + number) % 13;
      samples.append(timeMs, value);
    }
    return { labels, samples };
  });
}

function textOf({ metric }: EvaluationCase): string {
  return `sum by (job) (rate(${metric}[5m]))`;
}

function measureOurs(one: EvaluationCase, source: MemorySeries, endMs: number): Values {
  const text = textOf(one);
  const parsed = parseExpression(text);
  if (!parsed.ok) throw new Error(parsed.error);
  const query: Query = { text, expression: parsed.expression };
  const range = { startMs: endMs - one.rangeMs, endMs, stepMs: INTERVAL_MS };
  return cpuOfCalls(() => {
    const result = one.rangeMs === 0 ? evaluateInstant(query, source, endMs) : evaluateRange(query, source, range);
    if (countOf(result) !== 20) throw new Error(`${text} has ${countOf(result)} results`);
  });
}

function countOf(result: QueryResult): number {
  if (!result.ok) throw new Error(result.error);
  if (result.value.type === 'vector') return result.value.labels.length;
  return result.value.type === 'matrix' ? result.value.series.length : 1;
}

/** Includes parsing and the HTTP request, which take less than a millisecond. */
async function measurePrometheus(one: EvaluationCase, prometheus: Prometheus, endMs: number): Promise<Values> {
  const [start, end] = [endMs - one.rangeMs, endMs].map((ms) => String(ms / 1000));
  const query = textOf(one);
  const [path, params] =
    one.rangeMs === 0
      ? ['query', { query, time: end! }]
      : ['query_range', { query, start: start!, end: end!, step: String(INTERVAL_MS / 1000) }];
  const url = `${prometheus.url}/api/v1/${path}?${new URLSearchParams(params as Record<string, string>)}`;
  const callFor = async (ms: number): Promise<number> => {
    const untilMs = performance.now() + ms;
    const before = prometheus.cpuSeconds();
    let calls = 0;
    for (; performance.now() < untilMs; calls++) {
      const answer = (await (await fetch(url)).json()) as { data: { result: unknown[] } };
      if (answer.data.result.length !== 20) throw new Error(`${query} has ${answer.data.result.length} results`);
    }
    return ((prometheus.cpuSeconds() - before) / calls) * 1e6;
  };
  await callFor(2 * ROUND_MS);
  const rounds: number[] = [];
  while (rounds.length < ROUNDS) rounds.push(await callFor(ROUND_MS));
  return {
    'CPU µs each': percentile(rounds, 50),
    'best round': Math.min(...rounds),
    'worst round': Math.max(...rounds),
  };
}
