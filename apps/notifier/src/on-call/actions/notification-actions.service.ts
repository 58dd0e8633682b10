import { Injectable } from '@nestjs/common';
import { findMax } from '@tocsin/common/collections';
import type { Delivery } from '../../dispatch/delivery/delivery-report.service';
import { AddressOptions } from '../../addresses/address-options';
import { ServerUrls } from '../../addresses/server-urls';
import type { NotificationActions } from '../../dispatch/on-call';
import { tocsinKinds } from '../../receivers/integration-kinds';
import type { Notification } from '../../receivers/integration';
import { isNotifiedAsFiring } from '../../storage/notifications/notification-record';
import { OnCallOptions, ActiveOnCall } from '../active-on-call';
import { createActionTokens, toActionUrls } from './action-links';
import { LinkKeyService } from './link-key.store';
import { LinkedAlertsService } from './linked-alerts.service';

/** Creates the buttons or links with which people acknowledge or silence the alerts of a notification. */
@Injectable()
export class NotificationActionsService implements NotificationActions {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly linkKey: LinkKeyService,
    private readonly linkedAlerts: LinkedAlertsService,
    private readonly urls: ServerUrls,
    private readonly addresses: AddressOptions,
    private readonly options: OnCallOptions,
  ) {}

  /**
   * Returns the acknowledge and silence buttons or links for a notification.
   *
   * There are no links without `--web.external-url`, because phones couldn't open them. Integration types that
   * Alertmanager also has get links only if on-call is configured, so that their messages otherwise match
   * Alertmanager's.
   */
  createActions({ integration, groupId, pending }: Delivery): Pick<Notification, 'links' | 'buttons'> {
    const { kind, receiver } = integration;
    const { buttons, escalationPolicies } = this.active.config;
    const hasButtons = Object.hasOwn(buttons, kind);
    if (!hasButtons && this.addresses.externalUrl === undefined) return {};
    const isOnCall =
      this.options.onCallFile !== null || escalationPolicies.size > 0 || tocsinKinds.some((one) => one === kind);
    const key = hasButtons || isOnCall ? this.linkKey.current() : null;
    if (key === null) return {};
    const { decidedAtMs } = pending;
    const firing = pending.alerts.filter(isNotifiedAsFiring);
    const id = this.linkedAlerts.remember(firing.map(({ fingerprint }) => fingerprint));
    // An alert's start time can be later than the flush if its sender's clock is ahead, so use the latest of these
    // times.
    const startedByMs = findMax(firing, (alert) => alert.startsAtMs, decidedAtMs);
    const tokens = createActionTokens({ groupId, receiver, decidedAtMs, alerts: { id, startedByMs } }, key);
    return hasButtons ? { buttons: tokens } : { links: toActionUrls(this.urls.external, tokens) };
  }
}
