import { Injectable } from '@nestjs/common';
import type { SetupProblem } from '@tocsin/api/health';
import { isRecord, parseJson } from '@tocsin/common/json';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { runInSlices } from '@tocsin/common/time/slices';
import { SlowCheck } from '@tocsin/common/time/slow-check';
import { Datasource, formatSeries, mayLackSeries } from '../../datasource/datasource';
import { DatasourceService } from '../../datasource/datasource.service';
import { SeriesDestination } from '../../recording/series-writer';
import { ALERT_SERIES, type RuleGroup } from '../../rules/rule-group';
import { isRuleUrl, listLocalRuleFiles } from '../../rules/rule-texts.loader';
import { checkRecordings, NO_DATASOURCE_PROBLEM, NO_RULE_FILES_PROBLEM, NO_SAMPLES_PROBLEM } from './evaluator-setup';
import { indexRecordings, listNeededRecordings, type NeededRecording, readRecordedNames } from './needed-recordings';

/** The pause between two searches for recordings. It grows with the number of queries that a search takes. */
const PAUSE_MS = { min: 10_000, perQuery: 1_000 };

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
    return this.destination.writer === null ? checkRecordings(await this.recordings.read(groups, this.pauseMs)) : [];
  }

  /** Returns whether the built-in metrics store has a metric that no rule has written. */
  private async hasSamples(groups: readonly RuleGroup[]): Promise<boolean> {
    const { written } = this;
    for (const name of indexRecordings(groups).keys()) written.add(name);
    const response = await this.sources.metricsStore?.handle({
      method: 'GET',
      path: '/api/v1/label/__name__/values',
      search: `limit=${written.size + 1}`,
      headers: {},
      body: new Uint8Array(),
    });
    const body = parseJson(Buffer.from(response?.body ?? '').toString());
    const names = isRecord(body) ? body['data'] : null;
    return Array.isArray(names) && names.some((name) => !written.has(String(name)));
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

/** Returns false if there are no patterns, as with an evaluator that isn't meant to have rules. */
async function matchesNoFile(patterns: readonly string[]): Promise<boolean> {
  return patterns.length > 0 && !patterns.some(isRuleUrl) && (await listLocalRuleFiles(patterns)).length === 0;
}
