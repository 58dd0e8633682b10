import { Injectable } from '@nestjs/common';
import type { DismissResult, RetryResult } from '@tocsin/api/receivers';
import { quote } from '@tocsin/go/text/quote';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { type Identity, mayActOnAlert } from '@tocsin/http/server/access/identity';
import { formatOnly } from '@tocsin/http/server/access/permission';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import { FailedNotificationsService } from './failed-notifications.service';

/** Retries or dismisses failed notifications for a caller of the API, and writes the audit entry. */
@Injectable()
export class FailedNotificationRequestsService {
  constructor(
    private readonly failures: FailedNotificationsService,
    private readonly audit: AuditLog,
  ) {}

  /** Retries a receiver's failed notifications, except those of other teams. Throws if storage is unavailable. */
  async retryReceiver(receiver: string, caller: Identity): Promise<RetryResult> {
    const result = await this.failures.retryReceiver(receiver, (id) => this.mayRetry(caller, id));
    const summary = `retried the failed notifications of ${receiver}`;
    if (result.retried > 0) await this.audit.record(caller, { action: 'retry', id: receiver, summary });
    return result;
  }

  /** Retries one failed notification. Throws an HTTP error if it is unknown or another team's, or can't be retried. */
  async retry(id: string, caller: Identity): Promise<RetryResult> {
    if (!this.mayRetry(caller, id)) throw outsideOfOnly(caller);
    const result = await this.failures.retry(id);
    if (result === null) throw unknownId(id);
    if (result.ended > 0) throw badRequest('not retried: nothing is left to send; dismiss the notification instead');
    await this.audit.record(caller, { action: 'retry', id, summary: 'retried a failed notification' });
    return result;
  }

  /** Dismisses one failed notification. Throws an HTTP error if it is unknown or concerns another team. */
  async dismiss(id: string, caller: Identity): Promise<DismissResult> {
    if (!this.mayDismiss(caller, id)) throw outsideOfOnly(caller);
    if (!(await this.failures.dismiss(id))) throw unknownId(id);
    await this.audit.record(caller, { action: 'dismiss', id, summary: 'dismissed a failed notification' });
    return { dismissed: 1 };
  }

  /** Returns false if only other teams' alerts are firing in the group, because a retry would page those teams. */
  private mayRetry(caller: Identity, id: string): boolean {
    if (caller.only === null) return true;
    const firing = this.failures.listFiringLabels(id);
    return firing.length === 0 || firing.some((labels) => mayActOnAlert(caller, labels));
  }

  /** Returns false if another team's alert is firing in the group, because dismissing hides the failure from them. */
  private mayDismiss(caller: Identity, id: string): boolean {
    return caller.only === null || this.failures.listFiringLabels(id).every((labels) => mayActOnAlert(caller, labels));
  }
}

function outsideOfOnly({ only }: Identity): ProblemError {
  return new ProblemError({
    kind: 'status',
    status: 403,
    message: `You may act only on alerts with ${formatOnly(only)}.`,
  });
}

/** Returns the 404 error for an unknown failed notification. */
export function unknownId(id: string): ProblemError {
  return new ProblemError({ kind: 'not-found', message: `unknown failed notification ${quote(id)}` });
}
