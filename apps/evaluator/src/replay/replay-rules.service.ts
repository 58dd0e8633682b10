import { nullLog } from '@tocsin/common/log/log';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { sleep } from '@tocsin/common/time/clock';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import type { Labels } from '@tocsin/labels/label-set';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { type DatasourceOptions, DatasourceServers } from '../datasource/datasource-servers.client';
import { PrometheusClient } from '../datasource/prometheus.client';
import { seriesText } from '../datasource/series-text';
import { DataCheckService } from '../evaluation/data-check.service';
import { EvaluateRuleService } from '../evaluation/evaluate-rule.service';
import { orderRules } from '../evaluation/rule-order';
import { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import { AS_PROMETHEUS } from '../missing-data/alert-ends.service';
import type { SeriesSample } from '../recording/series-writer';
import type { Rule, RuleGroup } from '../rules/rule-group';
import { nextEvaluationTime, scheduleOf } from '../scheduling/group-schedule';
import { NO_ALERTS } from '../state/alert-state';
import { NO_SERIES } from '../state/recorded-series';
import { type Episode, Episodes } from './episodes';
import { HistoryWriter } from './history-writer.client';
import { RangeDatasource } from './range-datasource.client';

export interface ReplayOptions {
  readonly groups: readonly RuleGroup[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly datasource: DatasourceOptions;
  /** Remote write targets. Empty: nothing is written, and rules only see series that already exist. */
  readonly remotes: readonly RemoteWriteConfig[];
  readonly externalLabels: Labels;
  /** Maximum number of points per query. Default of the flag 1 000. */
  readonly maxPoints: number;
  readonly build: BuildInfo;
  readonly http: HttpClientOptions;
  readonly signal: AbortSignal;
  /** Called after evaluations with their number and the total. */
  readonly onProgress: (done: number, total: number) => void;
}

export interface ReplayReport {
  readonly evaluations: number;
  readonly episodes: readonly Episode[];
  /** Written samples or, without targets, those that would have been written. */
  readonly samples: number;
  readonly failures: readonly ReplayFailure[];
}

/** A failure of a rule's evaluations, or of writing its samples. */
export interface ReplayFailure {
  readonly file: string;
  readonly group: string;
  readonly rule: string;
  readonly reason: string;
  readonly count: number;
}

/** Maximum time to wait until written samples can be queried, and interval of the checks, ms. */
const VISIBLE_LIMIT_MS = 10_000;
const VISIBLE_CHECK_MS = 200;

/** Evaluates rules for evaluation times in the past, with the code for regular evaluations. */
export class ReplayRulesService {
  private readonly servers: DatasourceServers;
  private readonly instant: PrometheusClient;
  private readonly writers: readonly HistoryWriter[];
  private readonly metrics: EvaluatorMetrics;
  private readonly episodes = new Episodes();
  private readonly failures = new Map<string, ReplayFailure>();
  private samples = 0;
  private done = 0;

  /** Throws if a TLS file is missing or invalid. */
  constructor(private readonly options: ReplayOptions) {
    const { datasource, remotes, externalLabels, http, build } = options;
    this.servers = new DatasourceServers(datasource, http);
    this.instant = new PrometheusClient(this.servers);
    this.writers = remotes.map((remote) => new HistoryWriter(remote, externalLabels, http));
    // Nothing reads this registry.
    this.metrics = new EvaluatorMetrics(new MetricsRegistry(false), build);
  }

  async run(): Promise<ReplayReport> {
    const { groups, signal, onProgress } = this.options;
    const times = groups.map((group) => this.evaluationTimesOf(group));
    const total = groups.reduce((sum, { rules }, at) => sum + rules.length * (times[at]?.length ?? 0), 0);
    onProgress(0, total);
    for (const [at, group] of groups.entries()) {
      if (signal.aborted) break;
      await this.replayGroup(group, times[at] ?? [], total);
    }
    const failures = [...this.failures.values()];
    return { evaluations: this.done, episodes: this.episodes.all(), samples: this.samples, failures };
  }

  async close(): Promise<void> {
    await Promise.all([this.instant.close(), ...this.writers.map((writer) => writer.close())]);
  }

  private evaluationTimesOf(group: RuleGroup): number[] {
    const { fromMs, toMs } = this.options;
    const schedule = scheduleOf(group);
    const times: number[] = [];
    for (
      let evaluationTimeMs = nextEvaluationTime(schedule, fromMs - 1);
      evaluationTimeMs <= toMs;
      evaluationTimeMs += group.intervalMs
    )
      times.push(evaluationTimeMs);
    return times;
  }

  /** Evaluates rule by rule for a period, so that later rules can read the recorded series. */
  private async replayGroup(group: RuleGroup, times: readonly number[], total: number): Promise<void> {
    const { datasource, http, signal, maxPoints, externalLabels } = this.options;
    const source = new RangeDatasource(this.servers, group.intervalMs, http.clock);
    const rules = new EvaluateRuleService({
      datasource: source,
      dataCheck: new DataCheckService(source),
      ends: AS_PROMETHEUS,
      external: () => ({ labels: externalLabels, url: datasource.urls[0] ?? '' }),
      settings: { resendDelayMs: 60_000, forOutageToleranceMs: 0, findsMissingSeries: false },
      metrics: this.metrics,
      clock: http.clock,
      log: nullLog,
    });
    const order = orderRules(group.rules);
    const alerts = new Map(group.rules.map(({ id }) => [id, NO_ALERTS]));
    const series = new Map(group.rules.map(({ id }) => [id, NO_SERIES]));
    for (let from = 0; from < times.length; from += maxPoints) {
      const period = times.slice(from, from + maxPoints);
      source.advanceTo(period.at(-1) ?? 0);
      for (const [place, rule] of group.rules.entries()) {
        const written: SeriesSample[] = [];
        for (const evaluationTimeMs of period) {
          const evaluation = { group, evaluationTimeMs, unevaluatedMs: 0, signal, storesSeries: true };
          const before = alerts.get(rule.id) ?? NO_ALERTS;
          const result = await rules.evaluate(evaluation, rule, before, series.get(rule.id) ?? NO_SERIES);
          if (signal.aborted) return;
          alerts.set(rule.id, result.alerts);
          series.set(rule.id, result.series);
          if (result.alerts !== before) this.episodes.add(group, rule, result.alerts);
          for (const sample of result.samplesToWrite) written.push(sample);
          if (result.error !== null) this.failed(group, rule, result.error, 1);
        }
        await this.write(group, rule, written);
        if (order.series[place]!.isRead) await this.untilVisible(written.at(-1));
        this.done += period.length;
        this.options.onProgress(this.done, total);
      }
    }
  }

  private async write(group: RuleGroup, rule: Rule, samples: readonly SeriesSample[]): Promise<void> {
    this.samples += samples.length;
    for (const writer of this.writers) {
      const rejected = await writer.write(samples, this.options.signal);
      if (rejected === null) continue;
      this.samples -= rejected.count;
      this.failed(group, rule, rejected.reason, rejected.count);
    }
  }

  /** Waits until a written sample can be queried, because later rules read it. VictoriaMetrics needs a second. */
  private async untilVisible(sample: SeriesSample | undefined): Promise<void> {
    const { signal, http } = this.options;
    if (sample === undefined || this.writers.length === 0) return;
    const expr = `last_over_time(${seriesText(sample.labels)}[1m])`;
    const untilMs = http.clock.nowMs() + VISIBLE_LIMIT_MS;
    while (!signal.aborted && http.clock.nowMs() < untilMs) {
      const seen = await this.instant.query(expr, sample.atMs, signal);
      if (seen.kind === 'vector' && seen.samples.length > 0) return;
      await sleep(http.clock, VISIBLE_CHECK_MS, signal);
    }
  }

  private failed({ file, name: group }: RuleGroup, { id, name: rule }: Rule, reason: string, count: number): void {
    const key = `${file};${group};${id};${reason}`;
    const before = this.failures.get(key)?.count ?? 0;
    this.failures.set(key, { file, group, rule, reason, count: before + count });
  }
}
