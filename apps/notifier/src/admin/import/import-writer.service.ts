import { Injectable } from '@nestjs/common';
import { chunk, sumBy } from '@tocsin/common/collections';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { ActiveConfig } from '../../config/active-config';
import { NotificationLog } from '../../storage/notifications/notification-log';
import type { Silence } from '../../suppression/silences/silence';
import { SilenceStore } from '../../suppression/silences/silence-store';
import { type ImportedGroup, planRecords, unexpiredSilences } from './plan-import';
import { readNflogSnapshot, readSilenceSnapshot } from './snapshot';

/** The contents of the files in Alertmanager's `--storage.path`. A missing or unreadable file is null. */
export interface SnapshotFiles {
  readonly silences: Uint8Array | null;
  readonly nflog: Uint8Array | null;
  /** Files that could not be read, with the reason. */
  readonly faults: readonly string[];
}

/** What an import has written and skipped. */
export interface ImportReport {
  silences: number;
  notifications: number;
  /** The number of entries that another instance or an interrupted import had already written. */
  known: number;
  /** The number of entries that were skipped because Alertmanager would have deleted them by now. */
  expired: number;
  /** Notifications whose group or integration does not exist in the configuration. */
  unmapped: number;
  readonly faults: string[];
}

/** Maximum number of silences in one write. */
const MAX_WRITES = 64;

/** The maximum number of log lines about unreadable entries, and likewise about entries without a matching group. */
export const MAX_LINES = 10;

/** Writes Alertmanager's silences and notification log to the stores. It never overwrites an entry. */
@Injectable()
export class ImportWriterService {
  constructor(
    private readonly silences: SilenceStore,
    private readonly records: NotificationLog,
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /** Writes the silences that are new and haven't ended, and returns their number. */
  importPeerSilences(silences: readonly Silence[]): Promise<number> {
    const nowMs = this.clock.nowMs();
    const missing = silences.filter(({ id, endsAtMs }) => endsAtMs > nowMs && this.silences.get(id) === undefined);
    return this.writeInBatches(missing);
  }

  /** Skips entries that can't be read, and lists them in the report. Throws if a store fails. */
  async importFiles(files: SnapshotFiles): Promise<ImportReport> {
    const faults = [...files.faults];
    const report = { silences: 0, notifications: 0, known: 0, expired: 0, unmapped: 0, faults };
    if (files.silences !== null) await this.importSilences(files.silences, report);
    if (files.nflog !== null) await this.importRecords(files.nflog, report);
    return report;
  }

  private async importSilences(file: Uint8Array, report: ImportReport): Promise<void> {
    const { items, faults } = readSilenceSnapshot(file);
    const unexpired = unexpiredSilences(items, this.clock.nowMs());
    const missing = unexpired.filter(({ id }) => this.silences.get(id) === undefined);
    report.silences += await this.writeInBatches(missing);
    report.expired += items.length - unexpired.length;
    report.known += unexpired.length - report.silences;
    report.faults.push(...faults.map((fault) => `silences: ${fault}`));
  }

  /** Returns the number of written silences. */
  private async writeInBatches(silences: readonly Silence[]): Promise<number> {
    let written = 0;
    for (const batch of chunk(silences, MAX_WRITES)) {
      written += await this.writeSilences(batch);
    }
    return written;
  }

  /**
   * Writes silences, skipping those that another instance wrote first, and returns how many it wrote. Like Alertmanager
   * at startup, it ignores the limits on silences.
   */
  private async writeSilences(silences: readonly Silence[]): Promise<number> {
    const writes = silences.map((silence) => ({ kind: 'store', expectedVersion: 0, row: silence }) as const);
    if ((await this.silences.write(writes)) === 'written') return silences.length;
    let written = 0;
    for (const write of writes) {
      if ((await this.silences.write([write])) === 'written') written++;
    }
    return written;
  }

  private async importRecords(file: Uint8Array, report: ImportReport): Promise<void> {
    const { active, records, clock, log } = this;
    const isIntegration = (key: string): boolean => active.integrations.byKey(key) !== undefined;
    const { items, faults } = readNflogSnapshot(file);
    const { groups, expired, unmapped } = planRecords(items, active.config.routes, isIntegration, clock.nowMs());
    const results = await records.write(
      groups.map(({ groupId, changes }) => ({ groupId, fence: null, changes, arms: [] })),
    );
    const written = groups.filter((_, index) => results[index] === 'written');
    await records.expire(written);
    for (const { groupKey, integration } of unmapped.slice(0, MAX_LINES)) {
      log.info('Notification log entry of Alertmanager has no matching group', { groupKey, integration });
    }
    report.notifications = countChanges(written);
    report.known += countChanges(groups) - report.notifications;
    report.expired += expired;
    report.unmapped = unmapped.length;
    report.faults.push(...faults.map((fault) => `nflog: ${fault}`));
  }
}

function countChanges(groups: readonly ImportedGroup[]): number {
  return sumBy(groups, ({ changes }) => changes.length);
}
