import { describeLastPush } from '@tocsin/api/pushes';
import { isUntilResolved } from '@tocsin/api/silences';
import { describeNoDataEnd } from '@tocsin/api/timeline';
import { quote } from '@tocsin/go/text/quote';
import { getFiringSinceMs, NO_DATA, getNoDataEndReason } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { formatLabelSet, type Labels, labelValue, readAlertName } from '@tocsin/labels/label-set';
import { type EvaluatedRule, findRuleAlert, getFiresAtMs } from '../../evaluator-api/rule-lookup';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { resolvedText, whyResolved } from '../../storage/alerts/why-resolved';
import { describeRejection } from '../../storage/timeline/rejection';
import { findLongestSilence, type Silence } from '../../suppression/silences/silence';
import type { Explanation, InhibitionTrace } from './explanation';
import { formatNamedLabels, listDifferingLabels, listRules } from './look-up-alert';
import { describeDownTargets, describeMissingSeries, describePendingPeriods, describeValues } from './rule-data-text';
import {
  capitalize,
  formatSetting,
  formatSpan,
  formatZonedTime,
  joinSentences,
  linkToAlert,
  type Sentence,
  sentence,
  type SentencePart,
} from './sentence';
import type { GroupTrace, TimeMuteTrace } from './trace-group';

/** Says whether the alert is firing, and why or why not. */
export function describeFiringState(explanation: Explanation): Sentence {
  const { latePush, nowMs } = explanation;
  const state = addRejection(stateText(explanation), explanation);
  return latePush === null ? state : sentence`Its data is old, ${describeLastPush(latePush, nowMs)}. ${state}`;
}

/** Returns whether the alert's state needs an explanation of its own, which then matters more than its routing. */
export function hasSurprisingState(explanation: Explanation): boolean {
  const { alert, isFiring, labels, rules, rejection, latePush, similarRule, unlistedRuleFile, nowMs } = explanation;
  if (rejection !== null || latePush !== null || similarRule !== null || unlistedRuleFile !== null) return true;
  if (describeRuleProblem(explanation) !== null) return true;
  if (listRules(rules).some(({ health }) => health === 'err')) return true;
  const atRule = findRuleAlert(rules, labels)?.alert;
  if (atRule?.keepFiringSince !== undefined || (atRule?.state === 'firing' && !isFiring)) return true;
  if (labelValue((atRule ?? alert)?.annotations ?? {}, NO_DATA) !== undefined) return true;
  const because = alert && whyResolved(alert, nowMs)?.because;
  return Boolean(because) && because !== 'sender' && because !== 'no-result';
}

/** Says what keeps the rule of an alert from firing, apart from normal values. Returns a clause, or null. */
export function describeRuleProblem({ data, pendingPeriods, nowMs }: Explanation): Sentence | null {
  const missing = describeMissingSeries(data);
  if (missing !== null) return [`its rule has no data: ${missing}`];
  if (data?.kind === 'data' && data.missing.length === 0 && data.mistake !== null) {
    return [`its expression has no result, because ${data.mistake}`];
  }
  const periods = describePendingPeriods(pendingPeriods, nowMs);
  const down = describeDownTargets(data);
  if (down === null) return periods;
  const partial = `some of its data is missing, because ${down}`;
  return periods === null ? [partial] : sentence`${periods}, and ${partial}`;
}

/** Returns a sentence for each distinct warning that the datasource returned when the alert's rules last ran. */
export function describeRuleWarnings({ rules }: Explanation): Sentence[] {
  const warnings = listRules(rules).flatMap((rule) => rule.warnings ?? []);
  return Array.from(new Set(warnings), (warning) => [`Its rule got a warning from the datasource: ${warning}`]);
}

function addRejection(state: Sentence, { alert, rejection }: Explanation): Sentence {
  if (rejection === null) return state;
  const details = sentence`at ${{ atMs: rejection.atMs }} ${describeRejection(rejection)}`;
  if (rejection.labelSets.length === 0)
    return sentence`${state} It may have been in a request that Tocsin rejected ${details}.`;
  if (alert === null) return sentence`Not firing here, because Tocsin rejected this alert ${details}.`;
  return sentence`${state} Tocsin rejected its latest update ${details}.`;
}

/** Describes the alert's state. The evaluator's view takes precedence over the notifier's. */
function stateText(explanation: Explanation): Sentence {
  const { alert, isFiring, labels, rules } = explanation;
  const found = findRuleAlert(rules, labels);
  const known = isFiring && alert !== null ? sentence`Firing since ${{ atMs: getFiringSinceMs(alert) }}` : null;
  const failing = listRules(rules).find(({ health }) => health === 'err');
  if (failing !== undefined)
    return sentence`${known === null ? "Tocsin can't tell whether it is firing" : sentence`${known}, but this may have changed`}: ${failureText(failing)}.`;
  if (found !== null) {
    const { rule, alert: atRule } = found;
    const sinceMs = Date.parse(atRule.activeAt);
    if (atRule.state === 'pending') {
      const noDataReason = labelValue(atRule.annotations, NO_DATA);
      if (noDataReason !== undefined) {
        const waits = `Time with no data does not count toward the wait (${formatSetting('for', rule.duration * 1_000)})`;
        return sentence`Not firing yet: pending, but it has no data: ${noDataReason}. ${waits}.`;
      }
      const fires = sentence`fires at ${{ atMs: getFiresAtMs(rule, atRule) }} if its expression still returns it`;
      const periods = describePendingPeriods(explanation.pendingPeriods, explanation.nowMs);
      if (periods !== null)
        return sentence`Not firing yet: ${periods}. Pending again since ${{ atMs: sinceMs }}, ${fires}.`;
      return sentence`Not firing yet: pending since ${{ atMs: sinceMs }}, ${fires} (${formatSetting('for', rule.duration * 1_000)}).`;
    }
    if (atRule.keepFiringSince !== undefined) {
      const goneMs = Date.parse(atRule.keepFiringSince);
      const keepMs = rule.keepFiringFor * 1_000;
      const until = sentence`resolves at ${{ atMs: goneMs + keepMs }} (${formatSetting('keep_firing_for', keepMs)})`;
      return sentence`${known ?? ['Firing']}, although its expression has not returned it since ${{ atMs: goneMs }}: ${until}.`;
    }
    if (known === null && atRule.isDropped)
      return sentence`Firing at the evaluator since ${{ atMs: sinceMs }}, but alert_relabel_configs drops it.`;
    if (known === null)
      return sentence`Firing at the evaluator since ${{ atMs: sinceMs }}, but the alert has not arrived here.`;
  }
  const pendingSinceMs = explanation.earlier && explanation.pendingPeriods?.currentSinceMs;
  if (pendingSinceMs) return sentence`Not firing yet: pending since about ${{ atMs: pendingSinceMs }}.`;
  if (alert === null) return notFiringText(explanation);
  if (known === null) {
    const problem = describeRuleProblem(explanation);
    const end = endText(alert, explanation);
    return problem === null ? end : sentence`Not firing, but ${problem}. ${end}`;
  }
  const noDataReason = labelValue(alert.annotations, NO_DATA);
  if (noDataReason !== undefined) return sentence`${known}, but it has no data: ${noDataReason}.`;
  return sentence`${known}${explanation.later === null ? '' : ', but it may resolve before then'}.`;
}

function endText(alert: StoredAlert, { nowMs, labels }: Explanation): Sentence {
  const at = { atMs: alert.endsAtMs };
  const noData = getNoDataEndReason(alert, nowMs);
  const why = whyResolved(alert, nowMs);
  if (noData !== undefined) return sentence`Timed out at ${at}. ${describeNoDataEnd(noData)}.`;
  const reason = resolvedText(alert, nowMs) ?? '';
  if (why?.continuedBy !== undefined) return successorText(labels, why.continuedBy, reason, at);
  if (why === null || why.because === 'sender' || why.because === 'no-result')
    return sentence`Resolved at ${at}: ${reason}.`;
  return sentence`Resolved at ${at} only because ${reason}: the problem may still be there.`;
}

function notFiringText(explanation: Explanation): Sentence {
  const { labels, matching, similar, data, earlier } = explanation;
  if (matching.length > 1) return sentence`${matching.length} alerts have at least these labels.`;
  if (earlier?.timelineFromMs) {
    return sentence`Tocsin can't tell whether it was firing: the timeline begins at ${{ atMs: earlier.timelineFromMs }}.`;
  }
  const problem = describeRuleProblem(explanation);
  const values = describeValues(data, earlier !== null);
  if (problem !== null) {
    const others = [values === null ? null : [values], similar && similarText(labels, similar)];
    const more = others.flatMap((clause) => (clause === null ? [] : sentence` ${capitalize(clause)}.`));
    return sentence`Not firing, but ${problem}.${more}`;
  }
  const why = similar === null ? whyNot(explanation) : sentence`: ${similarText(labels, similar)}`;
  const state = sentence`Not firing${why}${values === null ? '' : `; ${values}`}.`;
  if (data?.kind !== 'failed') return state;
  return sentence`${state} Tocsin could not check whether the rule has data.${{ error: data.reason }}`;
}

function successorText(labels: Labels, successor: Labels, reason: string, at: SentencePart): Sentence {
  const changed = new Set([...listDifferingLabels(successor, labels), ...listDifferingLabels(labels, successor)]);
  const link = linkTo({ fingerprint: fingerprint(successor), labels: successor });
  return sentence`Not resolved: it continues as ${link} with ${formatNamedLabels([...changed], successor)}, because ${reason} at ${at}.`;
}

function similarText(wanted: Labels, similar: NonNullable<Explanation['similar']>): Sentence {
  const other = listDifferingLabels(wanted, similar.labels);
  if (other.length > 0)
    return sentence`${linkTo(similar)} fires with other labels, for example ${formatNamedLabels(other, similar.labels)}`;
  const [further = ''] = listDifferingLabels(similar.labels, wanted);
  return sentence`${linkTo(similar)} fires with additional labels, for example ${formatNamedLabels([further], similar.labels)}`;
}

function linkTo({ fingerprint, labels }: NonNullable<Explanation['similar']>): SentencePart {
  return { text: readAlertName(labels), alert: fingerprint };
}

function failureText({ name, lastError = 'unknown error', lastEvaluation }: EvaluatedRule): Sentence {
  const at = { atMs: Date.parse(lastEvaluation) };
  return sentence`the rule ${name} failed at ${at}${{ error: lastError }}`;
}

function whyNot({ rules: lookup, labels, similarRule, unlistedRuleFile, configs }: Explanation): Sentence {
  const name = readAlertName(labels);
  switch (lookup.kind) {
    case 'not asked':
      return [];
    case 'no evaluator':
      return [' here. It may be pending: set --evaluator.url so that Tocsin can check'];
    case 'failed':
      return sentence` here. It may be pending: the request to the evaluator failed${{ error: lookup.reason }}`;
    case 'rules': {
      const [rule] = lookup.rules;
      const [other] = lookup.others;
      const external = other?.externalLabels ?? {};
      const isOtherServer = listDifferingLabels(external, labels).some((label) => Object.hasOwn(labels, label));
      if (rule === undefined && isOtherServer)
        return sentence` here. It may be pending on another Prometheus: Tocsin reads the one with ${formatLabelSet(external)}`;
      if (rule === undefined && other !== undefined)
        return sentence`: the rule ${name} has other labels, ${formatLabelSet(other.labels)}`;
      if (unlistedRuleFile !== null) {
        return sentence`: its rule is in ${unlistedRuleFile}, which is not among the evaluator's rule files${listRuleFiles(configs)}`;
      }
      if (rule === undefined && similarRule !== null) {
        return sentence`: the evaluator has no rule ${name}, but it has ${similarRule}`;
      }
      if (rule === undefined) return sentence`: the evaluator has no rule ${name}${describeRuleFiles(configs)}`;
      const interval =
        rule.interval > USUAL_INTERVAL_SECONDS ? ` (${formatSetting('interval', rule.interval * 1_000)})` : '';
      if (rule.health === 'unknown') return sentence`: the rule ${name} has not been evaluated yet${interval}`;
      return sentence`: at ${{ atMs: Date.parse(rule.lastEvaluation) }}${interval}, the expression of the rule ${name} returned nothing with these labels`;
    }
  }
}

/** A longer evaluation interval is mentioned, because it can be the reason that an alert is late. */
const USUAL_INTERVAL_SECONDS = 60;

const MAX_RULE_FILES = 3;

/** Says where the evaluator looks for rules, because the rule's file may not be among those. */
function describeRuleFiles(configs: Explanation['configs']): string {
  const list = listRuleFiles(configs);
  return list === '' ? '' : ` in its rule files${list}`;
}

/** Returns the patterns of the rule files in parentheses, after a space. Returns '' if there are none, or too many. */
function listRuleFiles(configs: Explanation['configs']): string {
  const patterns = configs?.evaluator?.ruleFiles ?? [];
  if (patterns.length === 0 || patterns.length > MAX_RULE_FILES) return '';
  return ` (${patterns.join(', ')})`;
}

/** Lists everything that suppresses the alert on one route: who, why, and until when. Null if it isn't suppressed. */
export function describeSuppressions(
  { labels, inhibition, silences, nowMs }: Pick<Explanation, 'labels' | 'inhibition' | 'silences' | 'nowMs'>,
  { timeMute }: Pick<GroupTrace, 'timeMute'>,
): Sentence | null {
  const longest = findLongestSilence(silences);
  const reasons: Sentence[] = [];
  if (inhibition !== null) reasons.push(inhibitedText(inhibition, labels));
  if (timeMute !== null) reasons.push(mutedText(timeMute, nowMs));
  if (longest !== undefined) reasons.push(silencedText(longest, nowMs));
  return reasons.length === 0 ? null : joinSentences(reasons, '; also ');
}

function silencedText(silence: Silence, nowMs: number): Sentence {
  const { id, endsAtMs, createdBy, comment } = silence;
  const by = createdBy === '' ? '' : ` by ${createdBy}`;
  const why = comment === '' ? '' : `: ${quote(comment)}`;
  const link = { text: 'silenced', silence: id };
  const until = isUntilResolved(silence)
    ? sentence`until it resolves, ${{ atMs: endsAtMs }} at the latest,`
    : sentence`until ${{ atMs: endsAtMs }} (${formatSpan(endsAtMs - nowMs)})`;
  return sentence`${link} ${until}${by}${why}`;
}

function inhibitedText(source: InhibitionTrace, inhibited: Labels): Sentence {
  const { rule, labels, equal } = source;
  const compared = equal.map((name) => {
    const value = labelValue(labels, name);
    return value === undefined ? `, both without ${name}` : `, same ${name}=${quote(value)}`;
  });
  // Name the labels that differ, or it would read as if the alert inhibited itself.
  const isSameName = labelValue(labels, 'alertname') === labelValue(inhibited, 'alertname');
  const differing = isSameName ? listDifferingLabels(labels, inhibited) : [];
  const which = differing.length === 0 ? '' : ` with ${formatNamedLabels(differing, labels)}`;
  return sentence`inhibited while ${linkToAlert(source)}${which} fires (rule ${rule}${compared.join('')})`;
}

function mutedText({ kind, names, timeZones, endMs }: TimeMuteTrace, nowMs: number): Sentence {
  const intervals = `time ${names.length === 1 ? 'interval' : 'intervals'} ${names.join(', ')}`;
  const until = endMs === null ? ['for more than a week'] : muteEndText(endMs, timeZones, nowMs);
  return kind === 'mute_time_interval'
    ? sentence`muted by ${intervals} ${until}`
    : sentence`muted outside of active ${intervals} ${until}`;
}

/** Returns, for example, `until 13:00 UTC (14:00 in Europe/Berlin, 4h47m)`, including the interval's own time zone. */
function muteEndText(endMs: number, timeZones: readonly string[], nowMs: number): Sentence {
  const local = timeZones.filter((zone) => zone !== 'UTC').map((zone) => formatZonedTime(endMs, zone));
  const details = [...local, formatSpan(endMs - nowMs)].join(', ');
  return sentence`until ${{ atMs: endMs, isZoneNamed: true }} (${details})`;
}
