import type { Problem } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { type Labels, labelsOf } from '@tocsin/labels/label-set';
import { z } from 'zod';
import { labelSet, timestamp } from '../../../explain/request-fields.schema';
import type { TemplateRequest } from '../../../explain/templates/render-template.service';
import type { NotifyReason } from '../../../notifications/notification-record';
import type { ExampleAlert } from '../../../receivers/templates/example-notification';
import { TEMPLATE_LANGUAGES } from '../../../receivers/templates/templates';
import { parseBody } from '../request-body.schema';

const MAX_ALERTS = 500;

const REASONS = [
  'first notification',
  'new alerts added',
  'all alerts resolved',
  'some alerts resolved',
  'repeat interval elapsed',
  'route removed',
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

const labels = z.record(z.string(), z.string()).transform((record): Labels => labelsOf(Object.entries(record)));

const alert = z.strictObject({
  labels: labelSet,
  annotations: labels.optional(),
  status: z.enum(['firing', 'resolved'], 'expected firing or resolved').optional(),
  startsAt: timestamp.optional(),
  endsAt: timestamp.optional(),
  generatorURL: z.string().optional(),
});

const renderRequest = z.strictObject({
  template: z.string(),
  language: z
    .enum(TEMPLATE_LANGUAGES, `expected ${TEMPLATE_LANGUAGES.join(' or ')}`)
    .nullable()
    .default(null),
  type: z.enum(['text', 'html'], 'expected text or html').default('text'),
  receiver: z.string().nullable().default(null),
  alerts: z.array(alert).max(MAX_ALERTS, `expected at most ${MAX_ALERTS} items`).optional(),
  groupLabels: labels.nullable().default(null),
  reason: reason.nullable().default(null),
});

export type ParsedTemplateRequest = { ok: true; request: TemplateRequest } | { ok: false; problem: Problem };

/** Parses the body of `POST /api/tocsin/v1/templates/render`. */
export function parseTemplateRequest(body: JsonBody | undefined): ParsedTemplateRequest {
  const parsed = parseBody(body, renderRequest);
  if (!parsed.ok) return { ok: false, problem: { kind: 'bad-request', message: parsed.error } };
  const { alerts, groupLabels, reason, ...request } = parsed.value;
  if (alerts !== undefined) {
    return { ok: true, request: { ...request, group: { alerts: alerts.map(exampleAlert), groupLabels, reason } } };
  }
  if (groupLabels !== null || reason !== null) {
    return { ok: false, problem: { kind: 'bad-request', message: 'alerts: required with groupLabels or reason' } };
  }
  return { ok: true, request: { ...request, group: null } };
}

function exampleAlert(fields: z.output<typeof alert>): ExampleAlert {
  const { annotations = {}, status = null, startsAt = null, endsAt = null, generatorURL = '' } = fields;
  return { labels: fields.labels, annotations, status, startsAtMs: startsAt, endsAtMs: endsAt, generatorURL };
}
