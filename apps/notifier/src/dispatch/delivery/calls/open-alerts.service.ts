import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { AlertStore } from '../../../storage/alerts/alert-store';
import type { AlertReference } from '../../../storage/notifications/notification-record';
import { ActiveDispatch } from '../../active-dispatch';
import { type ClosedAlerts, findClosedAlerts } from './call-content';
import { CurrentSuppression } from '../../current-suppression';
import { OnCall } from '../../on-call';

/** Checks whether the alerts of a waiting page are still firing, unsuppressed, and unacknowledged. */
@Injectable()
export class OpenAlertsService {
  constructor(
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly suppression: CurrentSuppression,
    private readonly onCall: OnCall,
    private readonly clock: Clock,
  ) {}

  /** Returns which of these alerts aren't open in a group now. Alerts unknown to this notifier count as open. */
  findClosed(groupId: string, receiver: string, alerts: readonly AlertReference[]): ClosedAlerts {
    const { active, alertStore, suppression, onCall, clock } = this;
    const nowMs = clock.nowMs();
    const stored = alerts.flatMap(({ fingerprint }) => alertStore.alerts.get(fingerprint) ?? []);
    const getOnCall = (id: string) => onCall.forGroup(id, receiver);
    const state = { groups: active.groups, suppression: suppression.at(nowMs), getOnCall };
    return findClosedAlerts(groupId, stored, state, nowMs);
  }
}
