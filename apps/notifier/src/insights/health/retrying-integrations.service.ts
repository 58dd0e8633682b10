import { Injectable } from '@nestjs/common';
import { getDeliveryDetail } from '@tocsin/api/timeline';
import { setNewest } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import { HOUR_MS } from '@tocsin/common/time/units';
import { ActiveConfig } from '../../config/active-config';
import { DeliveryGates } from '../../dispatch/delivery/limits/delivery-gates.service';
import { DeliveryQueue } from '../../storage/notifications/due-queues';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';
import type { DeliveryFacts } from './notifier-checks';
import { TimelineTail } from './timeline-tail.task';

/** How many failed attempts are remembered. Each costs one Redis command in every health check. */
const MAX_ATTEMPTS = 100;

type Retrying = DeliveryFacts['retrying'][number];

/**
 * Finds the integrations whose notifications wait for a retry.
 *
 * The timeline has the failed attempts of all notifiers, even from before a restart, but it doesn't repeat an error. So
 * this notifier's last attempt at each integration counts too, which covers long outages and floods.
 */
@Injectable()
export class RetryingIntegrationsService {
  /** The latest failed attempt for each group and integration, until its notification has left the queue. */
  private readonly attempts = new Map<string, Retrying & { readonly groupId: string }>();
  private readonly tail: TimelineTail;

  constructor(
    private readonly active: ActiveConfig,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly gates: DeliveryGates,
    timeline: TimelineQueriesService,
    private readonly clock: Clock,
  ) {
    const onEvent = (event: TimelineEvent): void => this.remember(event);
    // A receiver's request to wait is a `system` event.
    this.tail = new TimelineTail(timeline, clock, { kinds: ['attempt', 'system'], limit: MAX_ATTEMPTS, onEvent });
  }

  /** Returns the integrations in configuration order, each with its error. Throws if the state can't be read. */
  async list(): Promise<Retrying[]> {
    const found = await Promise.all([this.listFromTimeline(), this.listFromOwnAttempts()]);
    const errorsByIntegration = new Map(found.flat().map(({ integration, error }) => [integration, error]));
    return this.active.integrations.all().flatMap(({ key }) => {
      const error = errorsByIntegration.get(key);
      return error === undefined ? [] : [{ integration: key, error }];
    });
  }

  private async listFromTimeline(): Promise<Retrying[]> {
    await this.tail.catchUp(this.clock.nowMs() - HOUR_MS);
    const checks = Array.from(this.attempts, async ([key, attempt]) => {
      const [dueMs = null] = await this.deliveryQueue.dueTimes(attempt.integration, [attempt.groupId]);
      if (dueMs !== null) return [attempt];
      this.attempts.delete(key);
      return [];
    });
    return (await Promise.all(checks)).flat();
  }

  private async listFromOwnAttempts(): Promise<Retrying[]> {
    const failing = this.active.integrations.all().flatMap(({ key }) => {
      const outcome = this.gates.state(key)?.last?.outcome;
      return outcome === undefined || outcome.kind === 'delivered'
        ? []
        : [{ integration: key, error: outcome.message }];
    });
    // If nothing is waiting, the notification has failed for good, or another notifier has delivered it.
    const waiting = await Promise.all(failing.map(({ integration }) => this.deliveryQueue.size([integration])));
    return failing.filter((_, index) => waiting[index] !== 0);
  }

  private remember(event: TimelineEvent): void {
    const { group: groupId, integration } = event;
    const { error } = getDeliveryDetail(event);
    if (groupId === undefined || integration === undefined || error === undefined) return;
    setNewest(this.attempts, MAX_ATTEMPTS, `${groupId} ${integration}`, { groupId, integration, error });
  }
}
