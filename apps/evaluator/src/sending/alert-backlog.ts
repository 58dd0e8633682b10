import { endOnArrival } from '@tocsin/labels/alert';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { labelsKey } from '../state/alert-state';

export interface WaitingAlert {
  readonly alert: AlertMessage;
  /** Evaluation time of the alert, epoch ms. */
  readonly evaluationTimeMs: number;
}

/** The message to send now. The end time of an alert that was firing moves with the delay, so that waiting does not
 *  resolve it. */
export function sentAt({ alert, evaluationTimeMs }: WaitingAlert, nowMs: number): AlertMessage {
  return { ...alert, endsAtMs: endOnArrival(alert.endsAtMs, evaluationTimeMs, nowMs) };
}

/**
 * Alerts that wait for one Alertmanager, oldest first. Only the latest message about an alert is kept, so that nothing
 * outdated is sent after an outage. Beyond the capacity, the oldest are dropped.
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
      const key = labelsKey(one.alert.labels);
      this.alerts.delete(key);
      this.alerts.set(key, one);
    }
    const surplus = this.alerts.size - this.capacity;
    for (const key of this.alerts.keys()) {
      if (this.alerts.size <= this.capacity) break;
      this.alerts.delete(key);
    }
    return Math.max(0, surplus);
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
      const key = labelsKey(waiting.alert.labels);
      if (this.alerts.get(key) === waiting) this.alerts.delete(key);
    }
  }
}
