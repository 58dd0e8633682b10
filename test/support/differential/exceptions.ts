/**
 * Everything that the differential test lets Tocsin do differently from Alertmanager.
 *
 * Each exception names an entry of `docs/migrating.md`. None drops a request from the comparison or touches its body, because that
 * could hide a missing or false notification. Read ADR 29 before you add one.
 */
import { type PlannedSilence, type Scenario, toAlertId } from './scenario';

interface Exception {
  /** The bold name of a row or list item in the migration guide. */
  readonly guideEntry: string;
}

interface HeaderException extends Exception {
  /** In lowercase. */
  readonly header: string;
  /** What Alertmanager sends. A missing header is an empty string. */
  readonly peer: RegExp;
  /** What Tocsin sends instead. Any other value is a difference. */
  readonly tocsin: RegExp;
}

export const HEADER_EXCEPTIONS: readonly HeaderException[] = [
  { guideEntry: 'User-Agent', header: 'user-agent', peer: /^Alertmanager\/\S+$/, tocsin: /^Tocsin\/\S+$/ },
  { guideEntry: 'Other HTTP headers', header: 'idempotency-key', peer: /^$/, tocsin: /^\S+$/ },
  { guideEntry: 'Other HTTP headers', header: 'connection', peer: /^$/, tocsin: /^keep-alive$/ },
  { guideEntry: 'Other HTTP headers', header: 'referer', peer: /^http:\/\/WEBHOOK\//, tocsin: /^$/ },
];

/**
 * At a reload, Alertmanager puts the resolved alerts that it still stores back into their groups, and may notify about them again.
 * Tocsin doesn't. Instead of excusing notifications afterward, the test silences exactly those alerts on both servers during the reload.
 */
export const RELOAD_EXCEPTION = { guideEntry: 'Quiet reloads', makeSilence: silenceResolvedAlerts };

export const EXCEPTIONS: readonly Exception[] = [...HEADER_EXCEPTIONS, RELOAD_EXCEPTION];

/** Returns a silence for the alerts that resolved before the reload. It ends before the next step can send them again. */
function silenceResolvedAlerts(scenarios: readonly Scenario[], reloadStep: number): PlannedSilence {
  const earlierSteps = scenarios.flatMap(({ steps }) => steps.slice(0, reloadStep));
  const posted = earlierSteps.flatMap(({ alerts = [] }) => alerts);
  const latestById = new Map(posted.map((alert) => [toAlertId(alert), alert]));
  const resolved = [...latestById.values()].filter(({ endsAtStep }) => endsAtStep === null || endsAtStep < reloadStep);
  const pattern = ['none', ...resolved.map(toAlertId)].join('|');
  return {
    key: `reload-${reloadStep}`,
    matchers: [{ name: 'id', value: pattern, isRegex: true, isEqual: true }],
    endsAtStep: reloadStep + 1,
  };
}
