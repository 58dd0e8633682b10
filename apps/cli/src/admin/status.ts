import { type CheckStatus, type Health, type HealthText, isFailing, type Sender } from '@tocsin/api/health';
import { formatAlertingSection, isWaitingForSender } from '@tocsin/api/prometheus-setup';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { callNotifier } from '../client/call-api';
import { INCONCLUSIVE_EXIT_CODE, type RunCommand } from '../command-line/command';
import { formatAge, formatLocalTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable } from '../command-line/text-output';

const VERDICTS: Readonly<Record<CheckStatus, string>> = {
  ok: 'Monitoring is working.',
  pending: 'No check has failed, but some have no result yet.',
  warning: 'Monitoring needs attention.',
  critical: 'Alerts may be missing.',
};

const RESULTS: Readonly<Record<CheckStatus, string>> = {
  ok: 'ok',
  pending: 'pending',
  warning: 'FAILED',
  critical: 'FAILED',
};

/** Runs `tocsin status`, which prints the notifier's health checks. Returns 0 only if all of them pass. */
export const status: RunCommand = async (flags, _args, console) => {
  const health = await callNotifier<Health>(flags, {
    path: '/api/tocsin/v1/health',
    expectedField: 'checks',
  });
  const advice = isWaitingForSender(health) ? formatConnectionAdvice(flags.text('notifier.url')) : '';
  console.out(formatOutput(flags, health, (printable) => formatHealth(printable, Date.now()) + advice));
  if (isFailing(health.status)) return 1;
  return health.status === 'ok' ? 0 : INCONCLUSIVE_EXIT_CODE;
};

/** Formats the verdict, the problems, the files that weren't reloaded, a table of the checks, and a table of the senders. */
function formatHealth(health: Health, nowMs: number): string {
  const problems = health.problems.map(({ title, detail }) => `- ${title}. ${formatText(detail, nowMs)}\n`);
  const changes = (health.unloadedChanges ?? []).map(({ file, change, at }) => {
    const when = at === undefined ? '' : ` at ${formatLocalTime(Date.parse(at), nowMs)}`;
    return `- ${file} was ${change}${when}, but not reloaded.\n`;
  });
  const checks = health.checks.map(({ name, status: result, summary, detail }) => {
    return [name, RESULTS[result], summary, formatText(detail, nowMs)];
  });
  const senders = health.senders.map((sender) => {
    return [sender.name, sender.state, `${formatAge(sender.lastAlertAt, nowMs)} ago`, describeHeartbeat(sender)];
  });
  const errors = new Set(health.members.flatMap(({ report }) => report?.reload.failure?.error ?? []));
  const sections = [
    `${VERDICTS[health.status]}\n${problems.join('')}${changes.join('')}`,
    formatTitledTable([['CHECK', 'STATUS', 'RESULT', 'DETAIL'], ...checks]),
  ];
  if (senders.length > 0) sections.push(formatTitledTable([['SENDER', 'STATE', 'LAST ALERT', 'SENDS'], ...senders]));
  for (const error of errors) sections.push(`Error of the last reload: ${error}\n`);
  return sections.join('\n');
}

function formatConnectionAdvice(notifierUrl: string): string {
  const lines = formatAlertingSection(new URL(notifierUrl));
  return `\nTo connect Prometheus, add these lines to prometheus.yml, and reload it:\n\n${lines}`;
}

function describeHeartbeat({ heartbeat }: Sender): string {
  if (heartbeat === undefined) return '';
  return `${heartbeat.alertname} every ${formatPrometheusDuration(heartbeat.intervalMs)}`;
}

function formatText(text: HealthText, nowMs: number): string {
  const parts = text.map((part) => {
    if (typeof part === 'string') return part;
    return 'time' in part ? formatLocalTime(Date.parse(part.time), nowMs) : `${formatAge(part.ago, nowMs)} ago`;
  });
  return parts.join('');
}
