import { Module } from '@nestjs/common';
import { DispatchModule } from '../../dispatch/dispatch.module';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { PeerSilencesClient } from '../../insights/shadow/peer-silences.client';
import { TimelineModule } from '../../storage/timeline/timeline.module';
import { SilencesModule } from '../../suppression/silences/silences.module';
import { ImportAlertmanagerService } from './import-alertmanager.service';
import { ImportHoldService } from './import-hold.service';
import { ImportWriterService } from './import-writer.service';

/** Takes over the state of an Alertmanager. */
@Module({
  imports: [DispatchModule, ServerUrlsModule, SilencesModule, TimelineModule],
  providers: [ImportAlertmanagerService, ImportHoldService, ImportWriterService, PeerSilencesClient],
  exports: [ImportAlertmanagerService, ImportHoldService],
})
export class ImportModule {}
