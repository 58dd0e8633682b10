import type { Counter, Histogram } from 'prom-client';
import type { FailureReason } from '../notifications/delivery-outcome';

type Label = 'integration' | 'receiver_name';

export type AttemptLabels = Readonly<Partial<Record<Label, string>>>;

interface AttemptMetrics {
  readonly notifications: Counter<Label>;
  readonly requests: Counter<Label>;
  readonly requestsFailed: Counter<Label>;
  readonly notificationsFailed: Counter<Label | 'reason'>;
  readonly latency: Histogram<Label>;
}

const FAILURE_REASONS: Readonly<Record<FailureReason, true>> = {
  authError: true,
  rateLimited: true,
  clientError: true,
  serverError: true,
  contextCanceled: true,
  contextDeadlineExceeded: true,
  other: true,
};

/** Creates the series of attempts with value 0, because `rate` does not see the first increase of a new series. */
export class AttemptSeries {
  private readonly created = new Set<string>();

  constructor(private readonly metrics: AttemptMetrics) {}

  /** Does not change existing series. */
  create(labels: AttemptLabels): void {
    const key = JSON.stringify(labels);
    if (this.created.has(key)) return;
    this.created.add(key);
    const { notifications, requests, requestsFailed, notificationsFailed, latency } = this.metrics;
    for (const each of [notifications, requests, requestsFailed]) each.inc(labels, 0);
    for (const reason of Object.keys(FAILURE_REASONS)) notificationsFailed.inc({ ...labels, reason }, 0);
    latency.zero(labels);
  }
}
