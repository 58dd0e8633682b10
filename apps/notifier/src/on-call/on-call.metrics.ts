import { Injectable } from '@nestjs/common';
import { counter, gauge } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import { type FailedNotificationIndex, isEscalationFailure } from '../storage/notifications/notification-log';
import { type Schedule, findShift } from './schedules/schedule';

/** The definitions of the gauges for unreachable people and for gaps in on-call schedules. */
export const onCallMetrics = {
  unreachable: gauge('tocsin_oncall_unreachable', 'Whether there is an alert for which no one on call could be paged.'),
  uncovered: gauge('tocsin_oncall_uncovered', 'Whether no one is on call in the schedule.', ['schedule']),
} as const;

/** The definition of the gauge for Slack's Socket Mode and Telegram's long polling. */
export const buttonMetrics = {
  connected: gauge(
    'tocsin_buttons_connected',
    'Whether the notifier is connected to the chat service to receive button presses.',
    ['chat'],
  ),
} as const;

/** The state that the on-call gauges read at each scrape. */
interface OnCallState {
  readonly registry: MetricsRegistry;
  /** A reload replaces `config`. */
  readonly active: { readonly config: { readonly schedules: readonly Schedule[] } };
  readonly records: Pick<FailedNotificationIndex, 'failedNotifications'>;
  readonly clock: Pick<Clock, 'nowMs'>;
}

/** How many failed notifications are searched for an escalation in which everyone is unreachable. */
const MAX_FAILED = 1_000;

/** Registers the on-call gauges and updates them at each scrape. */
export function observeOnCall({ registry, active, records, clock }: OnCallState): void {
  const { uncovered, unreachable } = registerMetrics(registry, onCallMetrics);
  registry.beforeScrape(async () => {
    const { entries } = await records.failedNotifications(MAX_FAILED, '');
    unreachable.set(entries.some(isEscalationFailure) ? 1 : 0);
    uncovered.reset();
    for (const schedule of active.config.schedules) {
      uncovered.set({ schedule: schedule.name }, findShift(schedule, clock.nowMs()).person === null ? 1 : 0);
    }
  });
}

/** The definitions of the metrics about acknowledged alerts. */
export const acknowledgementsMetrics = {
  groups: gauge('tocsin_acknowledgements', 'Groups with acknowledged firing alerts.'),
  changes: counter('tocsin_acknowledgement_changes_total', 'Times that alerts were acknowledged or unacknowledged.', [
    'action',
  ]),
} as const;

/** Counts acknowledgements and their changes. */
@Injectable()
export class AcknowledgementsMetrics {
  private readonly metrics;

  constructor(private readonly registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, acknowledgementsMetrics);
    for (const action of ['acknowledged', 'unacknowledged']) this.metrics.changes.inc({ action }, 0);
  }

  /** Calls `count` at each scrape. */
  observe(count: () => Promise<number>): void {
    this.registry.beforeScrape(async () => this.metrics.groups.set(await count()));
  }

  changed(action: 'acknowledged' | 'unacknowledged'): void {
    this.metrics.changes.inc({ action });
  }
}
