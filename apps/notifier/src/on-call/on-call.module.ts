import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Platform } from '@tocsin/state/instance/platform';
import { createRedisText } from '@tocsin/state/values/stored-text.store';
import { sharedTable } from '../storage/shared-rows/shared-table.provider';
import { ACKNOWLEDGEMENTS, AcknowledgementStore } from './acknowledgements/acknowledgement';
import { LinkKeyService, LinkKeyStore, openDiskLinkKey } from './actions/link-key.store';
import { LINKED_ALERTS, LinkedAlertsStore } from './actions/linked-alerts';
import { LinkedAlertsService } from './actions/linked-alerts.service';
import { REPLACED_LINK_KEY, ReplacedLinkKeyStore } from './actions/replaced-link-key';

/**
 * Provides the stored state that the on-call features share: the acknowledgements, the key that signs links in
 * notifications, and the alerts that each link applies to. To inject `OnCall`, import nothing: it comes from the global
 * `PagingModule`.
 */
@Module({
  providers: [
    sharedTable(AcknowledgementStore, ACKNOWLEDGEMENTS),
    sharedTable(LinkedAlertsStore, LINKED_ALERTS),
    sharedTable(ReplacedLinkKeyStore, REPLACED_LINK_KEY),
    LinkedAlertsService,
    LinkKeyService,
    factory({ provide: LinkKeyStore, inject: [Platform], useFactory: openLinkKey }),
  ],
  exports: [AcknowledgementStore, LinkKeyService, LinkedAlertsService],
})
export class OnCallModule {}

function openLinkKey({ backend }: Platform): LinkKeyStore {
  if (backend.kind === 'embedded') return openDiskLinkKey(backend.store);
  return createRedisText(backend.redis.commands, backend.keys.linkKey());
}
