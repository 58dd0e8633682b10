import { ForbiddenException, Injectable } from '@nestjs/common';
import type { AcknowledgedGroup, Reassigned } from '@tocsin/api/acknowledgements';
import type { OutageWarnings } from '@tocsin/api/status';
import { Clock } from '@tocsin/common/time/clock';
import { quote } from '@tocsin/go/text/quote';
import { describeRequester, withGivenName } from '@tocsin/http/requests/requester';
import { AuditLog, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import { type Identity, mayActOnAlert } from '@tocsin/http/server/access/identity';
import { formatOnly } from '@tocsin/http/server/access/permission';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import type { Labels } from '@tocsin/labels/label-set';
import { StateConnection } from '../../storage/connection/state-connection';
import { isWithoutRedis, warnIfUnshared } from '../../storage/connection/state-status';
import { ActiveOnCall } from '../active-on-call';
import { describeGroupChange } from './acknowledgement-audit';
import { toAcknowledgementJson } from './acknowledgement-json';
import { AcknowledgementsService, type RejectionReason } from './acknowledgements.service';
import { isGroupWithinOnly } from './group-scope';
import { ReassignmentsService } from './reassignments.service';

/** When an acknowledgement expires: at a given time, or after a duration. */
export type AcknowledgementEnd = { readonly kind: 'at' | 'after'; readonly ms: number };

/** The fields that the requests to acknowledge and to reassign share. */
interface GroupRequest {
  /** The name that the client gave, or ''. */
  readonly by: string;
  readonly note: string;
  /** The fingerprints of the alerts. Null if the request names none. */
  readonly alerts: readonly string[] | null;
}

const UNKNOWN_IN_OUTAGE =
  'Redis is unavailable, and another notifier may have this acknowledgement; try each notifier, or retry later';

const SHARED_GROUP =
  "Other teams' alerts can be in this group, so you may not reassign in it. Use the link in your page, or ask an admin.";

/** Changes a group's alerts for a caller of the API, and writes the audit entry. A rejection throws an HTTP error. */
@Injectable()
export class GroupRequestsService {
  constructor(
    private readonly acknowledgements: AcknowledgementsService,
    private readonly reassignments: ReassignmentsService,
    private readonly active: ActiveOnCall,
    private readonly connection: StateConnection,
    private readonly audit: AuditLog,
    private readonly clock: Clock,
  ) {}

  async acknowledge(
    id: string,
    body: GroupRequest & { readonly until: AcknowledgementEnd | null; readonly replace: boolean },
    caller: Identity,
  ): Promise<AcknowledgedGroup> {
    const { by, note, until, alerts, replace: replaces } = body;
    if (by === '' && caller.person === null) throw badRequest('by: expected who acknowledges the alerts');
    const nowMs = this.clock.nowMs();
    const untilMs = until && (until.kind === 'at' ? until.ms : nowMs + until.ms);
    if (untilMs !== null && untilMs <= nowMs) throw badRequest('until: expected a time in the future');
    const person = describeRequester(caller, by) ?? by;
    const options = {
      alerts: alerts && new Set(alerts),
      replaces,
      mayActOn: (labels: Labels) => mayActOnAlert(caller, labels),
    };
    const result = await this.acknowledgements
      .acknowledge(id, { by: person, note, untilMs }, options)
      .catch(recordIfApplied(this.audit, caller, describeGroupChange('acknowledge', id)));
    if (typeof result === 'string') throw toProblemError(id, result, caller);
    if (result.change) await this.audit.record(caller, withGivenName(result.change, caller, by));
    return {
      ...toAcknowledgementJson(result),
      alerts: result.alerts,
      ...(result.by !== person && { kept: true }),
      ...warnIfUnshared(this.connection.status(), 'page people'),
    };
  }

  async unacknowledge(
    id: string,
    { by, of, alerts }: Pick<GroupRequest, 'alerts'> & Record<'by' | 'of', unknown>,
    caller: Identity,
  ): Promise<OutageWarnings | undefined> {
    const result = await this.acknowledgements
      .unacknowledge(id, describeRequester(caller, by) ?? '', {
        of: typeof of === 'string' ? of : null,
        alerts: alerts && new Set(alerts),
        mayActOn: (labels) => mayActOnAlert(caller, labels),
      })
      .catch(recordIfApplied(this.audit, caller, describeGroupChange('unacknowledge', id)));
    if (result === 'not acknowledged' && isWithoutRedis(this.connection.status())) {
      throw new ProblemError({ kind: 'unavailable', message: UNKNOWN_IN_OUTAGE });
    }
    if (typeof result === 'string') throw toProblemError(id, result, caller);
    if (result.change) await this.audit.record(caller, withGivenName(result.change, caller, by));
    return warnIfUnshared(this.connection.status(), 'treat the alerts as acknowledged');
  }

  async reassign(
    id: string,
    { by, to, note, alerts }: GroupRequest & { readonly to: string | null },
    caller: Identity,
  ): Promise<Reassigned> {
    if (by === '' && caller.person === null) throw badRequest('by: expected who reassigns the alerts');
    this.requireOwnGroup(id, caller);
    const result = await this.reassignments
      .reassign(id, {
        by: describeRequester(caller, by) ?? by,
        person: caller.person ?? by,
        to,
        note,
        alerts: alerts && new Set(alerts),
      })
      .catch(recordIfApplied(this.audit, caller, describeGroupChange('reassign', id)));
    if (result.kind === 'rejected') throw toProblemError(id, result.reason, caller);
    if (result.kind === 'impossible') throw badRequest(result.message);
    if (result.change) await this.audit.record(caller, withGivenName(result.change, caller, by));
    return { to: result.to, ...warnIfUnshared(this.connection.status(), 'page other people') };
  }

  /** Throws unless `only` covers the whole group. An assignee gets links for all of its alerts, even later ones. */
  private requireOwnGroup(id: string, caller: Identity): void {
    if (caller.only === null) return;
    const group = this.active.groups.group(id);
    if (group === undefined) throw toProblemError(id, 'unknown group', caller);
    if (!isGroupWithinOnly(caller, group, this.active.config.routes.root)) throw new ForbiddenException(SHARED_GROUP);
  }
}

/** Converts the reason for which a request about a group was rejected to its response. */
function toProblemError(id: string, reason: RejectionReason, { only }: Identity): ProblemError {
  if (reason === 'not permitted') {
    const message = `You may act only on alerts with ${formatOnly(only)}.`;
    return new ProblemError({ kind: 'status', status: 403, message });
  }
  const messages = {
    'unknown group': `no group with alerts has the ID ${quote(id)}`,
    'not acknowledged': `group ${quote(id)} is not acknowledged`,
    'not notified': `the firing alerts of group ${quote(id)} are new; list their fingerprints in "alerts" to acknowledge them`,
    'nothing fires': `group ${quote(id)} has no firing alerts`,
  };
  return new ProblemError({ kind: 'not-found', message: messages[reason] });
}
