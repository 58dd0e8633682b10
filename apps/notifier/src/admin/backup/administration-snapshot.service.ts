import { Injectable } from '@nestjs/common';
import type { SnapshotEntry } from '@tocsin/state/backup/snapshot';
import { UsedConfigs } from '../../config/reload/used-configs.store';
import { LinkKeyService } from '../../on-call/actions/link-key.store';
import { decodeEvent } from '../../storage/timeline/timeline-store';
import { AuditStore } from '../audit/audit.store';

/** Reads the signing key, the route IDs, and the audit log for a backup. */
@Injectable()
export class AdministrationSnapshotService {
  constructor(
    private readonly linkKey: LinkKeyService,
    private readonly usedConfigs: UsedConfigs,
    private readonly audit: AuditStore,
  ) {}

  /** Throws if a store can't be read. */
  async *readEntries(): AsyncGenerator<SnapshotEntry> {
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
