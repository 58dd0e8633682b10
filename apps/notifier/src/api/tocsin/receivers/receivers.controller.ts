import { Body, Controller, Get, HttpCode, Inject, Param, Post, Res } from '@nestjs/common';
import { quote } from '@tocsin/go/text/quote';
import { sendJson } from '@tocsin/http/server/error.filter';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import type { FastifyReply } from 'fastify';
import { TestNotificationsService } from '../../../explain/test-notifications/test-notifications.service';
import { ReceiverHealthService } from '../../../pipeline/delivery/receiver-health.service';
import { parseReceiverTest } from './receiver-test.schema';
import { receiverHealthJson, receiverTestJson } from './receivers-json';

/** `/api/tocsin/v1/receivers`: delivery status, and test notifications. */
@Controller('api/tocsin/v1/receivers')
export class ReceiversController {
  constructor(
    @Inject(ReceiverHealthService) private readonly health: Pick<ReceiverHealthService, 'list'>,
    @Inject(TestNotificationsService) private readonly testNotifications: Pick<TestNotificationsService, 'send'>,
  ) {}

  @Get()
  async list(@Res() reply: FastifyReply): Promise<void> {
    sendJson(reply, receiverHealthJson(await this.health.list()));
  }

  @Post(':name/test')
  @HttpCode(200)
  async test(
    @Param('name') name: string,
    @Body() body: JsonBody | undefined,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const parsed = parseReceiverTest(body ?? undefined);
    if (!parsed.ok) throw badRequest(parsed.error);
    const result = await this.testNotifications.send(name, parsed.value);
    switch (result.kind) {
      case 'unknown receiver':
        throw new ProblemError({ kind: 'not-found', message: `unknown receiver ${quote(name)}` });
      case 'unknown integration':
        throw badRequest(unknownIntegration(name, parsed.value.integration, result.known));
      case 'rate limited':
        throw new ProblemError({
          kind: 'too-soon',
          message: `too many tests of receiver ${quote(name)}`,
          againMs: result.retryAfterMs,
        });
      case 'done':
        sendJson(reply, receiverTestJson(name, result.integrations));
    }
  }
}

function unknownIntegration(receiver: string, integration: string | null, known: readonly string[]): string {
  if (known.length === 0) return `receiver ${quote(receiver)} has no integrations`;
  return `receiver ${quote(receiver)} has no integration ${quote(integration ?? '')}; available: ${known.join(', ')}`;
}
