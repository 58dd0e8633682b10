import { describeLastPush } from '@tocsin/api/pushes';
import { isUntilResolved } from '@tocsin/api/silences';
import { describeNoDataEnd } from '@tocsin/api/timeline';
import { quote } from '@tocsin/go/text/quote';
import { getFiringSinceMs, NO_DATA, getNoDataEndReason } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, formatLabelSet, labelValue } from '@tocsin/labels/label-set';
import type { StoredAlert } from '../alerts/alert-store';
import { resolvedText, whyResolved } from '../alerts/why-resolved';
import { type EvaluatedRule, findRuleAlert, getFiresAtMs, type RuleLookup } from '../evaluator/rule-lookup';
import { findLongestSilence, type Silence } from '../silences/silence';
import { describeRejection } from '../timeline/rejection';
import type { Explanation, InhibitionTrace } from './explain-alert';
import { listDifferingLabels, formatNamedLabels } from './look-up-alert';
import { describeRuleData, describeMissingSeries } from './rule-data-text';
import {
  joinSentences,
  type Sentence,
  sentence,
  type SentencePart,
  formatSetting,
  formatSpan,
  formatZonedTime,
} from './sentence';
import type { GroupTrace, TimeMuteTrace } from './trace-group';

/** Returns the first sentence of an explanation: whether the alert is firing, and why or why not. */
export function describeFiringState(explanation: Explanation): Sentence {
  const { latePush, nowMs } = explanation;
  const state = addRejection(stateText(explanation), explanation);
  return latePush === null ? state : sentence`Its data is old, ${describeLastPush(latePush, nowMs)}. ${state}`;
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
  const failing = rules.kind === 'rules' ? rules.rules.find(({ health }) => health === 'err') : undefined;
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
      return sentence`Not firing yet: pending since ${{ atMs: sinceMs }}, ${fires} (${formatSetting('for', rule.duration * 1_000)}).`;
    }
    if (atRule.keepFiringSince !== undefined) {
      const goneMs = Date.parse(atRule.keepFiringSince);
      const keepMs = rule.keepFiringFor * 1_000;
      const until = sentence`resolves at ${{ atMs: goneMs + keepMs }} (${formatSetting('keep_firing_for', keepMs)})`;
      return sentence`${known ?? ['Firing']}, although its expression has not returned it since ${{ atMs: goneMs }}: ${until}.`;
    }
    if (known === null)
      return sentence`Firing at the evaluator since ${{ atMs: sinceMs }}, but the alert has not arrived here.`;
  }
  if (alert === null) return notFiringText(explanation);
  if (known === null) return endText(alert, explanation);
  const noDataReason = labelValue(alert.annotations, NO_DATA);
  if (noDataReason !== undefined) return sentence`${known}, but it has no data: ${noDataReason}.`;
  return sentence`${known}${explanation.later === null ? '' : ', but it may resolve before then'}.`;
}

function endText(alert: StoredAlert, { nowMs, labels, data }: Explanation): Sentence {
  const at = { atMs: alert.endsAtMs };
  const noData = getNoDataEndReason(alert, nowMs);
  const why = whyResolved(alert, nowMs);
  const missing = describeMissingSeries(data);
  // With `on_no_data: resolve`, the evaluator reports `no-result` even if the data was missing.
  const isSuspect = missing !== null && (noData !== undefined || why?.because === 'no-result');
  const now = isSuspect ? sentence` The rule has no data: ${missing}.${describeRuleData(data)}` : '';
  if (noData !== undefined) return sentence`Timed out at ${at}. ${describeNoDataEnd(noData)}.${now}`;
  if (why?.continuedBy !== undefined) return successorText(labels, why.continuedBy, at);
  const reason = resolvedText(alert, nowMs) ?? '';
  if (why === null || why.because === 'sender' || why.because === 'no-result')
    return sentence`Resolved at ${at}: ${reason}.${now}`;
  return sentence`Resolved at ${at} only because ${reason}: the problem may still be there.`;
}

function notFiringText({ labels, rules, matching, similar, data }: Explanation): Sentence {
  if (matching.length > 1) return sentence`${matching.length} alerts have at least these labels.`;
  const missing = describeMissingSeries(data);
  const why = similar === null ? whyNot(rules, labels) : sentence`: ${similarText(labels, similar)}`;
  if (missing === null) return sentence`Not firing${why}.${describeRuleData(data)}`;
  const other = similar === null ? '' : sentence` ${similarText(labels, similar)}.`;
  return sentence`Not firing, but its rule has no data: ${missing}.${describeRuleData(data)}${other}`;
}

function successorText(labels: Labels, successor: Labels, at: SentencePart): Sentence {
  const changed = new Set([...listDifferingLabels(successor, labels), ...listDifferingLabels(labels, successor)]);
  const link = linkTo({ fingerprint: fingerprint(successor), labels: successor });
  return sentence`Not resolved: it continues as ${link} with ${formatNamedLabels([...changed], successor)}, because the labels of its rule were changed at ${at}.`;
}

function similarText(wanted: Labels, similar: NonNullable<Explanation['similar']>): Sentence {
  const other = listDifferingLabels(wanted, similar.labels);
  if (other.length > 0)
    return sentence`${linkTo(similar)} fires with other labels, for example ${formatNamedLabels(other, similar.labels)}`;
  const [further = ''] = listDifferingLabels(similar.labels, wanted);
  return sentence`${linkTo(similar)} fires with additional labels, for example ${formatNamedLabels([further], similar.labels)}`;
}

function linkTo({ fingerprint, labels }: NonNullable<Explanation['similar']>): SentencePart {
  return { text: labelValue(labels, 'alertname') ?? '', alert: fingerprint };
}

function failureText({ name, lastError = 'unknown error', lastEvaluation }: EvaluatedRule): Sentence {
  const at = { atMs: Date.parse(lastEvaluation) };
  return sentence`the rule ${name} failed at ${at}${{ error: lastError }}`;
}

function whyNot(lookup: RuleLookup, labels: Labels): Sentence {
  const name = labelValue(labels, 'alertname') ?? '';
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
      if (rule === undefined && other !== undefined)
        return sentence`: the rule ${name} has other labels, ${formatLabelSet(other.labels)}`;
      if (rule === undefined) return sentence`: the evaluator has no rule ${name}`;
      if (rule.health === 'unknown') return sentence`: the rule ${name} has not been evaluated yet`;
      return sentence`: at ${{ atMs: Date.parse(rule.lastEvaluation) }}, the expression of the rule ${name} returned nothing with these labels`;
    }
  }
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

function inhibitedText({ rule, labels, equal, fingerprint }: InhibitionTrace, inhibited: Labels): Sentence {
  const source = { text: labelValue(labels, 'alertname') ?? formatLabelSet(labels), alert: fingerprint };
  const same = equal.map((name) => `${name}=${quote(labelValue(labels, name) ?? '')}`).join(', ');
  // Name the labels that differ, or it would read as if the alert inhibited itself.
  const isSameName = labelValue(labels, 'alertname') === labelValue(inhibited, 'alertname');
  const differing = isSameName ? listDifferingLabels(labels, inhibited) : [];
  const which = differing.length === 0 ? '' : ` with ${formatNamedLabels(differing, labels)}`;
  return sentence`inhibited while ${source}${which} fires (rule ${rule}${same === '' ? '' : `, same ${same}`})`;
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
