import { Controller, Delete, Get, Param, Post, Query } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { quote } from '@tocsin/go/text/quote';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { limitParameter, textParameter } from '@tocsin/http/requests/request.schema';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { type Identity, mayActOnAlert } from '@tocsin/http/server/access/identity';
import { formatOnly } from '@tocsin/http/server/access/permission';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { type FailedNotificationEntry, toFailedNotificationId } from '../../storage/notifications/notification-log';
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
    private readonly audit: AuditLog,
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
    return { failedNotifications: entries.map(failedNotificationJson), next };
  }

  @Post('retry')
  @Requires('responder', 'Retrying')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'retryReceiver',
    summary: 'Retries all failed notifications of a receiver',
    response: 'RetryResult',
  })
  async retryReceiver(
    @Caller() caller: Identity,
    @Query(new QueryPipe(retryQuery)) { receiver }: Parsed<typeof retryQuery>,
  ): Promise<api.RetryResult> {
    if (receiver === null || receiver === '') throw badRequest('parameter receiver: expected the name of a receiver');
    const result = await this.service.retryReceiver(receiver, (id) => this.mayRetry(caller, id));
    const summary = `retried the failed notifications of ${receiver}`;
    if (result.retried + result.ended > 0) await this.audit.record(caller, { action: 'retry', id: receiver, summary });
    return result;
  }

  @Post(':id/retry')
  @Requires('responder', 'Retrying')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'retryNotification',
    summary: 'Retries a failed notification',
    response: 'RetryResult',
    errors: { 400: 'All alerts of its group have ended.', 404: 'There is no such notification.' },
  })
  async retry(@Caller() caller: Identity, @Param('id') id: string): Promise<api.RetryResult> {
    if (!this.mayRetry(caller, id)) throw outsideOfOnly(caller);
    const result = await this.service.retry(id);
    if (result === null) throw unknownId(id);
    if (result.ended > 0) throw badRequest('not retried: all alerts of the group have ended');
    await this.audit.record(caller, { action: 'retry', id, summary: 'retried a failed notification' });
    return result;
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
  async dismiss(@Caller() caller: Identity, @Param('id') id: string): Promise<api.DismissResult> {
    if (!this.mayDismiss(caller, id)) throw outsideOfOnly(caller);
    if (!(await this.service.dismiss(id))) throw unknownId(id);
    await this.audit.record(caller, { action: 'dismiss', id, summary: 'dismissed a failed notification' });
    return { dismissed: 1 };
  }

  /** Returns false if only other teams' alerts are firing in the group, because a retry would page those teams. */
  private mayRetry(caller: Identity, id: string): boolean {
    if (caller.only === null) return true;
    const firing = this.service.listFiringLabels(id);
    return firing.length === 0 || firing.some((labels) => mayActOnAlert(caller, labels));
  }

  /** Returns false if another team's alert is firing in the group, because dismissing hides the failure from them. */
  private mayDismiss(caller: Identity, id: string): boolean {
    return caller.only === null || this.service.listFiringLabels(id).every((labels) => mayActOnAlert(caller, labels));
  }
}

function outsideOfOnly({ only }: Identity): ProblemError {
  return new ProblemError({
    kind: 'status',
    status: 403,
    message: `You may act only on alerts with ${formatOnly(only)}.`,
  });
}

function unknownId(id: string): ProblemError {
  return new ProblemError({ kind: 'not-found', message: `unknown failed notification ${quote(id)}` });
}

function failedNotificationJson(entry: FailedNotificationEntry): api.FailedNotification {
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
  };
}
