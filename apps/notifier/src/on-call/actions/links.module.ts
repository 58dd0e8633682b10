import { Module } from '@nestjs/common';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { EvaluatorModule } from '../../evaluator-api/evaluator.module';
import { AlertsModule } from '../../storage/alerts/alerts.module';
import { SilencesModule } from '../../suppression/silences/silences.module';
import { AcknowledgementsModule } from '../acknowledgements/acknowledgements.module';
import { OnCallModule } from '../on-call.module';
import { ButtonPressesService } from './button-presses.service';
import { ChatConnectionsService } from './chat-connections.service';
import { ConfirmationScreensService } from './confirmation-screens.service';
import { LinkCoverageService } from './link-coverage.service';
import { LinkKeyController } from './link-key.controller';
import { LinkStatesService } from './link-states.service';
import { LinkedActionsService } from './linked-actions.service';
import { LinkedReassignmentService } from './linked-reassignment.service';
import { LinkedSilenceService } from './linked-silence.service';
import { LinksController } from './links.controller';
import { PhoneKeysService } from './phone-keys.service';

/** Lets people act on alerts through the links in notifications, the buttons in chats, and the keys of a phone call. */
@Module({
  imports: [AcknowledgementsModule, AlertsModule, EvaluatorModule, OnCallModule, ServerUrlsModule, SilencesModule],
  controllers: [LinkKeyController, LinksController],
  providers: [
    ButtonPressesService,
    ChatConnectionsService,
    ConfirmationScreensService,
    LinkCoverageService,
    LinkedActionsService,
    LinkedReassignmentService,
    LinkedSilenceService,
    LinkStatesService,
    PhoneKeysService,
  ],
  exports: [ChatConnectionsService],
})
export class LinksModule {}
