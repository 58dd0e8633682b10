import { Injectable } from '@nestjs/common';
import { AuditLog, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import { describeGroupChange } from '../acknowledgements/acknowledgement-audit';
import { ReassignmentsService, type ReassignResult } from '../acknowledgements/reassignments.service';
import { USED_TOO_OFTEN } from './link-limit';
import type { LinkState } from './link-state';
import { LinkStatesService } from './link-states.service';

/** Reassigns the alerts of a notification for someone who has its acknowledge link, or who answers its phone call. */
@Injectable()
export class LinkedReassignmentService {
  constructor(
    private readonly links: LinkStatesService,
    private readonly reassignments: ReassignmentsService,
    private readonly audit: AuditLog,
  ) {}

  /** Returns whether the link's screen should offer to reassign its alerts. */
  isOffered(state: LinkState): boolean {
    return canReassign(state) && this.reassignments.hasPolicy(state.groupId);
  }

  /** Reassigns the link's alerts to the next person. A link needs no login, so its holder can't choose who is paged. */
  async reassign(token: string): Promise<LinkState> {
    const state = await this.links.look(token);
    if (!canReassign(state)) return state;
    if (!this.links.takeUse(token)) return { ...state, kind: 'not reassigned', message: USED_TOO_OFTEN };
    const groupIds = [...state.groupIds, ...state.otherGroupIds.filter((id) => this.reassignments.hasPolicy(id))];
    const results = await Promise.all(groupIds.map((groupId) => this.reassignIn(groupId, state)));
    const reassigned = results.filter((result) => result.kind === 'reassigned');
    const impossible = results.filter((result) => result.kind === 'impossible');
    // Report a group that wasn't reassigned first, because it still needs this person.
    if (impossible[0] !== undefined) {
      const total = impossible.length + reassigned.length;
      const share = reassigned.length > 0 ? `this applies to ${impossible.length} of ${total} alert groups: ` : '';
      return { ...state, kind: 'not reassigned', message: share + impossible[0].message };
    }
    // In the meantime, the alerts have resolved or someone else has acknowledged them.
    if (reassigned.length === 0) return this.links.look(token);
    const assignees = new Set(reassigned.map((result) => result.to));
    return { kind: 'reassigned', to: [...assignees].join(' and '), alerts: state.alerts };
  }

  private async reassignIn(groupId: string, { by, alerts }: LinkWithAlerts): Promise<ReassignResult> {
    const fingerprints = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const actor = { login: by, via: 'link' } as const;
    const result = await this.reassignments
      .reassign(groupId, { by, to: null, note: '', alerts: fingerprints, keepsOthersAcknowledgements: true })
      .catch(recordIfApplied(this.audit, actor, describeGroupChange('reassign', groupId)));
    if (result.kind === 'reassigned' && result.change) await this.audit.record(actor, result.change);
    return result;
  }
}

type LinkWithAlerts = Extract<LinkState, { readonly groupId: string }>;

/** Only an acknowledge link can reassign, and it can't take alerts away from someone else who has acknowledged them. */
function canReassign(state: LinkState): state is LinkWithAlerts {
  if (!('groupId' in state) || state.action !== 'acknowledge') return false;
  return state.kind !== 'acknowledged' || state.acknowledgement.by === state.by;
}
