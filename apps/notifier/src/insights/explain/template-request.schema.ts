import * as z from 'zod';
import type { ExampleAlert } from '../../receivers/templates/examples';
import { TEMPLATE_LANGUAGES } from '../../receivers/templates/templates';
import type { NotifyReason } from '../../storage/notifications/notification-record';
import { alertStatus, anyLabels, labelSet, timestamp } from './request-fields.schema';
import type { TemplateRequest } from './templates/render-template.service';

const MAX_ALERTS = 500;

const REASONS = [
  'first notification',
  'new alerts added',
  'all alerts resolved',
  'some alerts resolved',
  'repeat interval elapsed',
  'acknowledged',
  'not acknowledged',
  'no data',
] as const;

const reason = z.string().transform((text, context): NotifyReason => {
  const known = REASONS.find((one) => one === text);
  if (known !== undefined) return known;
  if (text.startsWith('muted by ')) return `muted by ${text.slice('muted by '.length)}`;
  context.addIssue(`expected one of ${REASONS.join(', ')} or muted by …, got '${text}'`);
  return z.NEVER;
});

const alert = z.strictObject({
  labels: labelSet,
  annotations: anyLabels.optional(),
  status: alertStatus.optional().describe('Default: by `endsAt`.'),
  startsAt: timestamp.optional().describe('RFC 3339.'),
  endsAt: timestamp.optional().describe('RFC 3339.'),
  generatorURL: z.string().optional().describe('Link to its source.'),
});

/** The body of `POST /api/tocsin/v1/templates/render`. */
export const renderRequest = z.strictObject({
  template: z.string().describe('The text of the template.'),
  language: z
    .enum(TEMPLATE_LANGUAGES, `expected ${TEMPLATE_LANGUAGES.join(' or ')}`)
    .nullable()
    .default(null)
    .describe('Default: that of the receiver, or of `global`.'),
  type: z.enum(['text', 'html'], 'expected text or html').default('text').describe('Default: text.'),
  receiver: z.string().nullable().default(null).describe('The receiver whose name and language are used.'),
  alerts: z
    .array(alert)
    .max(MAX_ALERTS, `expected at most ${MAX_ALERTS} items`)
    .optional()
    .describe(`At most ${MAX_ALERTS}. Default: an example.`),
  groupLabels: anyLabels.nullable().default(null),
  reason: reason
    .nullable()
    .default(null)
    .describe('Why the notification is sent, such as `first notification`. Needs `alerts`.'),
});

/**
 * Converts a request body to a `TemplateRequest`. Returns null if it has `groupLabels` or `reason` without `alerts`.
 */
export function toTemplateRequest(body: z.output<typeof renderRequest>): TemplateRequest | null {
  const { alerts, groupLabels, reason, ...request } = body;
  if (alerts !== undefined) return { ...request, group: { alerts: alerts.map(exampleAlert), groupLabels, reason } };
  if (groupLabels !== null || reason !== null) return null;
  return { ...request, group: null };
}

function exampleAlert(fields: z.output<typeof alert>): ExampleAlert {
  const { annotations = {}, status = null, startsAt = null, endsAt = null, generatorURL = '' } = fields;
  return { labels: fields.labels, annotations, status, startsAtMs: startsAt, endsAtMs: endsAt, generatorURL };
}
