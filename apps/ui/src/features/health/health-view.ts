import type { CheckName, CheckStatus, HealthProblem } from '@tocsin/api/health';
import type { Tone } from '../../components/tones';

export const TONES: Readonly<Record<CheckStatus, Tone>> = {
  ok: 'good',
  pending: 'plain',
  warning: 'warning',
  critical: 'critical',
};

/** The title of each check, and the link to the screen that has its details. */
export const CHECKS: Readonly<Record<CheckName, { title: string; href: string; linkText: string }>> = {
  targets: { title: 'Targets', href: '#/targets', linkText: 'Show targets' },
  rules: { title: 'Rules', href: '#/rules', linkText: 'Show rules' },
  senders: { title: 'Senders', href: '#/history', linkText: 'Show last alerts' },
  configuration: { title: 'Configuration', href: '#/status', linkText: 'Show error' },
  notifications: { title: 'Notifications', href: '#/receivers', linkText: 'Show receivers' },
  buttons: { title: 'Buttons', href: '#/status', linkText: 'Show status' },
  storage: { title: 'Storage', href: '#/status', linkText: 'Show status' },
  cluster: { title: 'Cluster', href: '#/status', linkText: 'Show status' },
  processes: { title: 'Processes', href: '#/status', linkText: 'Show status' },
  memory: { title: 'Memory', href: '#/history', linkText: 'Show rejected alerts' },
};

/**
 * Returns a sentence about the jobs that are down and the senders that are silent, such as `All targets of job node are
 * down, and prometheus-us has stopped sending.` Returns '' if there are none. Single targets are left to their badge,
 * because a large fleet always has one that is down.
 */
export function describeBlindSpots(problems: readonly HealthProblem[]): string {
  const jobs = problems.flatMap(({ downJobs = [] }) => downJobs);
  const senders = problems.filter(({ check }) => check === 'senders').map(({ title }) => title);
  const clauses = senders.length > 1 ? [`${senders.length} senders have stopped sending`] : senders;
  const whichJobs = jobs.length === 1 ? `job ${jobs[0]}` : `${jobs.length} jobs`;
  if (jobs.length > 0) clauses.unshift(`All targets of ${whichJobs} are down`);
  return clauses.length === 0 ? '' : `${clauses.join(', and ')}.`;
}

/** Returns the last part of a path. */
export function getFileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
