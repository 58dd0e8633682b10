import { Body, Controller, Get, Param, Post, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { quote } from '@tocsin/go/text/quote';
import { sendJson } from '@tocsin/http/server/error.filter';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import type { FastifyReply } from 'fastify';
import * as z from 'zod';
import { labelSet } from '../explain/request-fields.schema';
import {
  type IntegrationTestResult,
  TestNotificationsService,
} from '../explain/test-notifications/test-notifications.service';
import { parseOptionalBody } from '../requests/request.schema';
import { ReceiverHealthService } from './receiver-health.service';

/** Body of `POST /api/tocsin/v1/receivers/{name}/test`, which may be empty. */
const testRequest = z.strictObject({
  labels: labelSet.default({}),
  annotations: z.record(z.string(), z.string()).default({}),
  status: z.enum(['firing', 'resolved'], 'expected firing or resolved').default('firing'),
  /** Such as `slack/0`. Default: all integrations of the receiver. */
  integration: z.string().nullable().default(null),
  resolve: z.boolean().nullable().default(null),
});

/** `/api/tocsin/v1/receivers`: delivery status, and test notifications. */
@Controller('api/tocsin/v1/receivers')
export class ReceiversController {
  constructor(
    private readonly health: ReceiverHealthService,
    private readonly testNotifications: TestNotificationsService,
  ) {}

  @Get()
  async list(@Res() reply: FastifyReply): Promise<void> {
    sendJson(reply, await this.health.list());
  }

  @Post(':name/test')
  async test(
    @Param('name') name: string,
    @Body() body: JsonBody | undefined,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const request = parseOptionalBody(body, testRequest);
    const result = await this.testNotifications.send(name, request);
    switch (result.kind) {
      case 'unknown receiver':
        throw new ProblemError({ kind: 'not-found', message: `unknown receiver ${quote(name)}` });
      case 'unknown integration':
        throw badRequest(unknownIntegration(name, request.integration, result.known));
      case 'rate limited':
        throw new ProblemError({
          kind: 'too-soon',
          message: `too many tests of receiver ${quote(name)}`,
          againMs: result.retryAfterMs,
        });
      case 'done':
        sendJson(reply, {
          receiver: name,
          integrations: result.integrations.map(integrationTestJson),
        } satisfies api.ReceiverTest);
    }
  }
}

function unknownIntegration(receiver: string, integration: string | null, known: readonly string[]): string {
  if (known.length === 0) return `receiver ${quote(receiver)} has no integrations`;
  return `receiver ${quote(receiver)} has no integration ${quote(integration ?? '')}; available: ${known.join(', ')}`;
}

function integrationTestJson({
  integration,
  outcome,
  durationMs,
  response,
}: IntegrationTestResult): api.IntegrationTest {
  const common = { durationMs, ...(response && { response }) };
  if (outcome.kind === 'failed') return { integration, outcome: 'failed', error: outcome.error, ...common };
  const { degraded, isResolved } = outcome;
  return {
    integration,
    outcome: 'delivered',
    ...(isResolved && { ended: true as const }),
    ...(degraded !== null && { degraded }),
    ...common,
  };
}
