import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Injectable } from '@nestjs/common';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { formatCount } from '@tocsin/common/format-count';
import { describeError } from '@tocsin/common/log/log';
import { hasState } from '@tocsin/state/disk/state-file.store';
import type { Backend } from '@tocsin/state/instance/backend';
import { Platform } from '@tocsin/state/instance/platform';
import { DiskText, createRedisText, type StoredText } from '@tocsin/state/values/stored-text.store';
import { PeerSilencesClient } from '../../insights/shadow/peer-silences.client';
import { Timeline } from '../../storage/timeline/timeline-event';
import { StatePorts } from '../../cluster/ports/state-ports';
import { ImportHoldService } from './import-hold.service';
import { type ImportReport, ImportWriterService, MAX_LINES, type SnapshotFiles } from './import-writer.service';

/** The flag that names the directory from which Alertmanager's state is imported. */
export abstract class StorageOptions {
  /** The directory that may contain the state of an Alertmanager. Null if there is none. Source: `--storage.path`. */
  abstract readonly storagePath: string | null;
}

/**
 * Imports, only once, the silences and notification log of the Alertmanager that used this directory before.
 *
 * It must run after the state was restored and before the first flush, so that notifications that Alertmanager has sent
 * are not repeated. Entries that cannot be read are logged and skipped.
 */
@Injectable()
export class ImportAlertmanagerService {
  constructor(
    private readonly options: StorageOptions,
    private readonly platform: Platform,
    private readonly target: StatePorts,
    private readonly writer: ImportWriterService,
    private readonly peers: PeerSilencesClient,
    private readonly hold: ImportHoldService,
    private readonly timeline: Timeline,
  ) {}

  /** Runs the import unless it is already done. Never throws, because the notifier also works without it. */
  async run(): Promise<void> {
    const { backend, log } = this.platform;
    const { storagePath } = this.options;
    // If Tocsin has used the directory without Redis, Alertmanager's files in it are out of date.
    const isOutdated = backend.kind === 'redis' && storagePath !== null && hasState(storagePath);
    const directory = isOutdated ? null : storagePath;
    const progress = openProgress(backend);
    if (directory === null && !this.peers.hasPeers) return;
    try {
      const before = await progress.read();
      if (before === 'done') return;
      const files = await loadSnapshotFiles(directory);
      if (files.silences === null && files.nflog === null && files.faults.length === 0) {
        if (before === 'begun' || this.isUnused()) await this.importFromPeers(progress);
        return;
      }
      if (before === null && !this.isUnused()) {
        log.warn('Alertmanager files not imported: there are alerts or silences already', { directory });
      } else {
        await progress.write('begun');
        await this.hold.start();
        this.report(directory, await this.writer.importFiles(files));
      }
      // Files that could not be opened are tried again at the next start.
      if (files.faults.length === 0) await progress.write('done');
    } catch (error) {
      log.warn('Import from Alertmanager failed; retrying at the next start', {
        directory,
        err: error,
      });
    }
  }

  /** Imports silences only, because Alertmanager's API does not expose the notification log. */
  private async importFromPeers(progress: StoredText): Promise<void> {
    const { peers, timeline } = this;
    const { backend, log } = this.platform;
    if (!peers.hasPeers) return;
    await progress.write('begun');
    const result = await peers.read();
    if (!result.ok) {
      log.warn('Cannot import silences from any --cluster.peer; silenced alerts may be notified', {
        err: result.reasons.join('; '),
        hint: 'the next start tries again; if you exported the silences, run "tocsin silence import"',
      });
      return;
    }
    await this.hold.start();
    const nowMs = backend.clock.nowMs();
    const count = await this.writer.importPeerSilences(result.silences);
    await progress.write('done');
    log.info('Imported silences from --cluster.peer', { silences: count });
    const message = `Imported from a running Alertmanager: ${formatCount(count, 'silence')}`;
    timeline.record({ atMs: nowMs, kind: 'system', message, detail: { silences: count } });
  }

  private isUnused(): boolean {
    return this.target.alertStore.alerts.size === 0 && this.target.silences.size === 0;
  }

  private report(directory: string | null, { faults, ...counts }: ImportReport): void {
    const { backend, log } = this.platform;
    for (const fault of faults.slice(0, MAX_LINES)) {
      log.warn('Cannot read Alertmanager data', { directory, fault });
    }
    log.info('Imported from Alertmanager', { directory, ...counts, unreadable: faults.length });
    this.timeline.record({
      atMs: backend.clock.nowMs(),
      kind: 'system',
      message:
        `Imported from Alertmanager: ${formatCount(counts.silences, 'silence')}, ` +
        `${formatCount(counts.notifications, 'notification log entry', 'notification log entries')}; ` +
        `${faults.length} unreadable, ${counts.unmapped} without a matching group`,
      detail: { ...counts, faults: faults.slice(0, MAX_LINES) },
    });
  }
}

/**
 * Opens the progress of the import: `begun`, `done`, or null if it never started. An interrupted import can safely be
 * repeated.
 */
function openProgress(backend: Backend): StoredText {
  if (backend.kind === 'embedded') return new DiskText(backend.store, 'moved-in', 'state');
  return createRedisText(backend.redis.commands, backend.keys.importProgress());
}

async function loadSnapshotFiles(directory: string | null): Promise<SnapshotFiles> {
  const faults: string[] = [];
  const load = async (name: string): Promise<Uint8Array | null> => {
    if (directory === null) return null;
    try {
      return await readFile(join(directory, name));
    } catch (error) {
      if (getErrorCode(error) !== 'ENOENT') faults.push(`${name}: ${describeError(error)}`);
      return null;
    }
  };
  return { silences: await load('silences'), nflog: await load('nflog'), faults };
}
