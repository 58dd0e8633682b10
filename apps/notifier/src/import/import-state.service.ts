import { Injectable } from '@nestjs/common';
import { hasState } from '@tocsin/state/disk/load-state.service';
import type { Backend } from '@tocsin/state/instance/backend.client';
import { Platform } from '@tocsin/state/instance/platform';
import { DiskText, createRedisText, type StoredText } from '@tocsin/state/values/stored-text.store';
import { ActiveConfig } from '../pipeline/active-config';
import { StatePorts } from '../state/state-ports';
import { Timeline } from '../timeline/timeline-event';
import { ImportAlertmanagerService } from './import-alertmanager.service';
import { PeerSilencesClient } from './peer-silences.client';
import { StorageOptions, ImportNotifierService } from './import-notifier.service';

/**
 * Imports what an Alertmanager, or a notifier without Redis, has stored in `--storage.path`. Each is imported only
 * once.
 */
@Injectable()
export class ImportStateService {
  constructor(
    private readonly options: StorageOptions,
    private readonly platform: Platform,
    private readonly importNotifier: ImportNotifierService,
    private readonly target: StatePorts,
    private readonly active: ActiveConfig,
    private readonly timeline: Timeline,
    private readonly peers: PeerSilencesClient,
  ) {}

  async run(): Promise<void> {
    const { storagePath } = this.options;
    if (storagePath === null) return this.importAlertmanager(null);
    // If a notifier without Redis has used this directory, import only its state, which already includes any
    // Alertmanager files that it found there.
    const isFromNotifier = this.platform.backend.kind === 'redis' && hasState(storagePath);
    await (isFromNotifier ? this.importNotifier.run(storagePath) : this.importAlertmanager(storagePath));
  }

  private async importAlertmanager(folder: string | null): Promise<void> {
    const { backend, log } = this.platform;
    const { alertStore, silences, records } = this.target;
    const { config, integrations } = this.active;
    const service = new ImportAlertmanagerService({
      folder,
      peers: this.peers,
      progress: openProgress(backend),
      isUnused: () => alertStore.alerts.size === 0 && silences.size === 0,
      silences,
      records,
      routes: config.routes,
      isIntegration: (key) => integrations.byKey(key) !== undefined,
      clock: backend.clock,
      log,
      timeline: this.timeline,
    });
    await service.run();
  }
}

/** Opens the stored value that tracks the progress of the import from Alertmanager. */
function openProgress(backend: Backend): StoredText {
  if (backend.kind === 'embedded') return new DiskText(backend.store, 'moved-in', 'state');
  return createRedisText(backend.redis.commands, backend.keys.importProgress());
}
