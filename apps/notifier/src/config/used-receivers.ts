import { listStepTargets } from '../on-call/policies/escalation-policy';
import { listSchedulePeople } from '../on-call/schedules/schedule';
import type { NotifierConfig } from './notifier-config';

/** Returns the names of the receivers and people that a route, an escalation policy, or a schedule uses. */
export function listUsedReceivers({ routes, escalationPolicies, schedules }: NotifierConfig): Set<string> {
  return new Set([
    ...Array.from(routes.byId.values(), ({ receiver }) => receiver),
    ...[...escalationPolicies.values()].flatMap(listStepTargets),
    ...schedules.flatMap(listSchedulePeople),
  ]);
}
