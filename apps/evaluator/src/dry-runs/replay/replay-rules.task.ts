import { chunk } from '@tocsin/common/collections';
import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { ascending } from '@tocsin/common/order';
import { sleep } from '@tocsin/common/time/clock';
import { stepThroughTime } from '@tocsin/common/time/progress';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { Labels } from '@tocsin/labels/label-set';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { RemoteWriteTarget } from '@tocsin/remote-write/remote-write-target.client';
import { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { encodeWriteRequest } from '@tocsin/remote-write/write-request';
import { formatSeries } from '../../datasource/datasource';
import { type DatasourceOptions, DatasourceServers } from '../../datasource/datasource-servers.client';
import { PrometheusClient } from '../../datasource/prometheus.client';
import { createTrialEvaluator } from '../../evaluation/evaluate-rule.service';
import { orderRules } from '../../evaluation/rule-order';
import { getNextEvaluationTime, getSchedule } from '../../evaluation/scheduling/group-schedule';
import type { SeriesSample } from '../../recording/series-writer';
import type { Rule, RuleGroup } from '../../rules/rule-group';
import { toLabelsKey, NO_ALERTS, type RuleAlerts } from '../../state/alert-state';
import { NO_SERIES } from '../../state/rule-series';
import { NEVER_ABORTED } from '../never-aborted';
import { RangeDatasource } from './range-datasource.client';

/** The options of `tocsin replay`. */
export interface ReplayOptions {
  readonly groups: readonly RuleGroup[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly datasource: DatasourceOptions;
  /**
   * The remote write targets. If there are none, nothing is written, and rules see only the series that already exist.
   */
  readonly remotes: readonly RemoteWriteConfig[];
  readonly externalLabels: Labels;
  /** The maximum number of steps in one range query. */
  readonly maxPoints: number;
  readonly http: HttpClientOptions;
  /** Reports progress: the number of rule evaluations done so far, and the total. */
  readonly onProgress: (done: number, total: number) => void;
}

/** The result of a replay: which alerts would have fired, and what was written. */
export interface ReplayReport {
  readonly evaluations: number;
  readonly episodes: readonly FiringPeriod[];
  /** The number of samples written. Without remote write targets, the number that would have been written. */
  readonly samples: number;
  readonly failures: readonly ReplayFailure[];
}

/** A failure of a rule's evaluations, or of writing its samples. */
interface ReplayFailure {
  readonly file: string;
  readonly group: string;
  readonly rule: string;
  readonly reason: string;
  readonly count: number;
}

/** Maximum time to wait until written samples can be queried, and interval of the checks, ms. */
const VISIBLE_LIMIT_MS = 10_000;
const VISIBLE_CHECK_MS = 200;

/** How long to retry a failed request with samples, ms. */
const RETRY_LIMIT_MS = 60_000;

/** Evaluates rules for times in the past (`tocsin replay`), using the same code as live evaluations. */
export class RuleReplay {
  private readonly servers: DatasourceServers;
  private readonly instant: PrometheusClient;
  private readonly targets: readonly RemoteWriteTarget[];
  private readonly episodes = new Map<string, FiringPeriod>();
  private readonly failures = new Map<string, ReplayFailure>();
  private samples = 0;
  private done = 0;

  /** Throws if a TLS file is missing or invalid. */
  constructor(private readonly options: ReplayOptions) {
    const { datasource, remotes, externalLabels, http } = options;
    this.servers = new DatasourceServers(datasource, http);
    this.instant = new PrometheusClient(this.servers);
    // Nothing reads this registry.
    const metrics = new RemoteWriteMetrics(new MetricsRegistry(false));
    this.targets = remotes.map((remote) => {
      // Turn off the age limit, because all replayed samples are old.
      const config = { ...remote, queue: { ...remote.queue, sampleAgeLimitMs: 0 } };
      return new RemoteWriteTarget(config, externalLabels, http, metrics, nullLog);
    });
  }

  async run(): Promise<ReplayReport> {
    const { groups, onProgress } = this.options;
    const times = groups.map((group) => this.listEvaluationTimes(group));
    const total = groups.reduce((sum, { rules }, at) => sum + rules.length * (times[at]?.length ?? 0), 0);
    onProgress(0, total);
    for (const [at, group] of groups.entries()) {
      await this.replayGroup(group, times[at] ?? [], total);
    }
    const episodes = [...this.episodes.values()].sort(ascending('firedAtMs'));
    const failures = [...this.failures.values()];
    return { evaluations: this.done, episodes, samples: this.samples, failures };
  }

  async close(): Promise<void> {
    await Promise.all([this.servers.close(), ...this.targets.map((target) => target.close())]);
  }

  private listEvaluationTimes(group: RuleGroup): number[] {
    const { fromMs, toMs } = this.options;
    const firstMs = getNextEvaluationTime(getSchedule(group), fromMs - 1);
    return [...stepThroughTime(firstMs, toMs + 1, group.intervalMs)];
  }

  /** Evaluates rule by rule for a period, so that later rules can read the recorded series. */
  private async replayGroup(group: RuleGroup, times: readonly number[], total: number): Promise<void> {
    const { datasource, http, maxPoints, externalLabels } = this.options;
    const source = new RangeDatasource(this.servers, group.intervalMs, http.clock);
    const rules = createTrialEvaluator(source, { labels: externalLabels, url: datasource.urls[0] ?? '' }, http.clock);
    const order = orderRules(group.rules);
    const alerts = new Map(group.rules.map(({ id }) => [id, NO_ALERTS]));
    const series = new Map(group.rules.map(({ id }) => [id, NO_SERIES]));
    for (const period of chunk(times, maxPoints)) {
      source.advanceTo(period.at(-1) ?? 0);
      for (const [place, rule] of group.rules.entries()) {
        const written: SeriesSample[] = [];
        for (const evaluationTimeMs of period) {
          const evaluation = { group, evaluationTimeMs, unevaluatedMs: 0, signal: NEVER_ABORTED, storesSeries: true };
          const before = alerts.get(rule.id) ?? NO_ALERTS;
          const result = await rules.evaluate(evaluation, rule, before, series.get(rule.id) ?? NO_SERIES);
          alerts.set(rule.id, result.alerts);
          series.set(rule.id, result.series);
          if (result.alerts !== before) this.recordEpisodes(group, rule, result.alerts);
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

  /** Writes samples one request at a time, because the samples of a series must arrive in order. */
  private async write(group: RuleGroup, rule: Rule, samples: readonly SeriesSample[]): Promise<void> {
    const { http } = this.options;
    this.samples += samples.length;
    for (const target of this.targets) {
      const encoded = samples.flatMap(({ labels, value, atMs }) => {
        const sent = target.encodeSeriesLabels(labels);
        return sent === null ? [] : [{ bytes: encodeWriteRequest([{ labels: sent, value }], atMs), atMs }];
      });
      let firstReason = '';
      for (const part of chunk(encoded, target.maxSamplesPerSend)) {
        const untilMs = http.clock.nowMs() + RETRY_LIMIT_MS;
        const limits = {
          maySend: () => http.clock.nowMs() < untilMs,
          stopping: NEVER_ABORTED,
          cancelling: NEVER_ABORTED,
        };
        const rejected = await target.write(part, limits);
        for (const one of rejected ?? [{ samples: part, reason: target.problem ?? 'remote write took too long' }]) {
          this.samples -= one.samples.length;
          this.failed(group, rule, (firstReason ||= one.reason), one.samples.length);
        }
      }
    }
  }

  /** Waits until a written sample can be queried, because later rules read it. VictoriaMetrics needs a second. */
  private async untilVisible(sample: SeriesSample | undefined): Promise<void> {
    const { http } = this.options;
    if (sample === undefined || this.targets.length === 0) return;
    const expr = `last_over_time(${formatSeries(sample.labels)}[1m])`;
    const untilMs = http.clock.nowMs() + VISIBLE_LIMIT_MS;
    while (http.clock.nowMs() < untilMs) {
      const seen = await this.instant.query(expr, sample.atMs, NEVER_ABORTED);
      if (seen.kind === 'vector' && seen.samples.length > 0) return;
      await sleep(http.clock, VISIBLE_CHECK_MS, NEVER_ABORTED);
    }
  }

  private failed({ file, name: group }: RuleGroup, { id, name: rule }: Rule, reason: string, count: number): void {
    const key = `${file};${group};${id};${reason}`;
    const before = this.failures.get(key)?.count ?? 0;
    this.failures.set(key, { file, group, rule, reason, count: before + count });
  }

  /** Adds or updates the periods of the alerts that fire or have resolved. */
  private recordEpisodes({ file, name }: RuleGroup, rule: Rule, alerts: RuleAlerts): void {
    for (const { labels, annotations, state } of alerts.values()) {
      if (state.phase === 'pending') continue;
      const { activeAtMs, firedAtMs } = state;
      const resolvedAtMs = state.phase === 'resolved' ? state.resolvedAtMs : null;
      const key = `${file};${name};${rule.id};${firedAtMs};${toLabelsKey(labels)}`;
      this.episodes.set(key, { labels, annotations, activeAtMs, firedAtMs, resolvedAtMs });
    }
  }
}

/** One period in which an alert fired. Times are evaluation times, epoch ms. */
export interface FiringPeriod {
  readonly labels: Labels;
  /** The annotations from the last time that the alert was seen. */
  readonly annotations: Labels;
  readonly activeAtMs: number;
  readonly firedAtMs: number;
  /** Null if the alert is still firing. */
  readonly resolvedAtMs: number | null;
}
