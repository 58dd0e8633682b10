import { Module } from '@nestjs/common';
import { SnapshotController, SnapshotSource } from '@tocsin/state/backup/snapshot.controller';
import { OnCallModule } from '../on-call/on-call.module';
import { ReloadModule } from '../reload/reload.module';
import { SilencesModule } from '../silences/silences.module';
import { ReadinessModule } from '../state/readiness.module';
import { NotifierSnapshotService } from './notifier-snapshot.service';

/** Serves snapshots for `tocsin backup`. */
@Module({
  imports: [OnCallModule, ReadinessModule, ReloadModule, SilencesModule],
  controllers: [SnapshotController],
  providers: [{ provide: SnapshotSource, useClass: NotifierSnapshotService }],
})
export class BackupModule {}
