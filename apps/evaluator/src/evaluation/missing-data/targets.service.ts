import { findMax, sumBy, unique } from '@tocsin/common/collections';
import { clamp } from '@tocsin/common/order';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { LabelMatcher } from '@tocsin/promql/ast';
import { DEFAULT_LOOKBACK_MS } from '@tocsin/promql/expression-inputs';
import { toSampleNumber } from '@tocsin/promql/native-histogram';
import type { Sample } from '../../datasource/datasource';
import { toLabelsKey } from '../../state/alert-state';
import { type CheckQueries, SeriesByLabels } from './check-queries.client';
import type { SilentTarget } from './decide-missing-alert';
import {
  buildEarlierQuery,
  buildGroupQuery,
  buildMatchers,
  buildSourcesQuery,
  formatHealthSearch,
  formatSearch,
  formatSelector,
  type Span,
  splitIntoMatchers,
} from './queries';

/** The usual names of the label that distinguishes the replicas of an HA pair of Prometheus servers. */
export const REPLICA_LABELS = ['replica', 'prometheus_replica', '__replica__'];

/** Series with the same values for these labels are assumed to come from the same scrape target. */
export const TARGET_LABELS = ['job', 'instance', 'cluster', 'host', ...REPLICA_LABELS];

/** The series that show whether a source is alive: `up` for a scrape target, `push_time_seconds` for a pushed group. */
const REPORTS = ['up', 'push_time_seconds'];

/** The labels that identify the source of a series that has no `up` or `push_time_seconds`, in order of preference. */
const SOURCE_LABELS = ['job', 'instance', 'host'];

/**
 * Matches the metric names that exporters expose, as opposed to the names that rules write. Names from rules contain a
 * colon, or start with `A` as `ALERTS` does.
 */
const EXPOSED = '[^:A][^:]*';

/** A matcher that excludes the series that a scraper writes even if its target returns nothing. */
const NOT_OF_SCRAPER: LabelMatcher = { name: '__name__', operator: '!~', value: 'up|scrape_.+' };

type TargetState = Pick<SilentTarget, 'why' | 'lastMs' | 'error' | 'search'>;

/**
 * Finds out why series have no new samples, by looking at their sources. The keys of the result are the objects in
 * `series`.
 *
 * Rejects with `CheckQueryError` if a query fails.
 */
export async function findSilentTargets(
  series: readonly Labels[],
  span: Span,
  checkQueries: CheckQueries,
): Promise<ReadonlyMap<Labels, SilentTarget>> {
  if (series.length === 0) return new Map();
  // A target that is down is the usual reason, so all rules of a group share these two queries.
  const [down, healthyJobs] = await Promise.all([
    checkQueries.ask('up == 0'),
    checkQueries.ask(buildGroupQuery(['job'], 'up == 1')),
  ]);
  const downStates = await findDownTargets(series, down, checkQueries);
  const others = series.filter((labels) => !downStates.has(labels));
  const otherStates = await findOtherStates(others, span, checkQueries);
  const targets = new Map<Labels, SilentTarget>();
  for (const [labels, state] of [...downStates, ...otherStates]) {
    const { job = '', instance = '' } = labels;
    targets.set(labels, { job, instance, hasHealthyJob: healthyJobs.has({ job }), ...state });
  }
  return targets;
}

/** Returns the states of those series whose target is in `down`. */
async function findDownTargets(
  series: readonly Labels[],
  down: SeriesByLabels,
  checkQueries: CheckQueries,
): Promise<ReadonlyMap<Labels, TargetState>> {
  const states = new Map<Labels, TargetState>();
  if (down.samples.length === 0) return states;
  const failures = await checkQueries.scrapeFailures();
  const errorsByTarget = new Map(failures.map(({ labels, reason }) => [toLabelsKey(labels), reason]));
  for (const labels of series) {
    const [up] = labels['instance'] ? down.find(targetLabels(labels)) : [];
    if (up) states.set(labels, { why: 'down', error: errorsByTarget.get(toLabelsKey(withoutName(up.labels))) });
  }
  return states;
}

/** What the datasource shows about the sources of some series. */
interface Sources {
  /** The `up` and `push_time_seconds` series that exist now. */
  readonly current: SeriesByLabels;
  /** The `up` and `push_time_seconds` series that have a new sample. */
  readonly recent: SeriesByLabels;
  /** The `…_up` and `probe_success` series that are 0. */
  readonly failingChecks: SeriesByLabels;
  /** Whether the datasource rejected the search for `…_up`, so that `failingChecks` has only `probe_success`. */
  readonly isHealthSearchRejected: boolean;
  /** When and how each `up` or `push_time_seconds` series that no longer exists has ended. */
  readonly ends: ReadonlyMap<Sample, SeriesEnd>;
  /** The states of the series without `up` or `push_time_seconds`, unless their source sends new samples. */
  readonly quietSources: ReadonlyMap<Labels, TargetState>;
}

/**
 * Returns the states of series whose target isn't known to be down. Rejects with `CheckQueryError` if a query fails.
 */
async function findOtherStates(
  series: readonly Labels[],
  span: Span,
  checkQueries: CheckQueries,
): Promise<ReadonlyMap<Labels, TargetState>> {
  if (series.length === 0) return new Map();
  // The queries cover all targets of the jobs, so that other rules can use the same responses.
  const jobs = buildMatchers(['job'], series);
  const askReports = (build: (selector: string) => string) =>
    checkQueries.ask(REPORTS.map((name) => build(formatSelector(name, jobs))).join(' or '));
  const health = formatHealthSearch(jobs);
  const [current, recent, before, unhealthy] = await Promise.all([
    askReports((selector) => selector),
    askReports((selector) => `last_over_time(${selector}[${span.freshMs}ms])`),
    askReports((selector) => buildEarlierQuery(selector, span)),
    checkQueries.search(health, `${health} == 0`),
  ]);
  const known = new SeriesByLabels([...current.samples, ...before.samples]);
  const reportsBySeries = new Map(series.map((labels) => [labels, findReport(labels, known)]));
  const reports = unique(reportsBySeries.values()).filter((report) => report !== null);
  const ended = reports.filter(({ labels }) => !current.has(labels));
  const unreported = series.filter((labels) => reportsBySeries.get(labels) === null);
  const [ends, quietSources, failingChecks] = await Promise.all([
    findSeriesEnds(ended, span, checkQueries),
    findQuietSources(unreported, span, checkQueries),
    unhealthy ?? checkQueries.ask(`${formatSelector('probe_success', jobs)} == 0`),
  ]);
  const sources = { current, recent, failingChecks, isHealthSearchRejected: unhealthy === null, ends, quietSources };
  return new Map(Array.from(reportsBySeries, ([labels, report]) => [labels, classifySource(labels, report, sources)]));
}

/**
 * Decides why a series has no new samples. `report` is the `up` or `push_time_seconds` sample of the series's source,
 * or null if the source has neither.
 */
function classifySource(labels: Labels, report: Sample | null, sources: Sources): TargetState {
  if (report === null) {
    if (findSourceLabel(labels) === undefined) return { why: 'no-source' };
    const quiet = sources.quietSources.get(labels);
    if (quiet !== undefined) return quiet;
  } else {
    if (!sources.current.has(report.labels)) {
      const end = sources.ends.get(report);
      return { why: end?.isRemoved ? 'target-removed' : 'silent', lastMs: end?.lastMs };
    }
    if (report.labels['__name__'] === 'up' && report.value === 0) return { why: 'down' };
    if (!sources.recent.has(report.labels)) return { why: 'late' };
  }
  const { job = '', instance = '' } = labels;
  const check = sources.failingChecks.find({ job, instance }).find((one) => isCheckAbout(one, labels));
  const search = sources.isHealthSearchRejected ? 'rejected' : 'succeeded';
  return check ? { why: 'down', error: `${check.labels['__name__']} is 0`, search } : { why: 'series-gone', search };
}

/**
 * Returns whether a series has all the labels of a health metric such as `pg_up{server="a"}`. Matching only the target
 * would be wrong, because many health metrics are 0 for years, such as `node_network_up` of an unused interface.
 */
function isCheckAbout(check: Sample, labels: Labels): boolean {
  return Object.entries(withoutName(check.labels)).every(([name, value]) => labelValue(labels, name) === value);
}

/**
 * Finds the `up` or `push_time_seconds` sample for a series's target. Null if the target is unknown. Picks the sample
 * whose labels match best, because `honor_labels` may have replaced some of the target's labels in the series.
 */
function findReport(labels: Labels, known: SeriesByLabels): Sample | null {
  const { job = '', instance = '' } = labels;
  // An `up` without `instance` does not come from a scraper.
  const candidates = known.find({ job, instance }).filter((report) => instance || report.labels['__name__'] !== 'up');
  const fit = ({ labels: own }: Sample): number => {
    return sumBy(Object.keys(own), (name) => (own[name] === labelValue(labels, name) ? 1 : -1));
  };
  return candidates.reduce<Sample | null>((best, one) => (best === null || fit(one) > fit(best) ? one : best), null);
}

function findSourceLabel(labels: Labels): string | undefined {
  return SOURCE_LABELS.find((name) => labels[name]);
}

/**
 * Returns the states of the series whose source isn't seen to send any new samples. This is for sources that have no
 * `up` or `push_time_seconds` series, such as applications that use remote write.
 */
async function findQuietSources(
  series: readonly Labels[],
  span: Span,
  checkQueries: CheckQueries,
): Promise<ReadonlyMap<Labels, TargetState>> {
  const states = new Map<Labels, TargetState>();
  for (const [name, named] of Map.groupBy(series, findSourceLabel)) {
    if (name === undefined) continue;
    // Without a matcher for the sources, the query would read every series of the datasource.
    for (const { matcher, labelSets } of splitIntoMatchers(name, named)) {
      const selector = formatSearch(EXPOSED, [NOT_OF_SCRAPER, matcher]);
      const found = await checkQueries.search(selector, buildSourcesQuery(selector, name, span));
      for (const labels of labelSets) {
        const source = found?.find({ [name]: labels[name]! })[0];
        if (found === null) states.set(labels, { why: 'no-source', search: 'rejected' });
        else if (source?.value !== 1) states.set(labels, { why: source ? 'late' : 'silent', search: 'succeeded' });
      }
    }
  }
  return states;
}

/** How a series has ended. */
interface SeriesEnd {
  /** The time of its last sample, epoch ms. */
  readonly lastMs: number;
  /**
   * Whether its scraper has removed it, with a stale marker or together with its scrape pool. Absent if that is
   * unknown.
   */
  readonly isRemoved?: boolean;
}

/** How far back to search for the last sample of an `up` or `push_time_seconds` series, at most, in ms. */
const MAX_SEARCHED_MS = 7 * 86_400_000;

/** The search range is rounded up to a multiple of this, in ms. Each multiple adds a second to the subquery's step. */
const SEARCH_UNIT_MS = 900_000;

/**
 * The maximum number of queries that test for stale markers. One query covers all targets that ended at about the same
 * time. For any targets left over, it stays unknown whether they were removed.
 */
const MAX_PROBES = 20;

/**
 * Finds out when each `up` or `push_time_seconds` series ended, and whether it ended with a stale marker.
 *
 * Queries can't return stale markers. But a series without one stays visible for the whole lookback after its last
 * sample, while a series with one disappears at the next scrape. So this function probes a time between the two.
 */
export async function findSeriesEnds(
  reports: readonly Sample[],
  span: Pick<Span, 'sinceMs' | 'beforeMs'>,
  checkQueries: CheckQueries,
): Promise<ReadonlyMap<Sample, SeriesEnd>> {
  const ends = new Map<Sample, SeriesEnd>();
  // Round the range, so that other rules can reuse the responses.
  const neededMs = Math.ceil((span.sinceMs + span.beforeMs + DEFAULT_LOOKBACK_MS) / SEARCH_UNIT_MS) * SEARCH_UNIT_MS;
  const backMs = Math.min(neededMs, MAX_SEARCHED_MS);
  for (const [name, ofName] of Map.groupBy(reports, ({ labels }) => labels['__name__']!)) {
    const labelSets = ofName.map(({ labels }) => labels);
    const selector = formatSelector(name, buildMatchers(['job', 'instance'], labelSets));
    let open = await lastSamples(selector, ofName, backMs, checkQueries);
    for (const { report, lastMs } of open) ends.set(report, { lastMs });
    for (let probe = 0; probe < MAX_PROBES && open.length > 0; probe++) {
      const probedMs = findMax(open, ({ lastMs, afterMs }) => lastMs + afterMs);
      const times = await checkQueries.ask(
        `timestamp(${selector}) and ${selector}`,
        Math.min(probedMs, checkQueries.atMs),
      );
      open = open.flatMap((one) => {
        if (probedMs > one.lastMs + 1.2 * one.afterMs) return [one];
        const lastMs = readTimeMs(times, one.report);
        // The series has a later sample than estimated, which the subquery skipped or which just arrived. Try again.
        if (lastMs !== undefined && lastMs > one.lastMs) return [{ ...one, lastMs }];
        ends.set(one.report, { lastMs: one.lastMs, isRemoved: lastMs === undefined });
        return [];
      });
    }
    if (name !== 'up' && (await hasPushgatewayFailed(backMs, checkQueries))) {
      for (const report of ofName) ends.set(report, { lastMs: checkQueries.atMs - span.sinceMs, isRemoved: false });
    }
  }
  await markRemovedJobs(ends, checkQueries);
  return ends;
}

/**
 * Sets `isRemoved` in `ends` for the targets that ended with their scrape pool, for which Prometheus writes no stale
 * markers.
 */
async function markRemovedJobs(ends: Map<Sample, SeriesEnd>, checkQueries: CheckQueries): Promise<void> {
  const unmarked = [...ends].filter(([report, end]) => report.labels['__name__'] === 'up' && !end.isRemoved);
  if (unmarked.length === 0) return;
  const removalTimesByJob = await checkQueries.scrapePools.listRemovedJobs();
  for (const [report, { lastMs }] of unmarked) {
    const removedAtMs = removalTimesByJob.get(report.labels['job'] ?? '') ?? -Infinity;
    // Samples from after the removal mean that a remote write sender took over the job, so the target wasn't removed.
    if (lastMs <= removedAtMs) ends.set(report, { lastMs, isRemoved: true });
  }
}

/**
 * Estimates the time of the last sample of each `up` or `push_time_seconds` series. A query made `afterMs` after that
 * time finds the series only if it has no stale marker.
 */
async function lastSamples(selector: string, reports: readonly Sample[], backMs: number, checkQueries: CheckQueries) {
  const { lookbackMs } = checkQueries.datasource;
  const stepMs = Math.min((1_000 * backMs) / SEARCH_UNIT_MS, 0.8 * (lookbackMs ?? DEFAULT_LOOKBACK_MS));
  const time = (which: string) => `${which}_over_time(timestamp(${selector})[${backMs}ms:${Math.ceil(stepMs)}ms])`;
  const meanInterval = `(${time('max')} - ${time('min')}) / (count_over_time(${selector}[${backMs}ms]) - 1)`;
  const [last, intervals] = await Promise.all([
    checkQueries.ask(time('max')),
    checkQueries.ask(lookbackMs === undefined ? meanInterval : null),
  ]);
  return reports.flatMap((report) => {
    const lastMs = readTimeMs(last, report);
    if (lastMs === undefined) return [];
    // The lookback of other servers is not known, but it is longer than two scrape intervals.
    const guessedMs = clamp(1.6 * (readTimeMs(intervals, report) || 60_000), stepMs / 2, 0.8 * DEFAULT_LOOKBACK_MS);
    return [{ report, lastMs, afterMs: Math.round(lookbackMs === undefined ? guessedMs : 0.8 * lookbackMs) }];
  });
}

/**
 * Returns whether a Pushgateway is down or has restarted within `backMs`. In either case, its pushed groups can look as
 * if they had been deleted.
 */
async function hasPushgatewayFailed(backMs: number, checkQueries: CheckQueries): Promise<boolean> {
  const info = 'pushgateway_build_info';
  const missing = `last_over_time(${info}[${backMs}ms]) unless on (job) ${info}`;
  const restarted = `changes(process_start_time_seconds[${backMs}ms]) > 0 and on (job, instance) ${info}`;
  return (await checkQueries.ask(`(${missing}) or (${restarted})`)).samples.length > 0;
}

/** Returns the timestamp that a query result has for the series with these labels, converted from seconds to ms. */
function readTimeMs(result: SeriesByLabels, { labels }: Sample): number | undefined {
  const [sample] = result.find(withoutName(labels));
  return sample && Math.round(toSampleNumber(sample.value) * 1_000);
}

function targetLabels(labels: Labels): Labels {
  return Object.fromEntries(TARGET_LABELS.map((name) => [name, labels[name] ?? '']));
}

function withoutName({ __name__: _, ...labels }: Labels): Labels {
  return labels;
}
