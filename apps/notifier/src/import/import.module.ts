import { Module } from '@nestjs/common';
import { ServerUrlsModule } from '../server-urls/server-urls.module';
import { TimelineModule } from '../timeline/timeline.module';
import { ImportStateService } from './import-state.service';
import { PeerSilencesClient } from './peer-silences.client';

/** Takes over the state of an Alertmanager. */
@Module({
  imports: [ServerUrlsModule, TimelineModule],
  providers: [ImportStateService, PeerSilencesClient],
  exports: [ImportStateService],
})
export class ImportModule {}
