import { Injectable } from '@nestjs/common';
import { quote } from '@tocsin/go/text/quote';
import type { AuditedChange } from '@tocsin/http/server/access/audit-log';
import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { resolveSteps } from '../policies/escalation-policy';
import { describeUnknownName } from '../unknown-name';
import { AcknowledgeableGroups } from './acknowledgeable-groups.service';
import { findAcknowledgement, type GroupAcknowledgements, markRepeated } from './acknowledgement';
import { describeAcknowledgementChange } from './acknowledgement-audit';
import { type AcknowledgeableGroup, type AcknowledgementChange, toTimelineEvent } from './acknowledgement-change';
import { ChangeAcknowledgementsService } from './change-acknowledgements.service';
import { GroupSuppression } from './group-suppression';
import { findNextPerson, listRecentReassignments, markReassigned } from './reassignment';

/** A request to reassign firing alerts of a group. */
interface ReassignRequest {
  /** The requester's name, as it is shown to others. */
  readonly by: string;
  /** The requester's name in the on-call file, which determines their step. Defaults to `by`. */
  readonly person?: string;
  /** If null, the first person after the requester's own step who hasn't been paged. */
  readonly to: string | null;
  readonly note: string;
  /** The fingerprints of the alerts. If null, all firing alerts of the group. */
  readonly alerts: ReadonlySet<string> | null;
  /** Whether to leave out the alerts that someone other than `by` has acknowledged. Defaults to false. */
  readonly keepsOthersAcknowledgements?: boolean;
}

/** The outcome of a `ReassignRequest`. */
export type ReassignResult =
  /** `change` is the entry for the audit log. It is absent if the request only repeated a recent one. */
  | { readonly kind: 'reassigned'; readonly to: string; readonly change?: AuditedChange }
  | { readonly kind: 'rejected'; readonly reason: 'unknown group' | 'nothing fires' | 'not permitted' }
  /** No one could be paged. `message` says why, and what to do. */
  | { readonly kind: 'impossible'; readonly message: string };

/** Reassigns firing alerts to a person. The flush that follows pages them; see rule 9 in `oncall-yml.md`. */
@Injectable()
export class ReassignmentsService {
  constructor(
    private readonly changes: ChangeAcknowledgementsService,
    private readonly groups: AcknowledgeableGroups,
    private readonly suppression: GroupSuppression,
  ) {}

  /** Returns whether a group has an escalation policy, without which its alerts can't be reassigned. */
  hasPolicy(groupId: string): boolean {
    const group = this.groups.group(groupId);
    return group !== null && this.groups.findPolicy(group.receiver) !== undefined;
  }

  /** Reassigns alerts and ends their acknowledgement. Resolves once the change is durable. */
  async reassign(groupId: string, request: ReassignRequest): Promise<ReassignResult> {
    const paged = request.to === null ? await this.groups.listPaged(groupId) : new Set<string>();
    const result = await this.changes.change(groupId, (group, current, nowMs) =>
      this.decide({ group, current, paged, nowMs }, request),
    );
    return result === 'unknown group' ? { kind: 'rejected', reason: result } : result;
  }

  private decide(state: GroupState, request: ReassignRequest): AcknowledgementChange<ReassignResult> {
    const { group, current, nowMs } = state;
    const { by, note, alerts: requested, keepsOthersAcknowledgements = false } = request;
    const firing = group.members.filter(
      (alert) => !isResolved(alert, nowMs) && (requested?.has(alert.fingerprint) ?? true),
    );
    if (firing.length === 0) return { result: { kind: 'rejected', reason: 'nothing fires' } };
    const isKept = (alert: StoredAlert): boolean =>
      keepsOthersAcknowledgements && (findAcknowledgement(current, alert, nowMs)?.by ?? by) !== by;
    const alerts = firing.filter((alert) => !isKept(alert));
    if (alerts.length === 0) return { result: { kind: 'rejected', reason: 'not permitted' } };
    const target = this.findTarget(state, request, alerts);
    if ('message' in target) return { result: { kind: 'impossible', message: target.message } };
    const { to } = target;
    const acknowledgements = markReassigned(current, alerts, { by, to, note }, group.members, nowMs);
    if (acknowledgements === null) {
      const write = { acknowledgements: markRepeated(current!, alerts, group.members, nowMs) };
      return { write, result: { kind: 'reassigned', to } };
    }
    const message = `reassigned to ${to} by ${by}${note && `: ${note}`}`;
    const detail = { action: 'unacknowledged', groupLabels: group.labels, by, note, to } as const;
    const audited = describeAcknowledgementChange('reassign', group, alerts.length);
    return {
      write: { acknowledgements, event: toTimelineEvent(group, nowMs, alerts, message, detail) },
      result: { kind: 'reassigned', to, change: { ...audited, summary: `${audited.summary} to ${to}` } },
    };
  }

  private findTarget(
    { group, current, paged, nowMs }: GroupState,
    { by, person = by, to }: ReassignRequest,
    alerts: readonly StoredAlert[],
  ): { readonly to: string } | { readonly message: string } {
    const policy = this.groups.findPolicy(group.receiver);
    if (policy === undefined) {
      const advice = 'add one to escalation_policies in the on-call file';
      return { message: `receiver ${quote(group.receiver)} has no escalation policy; ${advice}` };
    }
    const people = this.groups.listPeople();
    if (to !== null && !people.includes(to)) return { message: describeUnknownName('person', to, people) };
    if (this.suppression.areSuppressed(group.id, alerts)) {
      return { message: 'the alerts are silenced, inhibited, or muted, so no one would be paged; end that first' };
    }
    if (to !== null) return { to };
    // A repeated request must find the same person again, although the first request has paged them.
    const recent = new Set(listRecentReassignments(current, group.members, by, nowMs).map((one) => one.to));
    const candidates = new Set(people.filter((name) => !paged.has(name) || recent.has(name)));
    const next = findNextPerson(resolveSteps({ rounds: policy.steps }, nowMs), person, candidates);
    if (next !== null) return { to: next };
    return { message: 'no one is left to page in the later steps; choose a person in the web UI' };
  }
}

/** The state of a group against which a request is decided. */
interface GroupState {
  readonly group: AcknowledgeableGroup;
  readonly current: GroupAcknowledgements | null;
  /** See `AcknowledgeableGroups.listPaged`. */
  readonly paged: ReadonlySet<string>;
  readonly nowMs: number;
}
