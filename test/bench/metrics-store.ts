import type { Labels } from '@tocsin/labels/label-set';
import { evaluateInstant, type Query } from '@tocsin/promql-engine/evaluate-query';
import { evaluateRange } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { MemorySeriesStore } from '@tocsin/series-store/memory-series-store';
import { SampleBatch } from '@tocsin/series-store/series-sink';
import { appendSamples } from '@tocsin/series-store/testing/append-samples';
import type { BenchRun } from './bench-case';
import { cpuOfCalls, percentile } from './measure';
import type { Values } from './report';

const SERIES = 100_000;
/** Samples in a batch, as in a request of remote write. */
const BATCH = 2_000;
const INTERVAL_MS = 15_000;
const HOUR_MS = 3_600_000;

const RATES: readonly (readonly [name: string, selector: string])[] = [
  ['100,000 series', 'requests_total'],
  ['10,000 series', 'requests_total{code="503"}'],
  ['1,000 series', 'requests_total{zone="7"}'],
  ['1,000 series, by a regex', 'requests_total{pod=~".*-7.7.7"}'],
];

/** CPU time and memory for new series, samples and queries of 100,000 series, in the process of the benchmark. */
export const metricsStore: BenchRun = async ({ progress }) => {
  const store = new FilledStore();
  const measured: [name: string, values: Values][] = [];
  const measure = (name: string, run: () => Values): void => {
    progress(name);
    measured.push([name, run()]);
  };
  measure('a new series', () => store.addSeries());
  measure('a sample, in the first hour', () => store.addSamples(HOUR_MS));
  measure('a sample, in the second hour', () => store.addSamples(HOUR_MS));
  for (const [name, selector] of RATES) {
    measure(`sum by (job) (rate(…[5m])), ${name}`, () => store.query(`sum by (job) (rate(${selector}[5m]))`));
  }
  measure('the same over an hour, 1,000 series', () =>
    store.query('sum by (job) (rate(requests_total{zone="7"}[5m]))', HOUR_MS),
  );
  measure('one series', () => store.query('requests_total{instance="10.0.0.7:9100",pod="api-7"}'));
  return measured.map(([name, values]) => ({ name, byTarget: new Map([['tocsin', values]]) }));
};

class FilledStore {
  private nowMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
  private readonly store = new MemorySeriesStore();
  private readonly series: number[] = [];
  private readonly values = new Float64Array(SERIES);
  private readonly batches = Array.from({ length: SERIES / BATCH }, () => new SampleBatch());

  addSeries(): Values {
    const labels = Array.from({ length: SERIES }, (_, number) => labelsOf(number));
    const before = usedMemory();
    const cpu = cpuOf(() => {
      for (const one of labels) this.series.push(this.store.getOrCreateSeries(one)!);
    });
    return { 'CPU µs each': cpu / SERIES, 'bytes each': (usedMemory() - before) / SERIES };
  }

  /** Samples of all series. Only storing them is measured. */
  addSamples(ms: number): Values {
    const before = this.store.memoryBytes;
    const cpu: number[] = [];
    const endMs = this.nowMs + ms;
    for (; this.nowMs < endMs; this.nowMs += INTERVAL_MS) {
      this.fillBatches();
      for (const batch of this.batches) cpu.push(cpuOf(() => appendSamples(this.store, batch, this.nowMs)) / BATCH);
    }
    return {
      'CPU µs each': cpu.reduce((sum, one) => sum + one, 0) / cpu.length,
      'best round': percentile(cpu, 1),
      'worst round': percentile(cpu, 99),
      'bytes each': (this.store.memoryBytes - before) / (cpu.length * BATCH),
    };
  }

  /** The result at the time of the last samples, or over the time before. */
  query(text: string, rangeMs = 0): Values {
    const parsed = parseExpression(text);
    if (!parsed.ok) throw new Error(parsed.error);
    const query: Query = { text, expression: parsed.expression };
    const endMs = this.nowMs - INTERVAL_MS;
    return cpuOfCalls(() => {
      const result =
        rangeMs === 0
          ? evaluateInstant(query, this.store, endMs)
          : evaluateRange(query, this.store, { startMs: endMs - rangeMs, endMs, stepMs: INTERVAL_MS });
      if (!result.ok) throw new Error(result.error);
    });
  }

  private fillBatches(): void {
    for (const [number, series] of this.series.entries()) {
      const batch = this.batches[Math.floor(number / BATCH)]!;
      if (number % BATCH === 0) batch.clear();
      this.values[number] = nextValue(number, this.values[number]!);
      batch.add(series, this.nowMs + (number % 1000), this.values[number]!);
    }
  }
}

/** Ten labels, 250 bytes. */
export function labelsOf(number: number): Labels {
  return {
    __name__: 'requests_total',
    cluster: 'production-eu-central-1',
    code: number % 10 === 3 ? '503' : '200',
    container: 'api',
    instance: `10.0.${(number >> 8) & 255}.${number & 255}:9100`,
    job: `kubernetes-pods-${number % 20}`,
    method: 'get',
    namespace: 'shop',
    pod: `api-${number}`,
    zone: String(number % 100),
  };
}

/** Half of the series are constant, three eighths are counters, and one eighth varies and has two decimals. */
export function nextValue(number: number, value: number): number {
  const kind = (number >> 4) % 8;
  if (kind < 4) return kind;
  if (kind < 7) return value + Math.floor(Math.random() * 50 * (kind - 3));
  return Math.round(Math.random() * 10_000) / 100;
}

/** CPU time of all threads, µs. */
function cpuOf(run: () => void): number {
  const before = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

function usedMemory(): number {
  global.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
