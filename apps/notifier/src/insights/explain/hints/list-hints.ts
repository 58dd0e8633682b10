import { truncateRunes } from '@tocsin/common/text';
import { isResolved } from '@tocsin/labels/alert';
import { findLongestSilence } from '../../../suppression/silences/silence';
import type { Delivery } from '../delivery-explanation';
import type { Explanation } from '../explanation';
import { getReceiverEffect } from '../receiver-effect';
import { type Sentence, sentence } from '../sentence';
import type { ExplainSource, GroupTrace } from '../trace-group';
import type { RouteTrace } from '../trace-routes';
import type { Hint } from './hint';
import { explainInhibition, findInhibitionHint } from './inhibition-hints';
import { addCause, type LostLabel } from './lost-labels';
import { listOnCallHints } from './on-call-hints';
import { listRouteHints } from './route-hints';
import { explainSilence, listSilenceHints } from './silence-hints';
import { listTreeHints } from './tree-hints';

type Explained = Pick<Explanation, 'alert' | 'fingerprint' | 'labels' | 'nowMs' | 'inhibition' | 'silences' | 'groups'>;

/** Returns the hints about the routes, silences, inhibition rules, time intervals, and schedules of an alert. */
export function listHints(
  explained: Explained,
  route: RouteTrace,
  source: ExplainSource,
  lostLabels: readonly LostLabel[] = [],
): Hint[] {
  const { labels, inhibition, groups } = explained;
  const inhibitionHint =
    inhibition === null
      ? findInhibitionHint(source.inhibitRules, source.alerts, explained, explained.nowMs, lostLabels)
      : explainInhibition(inhibition, labels);
  const hints = [
    ...(inhibitionHint === null ? [] : [inhibitionHint]),
    ...groups.flatMap(explainTimeMute),
    ...listHintsOfSilences(explained, source, lostLabels),
    ...listRouteHints(route, labels, lostLabels, (receiver) => getReceiverEffect(receiver, source)),
    ...listTreeHints(route, labels, source),
    ...listHintsOfPolicies(explained, source),
  ];
  return hints.map((hint) => addCause(hint, lostLabels));
}

/** Returns the hints about silences, which are the only ones that don't depend on the configuration. */
export function listHintsOfSilences(
  explained: Explained,
  source: Pick<ExplainSource, 'silences'>,
  lostLabels: readonly LostLabel[] = [],
): Hint[] {
  const { alert, silences, nowMs } = explained;
  const silence = findLongestSilence(silences);
  if (silence !== undefined) return [explainSilence(silence, alert ?? explained)];
  // For a resolved alert, what matters is what applied while it was firing.
  const atMs = Math.min(nowMs, (alert?.endsAtMs ?? Infinity) - 1);
  return listSilenceHints(source.silences.values(), alert ?? explained, atMs, lostLabels);
}

/** Returns no hints for a resolved alert, because today's schedules say nothing about the time when it fired. */
function listHintsOfPolicies({ alert, groups, nowMs }: Explained, { onCall }: ExplainSource): Hint[] {
  if (alert !== null && isResolved(alert, nowMs)) return [];
  const policiesByReceiver = new Map(groups.map(({ group, paging }) => [group.route.receiver, paging?.policy]));
  return [...policiesByReceiver].flatMap(([receiver, policy]) =>
    policy ? listOnCallHints(receiver, policy, onCall, nowMs) : [],
  );
}

function explainTimeMute({ timeMute, group }: GroupTrace): Hint[] {
  if (timeMute === null) return [];
  const { kind, names, timeZones } = timeMute;
  const how = kind === 'mute_time_interval' ? 'during' : 'outside';
  const intervals = `${how} the time interval ${names.join(', ')} (times in ${timeZones.join(', ')})`;
  return [{ kind: 'suppression', clause: [`muted for ${group.route.receiver} ${intervals}`] }];
}

/** Returns hints about notifications that failed, were left out, or take long. */
export function listDeliveryHints(deliveries: readonly Delivery[]): Hint[] {
  return deliveries.flatMap(({ recipient, state, sentence: text, hint }): Hint[] => {
    if (hint !== undefined) return [hint];
    const error = findError(text);
    if (error === undefined) return [];
    const what = state === 'notified' ? `sent to ${recipient} as a fallback message` : `not delivered to ${recipient}`;
    const [line = ''] = error.split('\n');
    return [{ kind: 'delivery', clause: sentence`${what}: ${truncateRunes(line, MAX_ERROR_LENGTH)}` }];
  });
}

function findError(text: Sentence): string | undefined {
  return text.flatMap((part) => (typeof part !== 'string' && 'error' in part ? [part.error] : []))[0];
}

const MAX_ERROR_LENGTH = 160;
