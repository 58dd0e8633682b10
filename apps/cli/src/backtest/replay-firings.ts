// Replays the rules of a backtest, and turns their alerts into what a notifier would have received.
import { joinShown } from '@tocsin/common/format-count';
import {
  ChangeReplay,
  compareRuleVersions,
  type FiringPeriod,
  type NamedAlertingRules,
  type ReplayChangesOptions,
  type RuleVersion,
  sentLabels,
  type TestedRules,
  type UntestedRules,
} from '@tocsin/evaluator/replay';
import { fingerprint } from '@tocsin/labels/fingerprint';
import {
  type Firing,
  getAlertName,
  overlap,
  type Period,
  type Recording,
  type Replay,
  type Sides,
} from '@tocsin/notifier/backtest';
import { HTTP_OPTIONS } from '../client/call-api';
import { UsageError } from '../command-line/command';

/** Which rules a backtest replays, and against what. */
export interface ReplayPlan {
  readonly versions: Sides<RuleVersion>;
  readonly rules: readonly NamedAlertingRules[];
  /** The rules that can't be replayed, because they read the series of a changed recording rule. */
  readonly untested: readonly UntestedRules[];
  /** Null only if there are no `rules`. */
  readonly datasource: ReplayChangesOptions['datasource'] | null;
}

/** The alerts of the replayed rules. */
export interface ReplayedFirings {
  /** When the metrics begin, in epoch ms, or the start of the period if they begin earlier. */
  readonly fromMs: number;
  readonly firings: Sides<readonly Firing[]>;
  /** The rules that the firings come from. */
  readonly tested: readonly NamedAlertingRules[];
  readonly untested: readonly UntestedRules[];
}

const MAX_NAMES = 5;

/**
 * Selects the changed rules, or all rules if there is no timeline. Throws a `UsageError` if the backtest has no source
 * for their alerts.
 */
export function planReplay(
  versions: Sides<RuleVersion>,
  datasource: ReplayPlan['datasource'],
  hasTimeline: boolean,
): ReplayPlan {
  const { alerting, recording } = compareRuleVersions(versions.before, versions.after);
  const changed = [...alerting, ...recording].filter(({ isChanged }) => isChanged).map(({ name }) => name);
  if (datasource === null && changed.length > 0) {
    const names = joinShown(changed.slice(0, MAX_NAMES), changed.length);
    const subject = changed.length === 1 ? `the rule ${names} has` : `the rules ${names} have`;
    throw new UsageError(`${subject} changed, and the backtest needs past metrics for that; add --datasource.url`);
  }
  if (!hasTimeline && (datasource === null || alerting.length === 0)) {
    throw new UsageError('there are no alerts to test with; add --notifier.url, or rule files and --datasource.url');
  }
  const untested = alerting.flatMap(({ name, changedInput }): UntestedRules[] => {
    if (changedInput === null) return [];
    return [{ name, reason: `it depends on the recording rule ${changedInput}, which has changed`, hasFailed: false }];
  });
  const rules = alerting.filter(({ isChanged, changedInput }) => changedInput === null && (isChanged || !hasTimeline));
  return { versions, rules, untested, datasource };
}

/** Evaluates the rules of a plan. `onProgress` gets the share that is done, from 0 to 1. */
export async function replayFirings(
  { versions, rules, untested, datasource }: ReplayPlan,
  period: Period,
  recording: Recording,
  onProgress: (share: number) => void,
): Promise<ReplayedFirings> {
  if (datasource === null) return { fromMs: period.fromMs, firings: { before: [], after: [] }, tested: [], untested };
  // An evaluator gives the time of an evaluation as the start of an alert.
  const evaluatedAtMsByName = new Map(recording.firings.all.map((firing) => [getAlertName(firing), firing.startsAtMs]));
  const options = { ...versions, ...period, rules, evaluatedAtMsByName, datasource, http: HTTP_OPTIONS, onProgress };
  const service = new ChangeReplay(options);
  const replayed = await service.run().finally(() => service.close());
  const firings = replayed.tested.map((tested) => toFirings(tested, versions));
  return {
    fromMs: replayed.fromMs,
    firings: { before: firings.flatMap(({ before }) => before), after: firings.flatMap(({ after }) => after) },
    tested: replayed.tested.map((tested) => tested.rules),
    untested: [...untested, ...replayed.untested],
  };
}

/** Returns what `reconcileReplay` needs to know about the replayed rules. */
export function toReplay({ firings, tested }: ReplayedFirings): Replay {
  const formerNames = new Set(tested.map(({ formerName }) => formerName));
  const deleted = tested.filter(({ name, after }) => after.length === 0 && !formerNames.has(name));
  const toNames = (rules: readonly NamedAlertingRules[]) => new Set(rules.map(({ name }) => name));
  return { firings, names: toNames(tested), deletedNames: toNames(deleted) };
}

/**
 * Returns the firings of both versions. Only an alert that is new after the change can stand for one with other labels.
 * Otherwise, the warning of a rule with the same name would stand for a critical alert whose severity has changed.
 */
function toFirings(tested: TestedRules, versions: Sides<RuleVersion>): Sides<Firing[]> {
  const before = tested.before.map((period) => toFiring(period, tested, versions.before, []));
  const beforeByFingerprint = Map.groupBy(before, (firing) => firing.fingerprint);
  const after = tested.after.map((period) => {
    const firing = toFiring(period, tested, versions.after, []);
    const isKnown = beforeByFingerprint.get(firing.fingerprint)?.some((earlier) => overlap(earlier, firing));
    return isKnown === true ? firing : toFiring(period, tested, versions.after, tested.rules.changedLabels);
  });
  return { before, after };
}

function toFiring(
  { labels: ruleLabels, activeAtMs, firedAtMs, resolvedAtMs }: FiringPeriod,
  { rules, firstEvaluationsEndMs }: TestedRules,
  { config }: RuleVersion,
  changedLabels: readonly string[],
): Firing {
  const sent = sentLabels(ruleLabels, config.externalLabels, config.alertRelabelConfigs);
  const labels = sent ?? ruleLabels;
  const isStartUnknown = activeAtMs < firstEvaluationsEndMs;
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations: {},
    generatorURL: '',
    startsAtMs: firedAtMs,
    receivedAtMs: firedAtMs,
    endsAtMs: resolvedAtMs ?? Infinity,
    isAbandoned: false,
    noDataChanges: [],
    replay: { changedLabels, formerName: rules.formerName, isStartUnknown, isDropped: sent === null },
  };
}
