import { descending } from '@tocsin/common/order';
import { truncateRunes } from '@tocsin/common/text';
import { quote } from '@tocsin/go/text/quote';
import { labelValue } from '@tocsin/labels/label-set';
import { formatMatcher, formatMatchers, type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import {
  findMissedExclusion,
  findNearMiss,
  listFailedMatchers,
  type MatchedAlert,
  MAX_COMPARED_LENGTH,
} from '@tocsin/labels/matchers/near-miss';
import {
  compileSilenceMatchers,
  getSilenceState,
  type Silence,
  type SilenceMatcher,
} from '../../../suppression/silences/silence';
import { type Sentence, sentence } from '../sentence';
import { describeMissedExclusion, describeNearMiss, findMatchOfMissingLabel, type Hint, type HintReason } from './hint';
import { findLostMatch, type LostLabel } from './lost-labels';

/** How far from now a silence may end or start and still be mentioned. It covers any mix-up of time zones. */
const NEARBY_MS = 14 * 3_600_000;

/** People ask about silences that they have just made, so only the latest are compiled and compared. */
const MAX_COMPARED = 1_000;

const MAX_HINTS = 3;
const MAX_COMMENT_LENGTH = 40;

/** Returns hints about the silences that would suppress the alert at `nowMs`, except for one matcher or their times. */
export function listSilenceHints(
  silences: Iterable<Silence>,
  alert: MatchedAlert,
  nowMs: number,
  lostLabels: readonly LostLabel[],
): Hint[] {
  const nearby = [...silences].filter((one) => one.endsAtMs > nowMs - NEARBY_MS && one.startsAtMs < nowMs + NEARBY_MS);
  const latest = nearby.sort(descending('updatedAtMs')).slice(0, MAX_COMPARED);
  const misses: Hint[] = [];
  const mistimed = new Map<string, Hint>();
  for (const silence of latest) {
    const state = getSilenceState(silence, nowMs);
    for (const matchers of silence.matcherSets.map(compileMatchers)) {
      if (matchers === null) continue;
      if (state === 'active') misses.push(...explainFailedMatcher(silence, matchers, alert, lostLabels));
      else if (!mistimed.has(state) && matchesLabels(matchers, alert.labels)) {
        mistimed.set(state, explainTime(silence, nowMs));
      }
    }
  }
  return [...misses, ...mistimed.values()].slice(0, MAX_HINTS);
}

/** Compiles a silence's matchers. Null if one is invalid, or too long to have been typed by hand. */
function compileMatchers(written: readonly SilenceMatcher[]): Matcher[] | null {
  if (written.some(({ value }) => value.length > MAX_COMPARED_LENGTH)) return null;
  const matchers = compileSilenceMatchers(written);
  return matchers.length === written.length ? matchers : null;
}

function explainFailedMatcher(
  silence: Silence,
  matchers: readonly Matcher[],
  alert: MatchedAlert,
  lostLabels: readonly LostLabel[],
): Hint[] {
  const toHints = (reason: string, more: Partial<Hint> = {}): Hint[] => [
    { kind: 'silence', clause: sentence`not silenced: ${describeSilence(silence)} ${reason}`, ...more },
  ];
  const namesAlert = matchers.some(
    (one) => one.name === 'alertname' && one.op === '=' && one.value === alert.labels['alertname'],
  );
  const lost = findLostMatch(matchers, alert.labels, lostLabels);
  if (lost !== null) return toHints(lost.reason, lost.isCertain || namesAlert ? {} : { kind: 'note' });
  const nearMiss = findNearMiss(matchers, alert);
  if (nearMiss !== null) return toHints(describeNearMiss(nearMiss));
  // A silence that was copied from an alert stops matching when one label changes, such as the name of a pod.
  const [failed, ...others] = listFailedMatchers(matchers, alert.labels);
  if (failed === undefined || others.length > 0 || !namesAlert) return [];
  const value = labelValue(alert.labels, failed.name);
  const start = `needs ${formatMatcher(failed)}, and the alert has`;
  if (value === undefined) return toHints(`${start} no label ${failed.name}`, { missingLabels: [failed.name] });
  // With only two matchers, the silence is probably for the same problem on another host.
  return toHints(`${start} ${failed.name}=${quote(value)}`, matchers.length > 2 ? {} : { kind: 'note' });
}

function explainTime(silence: Silence, nowMs: number): Hint {
  const { startsAtMs, endsAtMs } = silence;
  const clause =
    nowMs < startsAtMs
      ? sentence`not silenced yet: ${describeSilence(silence)} doesn't start until ${{ atMs: startsAtMs }}`
      : sentence`no longer silenced: ${describeSilence(silence)} expired at ${{ atMs: endsAtMs }}`;
  return { kind: 'time of silence', clause };
}

/** Returns, for example, `the silence by jane ("moving eu1")`. */
function describeSilence({ id, createdBy, comment }: Silence): Sentence {
  const by = createdBy === '' ? '' : ` by ${createdBy}`;
  const shortComment = truncateRunes(comment, MAX_COMMENT_LENGTH);
  return sentence`the ${{ text: 'silence', silence: id }}${by}${comment === '' ? '' : ` (${quote(shortComment)})`}`;
}

/** Says which matchers make an active silence apply to the alert, and points out one that is wider than it looks. */
export function explainSilence(silence: Silence, alert: MatchedAlert): Hint {
  const { id, createdBy, matcherSets } = silence;
  const start = sentence`${{ text: 'silenced', silence: id }}${createdBy === '' ? '' : ` by ${createdBy}`}`;
  const matchers = matcherSets.map(compileMatchers).find((set) => set !== null && matchesLabels(set, alert.labels));
  if (!matchers) return { kind: 'suppression', clause: start };
  const why = findUnexpectedMatch(matchers, alert);
  if (why === null) return { kind: 'suppression', clause: sentence`${start} with ${formatMatchers(matchers)}` };
  return { kind: 'suppression', clause: sentence`${start}, because ${why.text}`, missingLabels: why.missingLabels };
}

function findUnexpectedMatch(matchers: readonly Matcher[], alert: MatchedAlert): HintReason | null {
  const missed = findMissedExclusion(matchers, alert);
  if (missed === null) return findMatchOfMissingLabel(matchers, alert.labels);
  return { text: describeMissedExclusion(missed), missingLabels: [] };
}
