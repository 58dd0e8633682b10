import { Injectable } from '@nestjs/common';
import { filterEntries } from '@tocsin/common/records';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { type Alert, alertFields, isResolved } from '@tocsin/labels/alert';
import { ActiveConfig } from '../../config/active-config';
import { type InvalidAlert, parsePostedAlerts } from '../../ingest/alerts.schema';
import { IngestAlertsService } from '../../ingest/ingest-alerts.service';
import { AlertStore } from '../../storage/alerts/alert-store';
import { getSilenceState, type Silence } from '../../suppression/silences/silence';
import { SilenceStore, type SilenceWrite } from '../../suppression/silences/silence-store';
import type { Snapshot } from './alertmanager.client';
import { hasResolved, isSameRun, type ReplicaRun, type Sighting } from './sighting';

/** The changes that bring the shadow's alerts up to date. */
export interface AlertChanges {
  /** The alerts that weren't firing in the shadow before. */
  readonly started: readonly Alert[];
  readonly resolved: readonly Alert[];
  /** The alerts that Alertmanager has accepted and Tocsin rejects. */
  readonly invalid: readonly InvalidAlert[];
}

const copyAlert = alertFields.copier<Pick<Alert, 'fingerprint' | 'endsAtMs' | 'updatedAtMs'>>(
  'fingerprint',
  'endsAtMs',
  'updatedAtMs',
);

/** Keeps the shadow's silences and alerts equal to those of Alertmanager. */
@Injectable()
export class MirrorService {
  /** Null until the first alerts have been stored. */
  private sightingsByFingerprint: ReadonlyMap<string, Sighting> | null = null;

  constructor(
    private readonly alertStore: AlertStore,
    private readonly silences: SilenceStore,
    private readonly intake: IngestAlertsService,
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
  ) {}

  /** Stores new and changed silences, and deletes those that Alertmanager no longer has, for example after a crash. */
  async copySilences(listed: readonly Silence[]): Promise<void> {
    const nowMs = this.clock.nowMs();
    const writes: SilenceWrite[] = [];
    for (const row of listed) {
      const known = this.silences.get(row.id);
      if (known === undefined && getSilenceState(row, nowMs) === 'expired') continue;
      if (known?.updatedAtMs === row.updatedAtMs && known.endsAtMs === row.endsAtMs) continue;
      writes.push({ kind: 'store', expectedVersion: known?.version ?? 0, row: toPlainSilence(row) });
    }
    const listedIds = new Set(listed.map(({ id }) => id));
    for (const { id } of this.silences.values()) {
      if (!listedIds.has(id)) writes.push({ kind: 'delete', id });
    }
    if (writes.length > 0) await this.silences.write(writes);
  }

  /** Stores the alerts that have changed. Calls `beforeStoring` before they can cause a notification. */
  async copyAlerts(snapshot: Snapshot, beforeStoring: (changes: AlertChanges) => void): Promise<void> {
    const nowMs = this.clock.nowMs();
    const run = { url: snapshot.url, startedAtMs: snapshot.status.startedAtMs };
    const before = this.sightingsByFingerprint ?? this.restoreSightings(run);
    const sightings = new Map<string, Sighting>();
    const changed = [];
    for (const alert of snapshot.alerts) {
      const updatedAtMs = Date.parse(alert.updatedAt);
      const last = before.get(alert.fingerprint);
      if (last?.updatedAtMs !== updatedAtMs || !isSameRun(last.run, run)) changed.push(alert);
      sightings.set(alert.fingerprint, { run, updatedAtMs });
    }
    const resolved: Alert[] = [];
    for (const [fingerprint, lastSeen] of before) {
      const alert = sightings.has(fingerprint) ? null : this.findFiring(fingerprint, nowMs);
      if (alert === null) continue;
      if (hasResolved(lastSeen, run)) resolved.push(toResolved(alert, nowMs));
      else sightings.set(fingerprint, lastSeen);
    }
    const defaults = { nowMs, resolveTimeoutMs: this.active.config.resolveTimeoutMs, labelNames: 'utf8' } as const;
    const parsing = parsePostedAlerts({ kind: 'value', value: changed }, defaults);
    const { alerts: updated, invalid } = await runInSlices(parsing);
    const started = updated.filter(({ fingerprint }) => this.findFiring(fingerprint, nowMs) === null);
    beforeStoring({ started, resolved, invalid });
    await this.intake.ingest([...updated, ...resolved], nowMs, 'Alertmanager');
    this.sightingsByFingerprint = sightings;
  }

  /**
   * Postpones the end of all firing alerts. Call it while Alertmanager is unreachable, because the shadow can't see
   * senders refresh their alerts then. The alerts would time out and return, which would add two notifications to the
   * count for every group.
   */
  async extendAlerts(byMs: number): Promise<void> {
    const nowMs = this.clock.nowMs();
    const firing = [...this.alertStore.alerts.values()].filter((alert) => !isResolved(alert, nowMs));
    const extended = firing.map((alert) => ({ ...copyAlert(alert, alert), endsAtMs: alert.endsAtMs + byMs }));
    await this.intake.ingest(extended, nowMs, 'Alertmanager');
  }

  /** Returns the sightings of the stored alerts, to notice which ones resolved while the shadow was stopped. */
  private restoreSightings(run: ReplicaRun): Map<string, Sighting> {
    const sightings = new Map<string, Sighting>();
    for (const { fingerprint, updatedAtMs } of this.alertStore.alerts.values()) {
      sightings.set(fingerprint, { run: updatedAtMs > run.startedAtMs ? run : null, updatedAtMs });
    }
    return sightings;
  }

  private findFiring(fingerprint: string, nowMs: number): Alert | null {
    const alert = this.alertStore.alerts.get(fingerprint);
    return alert === undefined || isResolved(alert, nowMs) ? null : alert;
  }
}

/**
 * Removes the annotations with which Tocsin would repeat or expire a silence. Alertmanager stores them without acting
 * on them, so each poll would undo the shadow's changes.
 */
function toPlainSilence(silence: Silence): Silence {
  return { ...silence, annotations: filterEntries(silence.annotations, (name) => !name.startsWith('tocsin_')) };
}

function toResolved(alert: Alert, nowMs: number): Alert {
  return { ...copyAlert(alert, alert), endsAtMs: nowMs, updatedAtMs: nowMs };
}
