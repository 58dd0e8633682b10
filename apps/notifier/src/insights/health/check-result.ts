import type { CheckName, CheckStatus, HealthCheck, HealthProblem, HealthText, Member } from '@tocsin/api/health';

/** The outcome of one check, with the reasons why it fails. */
export interface CheckResult extends Omit<HealthCheck, 'history'> {
  readonly problems: readonly HealthProblem[];
}

/** A problem that doesn't name its check yet. */
export type Finding = Omit<HealthProblem, 'check'>;

/** The statuses, worst first. */
const BY_SEVERITY = ['critical', 'warning', 'pending', 'ok'] as const;

/** Returns the worst of the statuses, or `ok` if there are none. */
export function findWorstStatus(statuses: readonly CheckStatus[]): CheckStatus {
  return BY_SEVERITY.find((status) => statuses.includes(status)) ?? 'ok';
}

/** Returns the result of a check, which passes if there are no findings. */
export function toResult(
  name: CheckName,
  summary: string,
  detail: HealthText,
  findings: readonly Finding[] = [],
): CheckResult {
  const status = findWorstStatus(findings.map((finding) => finding.status));
  return { name, status, summary, detail, problems: findings.map((finding) => ({ check: name, ...finding })) };
}

/** Returns the result of a check that can't tell yet whether it passes, such as before the first scrape. */
export function toPendingResult(name: CheckName, summary: string, detail: HealthText): CheckResult {
  return { name, status: 'pending', summary, detail, problems: [] };
}

/** Returns, for example, `a`, `a and b`, or `a, b, and 3 more`. `total` is larger if `names` is only a sample. */
export function formatNames(names: readonly string[], total = names.length, max = 3): string {
  const shown = total > max ? [...names.slice(0, max - 1), `${total - max + 1} more`] : names;
  return shown.length < 3 ? shown.join(' and ') : `${shown.slice(0, -1).join(', ')}, and ${shown.at(-1)}`;
}

/** Returns a member's host name, followed by its address if another member with that role has the same host. */
export function describeHost({ role, address, report }: Member, members: readonly Member[]): string {
  if (report === undefined) return address;
  const { hostname } = report;
  const sharesHost = members.some(
    (one) => one.role === role && one.address !== address && one.report?.hostname === hostname,
  );
  return sharesHost ? `${hostname} (${address})` : hostname;
}
