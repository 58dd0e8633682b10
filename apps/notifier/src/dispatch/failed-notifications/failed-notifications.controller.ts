import { Controller, Delete, Get, Param, Post, Query } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { limitParameter, textParameter } from '@tocsin/http/requests/request.schema';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { badRequest } from '@tocsin/http/server/http.errors';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { type FailedNotificationEntry, toFailedNotificationId } from '../../storage/notifications/notification-log';
import { FailedRequestsService } from '../failed-requests/failed-requests.service';
import { FailedNotificationRequestsService, unknownId } from './failed-notification-requests.service';
import { FailedNotificationsService } from './failed-notifications.service';

const listQuery = z.strictObject({
  limit: limitParameter,
  cursor: textParameter.describe('`next` of the previous page.'),
});
const retryQuery = z.strictObject({ receiver: textParameter.describe('Required. The name of the receiver.') });

/** `/api/tocsin/v1/failed-notifications`: failed notifications, the latest for each group and integration. */
@Controller('api/tocsin/v1/failed-notifications')
export class FailedNotificationsController {
  constructor(
    private readonly service: FailedNotificationsService,
    private readonly requests: FailedNotificationRequestsService,
    private readonly failedRequests: FailedRequestsService,
  ) {}

  @Get()
  @Requires('viewer')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'listFailedNotifications',
    summary: 'Lists the failed notifications',
    response: 'FailedNotifications',
  })
  async list(
    @Query(new QueryPipe(listQuery)) { limit, cursor }: Parsed<typeof listQuery>,
  ): Promise<api.FailedNotifications> {
    const { entries, next } = await this.service.list(limit, cursor ?? '');
    return {
      failedNotifications: entries.map((entry) => failedNotificationJson(entry, this.service.canRetry(entry))),
      next,
    };
  }

  @Get(':id')
  // A custom payload can have secrets that Tocsin doesn't recognize.
  @Requires('admin', 'Reading a failed request')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'getFailedNotification',
    summary: "Returns a failed notification, with the body of a webhook's request",
    response: 'FailedNotificationDetail',
    errors: { 404: 'There is no such notification.' },
  })
  async get(@Param('id') id: string): Promise<api.FailedNotificationDetail> {
    const entry = await this.service.find(id);
    if (entry === null) throw unknownId(id);
    const { groupId, integration, failed } = entry;
    const request = this.failedRequests.get({ groupId, integration, sequence: failed.sequence });
    return { ...failedNotificationJson(entry, this.service.canRetry(entry)), ...(request && { request }) };
  }

  @Post('retry')
  @Requires('responder', 'Retrying')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'retryReceiver',
    summary: 'Retries all failed notifications of a receiver',
    response: 'RetryResult',
  })
  retryReceiver(
    @Caller() caller: Identity,
    @Query(new QueryPipe(retryQuery)) { receiver }: Parsed<typeof retryQuery>,
  ): Promise<api.RetryResult> {
    if (receiver === null || receiver === '') throw badRequest('parameter receiver: expected the name of a receiver');
    return this.requests.retryReceiver(receiver, caller);
  }

  @Post(':id/retry')
  @Requires('responder', 'Retrying')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'retryNotification',
    summary: 'Retries a failed notification',
    response: 'RetryResult',
    errors: { 400: 'Nothing is left to send.', 404: 'There is no such notification.' },
  })
  retry(@Caller() caller: Identity, @Param('id') id: string): Promise<api.RetryResult> {
    return this.requests.retry(id, caller);
  }

  @Delete(':id')
  @Requires('responder', 'Dismissing')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'dismissNotification',
    summary: 'Dismisses a failed notification',
    response: 'DismissResult',
    errors: { 404: 'There is no such notification.' },
  })
  dismiss(@Caller() caller: Identity, @Param('id') id: string): Promise<api.DismissResult> {
    return this.requests.dismiss(id, caller);
  }
}

function failedNotificationJson(entry: FailedNotificationEntry, canRetry: boolean): api.FailedNotification {
  const { groupId, integration, failed } = entry;
  const { receiver, groupKey, groupLabels, reason, attempts, error, atMs } = failed;
  return {
    id: toFailedNotificationId(groupId, integration),
    receiver,
    integration,
    group: groupId,
    groupKey,
    groupLabels,
    reason,
    attempts,
    error,
    failedAt: formatRfc3339Millis(atMs),
    canRetry,
  };
}
