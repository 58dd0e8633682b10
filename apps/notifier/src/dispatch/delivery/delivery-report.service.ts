import { Injectable } from '@nestjs/common';
import { type DeliveryDetail, describeIntegration } from '@tocsin/api/timeline';
import { Log } from '@tocsin/common/log/log';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { ValueMap } from '@tocsin/go/maps';
import { UNFINISHED_REASON } from '../../receivers/templates/fallback-message';
import { type FailedOutcome, isShortRateLimit } from '../../receivers/delivery';
import type { FailureReason } from '../../storage/notifications/failure-reason';
import { type Integration, toLoggedGroupKey } from '../../receivers/integration';
import {
  formatMissedAddresses,
  formatMissedErrors,
  type MissedRecipient,
} from '../../storage/notifications/missed-recipients';
import {
  type AlertReference,
  type DeliveredNotification,
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  type NotifiedAlert,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { describeNotifyReason, formatAlertCounts, formatDeliveredMessage } from '../../storage/timeline/alert-events';
import { Timeline } from '../../storage/timeline/timeline-event';
import { FailedRequestsService } from '../failed-requests/failed-requests.service';
import { filterAddedAlerts } from '../flush-steps/notify-of-changes';
import { NotifierMetrics } from '../notifier.metrics';

/** One notification on its way to one integration. */
export interface Delivery<Listed extends AlertReference = AlertReference> {
  readonly integration: Pick<Integration, 'key' | 'kind' | 'receiver' | 'isShadow'>;
  readonly groupId: string;
  readonly pending: PendingNotification<Listed>;
  /** The previous notification that this integration delivered for the group, or null if there is none. */
  readonly previous: DeliveredNotification | null;
  /** The ID of a webhook's message, once it has been sent. */
  readonly messageId?: string | undefined;
}

const REDIRECT_WARNING_INTERVAL_MS = 3_600_000;

/**
 * Reports deliveries to the metrics, the timeline, and the log. The log gets one line when an integration starts to
 * fail, when the reason changes, and when it works again, not one for each notification.
 */
@Injectable()
export class DeliveryReportService {
  /** The last failure that was logged for each integration. A successful delivery clears it. */
  private readonly attemptFailures = new Map<string, string>();
  private readonly permanentFailures = new Map<string, string>();
  private readonly templateErrors = new Map<string, string>();
  /** The addresses that were last logged as missed, for each integration. */
  private readonly missedAddresses = new Map<string, string>();
  private readonly redirectWarnedAtMsByIntegration = new Map<string, number>();

  constructor(
    readonly metrics: NotifierMetrics,
    private readonly timeline: Timeline,
    private readonly log: Log,
    private readonly failedRequests?: FailedRequestsService,
  ) {}

  /** Reports a delivery of `alerts`. `fallbackReason` is null unless a fallback message was sent. */
  delivered(delivery: Delivery, alerts: readonly NotifiedAlert[], fallbackReason: string | null, nowMs: number): void {
    const { integration, pending, previous } = delivery;
    const attempts = pending.attempts + 1;
    const firing = alerts.filter(isNotifiedAsFiring);
    const resolved = alerts.flatMap((alert) => (isNotifiedAsFiring(alert) ? [] : [alert.fingerprint]));
    const noData = alerts.filter(isNotifiedAsNoData).map(({ fingerprint }) => fingerprint);
    const wasFailing = this.attemptFailures.delete(integration.key);
    this.permanentFailures.delete(integration.key);
    this.log[wasFailing ? 'info' : 'debug']('Notify success', toLogFields(delivery, attempts));
    const { reason } = pending;
    const reasonText = describeNotifyReason(reason, filterAddedAlerts(previous, firing), alerts);
    const detail = {
      attempts,
      ...(reasonText !== reason && { reasonText }),
      ...(resolved.length > 0 && { resolved }),
      ...(noData.length > 0 && { noData }),
      ...(fallbackReason !== null && { fallbackReason }),
    };
    const { key, isShadow = false } = integration;
    const counts = formatAlertCounts(firing.length, resolved.length, noData.length);
    const message = formatDeliveredMessage(key, { ...detail, reason, isShadow }, counts);
    this.record({ ...delivery, pending: { ...pending, alerts } }, nowMs, 'delivered', message, detail);
    if (fallbackReason === null) {
      this.templateErrors.delete(integration.key);
      return;
    }
    const isTemplateError = fallbackReason !== UNFINISHED_REASON;
    if (isTemplateError) this.metrics.all.fallbackMessages.inc({ integration: integration.kind });
    if (isTemplateError && isNew(this.templateErrors, integration, fallbackReason)) {
      this.log.error('Template failed, fallback message sent', {
        ...toLogFields(delivery, attempts),
        err: fallbackReason,
      });
    }
  }

  /** Reports a failed request. `failsOver` says that another notifier is going to repeat it. */
  attemptFailed(delivery: Delivery, outcome: FailedOutcome, nowMs: number, failsOver: boolean): void {
    const { integration, pending } = delivery;
    if (isShortRateLimit(outcome)) return this.askedToWait(delivery, outcome.message, nowMs);
    const attempts = pending.attempts + 1;
    if (outcome.reason === 'contextCanceled')
      return this.log.debug('Notify attempt interrupted', toLogFields(delivery, pending.attempts));
    const usualMessage =
      outcome.kind === 'rejected' ? 'Notify attempt failed, will not retry' : 'Notify attempt failed, will retry later';
    this.log[isNew(this.attemptFailures, integration, `${outcome.kind} ${outcome.reason}`) ? 'warn' : 'debug'](
      failsOver ? 'Notify attempt failed, another notifier will try' : usualMessage,
      { ...toLogFields(delivery, attempts), err: outcome.message },
    );
    // Notifiers that get different errors would otherwise add an event for each request.
    const isClusterRetry = pending.failover !== undefined && pending.attempts > 0;
    if (pending.lastError === outcome.message || isClusterRetry) return;
    const message = `attempt to notify ${describeIntegration(integration.key)} failed: ${outcome.message}`;
    this.record(delivery, nowMs, 'attempt', message, { attempts, failure: outcome.reason, error: outcome.message });
  }

  /** Reports that the receiver is rate limiting us, which doesn't count as a failure. */
  private askedToWait(delivery: Delivery, message: string, nowMs: number): void {
    const { integration, pending } = delivery;
    this.metrics.all.rateLimited.inc({ integration: integration.kind });
    const level = isNew(this.attemptFailures, integration, 'wait') ? 'warn' : 'debug';
    this.log[level]('Receiver limits the rate of messages', {
      ...toLogFields(delivery, pending.attempts),
      err: message,
    });
    if (pending.lastError === message) return;
    const text = `notification to ${describeIntegration(integration.key)} waits for the receiver's rate limit: ${message}`;
    this.record(delivery, nowMs, 'system', text, { error: message });
  }

  /** Reports that a notifier stopped or crashed before an attempt's outcome was known. See `isInterrupted`. */
  interrupted(delivery: Delivery, next: 'sent again' | 'decided again', nowMs: number): void {
    const { integration, pending } = delivery;
    this.log.info('Notification was interrupted by a stop of the notifier', toLogFields(delivery, pending.attempts));
    const message =
      `notification to ${describeIntegration(integration.key)} interrupted (${pending.reason}): the notifier stopped before its outcome was known. ` +
      `It is sent again${next === 'sent again' ? '' : ' if it is still due'}`;
    this.record(delivery, nowMs, 'attempt', message, { interrupted: true });
  }

  /** Reports that the fallback message is about to be sent, because the last `attempts` attempts didn't finish. */
  unfinished(delivery: Delivery, attempts: number, nowMs: number): void {
    this.log.warn(
      'Notification did not finish in several attempts; sending the fallback message',
      toLogFields(delivery, attempts),
    );
    const message = `notification to ${describeIntegration(delivery.integration.key)} did not finish in ${attempts} attempts; sending the fallback message`;
    this.record(delivery, nowMs, 'system', message, { unfinishedAttempts: attempts });
  }

  /** Reports a notification that won't be retried. `delivery.pending` must already include the last attempt. */
  failedPermanently(delivery: Delivery, reason: FailureReason, nowMs: number): void {
    const { integration, pending } = delivery;
    const { attempts } = pending;
    const error = pending.lastError ?? reason;
    this.metrics.failedPermanently(integration, reason);
    const level = isNew(this.permanentFailures, integration, reason) ? 'error' : 'debug';
    this.log[level]('Notify for alerts failed', { ...toLogFields(delivery, attempts), err: error });
    const message = `notification to ${describeIntegration(integration.key)} failed (${pending.reason}): ${error}`;
    // If the retries have run out, an earlier attempt has sent the message, perhaps on another notifier.
    const key = { groupId: delivery.groupId, integration: integration.key, sequence: pending.sequence };
    const messageId = delivery.messageId ?? this.failedRequests?.get(key)?.messageId;
    this.record({ ...delivery, messageId }, nowMs, 'failed', message, { attempts, failure: reason, error });
  }

  /** Reports the recipients that a mail server rejected or deferred when it accepted an email for the others. */
  recipientsNotAccepted(delivery: Delivery, recipients: readonly MissedRecipient[], nowMs: number): void {
    const { key } = delivery.integration;
    if (recipients.length === 0) return void this.missedAddresses.delete(key);
    const rejected = recipients.filter(({ isDeferred }) => !isDeferred);
    const deferred = recipients.filter(({ isDeferred }) => isDeferred);
    this.recipientsMissed(delivery, rejected, nowMs);
    if (deferred.length === 0) return;
    const message = `notification to ${describeIntegration(key)} is retried for ${formatMissedAddresses(deferred)}: ${formatMissedErrors(deferred)}`;
    this.record(delivery, nowMs, 'system', message, {});
  }

  /** Reports that a retry has delivered an email to these deferred recipients, if there are any. */
  recipientsAccepted(delivery: Delivery, recipients: readonly MissedRecipient[], nowMs: number): void {
    if (recipients.length === 0) return;
    const message = `notification to ${describeIntegration(delivery.integration.key)} has now been delivered to ${formatMissedAddresses(recipients)}`;
    this.record(delivery, nowMs, 'system', message, {});
  }

  /** Warns that these recipients, if there are any, won't get an email that others have. */
  recipientsMissed(delivery: Delivery, recipients: readonly MissedRecipient[], nowMs: number): void {
    if (recipients.length === 0) return;
    const { integration, pending } = delivery;
    const addresses = formatMissedAddresses(recipients);
    const error = formatMissedErrors(recipients);
    this.metrics.all.rejectedRecipients.inc(recipients.length);
    const level = isNew(this.missedAddresses, integration, addresses) ? 'warn' : 'debug';
    this.log[level]('Mail server rejected some recipients; the others got the email', {
      ...toLogFields(delivery, pending.attempts + 1),
      addresses,
      err: error,
    });
    const message = `notification to ${describeIntegration(integration.key)} was not delivered to ${addresses}: ${error}`;
    this.record(delivery, nowMs, 'warning', message, { addresses, error });
  }

  /** Warns that a redirect may have discarded a delivered notification, at most once an hour for each integration. */
  redirected(delivery: Delivery, redirectedTo: string, nowMs: number): void {
    const { key } = delivery.integration;
    const warnedAtMs = this.redirectWarnedAtMsByIntegration.get(key) ?? -Infinity;
    if (!hasPassed(REDIRECT_WARNING_INTERVAL_MS, warnedAtMs, nowMs)) return;
    this.redirectWarnedAtMsByIntegration.set(key, nowMs);
    this.log.warn('Receiver redirected the request; the notification is lost unless the original URL processed it', {
      integration: key,
      redirectedTo,
    });
    const message =
      `notification to ${describeIntegration(key)} may be lost: the receiver redirected it to ${redirectedTo}, ` +
      'which got a GET request without the alerts';
    this.record(delivery, nowMs, 'system', message, {});
  }

  private record(
    { integration, groupId, pending, messageId }: Delivery,
    atMs: number,
    kind: 'attempt' | 'delivered' | 'failed' | 'warning' | 'system',
    message: string,
    detail: DeliveryDetail,
  ): void {
    const { reason, sequence, group } = pending;
    this.timeline.record({
      atMs,
      kind,
      fingerprints: pending.alerts.map(({ fingerprint }) => fingerprint),
      group: groupId,
      groupKey: group.groupKey,
      receiver: integration.receiver,
      integration: integration.key,
      message,
      detail: {
        reason,
        sequence,
        groupLabels: group.groupLabels,
        ...(messageId !== undefined && { messageId }),
        // The API shows this detail, so it keeps its released name.
        ...(pending.kind === 'page' && !pending.keepsConfiguredPriority && { calledAtMs: pending.pagedAtMs }),
        ...(group.receiver !== integration.receiver && { groupReceiver: group.receiver }),
        ...(integration.isShadow && { isShadow: true }),
        ...detail,
      },
    });
  }
}

/** Stores the integration's latest failure reason, and returns whether it differs from the previous one. */
function isNew(reasons: Map<string, string>, { key }: Pick<Integration, 'key'>, reason: string): boolean {
  const isKnown = reasons.get(key) === reason;
  reasons.set(key, reason);
  return !isKnown;
}

function toLogFields({ integration, pending }: Delivery, attempts: number): ValueMap {
  return {
    integration: integration.key,
    groupKey: toLoggedGroupKey(pending.group.groupKey),
    attempts,
  };
}
