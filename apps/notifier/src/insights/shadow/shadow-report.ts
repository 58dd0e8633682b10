import type { ShadowDifference, ShadowReport } from '@tocsin/api/shadow';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Totals } from './comparison.store';

/** What a report says about the shadow's connection and configuration. */
interface FollowingStatus {
  readonly urls: readonly string[];
  /** The number of replicas that Alertmanager last reported. */
  readonly peers: number;
  /** Whether any replica responded to the last poll. */
  readonly isReachable: boolean;
  /** Why replicas or their metrics couldn't be read in the last poll. */
  readonly errors: readonly string[];
  readonly hasConfigFile: boolean;
  readonly isConfigRejected: boolean;
}

/** Builds the response to `GET /api/tocsin/v1/shadow`. It leaves out integrations for which both counts are 0. */
export function buildReport(
  totals: Totals,
  differences: readonly ShadowDifference[],
  status: FollowingStatus,
): ShadowReport {
  const counted = Object.entries(totals.notifications).filter(([, one]) => one.alertmanager > 0 || one.tocsin > 0);
  return {
    alertmanagers: status.urls,
    since: formatRfc3339Millis(totals.sinceMs),
    isSinceConfigChange: totals.isSinceConfigChange ?? false,
    hasCompared: totals.hasCompared ?? false,
    checkedAt: formatRfc3339Millis(totals.checkedAtMs),
    isReachable: status.isReachable,
    alerts: totals.alerts,
    notComparedSeconds: Math.round(totals.notComparedMs / 1_000),
    gaps: totals.gaps,
    notifications: Object.fromEntries(counted.sort(([a], [b]) => (a < b ? -1 : 1))),
    differences,
    omittedDifferences: totals.omittedDifferences,
    warnings: listWarnings(differences, status),
  };
}

function listWarnings(differences: readonly ShadowDifference[], status: FollowingStatus): string[] {
  const { urls, peers } = status;
  const impact = status.isReachable ? "Alertmanager's counts may be too low" : 'Nothing is being compared';
  const warnings = status.errors.map((error) => `${impact}: ${error}.`);
  if (status.isConfigRejected) {
    warnings.push('Alerts are not being compared, because Tocsin rejects the configuration.');
  }
  if (peers > urls.length) {
    warnings.push(
      `Alertmanager's counts are too low, because it has ${peers} peers and the shadow reads only ${urls.length}. ` +
        'Repeat --alertmanager.url for each replica.',
    );
  }
  if (!status.hasConfigFile && differences.some(({ kind }) => kind === 'grouping')) {
    warnings.push(
      'For some alerts, only the grouping differs. Alertmanager\'s API omits "group_by: []", so if you use that ' +
        'setting, give the shadow your alertmanager.yml with --config.file.',
    );
  }
  return warnings;
}
