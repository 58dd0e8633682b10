import { type Clock, sleep } from '@tocsin/common/time/clock';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { SeriesDatasource } from '@tocsin/evaluator/datasource/series-datasource.client';
import type { HttpResult } from '@tocsin/http/client/http-result';
import type { Labels } from '@tocsin/labels/label-set';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { randomFrom } from '../../support/random';
import { chance, FLAPPING, LENGTH_MS, type Scenario, START_MS, STEADY } from './scenario';

export const QUERY_TIMEOUT_MS = 30_000;

/** How long the new samples of a lost store's series take to reach another store. */
const REROUTE_MS = 2 * MINUTE_MS;

/** The query API of a server with the scenario's series and faults. */
export class ModelPrometheus {
  /** What a query would return if nothing had failed. */
  readonly truth: SeriesDatasource;
  private readonly duringOutage: SeriesDatasource;
  private readonly random;

  constructor(
    private readonly scenario: Scenario,
    private readonly report: (violation: string) => void,
  ) {
    this.truth = createSeries({ ...scenario, outage: null });
    this.duringOutage = createSeries(scenario);
    this.random = randomFrom(scenario.seed);
  }

  /** Returns what stands in for `HttpClient.request` in one evaluator process. */
  connect(clock: Clock) {
    const { queryMs, checks, searchStatus, outage } = this.scenario;
    const rejectedAtMs = new Map<string, number>();
    return async (method: string, url: string, { body }: { body?: unknown }): Promise<HttpResult> => {
      const form = method === 'GET' ? new URL(url).searchParams : new URLSearchParams(String(body));
      const query = form.get('query')!;
      if (queryMs > 0) await sleep(clock, queryMs);
      const [search] = /\{__name__=~[^}]*\}/.exec(query) ?? [];
      if (search !== undefined && searchStatus !== null) {
        const sinceMs = clock.nowMs() - (rejectedAtMs.get(search) ?? 0);
        // Other checks may have been waiting to send the same search.
        if (checks === 'work' && sinceMs > MINUTE_MS && sinceMs < 9 * MINUTE_MS) this.report(`${search} is sent again`);
        rejectedAtMs.set(search, clock.nowMs());
        return respond(searchStatus, { status: 'error', errorType: 'bad_data', error: 'use an exact metric name' });
      }
      if (method === 'GET') this.report('the evaluator has switched from POST to GET');
      const fails = checks === 'fail at times' ? chance(this.random, 0.1) : checks !== 'work';
      if (fails && isCheck(query)) {
        if (checks === 'hang') await sleep(clock, QUERY_TIMEOUT_MS);
        return respond(503, { status: 'error', errorType: 'unavailable', error: 'too busy' });
      }
      const isOut = outage !== null && clock.nowMs() >= START_MS + outage.atMs;
      const time = form.get('time')!;
      const atMs = Math.round(Number(time) * 1_000) || Date.parse(time);
      const found = await (isOut ? this.duringOutage : this.truth).query(query, atMs);
      if (found.kind === 'failed') throw new Error(`${query}: ${found.reason}`);
      const result = found.samples.map(({ labels, value }) => ({ metric: labels, value: [0, `${value as number}`] }));
      const isPartial = isOut && outage.of === 'store';
      return respond(200, { status: 'success', isPartial, data: { resultType: 'vector', result } });
    };
  }
}

function isCheck(query: string): boolean {
  return ![...Object.values(FLAPPING), ...Object.values(STEADY), 'ALERTS'].some((expr) => query.includes(expr));
}

function respond(status: number, body: object): HttpResult {
  return { kind: 'response', status, headers: {}, body: JSON.stringify(body), truncated: false };
}

function createSeries({ seed, scrapeMs, outage }: Scenario): SeriesDatasource {
  const random = randomFrom(seed);
  const series = new MemorySeries();
  const append = (labels: Labels, atMs: number, values: Record<string, number | null>): void => {
    for (const [name, value] of Object.entries(values)) {
      const samples = series.getOrCreateSamples({ __name__: name, ...labels });
      if (value === null) samples.appendStale(START_MS + atMs);
      else samples.append(START_MS + atMs, value);
    }
  };
  for (const instance of ['a', 'b', 'c']) {
    const flapRate = random.pick([0.03, 0.1, 0.3]);
    let isHigh = false;
    let errors = 0;
    for (let atMs = random.integer(0, scrapeMs) - 30 * MINUTE_MS; atMs < LENGTH_MS; atMs += scrapeMs) {
      if (chance(random, isHigh ? flapRate : 2 * flapRate)) isHigh = !isHigh;
      if (isHigh) errors += scrapeMs / 1_000;
      const memory = (isHigh ? 85 : 50) + random.integer(0, 10);
      append({ instance, job: 'node' }, atMs, { up: 1, memory, errors_total: errors, waiting: isHigh ? 1 : null });
      append({ instance, job: `app-${instance}` }, atMs, { queue: memory });

      if (instance === 'c') continue;
      const db = { instance, job: 'db' };
      const isAffected = outage !== null && instance === 'a';
      const isMissing = isAffected && (outage.of === 'store' ? atMs < outage.atMs + REROUTE_MS : atMs >= outage.atMs);
      if (!isMissing) append(db, atMs, { up: 1, disk: 90 });
      else if (outage.of === 'host') append(db, atMs, { up: 0, disk: null });
    }
  }
  return new SeriesDatasource(series);
}
