import { Body, Controller, Post, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { Clock } from '@tocsin/common/time/clock';
import { quote } from '@tocsin/go/text/quote';
import { sendJson, sendJsonText } from '@tocsin/http/server/error.filter';
import { badRequest } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { type Labels, labelsOf } from '@tocsin/labels/label-set';
import type { FastifyReply } from 'fastify';
import * as z from 'zod';
import type { NotifyReason } from '../notifications/notification-record';
import type { ExampleAlert } from '../receivers/templates/examples';
import { TEMPLATE_LANGUAGES } from '../receivers/templates/templates';
import { parseBody } from '../requests/request.schema';
import { PreviewClient } from './preview.client';
import { labelSet, timestamp } from './request-fields.schema';
import { RenderTemplateService, type TemplateRequest } from './templates/render-template.service';

/** `POST /api/tocsin/v1/simulate`: which notifications given alerts and silences would cause. */
@Controller('api/tocsin/v1/simulate')
export class SimulateController {
  constructor(
    private readonly preview: PreviewClient,
    private readonly clock: Clock,
  ) {}

  @Post()
  async post(@Body() body: JsonBody | undefined, @Res() reply: FastifyReply): Promise<void> {
    const answer = await this.preview.simulate(parseBody(body, z.unknown()) ?? null, this.clock.nowMs());
    if (!answer.ok) throw badRequest(answer.error);
    sendJsonText(reply, `${answer.json}\n`);
  }
}

/** `POST /api/tocsin/v1/templates/render`: renders a template for given alerts. */
@Controller('api/tocsin/v1/templates/render')
export class RenderTemplateController {
  constructor(private readonly service: RenderTemplateService) {}

  @Post()
  async post(@Body() body: JsonBody | undefined, @Res() reply: FastifyReply): Promise<void> {
    const request = parseTemplateRequest(body);
    const rendered = await this.service.render(request);
    if (rendered === 'unknown receiver') throw badRequest(`unknown receiver ${quote(request.receiver ?? '')}`);
    if (rendered.ok) sendJson(reply, { text: rendered.text } satisfies api.RenderedTemplate);
    else sendJson(reply, { error: rendered.error } satisfies api.RenderedTemplate, 400);
  }
}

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

function parseTemplateRequest(body: JsonBody | undefined): TemplateRequest {
  const { alerts, groupLabels, reason, ...request } = parseBody(body, renderRequest);
  if (alerts !== undefined) return { ...request, group: { alerts: alerts.map(exampleAlert), groupLabels, reason } };
  if (groupLabels !== null || reason !== null) throw badRequest('alerts: required with groupLabels or reason');
  return { ...request, group: null };
}

function exampleAlert(fields: z.output<typeof alert>): ExampleAlert {
  const { annotations = {}, status = null, startsAt = null, endsAt = null, generatorURL = '' } = fields;
  return { labels: fields.labels, annotations, status, startsAtMs: startsAt, endsAtMs: endsAt, generatorURL };
}
