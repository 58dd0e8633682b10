import { addCount } from '@tocsin/common/collections';
import { getEndOnArrivalMs } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { type AlertMessage, type AlertsMessage, isLaterEvaluation } from '@tocsin/state/queue/alerts.queue';
import { toLabelsKey } from '../state/alert-state';

/** An alert in the backlog of an Alertmanager. */
export interface WaitingAlert {
  readonly alert: AlertMessage;
  /** Evaluation time of the alert, epoch ms. */
  readonly evaluationTimeMs: number;
  readonly ruleGroupId: string;
  /** The alert's labels before the `alert_relabel_configs` of one Alertmanager. */
  readonly sourceLabels: Labels;
  /** When the alert began to wait, epoch ms. */
  readonly addedAtMs: number;
  /** Whether the alert was also added to the BullMQ queue. If so, notifiers that read the queue needn't get it here. */
  readonly isQueued: boolean;
}

/** Returns the alerts of a message as they wait in a backlog. */
export function toWaitingAlerts(message: AlertsMessage, isQueued: boolean, nowMs: number): WaitingAlert[] {
  const { ruleGroupId, slotMs: evaluationTimeMs } = message;
  return message.alerts.map((alert) => {
    return { alert, evaluationTimeMs, ruleGroupId, sourceLabels: alert.labels, addedAtMs: nowMs, isQueued };
  });
}

/**
 * Returns the alert to send now. Extends a firing alert's end time by the delay, so that waiting doesn't resolve it.
 */
export function toDelayedMessage(
  { alert, evaluationTimeMs }: Pick<WaitingAlert, 'alert' | 'evaluationTimeMs'>,
  nowMs: number,
): AlertMessage {
  return { ...alert, endsAtMs: getEndOnArrivalMs(alert.endsAtMs, evaluationTimeMs, nowMs) };
}

/**
 * Alerts that wait for one Alertmanager, oldest first. Only the latest message about an alert is kept, so that nothing
 * outdated is sent after an outage. Beyond the capacity, the oldest alerts of the most common alert names are dropped.
 */
export class AlertBacklog {
  private readonly alerts = new Map<string, WaitingAlert>();

  constructor(private readonly capacity: number) {}

  get size(): number {
    return this.alerts.size;
  }

  /** Returns how many alerts were dropped because of the capacity. */
  add(waiting: readonly WaitingAlert[]): number {
    for (const one of waiting) {
      const key = toLabelsKey(one.alert.labels);
      const known = this.alerts.get(key);
      if (known && isLaterEvaluation(known.evaluationTimeMs, one.evaluationTimeMs, one.addedAtMs)) continue;
      this.alerts.delete(key);
      this.alerts.set(key, one);
    }
    const surplus = Math.max(0, this.alerts.size - this.capacity);
    if (surplus > 0) this.dropSurplus();
    return surplus;
  }

  /** Returns the oldest alerts, without removing them. */
  oldest(max = Infinity): WaitingAlert[] {
    const batch: WaitingAlert[] = [];
    for (const waiting of this.alerts.values()) {
      if (batch.length === max) break;
      batch.push(waiting);
    }
    return batch;
  }

  /** Removes alerts that were sent, unless there is a newer message by now. */
  remove(sent: readonly WaitingAlert[]): void {
    for (const waiting of sent) {
      const key = toLabelsKey(waiting.alert.labels);
      if (this.alerts.get(key) === waiting) this.alerts.delete(key);
    }
  }

  /**
   * Drops the oldest alerts of the names that exceed an equal share of the capacity, so that a flood can't push out
   * other alerts.
   */
  private dropSurplus(): void {
    const countsByName = new Map<string, number>();
    for (const waiting of this.alerts.values()) addCount(countsByName, getAlertName(waiting));
    const share = this.capacity / countsByName.size;
    for (const [key, waiting] of this.alerts) {
      if (this.alerts.size <= this.capacity) return;
      const name = getAlertName(waiting);
      const count = countsByName.get(name) ?? 0;
      if (count <= share) continue;
      countsByName.set(name, count - 1);
      this.alerts.delete(key);
    }
  }
}

function getAlertName({ alert }: WaitingAlert): string {
  return alert.labels['alertname'] ?? '';
}
