import { Injectable } from '@nestjs/common';
import type { AlertStates, FiringGroup } from '@tocsin/api/acknowledgements';
import { addCount } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { streamJsonArray } from '@tocsin/http/requests/json-text';
import type { Query } from '@tocsin/http/requests/query.schema';
import type { GroupWithAlerts, QueryResults } from '../../dispatch/alert-queries/alert-queries';
import { AlertQueriesService } from '../../dispatch/alert-queries/alert-queries.service';
import type { AcknowledgementSummary } from '../../storage/notifications/notification-record';
import { ActiveOnCall } from '../active-on-call';
import { toAcknowledgementJson } from './acknowledgement-json';
import { findAlertStates } from './alert-states';
import type { CurrentAcknowledgements } from './current-acknowledgements';
import { CurrentAcknowledgementsService } from './current-acknowledgements.service';

/** Lists the groups with firing alerts, with their acknowledgements. */
@Injectable()
export class FiringGroupsService {
  constructor(
    private readonly queries: AlertQueriesService,
    private readonly current: CurrentAcknowledgementsService,
    private readonly active: ActiveOnCall,
    private readonly clock: Clock,
  ) {}

  /** Returns the JSON of `FiringGroups` in pieces, because it can be very large. Throws a 400 if the query is invalid. */
  stream(query: Query): Generator<string> {
    const found = this.queries.findGroups(query);
    return groupsJson(found, this.current.at(this.clock.nowMs()), this.active.config.escalationPolicies);
  }

  /** Returns which firing alerts are acknowledged or muted. */
  getAlertStates(): Promise<AlertStates> {
    return runInSlices(findAlertStates(this.queries.findGroups({}), this.current.at(this.clock.nowMs())));
  }
}

/** Yields the JSON of `FiringGroups` group by group. */
function* groupsJson(
  found: QueryResults<GroupWithAlerts>,
  acknowledgements: Pick<CurrentAcknowledgements, 'findForAlert'>,
  policiesByReceiver: ReadonlyMap<string, unknown>,
): Generator<string> {
  yield '{"groups":';
  yield* streamJsonArray(found, (item) => {
    const { id, route, labels } = item.group;
    const given = new Map<AcknowledgementSummary, number>();
    for (const { alert } of item.alerts) {
      const acknowledgement = acknowledgements.findForAlert(alert, id);
      if (acknowledgement !== null) addCount(given, acknowledgement);
    }
    const group: FiringGroup = {
      id,
      receiver: route.receiver,
      labels,
      alerts: item.alerts.map(({ alert }) => alert.fingerprint),
      ...(policiesByReceiver.has(route.receiver) && { hasEscalationPolicy: true }),
      ...(given.size > 0 && {
        acknowledgements: Array.from(given, ([one, alerts]) => ({ ...toAcknowledgementJson(one), alerts })),
      }),
    };
    return JSON.stringify(group);
  });
  yield '}';
}
