import { getOrAdd } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import type { AlertSender } from '@tocsin/evaluator/sending/alerts-to-send';
import { NO_DATA } from '@tocsin/labels/alert';
import { formatLabelSet, type Labels } from '@tocsin/labels/label-set';
import type { AlertMessage, AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { type AlertName, DROPPED_HOST } from './scenario';

/** One firing of an alert, whatever labels it was sent with. Times are epoch ms. */
export interface Firing {
  readonly name: AlertName;
  /** The result of `identify`. */
  readonly id: string;
  readonly startMs: number;
  /** Infinity while it fires. */
  endMs: number;
  isRuleRemoved: boolean;
  noData: string | undefined;
}

/** Names an alert by the labels that no edit changes. */
export function identify(name: string, { instance = 'all' }: Labels): string {
  return `${name} of ${instance}`;
}

/** Keeps the alerts that a twin sends, as a notifier does, and reports those that time out or end wrongly. */
export class ModelReceiver implements AlertSender {
  readonly firings = new Map<string, Firing>();
  /** Whether the evaluators differ in their external labels or relabeling. */
  isRollingOut = false;
  private readonly firingByLabels = new Map<string, AlertMessage>();
  private readonly datesByLabels = new Map<string, number>();

  constructor(
    private readonly clock: Clock,
    private readonly report: (violation: string) => void,
  ) {}

  async send({ alerts, slotMs }: AlertsMessage): Promise<void> {
    this.findTimeouts();
    for (const alert of alerts) {
      const { labels, startsAtMs, endsAtMs, resolution, evaluatedAtMs = slotMs } = alert;
      const key = formatLabelSet(labels);
      if (evaluatedAtMs < (this.datesByLabels.get(key) ?? 0)) continue;
      this.datesByLabels.set(key, evaluatedAtMs);
      const name = labels['alertname'] as AlertName;
      const id = identify(name, labels);
      const created = { name, id, startMs: startsAtMs, endMs: Infinity, isRuleRemoved: false, noData: undefined };
      const firing = getOrAdd(this.firings, `${id} ${startsAtMs}`, () => created);
      firing.noData ??= alert.annotations[NO_DATA];
      if (endsAtMs > slotMs) this.firingByLabels.set(key, alert);
      else if (!this.firingByLabels.delete(key)) continue;
      else if (resolution?.because === 'rule-relabelled') this.checkRelabeling(alert);
      else Object.assign(firing, { endMs: endsAtMs, isRuleRemoved: resolution?.because === 'rule-removed' });
    }
  }

  async close(): Promise<void> {}

  findTimeouts(): void {
    for (const [key, { endsAtMs }] of this.firingByLabels) {
      if (endsAtMs > this.clock.nowMs()) continue;
      this.firingByLabels.delete(key);
      this.report(`${key} has timed out`);
    }
  }

  /** Reports the alerts that fire with several label sets, which is right only during a rollout. */
  findDuplicates(): void {
    const byId = Map.groupBy(this.firingByLabels.values(), ({ labels }) => identify(labels['alertname']!, labels));
    for (const [id, { length }] of byId) if (length > 1) this.report(`${id} still fires with its old labels`);
  }

  private checkRelabeling({ labels, resolution }: AlertMessage): void {
    const { continuedBy } = resolution!;
    const isContinued = continuedBy
      ? this.firingByLabels.has(formatLabelSet(continuedBy))
      : labels['instance'] === DROPPED_HOST;
    if (!isContinued) this.report(`${formatLabelSet(labels)} ends, and no alert continues it`);
    if (this.isRollingOut) this.report(`${formatLabelSet(labels)} ends while the evaluators differ`);
  }
}
