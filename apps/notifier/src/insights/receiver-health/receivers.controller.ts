import { Body, Controller, Get, Param, Post } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { quote } from '@tocsin/go/text/quote';
import { BodyPipe, type Parsed } from '@tocsin/http/requests/request.pipe';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import { Operation } from '@tocsin/http/server/operation.decorator';
import * as z from 'zod';
import { alertStatus, labelSet, textRecord } from '../explain/request-fields.schema';
import { describeUnknownIntegration } from './test-notification';
import { TestNotificationsService } from './test-notifications.service';
import { ReceiverHealthService } from './receiver-health.service';

/** Body of `POST /api/tocsin/v1/receivers/{name}/test`, which may be empty. */
const testRequest = z.strictObject({
  labels: labelSet.default({}),
  annotations: textRecord.default({}),
  status: alertStatus.default('firing').describe('Default: firing.'),
  integration: z.string().nullable().default(null).describe('Such as `slack/0`. Default: all of the receiver.'),
  resolve: z
    .boolean()
    .nullable()
    .default(null)
    .describe('Send a resolved notification afterwards. By default, the kind of receiver decides.'),
});

/** `/api/tocsin/v1/receivers`: delivery status, and test notifications. */
@Controller('api/tocsin/v1/receivers')
export class ReceiversController {
  constructor(
    private readonly health: ReceiverHealthService,
    private readonly testNotifications: TestNotificationsService,
  ) {}

  @Get()
  @Requires('viewer')
  @Operation({
    id: 'listReceivers',
    summary: 'Lists the receivers, and whether their notifications are being delivered',
    response: 'Receivers',
  })
  list(): Promise<api.Receivers> {
    return this.health.list();
  }

  @Post(':name/test')
  @Requires('admin', 'Sending a test notification')
  @Operation({
    id: 'testReceiver',
    summary: 'Sends a test notification',
    response: 'ReceiverTest',
    errors: { 404: 'There is no such receiver.', 429: 'Too many tests: see the header `Retry-After`.' },
  })
  async test(
    @Caller() caller: Identity,
    @Param('name') name: string,
    @Body(new BodyPipe(testRequest, { isOptional: true })) request: Parsed<typeof testRequest>,
  ): Promise<api.ReceiverTest> {
    const result = await this.testNotifications.send(name, request, caller);
    switch (result.kind) {
      case 'unknown receiver':
        throw new ProblemError({ kind: 'not-found', message: `unknown receiver ${quote(name)}` });
      case 'unknown integration':
        throw badRequest(describeUnknownIntegration(name, request.integration, result.known));
      case 'rate limited':
        throw new ProblemError({
          kind: 'too-soon',
          message: `too many tests of receiver ${quote(name)}`,
          againMs: result.retryAfterMs,
        });
      case 'done':
        return { receiver: name, integrations: result.integrations };
    }
  }
}
