import { isUntilResolved } from '@tocsin/api/silences';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, labelSetText, labelValue } from '@tocsin/labels/label-set';
import { longestSilence, type Silence } from '../silences/silence';
import type { Explanation, InhibitionTrace } from './explain-alert';
import { differingLabels, labelTexts } from './meant-alert';
import { joinSentences, type Sentence, sentence, spanText, zonedTimeText } from './sentence';
import type { GroupTrace, TimeMuteTrace } from './trace-group';

/** Everything that suppresses the alert at one route, with who, why and until when. Null: it is not suppressed. */
export function suppressionSentence(
  { labels, inhibition, silences, nowMs }: Pick<Explanation, 'labels' | 'inhibition' | 'silences' | 'nowMs'>,
  { timeMute }: Pick<GroupTrace, 'timeMute'>,
): Sentence | null {
  const longest = longestSilence(silences);
  const reasons = [
    ...(inhibition === null ? [] : [inhibitedText(inhibition, labels)]),
    ...(timeMute === null ? [] : [mutedText(timeMute, nowMs)]),
    ...(longest === undefined ? [] : [silencedText(longest, nowMs)]),
  ];
  return reasons.length === 0 ? null : joinSentences(reasons, '; also ');
}

function silencedText(silence: Silence, nowMs: number): Sentence {
  const { id, endsAtMs, createdBy, comment } = silence;
  const by = createdBy === '' ? '' : ` by ${createdBy}`;
  const why = comment === '' ? '' : `: ${quote(comment)}`;
  const link = { text: 'silenced', silence: id };
  const until = isUntilResolved(silence)
    ? sentence`until it resolves, ${{ atMs: endsAtMs }} at the latest,`
    : sentence`until ${{ atMs: endsAtMs }} (${spanText(endsAtMs - nowMs)})`;
  return sentence`${link} ${until}${by}${why}`;
}

function inhibitedText({ rule, labels, equal, fingerprint }: InhibitionTrace, inhibited: Labels): Sentence {
  const source = { text: labelValue(labels, 'alertname') ?? labelSetText(labels), alert: fingerprint };
  const same = equal.map((name) => `${name}=${quote(labelValue(labels, name) ?? '')}`).join(', ');
  // Otherwise it would read as if the alert inhibited itself.
  const isSameName = labelValue(labels, 'alertname') === labelValue(inhibited, 'alertname');
  const differing = isSameName ? differingLabels(labels, inhibited) : [];
  const which = differing.length === 0 ? '' : ` with ${labelTexts(differing, labels)}`;
  return sentence`inhibited while ${source}${which} fires (rule ${rule}${same === '' ? '' : `, same ${same}`})`;
}

function mutedText({ kind, names, timeZones, endMs }: TimeMuteTrace, nowMs: number): Sentence {
  const intervals = `time ${names.length === 1 ? 'interval' : 'intervals'} ${names.join(', ')}`;
  const until = endMs === null ? ['for more than a week'] : muteEndText(endMs, timeZones, nowMs);
  return kind === 'mute_time_interval'
    ? sentence`muted by ${intervals} ${until}`
    : sentence`muted outside of active ${intervals} ${until}`;
}

/** `until 13:00 UTC (14:00 in Europe/Berlin, 4h47m)`: people know the interval by the time in its zone. */
function muteEndText(endMs: number, timeZones: readonly string[], nowMs: number): Sentence {
  const local = timeZones.filter((zone) => zone !== 'UTC').map((zone) => zonedTimeText(endMs, zone));
  const details = [...local, spanText(endMs - nowMs)].join(', ');
  return sentence`until ${{ atMs: endMs, isZoneNamed: true }} (${details})`;
}
