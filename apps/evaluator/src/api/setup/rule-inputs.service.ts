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
import { checkRecordings, NO_DATASOURCE_PROBLEM, NO_SAMPLES_PROBLEM } from './evaluator-setup';
import { indexRecordings, listNeededRecordings, type NeededRecording } from './needed-recordings';

/** The pause between two searches for recordings. It grows with the number of queries that a search takes. */
const PAUSE_MS = { min: 10_000, perQuery: 1_000 };

/** Source: the default of Prometheus's `--query.lookback-delta`. */
const LOOKBACK_MS = 5 * 60_000;

/** Finds out whether rules that run without errors have anything to read. */
@Injectable()
export class RuleInputsService {
  private readonly samples;
  private readonly recordings;
  private readonly stopping = new AbortController();
  private hasHadSamples = false;
  private pauseMs = PAUSE_MS.min;

  constructor(
    private readonly sources: DatasourceService,
    private readonly datasource: Datasource,
    private readonly destination: SeriesDestination,
    private readonly clock: Clock,
  ) {
    this.samples = new SlowCheck(clock, (groups: readonly RuleGroup[]) => this.hasSamples(groups));
    this.recordings = new SlowCheck(clock, (groups: readonly RuleGroup[]) => this.findMissingRecordings(groups));
  }

  @OnStop('intake', 'checks of rule inputs')
  stop(): void {
    this.stopping.abort();
  }

  /** Returns why these groups lack their input. Takes at most a second. */
  async check(groups: readonly RuleGroup[]): Promise<SetupProblem[]> {
    const { connection } = this.sources;
    if (groups.length === 0) return [];
    if (connection === null) return [NO_DATASOURCE_PROBLEM];
    if (connection.kind === 'built-in') {
      this.hasHadSamples ||= (await this.samples.read(groups, 0)) === true;
      return this.hasHadSamples ? [] : [NO_SAMPLES_PROBLEM];
    }
    return this.destination.writer === null ? checkRecordings(await this.recordings.read(groups, this.pauseMs)) : [];
  }

  /** Returns whether the built-in metrics store has a metric that these groups don't write. */
  private async hasSamples(groups: readonly RuleGroup[]): Promise<boolean> {
    const written = new Set([...ALERT_SERIES, ...indexRecordings(groups).keys()]);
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
    const missing: NeededRecording[] = [];
    this.pauseMs = PAUSE_MS.min;
    for (const recording of needed) {
      const isPresent = await this.isInDatasource(recording).catch(() => null);
      if (isPresent === null) return missing.length > 0 ? missing : null;
      if (!isPresent) missing.push(recording);
      this.pauseMs += PAUSE_MS.perQuery;
    }
    return missing;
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
