import { Module } from '@nestjs/common';
import { OnCallModule } from '../on-call/on-call.module';
import { ReloadModule } from '../reload/reload.module';
import { ServerUrlsModule } from '../server-urls/server-urls.module';
import { TimelineModule } from '../timeline/timeline.module';
import { ImportStateService } from './import-state.service';
import { ImportNotifierService } from './import-notifier.service';
import { PeerSilencesClient } from './peer-silences.client';

/** Takes over the state of an Alertmanager, or of a notifier that ran without Redis. */
@Module({
  imports: [OnCallModule, ReloadModule, ServerUrlsModule, TimelineModule],
  providers: [ImportStateService, ImportNotifierService, PeerSilencesClient],
  exports: [ImportStateService],
})
export class ImportModule {}
