import { Injectable } from '@nestjs/common';
import type { ExpandedNotification } from '../../../storage/notifications/alert-references';
import type { Notification } from '../../../receivers/integration';
import {
  findAnnouncedAcknowledgement,
  getLoudness,
  isNotifiedAsFiring,
  type NotificationRecord,
  type NotifiedAlert,
} from '../../../storage/notifications/notification-record';
import { SilenceLookup } from '../../../suppression/silences/silence-lookup';
import { ActiveDispatch } from '../../active-dispatch';
import { NotificationActions, OnCall } from '../../on-call';
import { ReadyTrends } from '../../trends/ready-trends';
import type { ClaimedDelivery } from '../delivery-plan';
import type { Delivery } from '../delivery-report.service';
import { getReceiverData } from '../record-transitions';
import { needsFallback } from '../unfinished-attempts';
import { noteEndedSilences } from './was-silenced';

/** Builds what an integration gets from a pending notification. */
@Injectable()
export class BuildNotificationService {
  /** Without `actions`, notifications have no links or buttons. Simulations leave out `trends`. */
  constructor(
    private readonly active: ActiveDispatch,
    private readonly silences: SilenceLookup,
    private readonly onCall: OnCall,
    private readonly actions?: NotificationActions,
    private readonly trends?: ReadyTrends,
  ) {}

  /** Builds the notification of `alerts`, which are the pending alerts that this integration is notified of. */
  build(
    { claim, record, integration }: ClaimedDelivery,
    delivery: Delivery<NotifiedAlert>,
    alerts: readonly NotifiedAlert[],
    nowMs: number,
  ): Notification {
    const { pending } = delivery;
    const acknowledgement = findAnnouncedAcknowledgement(pending);
    const mayAct = acknowledgement ? acknowledgement.unacknowledged !== undefined : alerts.some(isNotifiedAsFiring);
    // A phone call gets one link for all its pages.
    const actions = mayAct && !integration.takesOnlyPages ? this.actions?.createActions(delivery) : undefined;
    const groupReceiver = pending.group.receiver;
    const onCall = this.onCall.forGroup(claim.id, groupReceiver);
    return {
      ...buildNotification(pending, alerts, record, needsFallback(record, nowMs)),
      ...noteEndedSilences(delivery, this.silences, onCall),
      ...(getLoudness(pending) && { timeZone: onCall.findZone(integration.receiver, pending.decidedAtMs).name }),
      ...(groupReceiver !== integration.receiver && { groupReceiver }),
      ...(this.active.config.people.includes(integration.receiver) && { isForPerson: true as const }),
      ...(acknowledgement && actions ? { alarmActions: actions } : actions),
      ...(integration.showsTrend && this.trends?.pick(alerts, nowMs)),
    };
  }

  /** Adds the link of a phone call, after its pages have been combined. */
  addActions(notification: Notification, delivery: Delivery): Notification {
    return { ...notification, ...this.actions?.createActions(delivery) };
  }
}

/** Returns the fields that depend only on the notification and its record. */
export function buildNotification(
  pending: ExpandedNotification,
  alerts: readonly NotifiedAlert[],
  { lastNotified }: NotificationRecord,
  useFallback: boolean,
): Notification {
  const { reason, sequence, group, suppression } = pending;
  const acknowledgement = findAnnouncedAcknowledgement(pending);
  const loudness = getLoudness(pending);
  return {
    reason,
    sequence,
    alerts,
    groupKey: group.groupKey,
    groupLabels: group.groupLabels,
    routeLabels: group.routeLabels,
    receiverData: getReceiverData(pending, lastNotified),
    previous: lastNotified,
    ...(suppression && reason.startsWith('muted by') && { suppression }),
    ...(acknowledgement && { acknowledgement }),
    ...(loudness && { loudness }),
    ...(pending.kind === 'page' && pending.why && { why: pending.why }),
    ...(useFallback && { useFallback }),
  };
}
