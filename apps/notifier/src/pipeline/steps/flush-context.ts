import { wasSetAhead } from '@tocsin/common/time/set-back';
import type { Labels } from '@tocsin/labels/label-set';
import type { AlertView, StoredAlert } from '../../alerts/alert-store';
import type { Incident } from '../../notifications/incident';
import type { Integration } from '../../notifications/integration';
import {
  INCIDENT,
  type NotificationRecord,
  type NotifiedGroup,
  type SuppressionNote,
} from '../../notifications/notification-record';
import { findSuppressed, type SuppressedBy, type Suppression } from '../../notifications/suppression';
import { continuedOverGaps, type GroupAcknowledgements } from '../../on-call/acknowledgement';
import { MIN_QUIET_MS } from '../../on-call/advance-incident';
import type { EscalationPolicy } from '../../on-call/escalation';
import type { OnMuted } from '../../routing/route';
import type { GroupIndex, GroupRef } from '../groups';
import { flushOrder } from './flush-order';

/** Everything that the decision about a group depends on. */
export interface FlushContext {
  readonly nowMs: number;
  /** When this notifier started: see `isInterrupted`. */
  readonly startedAtMs: number;
  /** In flush order. */
  readonly members: readonly StoredAlert[];
  /** By fingerprint. */
  readonly suppressed: ReadonlyMap<string, SuppressedBy>;
  readonly isAcknowledgement: Suppression['isAcknowledgement'];
  readonly describe: (by: SuppressedBy) => SuppressionNote;
  /** Null: nobody has acknowledged any alert of the group. */
  readonly acknowledgements: GroupAcknowledgements | null;
  /** Of the group's receiver and its escalation policy. */
  readonly integrations: readonly FlushedIntegration[];
  /** By integration. */
  readonly records: ReadonlyMap<string, NotificationRecord>;
  readonly group: NotifiedGroup;
  readonly groupIntervalMs: number;
  /** Of an integration, by key: see `DeliveryGate`. */
  readonly heldBackUntilMs: (integration: string) => number;
  /** Changes of alerts wait for the next regular flush. Only people on call and acknowledgements do not. */
  readonly isEarly: boolean;
  /** Null: the receiver of the group has none. */
  readonly policy: EscalationPolicy | null;
  /** As of the last flush. Null: there is none. */
  readonly incident: Incident | null;
  /** How long alerts have to stay away until people on call are notified that they have resolved, if they come and go. */
  readonly quietMs: number;
}

export interface FlushedIntegration extends Pick<Integration, 'key' | 'kind' | 'receiver' | 'sendResolved' | 'limits'> {
  readonly onMuted: OnMuted;
  /** It belongs to the receiver of the group. Otherwise to people or receivers in the steps of its escalation policy, or who were there. */
  readonly isOwn: boolean;
}

export interface FlushInput extends Pick<FlushContext, 'nowMs' | 'members' | 'records'> {
  readonly group: GroupRef;
  /** See `integrationsFor`. */
  readonly integrations: readonly Integration[];
  /** Default: none. */
  readonly policy?: EscalationPolicy | undefined;
  /** Default: none. */
  readonly acknowledgements?: GroupAcknowledgements | undefined;
  readonly suppression: Suppression;
  /** Default: long ago. */
  readonly startedAtMs?: number;
  /** Default: never. */
  readonly heldBackUntilMs?: FlushContext['heldBackUntilMs'];
  /** Default: as configured. */
  readonly routeLabels?: Labels;
  /** The group in the due queue. */
  readonly claim: { readonly partition: string; readonly revision: number };
  /** Default false. */
  readonly isEarly?: boolean;
}

export function flushContext({
  nowMs,
  group,
  members,
  integrations,
  policy,
  acknowledgements,
  records,
  suppression,
  startedAtMs = 0,
  heldBackUntilMs = () => -Infinity,
  routeLabels = group.route.labels,
  claim,
  isEarly = false,
}: FlushInput): FlushContext {
  const { route } = group;
  const incident = records.get(INCIDENT)?.incident ?? null;
  const quietMs = Math.max(MIN_QUIET_MS, route.groupIntervalMs);
  return {
    nowMs,
    startedAtMs,
    members,
    suppressed: findSuppressed(members, route, suppression),
    isAcknowledgement: suppression.isAcknowledgement,
    describe: (by) => suppression.describe(by, route),
    acknowledgements: acknowledgements ? continuedOverGaps(acknowledgements, { incident, members, quietMs }) : null,
    integrations: integrations.map(({ key, kind, receiver, sendResolved, onMuted, limits }) => ({
      key,
      kind,
      receiver,
      sendResolved,
      onMuted: onMuted ?? route.onMuted,
      limits,
      isOwn: receiver === route.receiver,
    })),
    records,
    groupIntervalMs: route.groupIntervalMs,
    heldBackUntilMs,
    isEarly,
    policy: policy ?? null,
    incident,
    quietMs,
    group: {
      receiver: route.receiver,
      groupKey: group.key,
      groupLabels: group.labels,
      routeLabels,
      repeatIntervalMs: route.repeatIntervalMs,
      partition: claim.partition,
      revision: claim.revision,
    },
  };
}

/** The time at which a flush looks at a group: now, but never before an earlier decision about it. That may come from a notifier whose clock
 *  is slightly ahead, and an alert that was resolved for it must not fire again for this one. */
export function flushTimeMs(records: FlushContext['records'], nowMs: number): number {
  let flushMs = nowMs;
  // Sequence numbers follow the time of the decision.
  for (const { sequence } of records.values()) if (!wasSetAhead(sequence, nowMs)) flushMs = Math.max(flushMs, sequence);
  return flushMs;
}

/** The alerts of a group in flush order. */
export function groupMembers(
  groups: Pick<GroupIndex, 'members' | 'isInOrder' | 'keepOrder'>,
  alerts: AlertView,
  groupId: string,
): StoredAlert[] {
  const members: StoredAlert[] = [];
  for (const fingerprint of groups.members(groupId)) {
    const alert = alerts.get(fingerprint);
    if (alert !== undefined) members.push(alert);
  }
  if (groups.isInOrder(groupId)) return members;
  members.sort(flushOrder);
  groups.keepOrder(groupId, members);
  return members;
}
