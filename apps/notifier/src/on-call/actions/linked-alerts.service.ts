import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log, createFailureLog } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { LINK_LIFETIME_MS } from './action-links';
import { LinkedAlertsStore, toAlertsId } from './linked-alerts';

/** How often to renew a stored set of alerts that new links still refer to, and how often to delete expired sets. */
const REFRESH_MS = 60 * 60_000;

/** Remembers which alerts the links of each notification are for, until those links expire. */
@Injectable()
export class LinkedAlertsService {
  private readonly cleanup: PeriodicTask;
  private readonly failure;
  /** The IDs that are being written. One flush can page many people about the same alerts. */
  private readonly writing = new Set<string>();

  constructor(
    private readonly store: LinkedAlertsStore,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.failure = createFailureLog(log);
    this.cleanup = new PeriodicTask({
      clock,
      delayMs: () => REFRESH_MS,
      round: () => this.deleteExpired(),
      report: { log, failed: 'Cannot delete expired links', recovered: 'Expired links can be deleted again' },
    });
  }

  @OnStart('workers')
  start(): void {
    this.cleanup.start();
  }

  @OnStop('workers', 'cleanup of expired links')
  stop(): Promise<void> {
    return this.cleanup.stop();
  }

  /**
   * Returns the ID of a set of alerts. Stores the set in the background, because a notification must not wait for that.
   */
  remember(fingerprints: readonly string[]): string {
    const id = toAlertsId(fingerprints);
    if (fingerprints.length > 1 && !this.writing.has(id)) void this.save(id, fingerprints);
    return id;
  }

  /**
   * Returns the fingerprints for an ID. An ID that isn't stored is taken as a single alert's fingerprint, so the ID of
   * a lost set matches no alert.
   */
  find(id: string): ReadonlySet<string> {
    return new Set(this.store.get(id)?.fingerprints ?? [id]);
  }

  private async save(id: string, fingerprints: readonly string[]): Promise<void> {
    const changedAtMs = this.clock.nowMs();
    const known = this.store.get(id);
    if (known !== undefined && changedAtMs < known.changedAtMs + REFRESH_MS) return;
    this.writing.add(id);
    try {
      // A conflict needs no retry: another notifier has stored the same alerts.
      const row = { ...known, id, fingerprints, changedAtMs };
      await this.store.write([{ kind: 'store', expectedVersion: known?.version ?? 0, row }]);
      this.failure.recovered('The alerts of links can be stored again');
    } catch (error) {
      this.failure.failed('Cannot store the alerts of a link; the link may not work', error);
    } finally {
      this.writing.delete(id);
    }
  }

  private async deleteExpired(): Promise<void> {
    const beforeMs = this.clock.nowMs() - LINK_LIFETIME_MS - 2 * REFRESH_MS;
    const expired = [...this.store.values()].filter((row) => row.changedAtMs < beforeMs);
    for (const { id, version } of expired) await this.store.write([{ kind: 'delete', id, expectedVersion: version }]);
  }
}
