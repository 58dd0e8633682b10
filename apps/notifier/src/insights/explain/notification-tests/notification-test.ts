import { matchString } from '@tocsin/go/text/regex';
import type { Labels } from '@tocsin/labels/label-set';
import { findUnpaired, isDifferent, matchesAlerts } from '../route-tests/route-test';

/** A notification that a rule test expects at a given time. If it lists no alerts, the test expects no notification. */
export interface ExpectedNotification {
  /** Since the start of the test, ms. */
  readonly evalTimeMs: number;
  readonly receiver: string;
  /** One label set for each expected alert. The actual alert may have more labels. */
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** A regular expression that the message must match, or null to accept any text. */
  readonly textPattern: string | null;
}

/** A simulated notification. Identical ones to several integrations of a receiver count as one. */
export interface ActualNotification {
  /** Since the start of the test, ms. */
  readonly atMs: number;
  readonly receiver: string;
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** The texts of each integration's message. */
  readonly texts: readonly string[];
}

/** A mismatch between the expected and actual notifications of one receiver in one evaluation interval. */
export interface NotificationDifference {
  readonly receiver: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly missing: readonly ExpectedNotification[];
  readonly extra: readonly ActualNotification[];
}

/**
 * Compares expected with sent notifications. Receivers and evaluation intervals without expectations are not checked.
 */
export function findNotificationDifferences(
  expected: readonly ExpectedNotification[],
  sent: readonly ActualNotification[],
  intervalMs: number,
): NotificationDifference[] {
  const startOf = (timeMs: number): number => timeMs - (timeMs % intervalMs);
  const checked = Map.groupBy(expected, (one) => JSON.stringify([one.receiver, startOf(one.evalTimeMs)]));
  return Array.from(checked.values(), (items): NotificationDifference => {
    const [{ receiver, evalTimeMs }] = items as [ExpectedNotification];
    const fromMs = startOf(evalTimeMs);
    const actual = sent.filter((one) => one.receiver === receiver && startOf(one.atMs) === fromMs);
    const wanted = items.filter(({ firing, resolved }) => firing.length + resolved.length > 0);
    return { receiver, fromMs, untilMs: fromMs + intervalMs, ...findUnpaired(wanted, actual, matches) };
  }).filter(isDifferent);
}

function matches({ firing, resolved, textPattern }: ExpectedNotification, actual: ActualNotification): boolean {
  return (
    matchesAlerts(firing, actual.firing) && matchesAlerts(resolved, actual.resolved) && matchesText(textPattern, actual)
  );
}

/** Returns whether any text of the notification matches. An invalid pattern matches nothing. */
function matchesText(pattern: string | null, { texts }: ActualNotification): boolean {
  if (pattern === null) return true;
  return texts.some((text) => {
    const result = matchString(pattern, text);
    return result.ok && result.isMatch;
  });
}
