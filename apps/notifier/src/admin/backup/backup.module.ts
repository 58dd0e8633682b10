import { Module } from '@nestjs/common';
import { SnapshotController, SnapshotSource } from '@tocsin/state/backup/snapshot.controller';
import { ReloadModule } from '../../config/reload/reload.module';
import { OnCallModule } from '../../on-call/on-call.module';
import { SilencesModule } from '../../suppression/silences/silences.module';
import { ReadinessModule } from '../../cluster/readiness.module';
import { NotificationLogSnapshotService } from './notification-log-snapshot.service';
import { NotifierSnapshotService } from './notifier-snapshot.service';

/** Serves snapshots for `tocsin backup`. */
@Module({
  imports: [OnCallModule, ReadinessModule, ReloadModule, SilencesModule],
  controllers: [SnapshotController],
  providers: [NotificationLogSnapshotService, { provide: SnapshotSource, useClass: NotifierSnapshotService }],
})
export class BackupModule {}
