import { Injectable } from '@nestjs/common';
import { clamp } from '@tocsin/common/order';
import { findListedAlert, isSourceRule } from '@tocsin/api/alert-origin';
import { isLate, type LastPush } from '@tocsin/api/pushes';
import type { InstantQueryData, RangeQueryData } from '@tocsin/api/queries';
import type { Omissions } from '@tocsin/api/reloads';
import { describeError } from '@tocsin/common/log/log';
import { hasEntries } from '@tocsin/common/records';
import { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import { encodeLabelName } from '@tocsin/http/server/path-segment';
import { chooseValueFormat, type FormatValue } from '@tocsin/go-template/value-format';
import type { Alert } from '@tocsin/labels/alert';
import { formatLabelSet, type Labels, readAlertName } from '@tocsin/labels/label-set';
import { parseCondition, pickKeptLabels, restrictToSeries, findAlertSeries } from '@tocsin/promql/condition';
import { printExpression } from '@tocsin/promql/print-expression';
import { checkRuleData } from './check-rule-data.service';
import { EvaluatorClient, loadData } from './evaluator.client';
import { planOriginalLabelsSearch } from './original-labels';
import { buildPendingQueries, type PendingPeriods, type QueryRange, readPendingPeriods } from './pending-periods';
import { CONFIG } from './prometheus.schema';
import { buildDataQueries, listSeriesLabels, type RuleData, type Series } from './rule-data';
import {
  type EvaluatedRule,
  type Evaluator,
  EVALUATOR_TIMEOUT_MS,
  readResponseData,
  readRules,
  buildRulesPath,
} from './rule-lookup';

/**
 * PromQL for the longest gap between two pushes in the last day, in seconds. Five-minute steps keep it cheap. A group
 * whose pushes all fall between two steps gets 0.
 */
const USUAL_PAUSE = `(
  max_over_time((push_time_seconds - push_time_seconds offset 5m > 0)[1d:5m]) or 0 * (changes(push_time_seconds[1d]) > 0)
)`;

/**
 * PromQL for the time of each group's last push if it is overdue, or else 0.
 * See docs/reference/metrics-store.md#older-than-usual.
 */
export const LAST_PUSHES = `push_time_seconds and (
  time() - push_time_seconds > 25 * 3600 or time() - push_time_seconds > clamp_min(2 * ${USUAL_PAUSE}, 600)
) or 0 * push_time_seconds`;

const KEEP_PUSHES_MS = 30_000;

const MAX_SAMPLED_SERIES = 50;

/** The recent values that the rule of an alert compares with its thresholds. Times are epoch ms. */
export interface AlertGraph extends QueryRange {
  /** Never empty. */
  readonly points: readonly (readonly [atMs: number, value: number])[];
  readonly thresholds: readonly number[];
  /** Formats a value in the rule's unit. */
  readonly format: FormatValue;
}

type GraphedAlert = Pick<Alert, 'labels' | 'generatorURL'>;

/** Where an alert comes from. */
interface AlertSource {
  /** The server that lists the alert. Another one may have different series with the same labels. */
  readonly server: Evaluator;
  readonly rule: EvaluatedRule;
  /** The alert's labels before external labels and relabeling. */
  readonly labels: Labels;
}

/** The time for all requests for a graph. It is short because the graph shouldn't delay the screen that shows it. */
const GRAPH_TIMEOUT_MS = 2_000;

/** There is no evaluator, or it runs no queries, like vmalert. */
class NoDatasourceError extends Error {}

/** Queries the evaluator's datasource, through the evaluator. */
@Injectable()
export class DatasourceClient {
  private pushes: { readonly atMs: number; readonly all: Promise<readonly LastPush[]> } | null = null;

  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly clock: Clock,
  ) {}

  /**
   * Queries the data behind a rule for an alert with these labels: missing series, down targets, and values. `atMs` is
   * an earlier time, or null for now. Returns null if the rule has no selectors, or the evaluator runs no queries.
   */
  async ruleData(rule: EvaluatedRule, labels: Labels, atMs: number | null = null): Promise<RuleData | null> {
    const queries = buildDataQueries(rule, labels);
    if (queries === null) return null;
    try {
      return await checkRuleData(queries, {
        query: (query) => this.query(query, atMs),
        listLabelValues: (label, selector) => this.listLabelValues(label, selector, atMs ?? this.clock.nowMs()),
        listDroppingJobs: (metric) => this.listDroppingJobs(metric),
      });
    } catch (error) {
      if (error instanceof NoDatasourceError) return null;
      return { kind: 'failed', reason: describeError(error) };
    }
  }

  /**
   * Returns the labels that an alert has before `alert_relabel_configs`, such as an `instance` with its port. `atMs` is
   * an earlier time, or null for now. Returns `labels` if no series explains them, or if a request fails.
   */
  async findOriginalLabels(rule: EvaluatedRule, labels: Labels, atMs: number | null = null): Promise<Labels> {
    if (!hasEntries(listSeriesLabels(rule, labels))) return labels;
    const sending = CONFIG.safeParse(await loadData(this.evaluator, 'api/v1/status/config')).data;
    const search = sending && planOriginalLabelsSearch(rule, labels, sending);
    if (!search) return labels;
    const series = await this.query(search.query, atMs).catch(() => []);
    return search.choose(series.map((one) => one.labels));
  }

  /** Returns the labels of some series behind an alert, from the rule's first selector. Empty if the query fails. */
  async sampleSeries(rule: EvaluatedRule, labels: Labels): Promise<Labels[]> {
    const selector = buildDataQueries(rule, labels)?.selectors[0];
    if (selector === undefined) return [];
    const series = await this.query(`topk(${MAX_SAMPLED_SERIES}, ${printExpression(selector)})`).catch(() => []);
    return series.map((one) => one.labels);
  }

  /** Finds the times before `atMs` at which an alert was pending. Null if there are none, or if a query fails. */
  async findPendingPeriods(rule: EvaluatedRule, labels: Labels, atMs: number): Promise<PendingPeriods | null> {
    const queries = buildPendingQueries(rule, labels, atMs);
    const run = (query: string) => this.queryRange(query, queries, EVALUATOR_TIMEOUT_MS);
    try {
      const recorded = await run(queries.recorded);
      const isRecorded = recorded.result.length > 0;
      return readPendingPeriods(isRecorded ? recorded : await run(queries.replayed), queries, isRecorded);
    } catch {
      return null;
    }
  }

  /** Returns the pushed groups of all jobs that have an overdue group, cached for 30 s. Empty if the query fails. */
  lastPushes(): Promise<readonly LastPush[]> {
    const atMs = this.clock.nowMs();
    if (this.pushes === null || hasPassed(KEEP_PUSHES_MS, this.pushes.atMs, atMs)) {
      this.pushes = { atMs, all: this.query(LAST_PUSHES).then(pushesOfLateJobs, () => []) };
    }
    return this.pushes.all;
  }

  /** Returns the graph for a confirmation screen. Null if the alert has none, or if it doesn't arrive in time. */
  async loadAlertGraph(alert: GraphedAlert & Pick<Alert, 'startsAtMs'>): Promise<AlertGraph | null> {
    const endMs = this.clock.nowMs();
    const rangeMs = clamp(Math.ceil((2 * (endMs - alert.startsAtMs)) / HOUR_MS), 1, 24) * HOUR_MS;
    const range = { startMs: endMs - rangeMs, endMs, stepMs: rangeMs / 120 };
    const deadlineMs = endMs + GRAPH_TIMEOUT_MS;
    try {
      const source = await this.findAlertSource(alert, deadlineMs);
      return source && (await this.queryAlertGraph(source, range, deadlineMs));
    } catch {
      return null;
    }
  }

  /**
   * Finds the PromQL rule of a firing alert. Null if the alert doesn't come from our evaluator, whose datasource might
   * then have unrelated metrics. Throws if the request fails.
   */
  async findAlertSource(
    { labels, generatorURL }: GraphedAlert,
    deadlineMs: number,
    maxBytes?: number,
  ): Promise<AlertSource | null> {
    const path = buildRulesPath(readAlertName(labels), labels);
    const { response, server } = await this.evaluator.getWithServer(path, this.getRemainingMs(deadlineMs), maxBytes);
    const lookup = readRules(response, labels);
    if (lookup.kind === 'failed') throw new Error(lookup.reason);
    if (lookup.kind !== 'rules') return null;
    const [rule, ...others] = lookup.rules.filter((one) => isSourceRule(one, labels, generatorURL));
    if (rule === undefined || rule.datasourceType === 'vlogs') return null;
    if (others.some(({ query }) => query !== rule.query)) return null;
    return { server, rule, labels: findListedAlert(rule.alerts, labels)?.evaluatedLabels ?? labels };
  }

  /**
   * Queries the values behind an alert, with one instant and one range query. Null if the server runs no queries, or if
   * it isn't certain which series is the alert's. Throws if a query fails.
   */
  async queryAlertGraph(source: AlertSource, range: QueryRange, deadlineMs: number): Promise<AlertGraph | null> {
    const { server, rule, labels } = source;
    const params = { query: rule.query, time: `${range.endMs / 1_000}` };
    try {
      const firing = await this.ask<InstantQueryData>('query', params, this.getRemainingMs(deadlineMs), server);
      const current = firing.resultType === 'vector' ? findAlertSeries(firing.result, labels, rule.labels) : null;
      if (current?.value === undefined) return null;

      // The alert's series may have just stopped firing, so the choice must also hold among those that don't fire.
      const { measured, thresholds } = parseCondition(rule.query);
      const query = restrictToSeries(measured, pickKeptLabels(current.metric, rule.labels));
      const { result } = await this.queryRange(query, range, this.getRemainingMs(deadlineMs), server);
      const history = findAlertSeries(result, labels, rule.labels);
      if (history === null || !isSameSeries(history.metric, current.metric)) return null;

      const points = toPoints(history.values ?? [], current.value);
      return points.length === 0 ? null : { points, thresholds, format: chooseValueFormat(rule.annotations), ...range };
    } catch (error) {
      if (error instanceof NoDatasourceError) return null;
      throw error;
    }
  }

  /** Throws if the deadline has passed. */
  private getRemainingMs(deadlineMs: number): number {
    const remainingMs = deadlineMs - this.clock.nowMs();
    if (remainingMs <= 0) throw new Error('the evaluator did not respond in time');
    return remainingMs;
  }

  private queryRange(
    query: string,
    { startMs, endMs, stepMs }: QueryRange,
    timeoutMs: number,
    server?: Evaluator,
  ): Promise<RangeQueryData> {
    const range = { start: `${startMs / 1_000}`, end: `${endMs / 1_000}`, step: `${stepMs / 1_000}` };
    return this.ask('query_range', { query, ...range }, timeoutMs, server);
  }

  private async ask<Data>(
    path: string,
    params: Record<string, string>,
    timeoutMs: number,
    server: Evaluator = this.evaluator,
  ): Promise<Data> {
    // Prometheus rejects a duration with a fraction.
    const search = new URLSearchParams({ ...params, timeout: `${Math.ceil(timeoutMs / 1_000)}s` });
    const parsed = readResponseData<Data>(await server.get(`api/v1/${path}?${search}`, timeoutMs));
    if (parsed.kind === 'no evaluator') throw new NoDatasourceError();
    if (parsed.kind === 'failed') throw new Error(parsed.reason);
    return parsed.data;
  }

  /** Lists the values that a label had during the day before `endMs`. */
  private async listLabelValues(label: string, selector: string | undefined, endMs: number): Promise<string[]> {
    const range = { start: `${(endMs - DAY_MS) / 1_000}`, end: `${endMs / 1_000}` };
    const params = { ...range, ...(selector !== undefined && { 'match[]': selector }) };
    const path = `label/${encodeLabelName(label)}/values`;
    return (await this.ask<string[] | null>(path, params, EVALUATOR_TIMEOUT_MS)) ?? [];
  }

  private async listDroppingJobs(metric: string): Promise<readonly string[]> {
    const path = `api/tocsin/v1/rules/omissions?${new URLSearchParams({ metric })}`;
    return (await loadData<Omissions>(this.evaluator, path))?.droppingJobs ?? [];
  }

  private async query(query: string, atMs: number | null = null): Promise<readonly Series[]> {
    const params = { query, ...(atMs !== null && { time: `${atMs / 1_000}` }) };
    const data = await this.ask<InstantQueryData>('query', params, EVALUATOR_TIMEOUT_MS);
    if (data.resultType !== 'vector') return [];
    return data.result.flatMap(({ metric: { __name__: _, ...labels }, value }) =>
      value === undefined ? [] : [{ labels, value: Number(value[1].replace('Inf', 'Infinity')) }],
    );
  }
}

function isSameSeries(a: Labels, b: Labels): boolean {
  return formatLabelSet({ ...a, __name__: '' }) === formatLabelSet({ ...b, __name__: '' });
}

type Sample = readonly [seconds: number, value: string];

/** Ends the points with the current value, because a datasource that aligns ranges to their step can leave it out. */
function toPoints(history: readonly Sample[], current: Sample): AlertGraph['points'] {
  const samples = [...history.filter(([seconds]) => seconds < current[0]), current];
  const points = samples.map(([seconds, value]) => [Math.round(seconds * 1_000), Number(value)] as const);
  return points.filter(([, value]) => Number.isFinite(value));
}

function pushesOfLateJobs(series: readonly Series[]): readonly LastPush[] {
  const pushes = series.map(({ labels, value }) => ({
    labels,
    lateAtMs: value > 0 ? Math.round(value * 1_000) : null,
  }));
  const jobs = new Set(pushes.filter(isLate).map(({ labels }) => labels['job']));
  return pushes.filter(({ labels }) => jobs.has(labels['job']));
}
