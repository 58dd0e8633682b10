import type { Alert } from '@tocsin/api/live-events';
import { countEach, unique } from '@tocsin/common/collections';
import { labelValue } from '@tocsin/labels/label-set';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import {
  type IneffectiveReason,
  type LabelsInUse,
  findIneffectiveReasons,
} from '@tocsin/labels/matchers/ineffective-reasons';
import { capitalize } from '../../components/texts';
import { getSuppression } from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';

/** What a silence would do to the alerts that are firing. */
export interface Preview {
  readonly alerts: readonly Alert[];
  /** The receivers whose firing alerts would all be silenced. */
  readonly silencedReceivers: readonly string[];
  /** The receivers that would still get notifications for some of their firing alerts. */
  readonly affectedReceivers: readonly string[];
}

/** Returns the firing alerts that a silence with these matchers would silence, and the receivers that this affects. */
export function previewSilence(matchers: readonly Matcher[], alerts: readonly Alert[], groups: Groups): Preview {
  const matching = alerts.filter(({ labels }) => matchesLabels(matchers, labels));
  const countBefore = countByReceiver(alerts, groups);
  const countSilenced = countByReceiver(matching, groups);
  const receivers = [...countSilenced.keys()].sort();
  const losesAll = (receiver: string): boolean => countSilenced.get(receiver) === countBefore.get(receiver);
  return {
    alerts: matching,
    silencedReceivers: receivers.filter(losesAll),
    affectedReceivers: receivers.filter((receiver) => !losesAll(receiver)),
  };
}

/** Silencing fewer alerts than this never causes a warning, even if they are the only firing alerts. */
const MANY_ALERTS = 10;
const LONG_MS = 31 * 86_400_000;

/** Returns warnings about a silence that may match nothing, match too much, or last too long. */
export function listSilenceWarnings(
  { alerts: silenced }: Preview,
  matchers: readonly Matcher[],
  alerts: readonly Alert[],
  durationMs: number | null,
): string[] {
  const warnings =
    alerts.length === 0 ? [] : findIneffectiveReasons(matchers, collectLabelsInUse(alerts)).map(toSentence);
  const alertCount = alerts.length;
  if (matchers.length > 0 && matchers.every((matcher) => matcher.matches(''))) {
    warnings.push('This also silences alerts that do not have these labels at all.');
  }
  if (silenced.length >= MANY_ALERTS && silenced.length > alertCount / 2) {
    warnings.push(`Silences ${silenced.length === alertCount ? 'all' : 'more than half of all'} firing alerts.`);
  }
  if (durationMs !== null && durationMs > LONG_MS) warnings.push('Lasts longer than a month.');
  return warnings;
}

function collectLabelsInUse(alerts: readonly Alert[]): LabelsInUse {
  return {
    has: (name) => alerts.some(({ labels }) => labelValue(labels, name) !== undefined),
    names: () => new Set(alerts.flatMap(({ labels }) => Object.keys(labels))),
  };
}

function toSentence({ message }: IneffectiveReason): string {
  return capitalize(message).replace(/(?<![?])$/, '.');
}

/** Counts alerts that are not suppressed. */
function countByReceiver(alerts: readonly Alert[], groups: Groups): ReadonlyMap<string, number> {
  const listReceivers = (alert: Alert) => unique(alert.groups.flatMap((id) => groups.get(id)?.receiver ?? []));
  return countEach(alerts.filter((alert) => getSuppression(alert, groups) === null).flatMap(listReceivers));
}
