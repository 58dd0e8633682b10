import { AppError } from '@tocsin/common/errors/app-error';
import type { Clock } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertWrite } from '../../alerts/alert-store';
import type { AlertnameLimit } from '../../alerts/alertname-limit';
import { batchWrites, planWrites } from '../../alerts/plan-writes';
import { firstFlushMs } from '../../routing/route';
import { receivedEvents } from '../../timeline/alert-events';
import { NO_TIMELINE, type Timeline } from '../../timeline/timeline-event';
import type { ActiveConfig } from '../active-config';
import type { EndedOnArrivalService } from './ended-on-arrival.service';

/** Alerts handled at once. In between, other work of the event loop gets its turn. */
const SLICE = 1_024;

/** A further round is necessary only if another notifier writes the same alerts at the same time. */
const MAX_ROUNDS = 10;

/** Merges alerts into the alert store, and sets the due times of their groups. For alerts of the API and of the
 *  queue. */
export class IngestAlertsService {
  constructor(
    private readonly alertStore: Pick<AlertStore, 'alerts' | 'commit'>,
    private readonly active: Pick<ActiveConfig, 'config' | 'groups'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly timeline: Timeline = NO_TIMELINE,
    /** `--alerts.per-alertname-limit`. */
    private readonly limit: {
      readonly alerts: AlertnameLimit;
      readonly onRefused: (alert: Alert) => void;
    } | null = null,
    private readonly endedOnArrival: Pick<EndedOnArrivalService, 'inspect'> | null = null,
  ) {}

  /** Resolves when all alerts are durable. Calling it again with the same alerts has no effect. */
  async ingest(received: readonly Alert[], nowMs: number): Promise<void> {
    if (this.endedOnArrival !== null) await this.endedOnArrival.inspect(received, nowMs);
    for (let start = 0; start < received.length; start += SLICE) {
      const alerts = this.admitted(received.slice(start, start + SLICE), nowMs);
      if (alerts.length > 0) await this.ingestSlice(alerts, nowMs);
    }
  }

  /** Drops alerts above the limit. As in Alertmanager, their sender gets no error. */
  private admitted(alerts: readonly Alert[], nowMs: number): readonly Alert[] {
    const { limit } = this;
    if (limit === null) return alerts;
    return alerts.filter((alert) => {
      const isAdmitted = limit.alerts.admit(alert, nowMs);
      if (!isAdmitted) limit.onRefused(alert);
      return isAdmitted;
    });
  }

  private async ingestSlice(alerts: readonly Alert[], nowMs: number): Promise<void> {
    let pending = alerts;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      // Not `nowMs`: if this request had to wait, what was stored meanwhile would seem to come from the future.
      const currentMs = Math.max(nowMs, this.clock.nowMs());
      const planned = batchWrites(planWrites(this.alertStore.alerts, pending, currentMs));
      // If the alerts are known, they may still not be on disk. An empty commit waits for that.
      const batches = planned.length > 0 ? planned : [[]];
      const refused = await Promise.all(
        batches.map(async (writes) => {
          const commit = { writes, arms: this.armsFor(writes, nowMs), isAwaited: true };
          const conflicting = await this.alertStore.commit(commit);
          for (const event of receivedEvents(writes, conflicting, nowMs)) this.timeline.record(event);
          return conflicting;
        }),
      );
      const conflicts = new Set(refused.flat());
      if (conflicts.size === 0) return;
      pending = pending.filter(({ fingerprint }) => conflicts.has(fingerprint));
    }
    throw new IngestContentionError(pending.length);
  }

  /** Due times for the groups of stored alerts. Groups that have one keep it. */
  private armsFor(writes: readonly AlertWrite[], nowMs: number): Arm[] {
    const { groups, config } = this.active;
    const arms = new Map<string, Arm>();
    for (const write of writes) {
      if (write.kind !== 'store') continue;
      for (const { id, route } of groups.groupsOf(write.alert)) {
        // The first alert of a group decides when it is flushed first. Source: Alertmanager.
        if (arms.has(id)) continue;
        const dueMs = firstFlushMs(write.alert, route, nowMs);
        arms.set(id, { partition: config.routes.partition, id, dueMs, mode: 'keep' });
      }
    }
    return [...arms.values()];
  }
}

export class IngestContentionError extends AppError {
  constructor(alerts: number) {
    super('ingest.contention', `${alerts} alerts could not be stored: other notifiers changed them at each attempt`);
  }
}
