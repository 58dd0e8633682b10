import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import { printExpression } from '@tocsin/promql/print-expression';
import { type DatasourceOptions, DatasourceServers } from '../../datasource/datasource-servers.client';
import { ALERT_SERIES, type RuleGroup } from '../../rules/rule-group';
import { type FiringPeriod, type ReplayReport, RuleReplay } from './replay-rules.task';
import type { GroupedRule, NamedAlertingRules, RuleVersion } from './rule-changes';
import { type FirstSample, SeriesHistory } from './series-history.client';

/** The options of `ChangeReplay`. */
export interface ReplayChangesOptions {
  readonly before: RuleVersion;
  readonly after: RuleVersion;
  /** The rules to replay. Those that are unchanged are evaluated once, for both versions. */
  readonly rules: readonly NamedAlertingRules[];
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * A time at which each rule was really evaluated, by name and in epoch ms. The replay keeps that rhythm, so that an
   * unchanged alert fires exactly when it did.
   */
  readonly evaluatedAtMsByName: ReadonlyMap<string, number>;
  readonly datasource: DatasourceOptions;
  readonly http: HttpClientOptions;
  /** Gets the share of the evaluations that is done, from 0 to 1. */
  readonly onProgress: (share: number) => void;
}

/** The alerts of two versions of the rules. */
interface ReplayedChanges {
  /** When the datasource's samples begin, in epoch ms, or `fromMs` if they begin earlier. */
  readonly fromMs: number;
  readonly tested: readonly TestedRules[];
  readonly untested: readonly UntestedRules[];
}

/** The alerts of the rules with one name. They include some from before the period. */
export interface TestedRules {
  readonly rules: NamedAlertingRules;
  readonly before: readonly FiringPeriod[];
  readonly after: readonly FiringPeriod[];
  /** An alert that was active before this time, in epoch ms, may have been so before the replay began. */
  readonly firstEvaluationsEndMs: number;
}

/** Rules whose replay would say nothing about the change. */
export interface UntestedRules {
  readonly name: string;
  /** Such as `the datasource has no series for up{job="db"}`. */
  readonly reason: string;
  /** Whether the reason is an error, rather than a limit of the replay. */
  readonly hasFailed: boolean;
}

/** When the series of each selector of a rule begin. */
type RuleSeries = readonly { readonly selector: string; readonly first: FirstSample }[];

/** The replay starts this long before the period, plus the longest `for`, to find the alerts that are firing then. */
const LEAD_MS = 3_600_000;

const MAX_POINTS = 1_000;

/** Evaluates two versions of alerting rules for a period in the past. It only reads. */
export class ChangeReplay {
  private readonly servers: DatasourceServers;

  /** Throws if a TLS file is missing or invalid. */
  constructor(private readonly options: ReplayChangesOptions) {
    this.servers = new DatasourceServers(options.datasource, options.http);
  }

  async run(): Promise<ReplayedChanges> {
    const { rules, fromMs, toMs, http } = this.options;
    const holdsMs = listVersions(rules).map(({ rule }) => (rule.kind === 'alerting' ? rule.forMs : 0));
    const leadFromMs = fromMs - LEAD_MS - Math.max(0, ...holdsMs);
    const history = new SeriesHistory(this.servers, { fromMs: leadFromMs, toMs }, http.clock);
    const series = await Promise.all(rules.map((named) => findSeries(named, history)));
    const startMs = await findDataStartMs(series.flat(), history, leadFromMs);

    const tested: TestedRules[] = [];
    const untested: UntestedRules[] = [];
    for (const [index, named] of rules.entries()) {
      const onProgress = (share: number): void => this.options.onProgress((index + share) / rules.length);
      const result = await this.test(named, series[index] ?? [], startMs, onProgress);
      if ('reason' in result) untested.push(result);
      else tested.push(result);
    }
    return { fromMs: Math.max(fromMs, startMs), tested, untested };
  }

  close(): Promise<void> {
    return this.servers.close();
  }

  private async test(
    rules: NamedAlertingRules,
    series: RuleSeries,
    startMs: number,
    onProgress: (share: number) => void,
  ): Promise<TestedRules | UntestedRules> {
    const { name, isChanged } = rules;
    const failed = (error: string): UntestedRules => ({ name, reason: `it failed: ${error}`, hasFailed: true });
    for (const { first } of series) if (!first.ok) return failed(first.error);

    const replay = (side: 'before' | 'after', doneShare: number): Promise<ReplayReport> =>
      this.replay(rules[side], this.options[side], startMs, (share) => onProgress(doneShare + share / 2));
    const before = await replay('before', 0);
    const after = isChanged ? await replay('after', 0.5) : before;
    const [failure] = [...after.failures, ...before.failures];
    if (failure !== undefined) return failed(failure.reason);

    // A rule that fires has proven its series, although some selectors, such as those in `unless`, may match nothing.
    const hasFired = (rules.after.length > 0 ? after : before).episodes.length > 0;
    const reason = isChanged && !hasFired ? explainInconclusive(rules, series) : null;
    if (reason !== null) return { name, reason, hasFailed: false };
    const intervalMs = Math.max(...listVersions([rules]).map(({ group }) => group.intervalMs));
    return { rules, before: before.episodes, after: after.episodes, firstEvaluationsEndMs: startMs + intervalMs };
  }

  private replay(
    rules: readonly GroupedRule[],
    { config }: RuleVersion,
    fromMs: number,
    onProgress: (share: number) => void,
  ): Promise<ReplayReport> {
    const { toMs, datasource, http, evaluatedAtMsByName } = this.options;
    // The default rhythm depends on the path of the rule file, which differs between the versions.
    const groups = rules.map(({ group, rule }): RuleGroup => {
      return { ...group, rules: [rule], evalOffsetMs: group.evalOffsetMs ?? evaluatedAtMsByName.get(rule.name) ?? 0 };
    });
    const replay = new RuleReplay({
      groups,
      fromMs,
      toMs,
      datasource,
      remotes: [],
      externalLabels: config.externalLabels,
      maxPoints: MAX_POINTS,
      http,
      onProgress: (done, total) => onProgress(done / Math.max(1, total)),
    });
    return replay.run().finally(() => replay.close());
  }
}

function listVersions(rules: readonly NamedAlertingRules[]): GroupedRule[] {
  return rules.flatMap(({ before, after }) => [...before, ...after]);
}

/** Returns why it proves nothing that these rules never fire, or null if they are known to have data. */
function explainInconclusive(rules: NamedAlertingRules, series: RuleSeries): string | null {
  const missing = series.find(({ first }) => first.ok && first.atMs === Infinity);
  if (missing !== undefined) return `the datasource has no series for ${missing.selector}`;
  const isPromql = rules.after.every(({ rule }) => rule.reads !== null);
  return isPromql ? null : "it never fires, and its series can't be checked, because it isn't PromQL";
}

/** Looks up the series of the newest version of the rules. An older version may have a mistake that the change fixes. */
function findSeries({ before, after }: NamedAlertingRules, history: SeriesHistory): Promise<RuleSeries> {
  const lookups = (after.length > 0 ? after : before).flatMap(({ group, rule }) => {
    const selectors = (rule.reads ?? []).filter(({ name }) => !ALERT_SERIES.has(name));
    return selectors.map(async (parsed) => {
      const selector = printExpression({ ...parsed, at: null, offset: 0, edges: null });
      return { selector, first: await history.findFirstSample(selector, group.queryExtras) };
    });
  });
  return Promise.all(lookups);
}

/**
 * Returns when the datasource's samples begin, but no earlier than `fromMs`. It also asks for `up`, because the rules'
 * own series may simply be young, as a counter of rare errors is.
 */
async function findDataStartMs(series: RuleSeries, history: SeriesHistory, fromMs: number): Promise<number> {
  const toMs = (first: FirstSample): number => (first.ok ? first.atMs : Infinity);
  const ownMs = Math.min(...series.map(({ first }) => toMs(first)));
  if (ownMs === fromMs || ownMs === Infinity) return fromMs;
  return Math.min(ownMs, toMs(await history.findFirstSample('up')));
}
