import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { AlertStore } from '../../storage/alerts/alert-store';
import { findImportHold, getHoldEndMs, IMPORT_HOLD_ID, ImportHoldStore } from '../../storage/notifications/import-hold';

/** Starts the hold that follows an import from Alertmanager. */
@Injectable()
export class ImportHoldService {
  constructor(
    private readonly holds: ImportHoldStore,
    private readonly alertStore: AlertStore,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /** Starts the hold, unless there are alerts already, as when a failed import is repeated later. Never throws. */
  async start(): Promise<void> {
    if (this.alertStore.alerts.size === 0) await this.holdFromNow();
  }

  /**
   * Starts the hold over if downtime has interrupted it, because no notifier received what Prometheus resent in that
   * time. `downtimeSinceMs` is null if there was no downtime. Never throws.
   */
  async restartIfInterrupted(downtimeSinceMs: number | null): Promise<void> {
    if (downtimeSinceMs !== null && findImportHold(this.holds, downtimeSinceMs) !== null) await this.holdFromNow();
  }

  private async holdFromNow(): Promise<void> {
    const nowMs = this.clock.nowMs();
    const known = this.holds.get(IMPORT_HOLD_ID);
    const row = { ...known, importedAtMs: known?.importedAtMs ?? nowMs, sinceMs: nowMs };
    try {
      // A conflict means that another notifier has just done the same.
      await this.holds.write([{ kind: 'store', expectedVersion: known?.version ?? 0, row }]);
      const until = formatRfc3339Millis(getHoldEndMs(row));
      this.log.info('Holding back alerts that began before the import, while Prometheus resends them', { until });
    } catch (error) {
      this.log.warn('Cannot hold back alerts after the import; notifications may be repeated', {
        err: error,
      });
    }
  }
}
