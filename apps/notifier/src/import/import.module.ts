import { Module } from '@nestjs/common';
import { DispatchModule } from '../pipeline/dispatch.module';
import { ServerUrlsModule } from '../server-urls/server-urls.module';
import { TimelineModule } from '../timeline/timeline.module';
import { ImportHoldService } from './import-hold.service';
import { ImportStateService } from './import-state.service';
import { PeerSilencesClient } from './peer-silences.client';

/** Takes over the state of an Alertmanager. */
@Module({
  imports: [DispatchModule, ServerUrlsModule, TimelineModule],
  providers: [ImportHoldService, ImportStateService, PeerSilencesClient],
  exports: [ImportHoldService, ImportStateService],
})
export class ImportModule {}
