import { type Clock, sleep } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import type { HttpResult } from '@tocsin/http/client/http-result';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { EvaluatorAlertsService } from '@tocsin/notifier/ingest/evaluator-alerts.service';
import { parsePostedAlerts } from '@tocsin/notifier/ingest/alerts.schema';
import { mergeAlert } from '@tocsin/notifier/storage/alerts/plan-writes';
import { type AlertsMessage, CONSUMER_HEADER, NO_CONSUMER } from '@tocsin/state/queue/alerts.queue';

export const NOTIFIER_NAME = 'notifier';

/** The alerts that the notifiers of an installation share, with the real code that reads and merges messages from both paths. */
export class ModelNotifier {
  /** By the label `id`. */
  readonly alerts = new Map<string, Alert>();
  /** Whether the notifiers can use Redis. Otherwise they are in outage mode and don't read the queue. */
  hasRedis = true;
  /** The first violation of the order of evaluations. Null if there was none. */
  violation: string | null = null;
  /** The latest evaluation that arrived by any path, by the label `id`. */
  private readonly latest = new Map<string, { evaluatedAtMs: number; isFiring: boolean }>();
  private readonly processor: EvaluatorAlertsService;

  constructor(private readonly clock: Clock) {
    const ingest = async (alerts: readonly Alert[]): Promise<void> => this.ingest(alerts);
    const metrics = { alertsReceived: () => {} };
    this.processor = new EvaluatorAlertsService(
      { ingest } as never,
      { alerts: new Map() } as never,
      metrics as never,
      clock,
    );
  }

  async consume(message: AlertsMessage): Promise<void> {
    await this.processor.process(message);
    for (const { labels, endsAtMs, evaluatedAtMs = message.slotMs } of message.alerts)
      this.checkOrder(labels['id'] ?? '', evaluatedAtMs, endsAtMs, 'the queue');
  }

  /** Handles `POST /api/v2/alerts` after `delayMs`. */
  async post(body: string, delayMs: number): Promise<HttpResult> {
    await sleep(this.clock, delayMs);
    const value = JSON.parse(body) as { labels: Record<string, string>; endsAt: string; evaluatedAtMs: number }[];
    const defaults = { nowMs: this.clock.nowMs(), resolveTimeoutMs: 0, labelNames: 'utf8' } as const;
    const { alerts } = await runInSlices(parsePostedAlerts({ kind: 'value', value }, defaults));
    this.ingest(alerts);
    for (const { labels, endsAt, evaluatedAtMs } of value)
      this.checkOrder(labels['id'] ?? '', evaluatedAtMs, Date.parse(endsAt), 'HTTP');
    const headers = { [CONSUMER_HEADER]: this.hasRedis ? NOTIFIER_NAME : NO_CONSUMER };
    return { kind: 'response', status: 200, headers, body: '', truncated: false };
  }

  private ingest(alerts: readonly Alert[]): void {
    for (const alert of alerts) {
      const id = alert.labels['id'] ?? '';
      this.alerts.set(id, mergeAlert(this.alerts.get(id), alert, this.clock.nowMs()));
    }
  }

  /** Checks that a message that has just arrived didn't revive an alert that a later evaluation had resolved. */
  private checkOrder(id: string, evaluatedAtMs: number, endsAtMs: number, path: string): void {
    const latest = this.latest.get(id);
    if (latest === undefined || evaluatedAtMs >= latest.evaluatedAtMs) {
      this.latest.set(id, { evaluatedAtMs, isFiring: endsAtMs > evaluatedAtMs });
      return;
    }
    const stored = this.alerts.get(id);
    const isFiring = stored !== undefined && !isResolved(stored, this.clock.nowMs());
    if (isFiring && !latest.isFiring) this.violation ??= `${id} fires again because of an old message from ${path}`;
  }
}
