import { gunzipSync } from 'node:zlib';
import { SimulatedClock } from '@tocsin/common/time/simulated-clock';
import type { ApiRequest } from '@tocsin/http/server/api-handler';
import type { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { NO_FEATURES } from '@tocsin/promql/features';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { type QueryLimits, QueryRunner } from '../../requests/query-runner.service';
import { QueryApiHandler } from '../query-api.handler';
import type { QueriedSeries, QueryContext, ScrapedTargets } from '../query-context';

export interface TestedResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

/** Adds what the query API needs of a store. */
export function queried(series: MemorySeries): QueriedSeries {
  const all = () => series.select([]).map((one) => series.labels(one));
  return {
    select: (matchers) => series.select(matchers),
    read: (one, fromMs, toMs, into) => series.read(one, fromMs, toMs, into),
    label: (one, name) => series.label(one, name),
    labels: (one) => series.labels(one),
    labelNames: () => all().flatMap((labels) => Object.keys(labels)),
    labelValues: (name) => all().flatMap((labels) => labels[name] ?? []),
  };
}

const NO_TARGETS: ScrapedTargets = {
  targets: () => ({ activeTargets: [], droppedTargets: [], droppedTargetCounts: {} }),
  scrapePools: () => ({ scrapePools: [] }),
  targetMetadata: () => [],
};

/** The query API over series in memory. */
export class TestedApi {
  readonly metadata = new MetricMetadata();
  private readonly api: QueryApiHandler;

  /** `nowMs`: time of the clock, which stands still. */
  constructor(
    series: MemorySeries,
    nowMs: number,
    context: Partial<QueryContext> = {},
    limits: Partial<QueryLimits> = {},
  ) {
    const clock = new SimulatedClock(nowMs);
    const runner = new QueryRunner(clock, { timeoutMs: 120_000, maxConcurrency: 20, ...limits });
    const parts = {
      source: queried(series),
      metadata: this.metadata,
      scraped: NO_TARGETS,
      hostname: 'host',
      features: NO_FEATURES,
      options: {},
      externalLabels: {},
      ...context,
    };
    this.api = new QueryApiHandler(() => parts, runner, clock);
  }

  get(url: string, headers: Readonly<Record<string, string>> = {}): Promise<TestedResponse> {
    const [path = '', search = ''] = url.split('?');
    return this.send({ method: 'GET', path, search, headers, body: new Uint8Array() });
  }

  post(path: string, form: string): Promise<TestedResponse> {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return this.send({ method: 'POST', path, search: '', headers, body: Buffer.from(form) });
  }

  async send(request: ApiRequest, signal = new AbortController().signal): Promise<TestedResponse> {
    const response = await this.api.handle(request, signal);
    if (response === null) return { status: 404, headers: {}, text: '' };
    const { status, headers } = response;
    const body = Buffer.from(response.body);
    return { status, headers, text: (headers['Content-Encoding'] === 'gzip' ? gunzipSync(body) : body).toString() };
  }
}
