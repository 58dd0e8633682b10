import { Injectable, type OnModuleInit } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { resultWithin } from '@tocsin/common/time/clock';
import type { RedisBackend } from '@tocsin/state/instance/backend';
import { Platform } from '@tocsin/state/instance/platform';
import { readAlertsQueueStatus } from '@tocsin/state/queue/queue-status';
import { observeAlertsQueue } from '@tocsin/state/queue/queue.metrics';
import { OutageMode } from '../cluster/outage-mode';
import { EvaluatorMetrics } from '../rules/metrics/evaluator.metrics';
import { AlertmanagerAlertSender } from './alertmanager-alert.sender';
import { CombinedAlertSender } from './combined-alert.sender';

/** How long a scrape waits for Redis. */
const SCRAPE_TIMEOUT_MS = 1_000;

/** Reports the number of Alertmanagers and the state of the `alerts` queue on each scrape. */
@Injectable()
export class SendingMetrics implements OnModuleInit {
  private hasHadNotifier = false;

  constructor(
    private readonly sender: CombinedAlertSender,
    private readonly alertmanagers: AlertmanagerAlertSender,
    private readonly outage: OutageMode,
    private readonly registry: MetricsRegistry,
    private readonly metrics: EvaluatorMetrics,
    private readonly platform: Platform,
  ) {}

  onModuleInit(): void {
    this.registry.beforeScrape(() => this.countAlertmanagers());
    const { backend } = this.platform;
    if (backend.kind !== 'redis') return;
    observeAlertsQueue(this.registry, async () => {
      const isReported = this.outage.isAvailable && (await this.expectsNotifier());
      return isReported ? readAlertsQueueStatus(backend) : null;
    });
  }

  private async countAlertmanagers(): Promise<void> {
    const isCountedSeparately = (await this.expectsNotifier()) && !this.alertmanagers.hasQueueConsumer;
    this.metrics.all.alertmanagers.set(this.alertmanagers.count + (isCountedSeparately ? 1 : 0));
  }

  /**
   * Returns whether a Tocsin notifier is expected to receive this evaluator's alerts. If the evaluator only sends to
   * other Alertmanagers, nothing reads its BullMQ queue, and the metrics must not report that as a problem.
   */
  private async expectsNotifier(): Promise<boolean> {
    const { backend } = this.platform;
    if (!this.sender.sendsToOwnNotifiers) return false;
    if (backend.kind !== 'redis') return true;
    if (!this.hasHadNotifier && this.outage.isAvailable) this.hasHadNotifier = await hasEpoch(backend);
    return this.hasHadNotifier || !this.alertmanagers.isConfigured;
  }
}

/**
 * Returns whether a notifier has ever used this Redis and key prefix, by looking for the `epoch` key, which only
 * notifiers write. Returns false if Redis fails.
 */
async function hasEpoch({ redis, keys, clock }: RedisBackend): Promise<boolean> {
  const reading = redis.commands.exists(keys.epoch()).catch(() => 0);
  return (await resultWithin(clock, SCRAPE_TIMEOUT_MS, reading)) === 1;
}
