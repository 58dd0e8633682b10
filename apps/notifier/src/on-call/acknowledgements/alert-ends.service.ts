import { Injectable } from '@nestjs/common';
import { isRealResolution } from '@tocsin/api/timeline';
import { Clock } from '@tocsin/common/time/clock';
import { AlertStore } from '../../storage/alerts/alert-store';
import { whyResolved } from '../../storage/alerts/why-resolved';
import { StateConnection } from '../../storage/connection/state-connection';
import { isWithoutRedis } from '../../storage/connection/state-status';
import { TimelineQueriesService } from '../../storage/timeline/timeline-queries.service';

/** Finds out whether the alerts of an earlier notification have really resolved. */
@Injectable()
export class AlertEndsService {
  constructor(
    private readonly store: AlertStore,
    private readonly timeline: TimelineQueriesService,
    private readonly connection: StateConnection,
    private readonly clock: Clock,
  ) {}

  /** Returns whether this notifier is cut off from Redis, and so from what the other notifiers know and do. */
  isWithoutRedis(): boolean {
    return isWithoutRedis(this.connection.status());
  }

  /**
   * Returns true only if there is evidence that each of these alerts has really resolved. `firingAtMs` is a time at or
   * shortly before which they were all firing. Throws if the timeline can't be read.
   */
  async haveResolved(fingerprints: ReadonlySet<string>, firingAtMs: number): Promise<boolean> {
    if (fingerprints.size === 0 || this.isWithoutRedis()) return false;
    const nowMs = this.clock.nowMs();
    const forgotten = new Set<string>();
    for (const fingerprint of fingerprints) {
      const alert = this.store.alerts.get(fingerprint);
      if (alert === undefined) forgotten.add(fingerprint);
      else if (!isRealResolution(whyResolved(alert, nowMs)?.because)) return false;
    }
    return forgotten.size === 0 || this.haveResolvedInTimeline(forgotten, firingAtMs);
  }

  /** Checks the last start or end of each alert. The store deletes an alert soon after it has ended. */
  private async haveResolvedInTimeline(fingerprints: ReadonlySet<string>, fromMs: number): Promise<boolean> {
    const unseen = new Set(fingerprints);
    let resolved = 0;
    await this.timeline.forEach({ kinds: ['received'], alerts: fingerprints, fromMs }, (event) => {
      if (event.kind !== 'received') return;
      const { change, because } = event.detail ?? {};
      if (change !== 'started' && change !== 'resolved') return;
      for (const fingerprint of event.fingerprints ?? []) {
        // The events come newest first.
        const isLast = unseen.delete(fingerprint);
        if (isLast && isRealResolution(because)) resolved++;
      }
    });
    return resolved === fingerprints.size;
  }
}
