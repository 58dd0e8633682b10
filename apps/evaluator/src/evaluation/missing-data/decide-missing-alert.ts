import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Resolution } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { ComparedValue } from '@tocsin/promql/compared-value';
import type { NoDataState, Verdict } from '../../state/alert-state';
import { describeValue } from './describe-value';

/** A scrape target whose series have stopped getting new samples. */
export interface SilentTarget {
  /**
   * The source is unavailable if it is `down` (its `up` or a check of its exporter is 0), `late` (it hasn't been
   * scraped recently), or `silent` (it has stopped sending without being removed).
   *
   * The series has ended for good with `series-gone` (the source still sends other series), `target-removed` (its
   * scraper no longer has the target), and `no-source` (its source can't be found).
   */
  readonly why: 'down' | 'late' | 'silent' | 'series-gone' | 'target-removed' | 'no-source';
  /** '' if the series have no such label. */
  readonly job: string;
  readonly instance: string;
  /** Whether other targets of the same job still send data. */
  readonly hasHealthyJob: boolean;
  /** The time of its last sample, in epoch ms, if known. */
  readonly lastMs?: number | undefined;
  /** The error of its last scrape, if known. */
  readonly error?: string | undefined;
  /** The outcome of the search over many metric names, if `why` depends on one. */
  readonly search?: 'succeeded' | 'rejected' | undefined;
}

/** An active alert that has dropped out of its rule's query result. */
export interface MissingAlert {
  /** The labels that came from the query result, without those that the rule adds. */
  readonly labels: Labels;
  readonly noData: NoDataState;
  readonly isPending: boolean;
  /** Whether the rule has a pending alert, such as from another HA replica, with the same labels after relabeling. */
  readonly hasPendingReplica: boolean;
}

/** What the datasource shows about the series behind an alert that has dropped out of its rule's result. */
export interface Evidence {
  readonly silent: readonly SilentTarget[];
  /** Whether the alert would be missing even if the targets that stopped sending data had kept their last values. */
  readonly endsAnyway: boolean;
  /** Whether the datasource has no trace of an input series, which suggests that it lost its data or was replaced. */
  readonly isLost: boolean;
  /** Whether the rule doesn't aggregate, and the series that the alert is about still exist. */
  readonly hasOwnSeries: boolean;
  /** Whether the alert reappears when the rule, and the recording rules it depends on, are evaluated again. */
  readonly reappearsWhenRecomputed: boolean;
  /**
   * The gap in the samples that a range selector of the expression covers. It is `large` if more than half of the usual
   * samples are missing, and null if there is none.
   */
  readonly gap: 'small' | 'large' | null;
  /** The current value that the expression compares with its threshold, if there is one and it is known. */
  readonly value?: number | undefined;
}

/** The time, settings, and rule details that `decideMissingAlert` needs to decide whether an alert has resolved. */
interface MissingAlertDecisionContext {
  readonly atMs: number;
  /** How long alerts with no data keep firing, ms. */
  readonly graceMs: number;
  /** The longest time that the rule's range selectors need to fill with samples again after a gap, in ms. */
  readonly refillMs: number;
  readonly compared: ComparedValue | null;
  /** The rule's annotation templates, which show how to format its value. */
  readonly annotations: Labels;
  /** Whether the rule's expression has changed since the alert was seen. */
  readonly isRuleChanged: boolean;
  /** Whether the datasource marked the rule's result as partial. */
  readonly isPartial: boolean;
}

/**
 * How long a source may be late before its alerts say that they have no data. A `late` target may just have a long
 * scrape interval.
 */
const USUAL_DELAY_MS = 120_000;

/** A pause of this length between two results of a rule counts as an outage of Tocsin or the datasource. */
const OUTAGE_MS = 180_000;

/** The longest time that checks without a result delay a resolution, ms. */
const MAX_UNCHECKED_MS = 300_000;

/**
 * How long an alert must be missing from partial results before it resolves, ms. A lost store takes the history of its
 * series along, so no check can see them. Their new samples reach another store within this time.
 */
const REROUTE_MS = 300_000;

export const PARTIAL_RESPONSE = "the datasource's response is partial";

/** What a check knows if the datasource has shown nothing about an alert's series. */
export const NO_EVIDENCE: Evidence = {
  silent: [],
  endsAnyway: false,
  isLost: false,
  hasOwnSeries: false,
  reappearsWhenRecomputed: false,
  gap: null,
};

const OVER: Verdict = { kind: 'over', resolution: { because: 'no-result' } };

const OVER_UNCHECKED: Verdict = {
  kind: 'over',
  resolution: { because: 'no-result', value: "the rule no longer returns it, and its data couldn't be checked" },
};

/**
 * Decides whether an alert that is missing in its rule's result has ended. It has, unless a source of its series is
 * unavailable.
 */
export function decideMissingAlert(
  alert: MissingAlert,
  evidence: Evidence,
  context: MissingAlertDecisionContext,
): Verdict {
  const { atMs, refillMs } = context;
  const { silent, value } = evidence;
  const endingTargets = countIf(silent, isSeriesGone);
  const noData = changed(alert.noData, endingTargets, null);

  if (evidence.isLost && !context.isRuleChanged) {
    const job = alert.labels['job'] ?? '';
    return withoutSamples([{ why: 'silent', job, instance: '', hasHealthyJob: false }], noData, context);
  }
  const holding = evidence.endsAnyway ? [] : listHoldingTargets(alert, silent, atMs);
  const unavailable = holding.filter((target) => !isSeriesGone(target));
  // A firing alert can wait for the next check. A pending one can't, because that would forget a dip.
  const isSourceDown = unavailable.some(({ why }) => why !== 'late');
  if (alert.isPending && noData.evidence === 'none' && !isSourceDown) return OVER;
  if (unavailable.length > 0) return withoutSamples(unavailable, noData, context);
  if (holding.some((target) => isUnrefuted(target, noData))) return holdWithoutData(null, noData, context);
  if (alert.hasPendingReplica && !alert.isPending) return { kind: 'no-data', noData: withEvidence(noData), text: null };
  if (holding.length > 0) return { kind: 'no-data', noData, text: null };
  if (evidence.reappearsWhenRecomputed) {
    // A recorded series always lags behind its inputs a little.
    if (isUsualDelay(noData, context)) return { kind: 'no-data', noData, text: null };
    return holdWithoutData('its data arrives or is recorded late', noData, context);
  }

  const backSinceMs = alert.noData.backSinceMs ?? atMs;
  // The wait is limited, because a series may get fewer samples from now on. But a large gap can also mean that its
  // source has stopped again, which shows only once the range is empty.
  const waitMs = evidence.gap === 'large' ? 2 * refillMs : refillMs;
  if (evidence.gap !== null && atMs - backSinceMs < waitMs) {
    const refilling = changed(alert.noData, endingTargets, backSinceMs);
    return holdWithoutData('its data is back, but not yet complete', refilling, context);
  }
  const mayBeInLostStore = context.isPartial && !alert.isPending && !evidence.hasOwnSeries;
  if (mayBeInLostStore && atMs - noData.sinceMs < REROUTE_MS) {
    return holdWithoutData(PARTIAL_RESPONSE, changed(noData, endingTargets, alert.noData.backSinceMs), context);
  }
  return { kind: 'over', resolution: toResolution(silent, value, context) };
}

/**
 * Returns the targets that keep an alert from resolving: targets that are unavailable, and targets whose series have
 * only just disappeared.
 *
 * A series counts as gone only once it is missing in two evaluations, because it may just be late. For example, remote
 * write can deliver `up` before the other series of the same scrape.
 */
export function listHoldingTargets(alert: MissingAlert, silent: readonly SilentTarget[], atMs: number): SilentTarget[] {
  const { noData, isPending } = alert;
  const isConfirmed = isPending || countIf(silent, isSeriesGone) <= noData.endingTargets;
  const followsOutage = noData.sinceMs - noData.seenMs > OUTAGE_MS && atMs - noData.sinceMs < USUAL_DELAY_MS;
  return silent.filter((target) => {
    const { why } = target;
    if (isUnrefuted(target, noData)) return true;
    if (why === 'target-removed') return false;
    if (why === 'series-gone') return !isConfirmed;
    // After an outage, series that another server records need some time to return.
    if (why === 'no-source') return !isConfirmed || followsOutage;
    return true;
  });
}

/**
 * Returns whether an earlier search found the alert's source unavailable, and the datasource now rejects the search.
 */
function isUnrefuted({ search }: SilentTarget, { evidence }: NoDataState): boolean {
  return search === 'rejected' && evidence === 'search';
}

/** Returns whether the series of a target have ended, although nothing shows that it is unavailable or removed. */
export function isSeriesGone({ why }: SilentTarget): boolean {
  return why === 'series-gone' || why === 'no-source';
}

/** Returns whether the series of a target have ended for good, as opposed to their source being unavailable. */
export function hasEnded(target: SilentTarget): boolean {
  return isSeriesGone(target) || target.why === 'target-removed';
}

type GraceContext = Pick<MissingAlertDecisionContext, 'atMs' | 'graceMs'>;

/**
 * Decides that an alert stays active because there is evidence that its data is missing, or that it times out if the
 * grace period is over. `text` is the reason to show to users, or null to leave the reason as it is.
 */
export function holdWithoutData(text: string | null, noData: NoDataState, context: GraceContext): Verdict {
  return holdForGracePeriod(text, withEvidence(noData), context);
}

function holdForGracePeriod(text: string | null, noData: NoDataState, { atMs, graceMs }: GraceContext): Verdict {
  // Show no reason in the first evaluation without data, because a single failed scrape isn't worth mentioning.
  if (atMs <= noData.sinceMs) return { kind: 'no-data', noData, text: null };
  return atMs - noData.sinceMs < graceMs ? { kind: 'no-data', noData, text } : toTimedOutVerdict(graceMs);
}

/** A check in which a required query has failed. */
interface FailedCheck {
  readonly kind: 'failed';
  readonly reason: string;
}

/** How a check has ended for one alert. */
export type CheckOutcome = Verdict | FailedCheck;

/** An alert whose check has failed or is still running. */
interface UncheckedAlert extends Pick<MissingAlert, 'noData' | 'isPending'> {
  /** Undefined if the check is still running. */
  readonly failure: FailedCheck | undefined;
  /** The outcome of the check before it, if there was one. */
  readonly last: CheckOutcome | undefined;
}

/** The time and the settings that `decideUnchecked` needs. */
interface UncheckedContext extends GraceContext {
  /** Whether a firing alert waits for a check even without evidence, because of a setting or a partial result. */
  readonly requiresCheck: boolean;
}

/**
 * Decides about an alert whose check has no result. Not knowing is not evidence: unless an earlier check found some, a
 * pending alert starts over, and a firing one resolves after `MAX_UNCHECKED_MS` without being marked as having no data.
 */
export function decideUnchecked(
  { noData: stored, isPending, failure, last }: UncheckedAlert,
  context: UncheckedContext,
): Verdict {
  // A check's decision is discarded if the rule's query has failed since, but its evidence still counts.
  const isMissed = stored.evidence === 'none' && last?.kind === 'no-data' && last.noData.evidence !== 'none';
  const noData = isMissed ? { ...stored, evidence: last.noData.evidence } : stored;
  if (noData.evidence === 'none' && isPending) return OVER;
  if (noData.evidence === 'none' && !context.requiresCheck) {
    const missingMs = context.atMs - noData.sinceMs;
    const { uncheckedAfterMs = missingMs } = noData;
    if (missingMs >= Math.min(uncheckedAfterMs + MAX_UNCHECKED_MS, context.graceMs)) return OVER_UNCHECKED;
    const waiting = noData.uncheckedAfterMs === undefined ? { ...noData, uncheckedAfterMs } : noData;
    return { kind: 'no-data', noData: waiting, text: null, ...(!failure && { isBeingChecked: true }) };
  }
  if (!failure) return holdUntilChecked(noData, last, context);
  return holdForGracePeriod(`its data cannot be checked: ${failure.reason}`, noData, context);
}

/**
 * Keeps an alert active while its missing-data check is still running, up to the grace period. If the previous decision
 * (`last`) gave a reason for the missing data, the alert keeps that reason.
 */
function holdUntilChecked(noData: NoDataState, last: CheckOutcome | undefined, context: GraceContext): Verdict {
  const isOverdue = last?.kind !== 'failed' && context.atMs - noData.sinceMs >= USUAL_DELAY_MS;
  const verdict = holdForGracePeriod(isOverdue ? 'its data has not been checked yet' : null, noData, context);
  const hasReason = last?.kind === 'no-data' && last.text !== null;
  if (verdict.kind !== 'no-data') return verdict;
  return { ...(hasReason ? last : verdict), noData, isBeingChecked: true };
}

/** Returns the decision that an alert has timed out, because it had no data for the whole grace period. */
export function toTimedOutVerdict(graceMs: number): Verdict {
  const grace = graceMs === 3_600_000 ? 'one hour' : formatPrometheusDuration(graceMs);
  // This exact text is stored and sent to notifiers. `describeNoDataEnd` matches it, and rewords it for display.
  return { kind: 'expired', text: `no data for ${grace}: nobody knows whether this goes on` };
}

function isUsualDelay({ sinceMs }: NoDataState, { atMs, graceMs }: GraceContext): boolean {
  return atMs - sinceMs < Math.min(USUAL_DELAY_MS, graceMs);
}

function withEvidence(noData: NoDataState): NoDataState {
  return noData.evidence === 'none' ? { ...noData, evidence: 'found' } : noData;
}

function withoutSamples(
  targets: readonly SilentTarget[],
  noData: NoDataState,
  context: MissingAlertDecisionContext,
): Verdict {
  const isEarly = isUsualDelay(noData, context);
  const mentioned = targets.filter(({ why }) => why !== 'late' || !isEarly);
  const [first] = mentioned.sort((a, b) => (a.job + a.instance < b.job + b.instance ? -1 : 1));
  if (first === undefined) return { kind: 'no-data', noData, text: null };
  const sinceMs = first.lastMs ?? noData.seenMs;
  const isFromSearch = noData.evidence !== 'search' && mentioned.some(({ search }) => search === 'succeeded');
  const text = reasonText(first, mentioned.length - 1, sinceMs, context.atMs);
  const verdict = holdWithoutData(text, isFromSearch ? { ...noData, evidence: 'search' } : noData, context);
  const isJobSilent = !first.hasHealthyJob || first.why === 'silent' || first.why === 'late';
  if (verdict.kind !== 'no-data' || verdict.text === null || !isJobSilent) return verdict;
  return { ...verdict, silentJob: { job: first.job, sinceMs } };
}

/** Returns the reason to show to users, such as "target 10.0.0.7:9100 is down (connection refused)". */
function reasonText(
  { why, job, instance, error }: SilentTarget,
  others: number,
  sinceMs: number,
  atMs: number,
): string {
  const more = others === 0 ? '' : `, and data of ${formatCount(others, 'more target')} is missing`;
  if (why === 'down') return `target ${instance} is down${error ? ` (${error})` : ''}${more}`;
  const [day, time] = formatRfc3339Millis(sinceMs).slice(0, 16).split('T');
  const since = atMs - sinceMs < 12 * 3_600_000 ? time : `${day} ${time}`;
  return `no data${job && ` from job ${job}`} since ${since} UTC`;
}

function toResolution(
  silent: readonly SilentTarget[],
  value: number | undefined,
  { compared, annotations }: MissingAlertDecisionContext,
): Resolution {
  if (value === undefined) {
    const ended = silent.find(hasEnded);
    if (ended === undefined) return { because: 'no-result' };
    return { because: ended.why === 'target-removed' ? 'target-removed' : 'series-gone' };
  }
  // This is usually 0 / 0 in a ratio without requests. The source is available, so the alert resolves, but people
  // should see why.
  if (Number.isNaN(value)) return { because: 'no-result', value: 'the value is NaN' };
  // If the value still exceeds the threshold, something else in the expression resolved the alert, so don't show the
  // value.
  if (!compared?.isNormal(value)) return { because: 'no-result' };
  return { because: 'no-result', value: describeValue(value, compared.threshold, annotations) };
}

/** Updates the state after a check. Returns the same object if nothing has changed, which avoids a write. */
function changed(noData: NoDataState, endingTargets: number, backSinceMs: number | null): NoDataState {
  const { uncheckedAfterMs, ...checked } = noData;
  const isSame = noData.endingTargets === endingTargets && noData.backSinceMs === backSinceMs;
  return isSame && uncheckedAfterMs === undefined ? noData : { ...checked, endingTargets, backSinceMs };
}
