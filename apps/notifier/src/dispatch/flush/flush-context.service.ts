import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { ReportedEnds } from '../../storage/alerts/reported-ends';
import type { Suppression } from '../../suppression/suppression';
import { ActiveDispatch, listGroupIntegrations } from '../active-dispatch';
import { DeliveryGates } from '../delivery/limits/delivery-gates.service';
import { createFlushContext, type FlushContext } from '../flush-steps/flush';
import type { GroupRef } from '../groups';
import { OnCall } from '../on-call';
import { RouteLabels } from '../route-labels.service';
import type { DueEntry } from './flush-state.service';

/** Collects everything that the steps in `flush-steps/` need to know about a group. */
@Injectable()
export class FlushContextService {
  /** When this notifier started, epoch ms. */
  readonly startedAtMs: number;

  constructor(
    private readonly active: ActiveDispatch,
    private readonly onCall: OnCall,
    private readonly gates: DeliveryGates,
    private readonly reportedEnds: ReportedEnds,
    private readonly routeLabels: RouteLabels,
    clock: Clock,
  ) {
    this.startedAtMs = clock.nowMs();
  }

  create(
    { claim, flushId, records }: DueEntry,
    group: GroupRef,
    members: readonly StoredAlert[],
    suppression: Suppression,
    nowMs: number,
  ): FlushContext {
    const { active, reportedEnds, routeLabels, gates } = this;
    const { receiver } = group.route;
    const onCall = this.onCall.forGroup(group.id, receiver);
    return createFlushContext({
      nowMs,
      startedAtMs: this.startedAtMs,
      heldBackUntilMs: (key) => gates.heldBackUntilMs(key),
      isPausedByReceiver: (key) => (gates.state(key)?.waitUntilMs ?? null) !== null,
      getFullAtMs: (key) => gates.state(key)?.fullAtMs,
      getReportedEndMs: (alert) => reportedEnds.getEndMs(alert),
      group,
      members,
      integrations: listGroupIntegrations(active.integrations, receiver, onCall.listRecipients(nowMs), records),
      records,
      suppression,
      routeLabels: routeLabels.render(group, members, nowMs),
      claim,
      isEarly: flushId.kind === 'early',
      onCall,
    });
  }
}
