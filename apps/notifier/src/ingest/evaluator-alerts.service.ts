import { Injectable } from '@nestjs/common';
import { countIf } from '@tocsin/common/collections';
import { isPersistenceOnlyError } from '@tocsin/common/errors/disk.errors';
import { Clock } from '@tocsin/common/time/clock';
import { type Alert, getEndOnArrivalMs, isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type AlertMessage, type AlertsMessage, splitAlertsMessage } from '@tocsin/state/queue/alerts.queue';
import pLimit from 'p-limit';
import { NotifierMetrics } from '../dispatch/notifier.metrics';
import { AlertStore } from '../storage/alerts/alert-store';
import { RESOLVED_KEPT_MS } from '../storage/alerts/forget-alerts.service';
import { KeptAlertsService } from './kept-alerts.service';

/** How many batches of large messages are stored at a time. More would delay other alerts, and the renewal of locks. */
const BATCH_CONCURRENCY = 2;

/** Handles the alerts that Tocsin's evaluators send, through the `alerts` queue or within this process. */
@Injectable()
export class EvaluatorAlertsService {
  private readonly limitBatches = pLimit(BATCH_CONCURRENCY);

  constructor(
    private readonly intake: KeptAlertsService,
    private readonly alertStore: AlertStore,
    private readonly metrics: NotifierMetrics,
    private readonly clock: Clock,
  ) {}

  /**
   * Stores the alerts of a message. On a full disk, it succeeds even though the alerts are only in memory. Otherwise,
   * an evaluator in the same process would keep retrying and stop evaluating rules. Throws after any other failure of
   * the store.
   */
  async process(message: AlertsMessage): Promise<void> {
    // Evaluators split their messages, but merging can make one large again while it waits in the queue.
    for (const part of splitAlertsMessage(message)) {
      if (part.batch === undefined) await this.store(part);
      else await this.limitBatches(() => this.store(part));
    }
  }

  private async store(message: AlertsMessage): Promise<void> {
    const nowMs = this.clock.nowMs();
    const alerts = message.alerts
      .filter((alert) => !this.isOutdated(alert, message.slotMs, nowMs))
      .map((alert) => toReceivedAlert(alert, message.slotMs, nowMs));
    const resolved = countIf(alerts, (alert) => isResolved(alert, nowMs));
    this.metrics.alertsReceived('queue', { firing: alerts.length - resolved, resolved });
    // Alerts that the memory budget rejects don't fail the message, because the evaluator sends them again while they
    // fire.
    await this.intake.ingest(alerts, nowMs).catch((error: unknown) => {
      if (!isPersistenceOnlyError(error)) throw error;
    });
  }

  /**
   * Returns whether to ignore a firing alert whose end time passed while it waited in the queue. If the alert is still
   * firing, its evaluator will send it again.
   *
   * Such a delayed alert is normally accepted with a new end time, with two exceptions. If the alert is already firing
   * here, extending it could keep a Watchdog alert alive after its evaluator has died. If the alert is very old, it may
   * have resolved and been deleted since.
   */
  private isOutdated(alert: AlertMessage, slotMs: number, nowMs: number): boolean {
    const { labels, startsAtMs, endsAtMs, evaluatedAtMs = slotMs } = alert;
    const hasExpired = endsAtMs > evaluatedAtMs && endsAtMs <= nowMs;
    if (!hasExpired) return false;
    if (nowMs - evaluatedAtMs > RESOLVED_KEPT_MS) return true;
    const known = this.alertStore.alerts.get(fingerprint(labels));
    return known?.startsAtMs === startsAtMs && !isResolved(known, nowMs);
  }
}

/**
 * Converts an evaluator's message that arrives at `nowMs` to an alert. `slotMs` is the default evaluation time, epoch
 * ms.
 */
export function toReceivedAlert(message: AlertMessage, slotMs: number, nowMs: number): Alert {
  const { evaluatedAtMs = slotMs, firedWhileQueued: _, ...fields } = message;
  return {
    ...fields,
    fingerprint: fingerprint(message.labels),
    endsAtMs: getEndOnArrivalMs(message.endsAtMs, evaluatedAtMs, nowMs),
    updatedAtMs: evaluatedAtMs,
    timeout: false,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
  };
}
