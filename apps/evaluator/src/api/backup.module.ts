import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { SnapshotController, SnapshotSource } from '@tocsin/state/backup/snapshot.controller';
import { OutageMode } from '../state/outage-mode';

/**
 * Serves snapshots of an evaluator that shares its state with no notifier. The controller reads the rule states by
 * itself.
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
