import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import type { QueryResult } from '@tocsin/promql-engine/query-result';
import { evaluateRange } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { afterAll, describe, expect, it } from 'vitest';
import { Prometheus } from '../../support/prometheus';
import { type Random, seededRandom } from '../../support/random';
import { COUNTERS, GAUGES, RandomPromql } from '../../support/random-promql';
import { Started } from '../../support/started';
import { writeSeries, type WrittenSeries } from '../../support/write-series';

const started = new Started();
afterAll(() => started.stopAll());

const isLong = process.env['TOCSIN_LONG'] === '1';
const EXPRESSIONS = isLong ? 20_000 : 1_500;
const random = seededRandom('random PromQL', 481_516_234);

/** The evaluation interval of the Prometheus that the test starts. */
const OPTIONS = { subqueryStepMs: 1000 };

const START_MS = 1_750_000_000_000;
const SAMPLES = 160;
const INTERVAL_MS = 15_000;
const END_MS = START_MS + SAMPLES * INTERVAL_MS;

/** Values by series, and their times. No sample is at the start of a range: Prometheus 2 counts it, Prometheus 3 and
 *  Tocsin do not. */
function randomSeries(source: MemorySeries): WrittenSeries[] {
  const all: WrittenSeries[] = [];
  const add = (labels: Labels, next: () => number | null | 'stale'): void => {
    const samples = source.getOrCreateSamples(labels);
    const phaseMs = random.integer(1, 14) * 1000 + 500;
    for (let at = 0; at < SAMPLES; at++) {
      const value = next();
      const timeMs = START_MS + at * INTERVAL_MS + phaseMs;
      if (value === 'stale') samples.appendStale(timeMs);
      else if (value !== null) samples.append(timeMs, value);
    }
    all.push({ labels, samples });
  };
  for (const job of ['api', 'web']) {
    for (const instance of ['a', 'b', 'c:9100']) {
      for (const name of COUNTERS) add({ __name__: name, job, instance }, counter(random));
      for (const name of GAUGES) add({ __name__: name, job, instance }, gauge(random));
    }
    // Each observation is counted in its bucket and in all higher ones.
    const counts = ['0.1', '0.5', '1', '+Inf'].map((le, at) => ({
      le,
      value: 0,
      step: (at + 1) * random.integer(1, 9),
    }));
    for (const count of counts) {
      add({ __name__: 'latency_bucket', job, le: count.le }, () => (count.value += count.step));
    }
  }
  return all;
}

/** Starts high, because Prometheus 2 extrapolates low counters in another way. */
function counter(values: Random): () => number | null {
  // Which of several equal series `topk` selects is not defined.
  let value = 1e6 + values.integer(0, 1e6) / 4;
  return () => {
    value = values.integer(0, 40) === 0 ? value / 2 : value + values.integer(0, 100);
    return values.integer(0, 30) === 0 ? null : value;
  };
}

function gauge(values: Random): () => number | null | 'stale' {
  return () => {
    const kind = values.integer(0, 60);
    if (kind < 3) return kind === 0 ? 'stale' : kind === 1 ? NaN : null;
    return values.integer(-40_000, 40_000) / 4;
  };
}

/** A result as values by series and time, or `failed`. */
type Values = ReadonlyMap<string, number> | 'failed';

function valuesOf(result: QueryResult): Values {
  if (!result.ok) return 'failed';
  const { value } = result;
  if (value.type === 'vector')
    return new Map(value.labels.map((labels, at) => [formatLabelSet(labels), value.values[at]!]));
  if (value.type !== 'matrix') throw new Error(`unexpected ${value.type}`);
  return new Map(
    value.series.flatMap(({ labels, timesMs, values }) =>
      Array.from(values, (one, at) => [`${formatLabelSet(labels)} @${timesMs[at]! / 1000}`, one] as const),
    ),
  );
}

interface ApiSeries {
  readonly metric: Labels;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

async function ask(url: string, path: string, params: Readonly<Record<string, string>>): Promise<Values> {
  const response = await fetch(`${url}/api/v1/${path}`, { method: 'POST', body: new URLSearchParams(params) });
  const answer = (await response.json()) as { status: string; error?: string; data?: { result: ApiSeries[] } };
  if (response.status === 400) throw new Error(`${params['query']}: ${answer.error}`);
  if (answer.data === undefined) return 'failed';
  const read = (text: string): number => Number(text.replace('Inf', 'Infinity'));
  return new Map(
    answer.data.result.flatMap(({ metric, value, values = [] }) =>
      value === undefined
        ? values.map(([seconds, text]) => [`${formatLabelSet(metric)} @${seconds}`, read(text)] as const)
        : [[formatLabelSet(metric), read(value[1])] as const],
    ),
  );
}

/** Rounding differs: Prometheus 2 computes averages in another way. */
function isNear(a: number, b: number): boolean {
  return Object.is(a, b) || a === b || Math.abs(a - b) <= 1e-7 * Math.max(1, Math.abs(a), Math.abs(b));
}

function difference(ours: Values, theirs: Values): string | null {
  if (ours === 'failed' || theirs === 'failed')
    return ours === theirs ? null : `${shown(ours)} instead of ${shown(theirs)}`;
  for (const key of new Set([...ours.keys(), ...theirs.keys()])) {
    const [our, their] = [ours.get(key), theirs.get(key)];
    if (our === undefined || their === undefined || !isNear(our, their)) return `${key}: ${our} instead of ${their}`;
  }
  return null;
}

function shown(values: Values): string {
  return values === 'failed' ? 'a failure' : `${values.size} values`;
}

describe('random expressions over random series', () => {
  it(`have the same results as in Prometheus (${EXPRESSIONS}, seed ${random.seed})`, async () => {
    const source = new MemorySeries();
    const prometheus = await started.add(Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] }));
    await writeSeries(prometheus.url, randomSeries(source));
    const expressions = new RandomPromql(random, END_MS);
    const differences: string[] = [];
    let values = 0;
    for (let run = 0; run < EXPRESSIONS; run++) {
      const text = expressions.vector(random.integer(1, 3));
      const parsed = parseExpression(text);
      if (!parsed.ok) throw new Error(`${text}: ${parsed.error}`);
      const query = { text, expression: parsed.expression };
      const endMs = END_MS - random.integer(0, 1200) * 1000 - 250;
      const range = { startMs: endMs - 600_000, endMs, stepMs: random.integer(7, 100) * 1000 };
      const seconds = (ms: number): string => String(ms / 1000);
      const [instant, matrix] = await Promise.all([
        ask(prometheus.url, 'query', { query: text, time: seconds(endMs) }),
        ask(prometheus.url, 'query_range', {
          query: text,
          start: seconds(range.startMs),
          end: seconds(endMs),
          step: seconds(range.stepMs),
        }),
      ]);
      const ofInstant = difference(valuesOf(evaluateInstant(query, source, endMs, OPTIONS)), instant);
      const ofRange = difference(valuesOf(evaluateRange(query, source, range, OPTIONS)), matrix);
      if (ofInstant !== null) differences.push(`${text} at ${seconds(endMs)}: ${ofInstant}`);
      if (ofRange !== null) differences.push(`${text} from ${seconds(range.startMs)} to ${seconds(endMs)}: ${ofRange}`);
      if (matrix !== 'failed') values += matrix.size;
    }
    expect(differences.slice(0, 20)).toEqual([]);
    // Most expressions must have results, or nothing is compared.
    expect(values).toBeGreaterThan(EXPRESSIONS * 10);
  }, 600_000);
});
