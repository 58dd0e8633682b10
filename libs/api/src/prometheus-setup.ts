import type { Health } from './health';

/** Returns whether the notifier has had no alert, and has no evaluator of Tocsin's that would send one. */
export function isWaitingForSender({ checks, senders }: Health): boolean {
  return senders.length === 0 && checks.some(({ name, status }) => name === 'senders' && status === 'pending');
}

/** Returns the lines for `prometheus.yml` that send alerts to the notifier at this URL, without its credentials. */
export function formatAlertingSection({ protocol, hostname, port, pathname }: URL): string {
  const isHttps = protocol === 'https:';
  const defaultPort = isHttps ? '443' : '80';
  const prefix = pathname.replace(/\/$/, '');
  const lines = [
    'alerting:',
    '  alertmanagers:',
    '    - static_configs:',
    `        - targets: ['${hostname}:${port || defaultPort}']`,
  ];
  if (isHttps) lines.push('      scheme: https');
  if (prefix !== '') lines.push(`      path_prefix: ${prefix}`);
  return `${lines.join('\n')}\n`;
}
