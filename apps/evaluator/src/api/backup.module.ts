import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { SnapshotController, SnapshotSource } from '@tocsin/state/backup/snapshot.controller';
import { OutageMode } from '../cluster/outage-mode';

/**
 * Serves the backup endpoint of an evaluator that runs without a notifier. The `SnapshotSource` has no entries, because
 * the controller reads the rule states itself.
 */
@Module({
  controllers: [SnapshotController],
  providers: [
    factory({
      provide: SnapshotSource,
      inject: [OutageMode],
      useFactory: (mode) => ({ unavailableBecause: () => mode.notReadyBecause(), async *readEntries() {} }),
    }),
  ],
})
export class BackupModule {}
