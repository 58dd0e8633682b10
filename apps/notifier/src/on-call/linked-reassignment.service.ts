import { type AuditLog, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import { describeGroupChange } from './acknowledgement-audit';
import type { LinkedActionsService, LinkState } from './linked-actions.service';
import type { ReassignmentsService } from './reassignments.service';

/** Reassigns the alerts of a notification for someone who has its acknowledge link, or who answers its phone call. */
export class LinkedReassignmentService {
  constructor(
    private readonly links: Pick<LinkedActionsService, 'look'>,
    private readonly reassignments: Pick<ReassignmentsService, 'reassign' | 'listTargets'>,
    private readonly audit: AuditLog,
  ) {}

  /** Returns the other people to whom the link's holder can reassign its alerts. Empty if they can't reassign them. */
  listTargets(state: LinkState): readonly string[] {
    if (!canReassign(state)) return [];
    return this.reassignments.listTargets(state.groupId).filter((name) => name !== state.by);
  }

  /** Reassigns the link's alerts to a person, or to the next one if `to` is null. */
  async reassign(token: string, to: string | null): Promise<LinkState> {
    const state = await this.links.look(token);
    if (!canReassign(state)) return state;
    const { groupId, by, alerts } = state;
    const fingerprints = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const actor = { login: by, via: 'link' } as const;
    const result = await this.reassignments
      .reassign(groupId, { by, to, note: '', alerts: fingerprints, keepsOthersAcknowledgements: true })
      .catch(recordIfApplied(this.audit, actor, describeGroupChange('reassign', groupId)));
    // In the meantime, the alerts have resolved or someone else has acknowledged them.
    if (result.kind === 'rejected') return this.links.look(token);
    if (result.kind === 'impossible') return { ...state, kind: 'not reassigned', message: result.message };
    if (result.change) await this.audit.record(actor, result.change);
    return { kind: 'reassigned', to: result.to, alerts };
  }
}

/** Only an acknowledge link can reassign, and it can't take alerts away from someone else who has acknowledged them. */
function canReassign(state: LinkState): state is Extract<LinkState, { readonly groupId: string }> {
  if (!('groupId' in state) || state.action !== 'acknowledge') return false;
  return state.kind !== 'acknowledged' || state.acknowledgement.by === state.by;
}
