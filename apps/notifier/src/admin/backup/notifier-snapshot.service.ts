import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { SnapshotEntry } from '@tocsin/state/backup/snapshot';
import type { SnapshotSource } from '@tocsin/state/backup/snapshot.controller';
import { StatePorts } from '../../cluster/ports/state-ports';
import { StateReadiness } from '../../cluster/state-readiness.service';
import { UsedConfigs } from '../../config/reload/used-configs.store';
import { LinkKeyService } from '../../on-call/actions/link-key.store';
import { StateConnection } from '../../storage/connection/state-connection';
import { decodeEvent } from '../../storage/timeline/timeline-store';
import { LastMatches } from '../../suppression/silences/last-matches.service';
import { AuditStore } from '../audit/audit.store';
import { NotificationLogSnapshotService } from './notification-log-snapshot.service';
import { HEARTBEAT, toAlertEntry } from './notifier-entries';

/**
 * Reads the state of a running notifier for a backup. It uses the store interfaces, so it works with both SQLite and
 * Redis.
 */
@Injectable()
export class NotifierSnapshotService implements SnapshotSource {
  constructor(
    private readonly ports: StatePorts,
    private readonly connection: StateConnection,
    private readonly readiness: StateReadiness,
    private readonly linkKey: LinkKeyService,
    private readonly usedConfigs: UsedConfigs,
    private readonly audit: AuditStore,
    private readonly notificationLog: NotificationLogSnapshotService,
    private readonly lastMatches: LastMatches,
    private readonly clock: Clock,
  ) {}

  unavailableBecause(): string | null {
    const status = this.connection.status();
    const isShared = status === null || (status.phase === 'shared' && status.isAvailable);
    if (!isShared) return 'Redis is unavailable, so this notifier may not have the whole state';
    return this.readiness.apiUnavailableBecause() ?? this.readiness.notReadyBecause();
  }

  /**
   * Yields the entries of the backup. The notification log is read before the alerts, so it can be slightly older than
   * the alerts but never newer. At worst, a restore then repeats a notification.
   *
   * Throws if Redis fails in the meantime.
   */
  async *readEntries(): AsyncGenerator<SnapshotEntry> {
    const phaseSinceMs = this.connection.status()?.sinceMs;
    const heartbeatMs = (await this.ports.liveness.lastBeatMs()) ?? this.clock.nowMs();
    yield [HEARTBEAT, String(heartbeatMs)];
    yield* this.readAdministration();
    yield* this.notificationLog.readEntries();
    for (const [id, atMs] of await this.lastMatches.all()) yield ['silence-match', id, String(atMs)];

    await this.notificationLog.catchUp();
    if (this.connection.status()?.sinceMs !== phaseSinceMs) throw new Error('Redis has failed during the backup');
    // Rows and alerts are immutable, so copying the references without yielding gives a consistent view at little cost.
    const tables = this.ports.rows.all().map(([kind, store]) => ({ kind, rows: [...store.values()] }));
    const alerts = [...this.ports.alertStore.alerts.values()];
    for (const { kind, rows } of tables) {
      for (const row of rows) yield ['row', kind.table, kind.idOf(row), kind.encode(row)];
    }
    for (const alert of alerts) yield toAlertEntry(alert);
  }

  /** Yields the signing key, the route IDs, and the audit log. Throws if a store can't be read. */
  private async *readAdministration(): AsyncGenerator<SnapshotEntry> {
    await this.linkKey.read();
    const key = this.linkKey.current();
    if (key === null) throw new Error('the signing key cannot be read');
    yield ['link-key', key];
    for (const config of await this.usedConfigs.all()) yield ['used-config', JSON.stringify(config)];

    for await (const batches of this.audit.batchesOldestFirst()) {
      for (const line of batches.flatMap(({ text }) => text.split('\n'))) {
        // A restore would reject the whole backup because of a corrupt line.
        if (decodeEvent(line)?.detail !== undefined) yield ['audit', line];
      }
    }
  }
}
