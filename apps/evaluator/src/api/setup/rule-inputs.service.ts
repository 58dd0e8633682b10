import { Injectable } from '@nestjs/common';
import type { SetupProblem } from '@tocsin/api/health';
import { isRecord, parseJson } from '@tocsin/common/json';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { runInSlices } from '@tocsin/common/time/slices';
import { SlowCheck } from '@tocsin/common/time/slow-check';
import { Datasource, formatSeries, isLogsQuery, mayLackSeries } from '../../datasource/datasource';
import { DatasourceService } from '../../datasource/datasource.service';
import { SeriesDestination } from '../../recording/series-writer';
import { ALERT_SERIES, type RuleGroup } from '../../rules/rule-group';
import { isRuleUrl, listLocalRuleFiles } from '../../rules/rule-texts.loader';
import {
  checkRecordings,
  EMPTY_DATASOURCE_PROBLEM,
  NO_DATASOURCE_PROBLEM,
  NO_RULE_FILES_PROBLEM,
  NO_SAMPLES_PROBLEM,
} from './evaluator-setup';
import { indexRecordings, listNeededRecordings, type NeededRecording, readRecordedNames } from './needed-recordings';

/** The pause between two searches for recordings. It grows with the number of queries that a search takes. */
const PAUSE_MS = { min: 10_000, perQuery: 1_000 };

/** The pause before a remote datasource that couldn't list its metrics is asked again, ms. */
const RETRY_MS = 10 * 60_000;

/** Source: the default of Prometheus's `--query.lookback-delta`. */
const LOOKBACK_MS = 5 * 60_000;

/** Finds out whether rules that run without errors have anything to read. */
@Injectable()
export class RuleInputsService {
  private readonly ruleFiles;
  private readonly samples;
  private readonly recordings;
  private readonly stopping = new AbortController();
  /** The metrics that rules have written before the first real sample, including rules that a reload has removed. */
  private readonly written = new Set<string>(ALERT_SERIES);
  private hasHadSamples = false;
  private samplesPauseMs = PAUSE_MS.min;
  private pauseMs = PAUSE_MS.min;

  constructor(
    private readonly sources: DatasourceService,
    private readonly datasource: Datasource,
    private readonly destination: SeriesDestination,
    private readonly clock: Clock,
  ) {
    this.ruleFiles = new SlowCheck(clock, matchesNoFile);
    this.samples = new SlowCheck(clock, (groups: readonly RuleGroup[]) => this.hasSamples(groups));
    this.recordings = new SlowCheck(clock, (groups: readonly RuleGroup[]) => this.findMissingRecordings(groups));
  }

  @OnStop('intake', 'checks of rule inputs')
  stop(): void {
    this.stopping.abort();
  }

  /** Returns why these groups lack their input, or why `rulePatterns` gave none. Takes at most a second. */
  async check(groups: readonly RuleGroup[], rulePatterns: readonly string[]): Promise<SetupProblem[]> {
    const { connection } = this.sources;
    if (groups.length === 0) return (await this.ruleFiles.read(rulePatterns, Infinity)) ? [NO_RULE_FILES_PROBLEM] : [];
    if (connection === null) return [NO_DATASOURCE_PROBLEM];
    if (connection.kind === 'built-in') {
      this.hasHadSamples ||= (await this.samples.read(groups, 0)) === true;
      return this.hasHadSamples ? [] : [NO_SAMPLES_PROBLEM];
    }
    const [isEmpty, missing] = await Promise.all([
      this.isRemoteEmpty(groups),
      this.destination.writer === null ? this.recordings.read(groups, this.pauseMs) : [],
    ]);
    return [...(isEmpty ? [EMPTY_DATASOURCE_PROBLEM] : []), ...checkRecordings(missing)];
  }

  /** Returns true only if the datasource has said that it has no metrics. After the first one, it isn't asked again. */
  private async isRemoteEmpty(groups: readonly RuleGroup[]): Promise<boolean> {
    if (this.hasHadSamples || !groups.some(readsDefaultTenant)) return false;
    const hasSamples = await this.samples.read(groups, this.samplesPauseMs);
    this.hasHadSamples ||= hasSamples === true;
    this.samplesPauseMs = hasSamples === null ? RETRY_MS : PAUSE_MS.min;
    return hasSamples === false;
  }

  /** Returns whether the datasource has a metric that no rule has written. Null if it can't tell. */
  private async hasSamples(groups: readonly RuleGroup[]): Promise<boolean | null> {
    const { written } = this;
    for (const name of indexRecordings(groups).keys()) written.add(name);
    const body = parseJson(await this.fetchMetricNames(written.size + 1));
    if (!isRecord(body) || !Array.isArray(body['data'])) return null;
    if (body['data'].some((name) => !written.has(String(name)))) return true;
    const hasWarnings = Array.isArray(body['warnings']) && body['warnings'].length > 0;
    return hasWarnings || body['isPartial'] === true ? null : false;
  }

  /** Returns the body of the datasource's list of metric names, or '' if the request fails. */
  private async fetchMetricNames(limit: number): Promise<string> {
    const { connection, metricsStore } = this.sources;
    const request = { path: '/api/v1/label/__name__/values', search: `limit=${limit}` };
    if (connection?.kind === 'remote') {
      const response = await connection.servers.getOptional({ ...request, signal: this.stopping.signal });
      return response.kind === 'success' ? response.body : '';
    }
    const response = await metricsStore?.handle({ ...request, method: 'GET', headers: {}, body: new Uint8Array() });
    return Buffer.from(response?.body ?? '').toString();
  }

  /** Returns the recordings that alerts read and the datasource lacks. Null if it knows of none, but couldn't check all. */
  private async findMissingRecordings(groups: readonly RuleGroup[]): Promise<NeededRecording[] | null> {
    const needed = await runInSlices(listNeededRecordings(groups));
    const empty: NeededRecording[] = [];
    let isComplete = true;
    this.pauseMs = PAUSE_MS.min;
    for (const recording of needed) {
      if (this.stopping.signal.aborted) return null;
      const isPresent = await this.isInDatasource(recording).catch(() => null);
      if (isPresent === false) empty.push(recording);
      if (isPresent === null) isComplete = false;
      else this.pauseMs += PAUSE_MS.perQuery;
    }
    const recorded = new Set(empty.length === 0 ? [] : await this.listRecordedByDatasource());
    const missing = empty.filter(({ name }) => !recorded.has(name));
    return isComplete || missing.length > 0 ? missing : null;
  }

  /** Returns the metrics that the datasource's own rules record. One such as a rate of errors can be empty for months. */
  private async listRecordedByDatasource(): Promise<string[]> {
    const { connection } = this.sources;
    if (connection?.kind !== 'remote') return [];
    const request = { path: '/api/v1/rules', search: 'type=record', signal: this.stopping.signal };
    const response = await connection.servers.getOptional(request);
    return response.kind === 'success' ? readRecordedNames(response.body) : [];
  }

  /** Returns null if the datasource can't tell. */
  private async isInDatasource({ name, intervalMs, group }: NeededRecording): Promise<boolean | null> {
    const range = formatPrometheusDuration(Math.max(LOOKBACK_MS, 2 * intervalMs));
    const query = `count(last_over_time(${formatSeries({ __name__: name })}[${range}]))`;
    const atMs = this.clock.nowMs() - group.queryOffsetMs;
    const result = await this.datasource.query(query, atMs, this.stopping.signal, group.queryExtras);
    if (result.kind === 'failed') return null;
    if (result.samples.length > 0) return true;
    return mayLackSeries(result) ? null : false;
  }
}

/** Returns false for a group that reads no metrics, or whose own headers or parameters may select another tenant. */
function readsDefaultTenant({ rules, queryExtras }: RuleGroup): boolean {
  const hasExtras = isLogsQuery(queryExtras) || queryExtras.headers.length + queryExtras.params.length > 0;
  return !hasExtras && rules.some(({ reads }) => reads?.length !== 0);
}

/** Returns false if there are no patterns, as with an evaluator that isn't meant to have rules. */
async function matchesNoFile(patterns: readonly string[]): Promise<boolean> {
  return patterns.length > 0 && !patterns.some(isRuleUrl) && (await listLocalRuleFiles(patterns)).length === 0;
}
