import { Injectable } from '@nestjs/common';
import { ConfigSyncService } from '../config/reload/config-sync.service';
import { LinkKeyService } from '../on-call/actions/link-key.store';
import { StateConnection } from '../storage/connection/state-connection';
import { ImportAlertmanagerService } from '../admin/import/import-alertmanager.service';

/** Loads what a notifier needs besides its stores: imported data, the key for links, and the configurations in use. */
@Injectable()
export class LoadStateService {
  constructor(
    private readonly importState: ImportAlertmanagerService,
    private readonly linkKey: LinkKeyService,
    private readonly configSync: ConfigSyncService,
    private readonly connection: StateConnection,
  ) {}

  async load(): Promise<void> {
    await this.importState.run();
    await this.linkKey.read();
    // Redis may have lost the key that signs links during an outage. Reading the key stores it again if it is missing.
    this.connection.onSwitch(() => void this.linkKey.read());
    await this.configSync.restore();
  }
}
