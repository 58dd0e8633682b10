import { Injectable } from '@nestjs/common';
import type { IntegrationTest } from '@tocsin/api/receivers';
import { describeIntegration } from '@tocsin/api/timeline';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { oneLine } from '@tocsin/common/text';
import { Clock } from '@tocsin/common/time/clock';
import { getNextTokenMs, refill, type TokenBucket, countWholeTokens } from '@tocsin/common/time/token-bucket';
import { excerpt } from '@tocsin/http/client/http-result';
import { type Actor, AuditLog } from '@tocsin/http/server/access/audit-log';
import { ActiveConfig } from '../../config/active-config';
import { DeliveryAttempts } from '../../dispatch/delivery/sending/delivery-attempts';
import type { DeliveryOutcome } from '../../receivers/delivery';
import type { Integration, Notification, OnRequest, OnResponse, ReceiverResponse } from '../../receivers/integration';
import { formatMissedAddresses, formatMissedErrors } from '../../storage/notifications/missed-recipients';
import { Timeline } from '../../storage/timeline/timeline-event';
import {
  buildResolvedNotification,
  buildTestNotification,
  isResolvedAfterwards,
  type TestRequest,
} from './test-notification';

/** The results of testing a receiver's integrations, or why the test didn't run. */
export type ReceiverTestResult =
  | { readonly kind: 'unknown receiver' }
  /** `known` lists the receiver's integrations, such as `slack/0`. */
  | { readonly kind: 'unknown integration'; readonly known: readonly string[] }
  | { readonly kind: 'rate limited'; readonly retryAfterMs: number }
  | { readonly kind: 'done'; readonly integrations: readonly IntegrationTest[] };

type TestOutcome = Omit<IntegrationTest, 'integration' | 'durationMs' | 'response'> & {
  readonly response?: ReceiverResponse | undefined;
};

function toFailure(error: string, response?: ReceiverResponse): TestOutcome {
  return { outcome: 'failed', error, response };
}

/** Each receiver allows a burst of three tests, and then one every 20 s. */
const RATE = { perSecond: 1 / 20, burst: 3 };

/**
 * The time limit of an attempt without a configured timeout. Two attempts fit into the command line's two-minute
 * timeout.
 */
const DEFAULT_TIMEOUT_MS = 55_000;

const MAX_RESPONSE_LENGTH = 300;

/** Sends test notifications, even to receivers that no route uses. They leave no notification record. */
@Injectable()
export class TestNotificationsService {
  private readonly buckets = new Map<string, TokenBucket>();
  private readonly attempts: DeliveryAttempts;

  constructor(
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
    private readonly timeline: Timeline,
    private readonly audit: AuditLog,
    private readonly log: Log,
  ) {
    this.attempts = new DeliveryAttempts(clock);
  }

  /** Tests a receiver's integrations. If the test runs and there is an `actor`, it gets an audit entry. */
  async send(name: string, request: TestRequest, actor?: Actor): Promise<ReceiverTestResult> {
    const receiver = this.active.config.receivers.find((one) => one.name === name);
    if (receiver === undefined) return { kind: 'unknown receiver' };
    const known = receiver.integrations.map(({ kind, index }) => `${kind}/${index}`);
    const tested = known.filter((one) => request.integration === null || one === request.integration);
    if (tested.length === 0) return { kind: 'unknown integration', known };
    const retryAfterMs = this.takeToken(name);
    if (retryAfterMs !== null) return { kind: 'rate limited', retryAfterMs };
    const results = await Promise.all(tested.map((one) => this.testIntegration(name, `${name}/${one}`, request)));
    if (actor)
      await this.audit.record(actor, { action: 'test', id: name, summary: `sent a test notification to ${name}` });
    return { kind: 'done', integrations: results };
  }

  /** Aborts all attempts, which then fail. */
  @OnStop('intake', 'test notifications')
  stop(): void {
    this.attempts.cancelAll();
  }

  /** Takes a token from the receiver's rate limit. Returns null on success, or else the wait for the next one, ms. */
  private takeToken(receiver: string): number | null {
    const nowMs = this.clock.nowMs();
    const bucket = refill(this.buckets.get(receiver) ?? null, RATE, nowMs);
    if (countWholeTokens(bucket) === 0) return getNextTokenMs(bucket, RATE) - nowMs;
    this.buckets.set(receiver, { ...bucket, tokens: bucket.tokens - 1 });
    return null;
  }

  /** Tests the integration with this key, and records the result in the log and the timeline. */
  private async testIntegration(receiver: string, key: string, request: TestRequest): Promise<IntegrationTest> {
    const { config, integrations } = this.active;
    const integration = integrations.byKey(key);
    const startedMs = this.clock.nowMs();
    const notification = {
      ...buildTestNotification(request, receiver, startedMs),
      ...(config.people.includes(receiver) && { isForPerson: true as const }),
    };
    let messageId: string | undefined;
    const onRequest: OnRequest = (sent) => void (messageId = sent.messageId);
    const { response, ...outcome } = integration
      ? await this.test(integration, notification, isResolvedAfterwards(request, integration.kind), onRequest)
      : toFailure(integrations.buildError(key) ?? 'the integration could not be created');
    const durationMs = this.clock.nowMs() - startedMs;
    const result = { integration: key, ...outcome, durationMs, ...(response && { response }) };
    this.record(receiver, notification, result, messageId);
    return result;
  }

  private async test(
    integration: Integration,
    notification: Notification,
    isResolved: boolean,
    onRequest: OnRequest,
  ): Promise<TestOutcome> {
    const { outcome: first, response } = await this.attempt(integration, notification, onRequest);
    if (first.kind !== 'delivered') return toFailure(first.message, response);
    const { missedRecipients: missed } = first;
    if (missed !== undefined) {
      return toFailure(`delivered, but not to ${formatMissedAddresses(missed)}: ${formatMissedErrors(missed)}`);
    }
    let { fallbackReason } = first;
    if (isResolved) {
      const resolved = buildResolvedNotification(notification, first.receiverData ?? {}, this.clock.nowMs());
      const { outcome: second, response: secondResponse } = await this.attempt(integration, resolved, onRequest);
      if (second.kind !== 'delivered')
        return toFailure(`resolved notification failed: ${second.message}`, secondResponse);
      fallbackReason ??= second.fallbackReason;
    }
    return {
      outcome: 'delivered',
      ...(isResolved && { ended: true }),
      ...(fallbackReason !== undefined && { fallbackReason }),
      response,
    };
  }

  /** Makes one attempt. Returns its outcome and the last response, if there was one. Never rejects. */
  private async attempt(
    integration: Integration,
    notification: Notification,
    onRequest: OnRequest,
  ): Promise<{ outcome: DeliveryOutcome; response?: ReceiverResponse | undefined }> {
    const timeoutMs = integration.limits.attemptTimeoutMs ?? DEFAULT_TIMEOUT_MS;
    let response: ReceiverResponse | undefined;
    const onResponse: OnResponse = ({ status, body, redirectedTo }) => {
      response = { status, body: excerpt(oneLine(body), MAX_RESPONSE_LENGTH), redirectedTo };
    };
    try {
      const outcome = await this.attempts.run(integration, notification, timeoutMs, onResponse, onRequest);
      return { outcome, response };
    } catch (error) {
      // `notify` should never throw. If it does, the results of the other integrations are still returned.
      this.log.error('Test notification failed', { integration: integration.key, err: error });
      return { outcome: { kind: 'rejected', reason: 'other', message: 'internal error, see the log' } };
    }
  }

  private record(
    receiver: string,
    { groupKey, alerts }: Notification,
    { integration, outcome, durationMs, error, fallbackReason }: IntegrationTest,
    messageId: string | undefined,
  ): void {
    this.log.info('Receiver tested', { integration, outcome, durationMs });
    const fallback = fallbackReason === undefined ? '' : `, fallback message sent: ${fallbackReason}`;
    const result = outcome === 'failed' ? `failed: ${error}` : `delivered${fallback}`;
    this.timeline.record({
      atMs: this.clock.nowMs(),
      kind: outcome === 'delivered' ? 'delivered' : 'attempt',
      fingerprints: alerts.map(({ fingerprint }) => fingerprint),
      groupKey,
      receiver,
      integration,
      message: `test notification to ${describeIntegration(integration)} ${result}`,
      detail: {
        isTest: true,
        durationMs,
        ...(error !== undefined && { error }),
        ...(messageId !== undefined && { messageId }),
        ...(fallbackReason !== undefined && { fallbackReason }),
      },
    });
  }
}
