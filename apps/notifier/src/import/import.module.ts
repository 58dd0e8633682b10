import { Module } from '@nestjs/common';
import { OnCallModule } from '../on-call/on-call.module';
import { ReloadModule } from '../reload/reload.module';
import { TimelineModule } from '../timeline/timeline.module';
import { ImportNotifierService, ImportStateService } from './import-state.service';

/** Takes over the state of an Alertmanager, or of a notifier that ran without Redis. */
@Module({
  imports: [OnCallModule, ReloadModule, TimelineModule],
  providers: [ImportStateService, ImportNotifierService],
  exports: [ImportStateService],
})
export class ImportModule {}
