import type { ShadowDifference, ShadowReport } from '@tocsin/api/shadow';
import { formatCount } from '@tocsin/common/format-count';
import { callNotifier } from '../client/call-api';
import { INCONCLUSIVE_EXIT_CODE, type RunCommand } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable, toLines } from '../command-line/text-output';

const LIMITS = 'Counts are approximate. Message texts are not compared, and receivers are not tested.';

/**
 * Runs `tocsin shadow report`. The exit code is 1 if there is a difference, and 4 if no alert has been compared. The
 * counts of notifications don't affect it.
 */
export const shadowReport: RunCommand = async (flags, _args, console) => {
  const report = await callNotifier<ShadowReport>(flags, {
    path: '/api/tocsin/v1/shadow',
    expectedField: 'differences',
  });
  console.out(formatOutput(flags, report, formatReport));
  if (report.differences.length > 0) return 1;
  return report.hasCompared ? 0 : INCONCLUSIVE_EXIT_CODE;
};

function formatReport(report: ShadowReport): string {
  const { alertmanagers, since, alerts, notComparedSeconds, differences, omittedDifferences, warnings } = report;
  const cause = report.isSinceConfigChange ? ', when the configuration last changed' : '';
  const following = `Following ${alertmanagers.join(', ')} since ${formatEventTime(since)}${cause}`;
  const counts = Object.entries(report.notifications).map(([kind, { alertmanager, tocsin }]) => [
    kind,
    String(alertmanager),
    String(tocsin),
  ]);
  const omitted = omittedDifferences > 0 ? ` (the last ${differences.length} are listed)` : '';
  const isInconclusive = !report.hasCompared && differences.length === 0;
  const lines = [
    `${following}: ${formatCount(alerts, 'alert')}, ${notComparedSeconds} s not compared.`,
    '',
    formatTitledTable([['Integration', 'Alertmanager sent', 'Tocsin would have sent'], ...counts]),
    isInconclusive
      ? 'Inconclusive: no alert has been compared yet.'
      : `Differences: ${differences.length + omittedDifferences}${omitted}`,
    ...differences.flatMap(formatDifference),
    '',
    ...warnings.map((warning) => `Warning: ${warning}`),
    LIMITS,
  ];
  return toLines(lines);
}

function formatDifference({ at, subject, alertmanager, tocsin }: ShadowDifference): string[] {
  return [`${formatEventTime(at)}  ${subject}`, `  Alertmanager: ${alertmanager}`, `  Tocsin:       ${tocsin}`];
}
