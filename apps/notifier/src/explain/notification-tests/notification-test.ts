import { matchString } from '@tocsin/go/text/regex';
import type { Labels } from '@tocsin/labels/label-set';
import { compare, matchesAlerts } from '../route-tests/route-test';

/** Which notification a receiver is sent at a time. Without alerts: that it is sent none. */
export interface ExpectedNotification {
  /** Since the start of the test, ms. */
  readonly evalTimeMs: number;
  readonly receiver: string;
  /** Some labels of each alert. */
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** A regular expression for the text of the message; null: any text. */
  readonly textPattern: string | null;
}

/** Equal notifications of a receiver's integrations count as one. */
export interface ActualNotification {
  /** Since the start of the test, ms. */
  readonly atMs: number;
  readonly receiver: string;
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** The texts of each integration's message. */
  readonly texts: readonly string[];
}

/** The notifications of a receiver in one evaluation interval, if they are not the expected ones. */
export interface NotificationDifference {
  readonly receiver: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly missing: readonly ExpectedNotification[];
  readonly extra: readonly ActualNotification[];
}

/** Compares notifications of the receivers and evaluation intervals that are expected; others are not checked. */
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
    return { receiver, fromMs, untilMs: fromMs + intervalMs, ...compare(wanted, actual, matches) };
  }).filter(({ missing, extra }) => missing.length + extra.length > 0);
}

function matches({ firing, resolved, textPattern }: ExpectedNotification, actual: ActualNotification): boolean {
  return (
    matchesAlerts(firing, actual.firing) && matchesAlerts(resolved, actual.resolved) && matchesText(textPattern, actual)
  );
}

/** The pattern must be valid. */
function matchesText(pattern: string | null, { texts }: ActualNotification): boolean {
  if (pattern === null) return true;
  return texts.some((text) => {
    const result = matchString(pattern, text);
    return result.ok && result.isMatch;
  });
}
