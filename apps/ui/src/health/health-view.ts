import type { CheckName, CheckStatus, HealthProblem } from '@tocsin/api/health';
import type { Tone } from '../components/tones';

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
 * Returns a sentence about the targets that are down and the senders that are silent, such as `2 targets are down, and
 * prometheus-us has stopped sending.` Returns '' if there are none.
 */
export function describeBlindSpots(problems: readonly HealthProblem[]): string {
  const listTitles = (name: CheckName) => problems.filter(({ check }) => check === name).map(({ title }) => title);
  const senders = listTitles('senders');
  const clauses = [
    ...listTitles('targets'),
    ...(senders.length > 1 ? [`${senders.length} senders have stopped sending`] : senders),
  ];
  return clauses.length === 0 ? '' : `${clauses.join(', and ')}.`;
}

/** Returns the last part of a path. */
export function getFileName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
