import { NO_DATA } from '@tocsin/labels/alert';
import { z } from 'zod';
import { onOneLine } from '../command-line/text-output';

const labels = z.record(z.string(), z.string()).default({});

const alert = z.looseObject({
  status: z.string().default('firing'),
  labels,
  annotations: labels,
  acknowledgedBy: z.string().optional(),
  resolution: z.string().optional(),
});

const acknowledgement = z.looseObject({
  by: z.string(),
  note: z.string().default(''),
  unacknowledged: z.number().default(0),
});

/** The printed fields of Alertmanager's webhook body (version 4), and Tocsin's about people on call. */
export const webhookBody = z.looseObject({
  receiver: z.string().default(''),
  status: z.string().default('firing'),
  notification_reason: z.string().default(''),
  why: z.string().default(''),
  acknowledgement: acknowledgement.optional(),
  groupLabels: labels,
  alerts: z.array(alert).default([]),
  truncatedAlerts: z.number().default(0),
});
export type WebhookBody = z.infer<typeof webhookBody>;

/** One line for each alert. */
export function webhookText(received: WebhookBody, time: string): string {
  const body = onOneLine(received);
  const isUnknown = body.notification_reason === 'no data';
  const alerts = body.alerts.map((one) =>
    isUnknown && one.status !== 'firing' && NO_DATA in one.annotations ? { ...one, status: 'unknown' } : one,
  );
  const counts = ['firing', 'unknown', 'resolved']
    .map((name) => `${alerts.filter(({ status }) => status === name).length} ${name}`)
    .filter((text) => !text.startsWith('0 '));
  const state = isUnknown && body.status !== 'firing' ? 'unknown' : body.status;
  const facts = [time, `[${state.toUpperCase()}]`, counts.join(', '), `to ${body.receiver}`];
  const reason = reasonText(body);
  const more = body.truncatedAlerts > 0 ? [`  and ${body.truncatedAlerts} more`] : [];
  return [
    `${facts.join('  ')}${reason === '' ? '' : ` (${reason})`}`,
    ...(body.why === '' ? [] : [`  ${body.why}`]),
    `  group ${pairs(body.groupLabels) || '(all alerts of the route)'}`,
    ...alerts.map((one) => alertLine(one, body.groupLabels)),
    ...more,
    '',
    '',
  ].join('\n');
}

function reasonText({ notification_reason: reason, acknowledgement: made }: WebhookBody): string {
  if (made === undefined) return reason;
  const others = made.unacknowledged === 0 ? '' : `, but not ${made.unacknowledged} others`;
  return `acknowledged by ${made.by}${made.note === '' ? '' : `: ${made.note}`}${others}`;
}

function alertLine(
  { status, labels: own, annotations, acknowledgedBy: by, resolution }: WebhookBody['alerts'][number],
  group: object,
): string {
  const { alertname = '', ...others } = own;
  const otherLabels = Object.fromEntries(Object.entries(others).filter(([name]) => !(name in group)));
  const about = annotations['summary'] ?? annotations['message'] ?? annotations['description'];
  const taken = by === undefined ? '' : `(acknowledged by ${by})`;
  const note = annotations[NO_DATA] ?? resolution;
  const parts = [status.padEnd(8), alertname, pairs(otherLabels), taken, note ? `(${note})` : ''].filter(
    (part) => part !== '',
  );
  return `  ${parts.join(' ')}${about === undefined ? '' : `: ${about}`}`;
}

function pairs(of: Readonly<Record<string, string>>): string {
  return Object.entries(of)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ');
}
