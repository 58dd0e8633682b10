import type { IncomingMessage } from 'node:http';
import { Injectable, type OnModuleInit } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { findRules } from '@tocsin/http/server/access/access-config';
import { type Actor, AuditLog, NO_AUDIT_LOG, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import type { Session } from '@tocsin/http/server/access/session';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { getClientAddress } from '@tocsin/http/server/rejected-request';
import { WebAccess } from '../../config/web-access.service';
import { retryConflicts } from '../../storage/shared-rows/change-rows.service';
import { StateReadiness } from '../../cluster/state-readiness.service';
import { ENDED_SESSION_RETENTION_MS, EndedSessionStore, hasSessionEnded, toEndedSession } from './ended-session';

/** Who a session belongs to. */
type SessionOwner = Pick<Session, 'login' | 'groups'>;

/** The size limit of the table of ended sessions. */
const MAX_ROWS = 10_000;

/** People without a role can fill the table only this far, so they can't keep others from signing out. */
const MAX_ROWS_WITHOUT_ROLE = 1_000;

/** Ends sessions on all notifiers, and records sign-ins and sign-outs in the audit log. */
@Injectable()
export class SessionsService implements OnModuleInit {
  constructor(
    private readonly access: WebAccess,
    private readonly ended: EndedSessionStore,
    private readonly readiness: StateReadiness,
    private readonly audit: AuditLog,
    private readonly clock: Clock,
  ) {}

  onModuleInit(): void {
    const { file } = this.access;
    if (file === null) return;
    file.hasEnded = (session) => hasSessionEnded(this.ended, session);
    file.sessionsUnavailableBecause = this.readiness.apiUnavailableBecause;
    this.ended.onChange(() => file.notifyListeners());
  }

  /** Records that someone has signed in. */
  recordSignIn(request: IncomingMessage, session: SessionOwner): Promise<void> {
    const change = { action: 'sign-in', summary: `signed in from ${getClientAddress(request)}` } as const;
    return this.selectAuditLog(session).record(toActor(session), change);
  }

  /**
   * Ends the session of a request, if it has one. Resolves once that is durable. Throws if the state is still loading,
   * the store fails, or the table is full.
   */
  async end(request: IncomingMessage): Promise<void> {
    const session = this.access.file?.findSession(request);
    if (!session) return;
    const reason = this.readiness.apiUnavailableBecause();
    if (reason !== null) throw new ProblemError({ kind: 'unavailable', message: reason });
    const audit = this.selectAuditLog(session);
    const change = { action: 'sign-out', summary: `signed out from ${getClientAddress(request)}` } as const;
    await this.storeEnd(session).catch(recordIfApplied(audit, toActor(session), change));
    await audit.record(toActor(session), change);
  }

  /** Stores the row that ends a session. The same write deletes outdated rows, which makes room in a full table. */
  private async storeEnd(session: Session): Promise<void> {
    const maxRows = this.hasRole(session) ? MAX_ROWS : MAX_ROWS_WITHOUT_ROLE;
    const result = await retryConflicts('the session', () => {
      const row = toEndedSession(this.ended, session, this.clock.nowMs());
      const deletions = this.listOutdatedRows()
        .filter(({ id }) => id !== row.id)
        .map(({ id, version }) => ({ kind: 'delete', id, expectedVersion: version }) as const);
      const write = { kind: 'store', expectedVersion: this.ended.get(row.id)?.version ?? 0, row } as const;
      // The store counts the rows before it deletes any.
      return this.ended.write([...deletions, write], maxRows + deletions.length);
    });
    if (result === 'limit') {
      throw new ProblemError({ kind: 'unavailable', message: 'too many people have signed out within a day' });
    }
  }

  /** Leaves out people without a role, because strangers may have accounts at the provider. */
  private selectAuditLog(session: SessionOwner): AuditLog {
    return this.hasRole(session) ? this.audit : NO_AUDIT_LOG;
  }

  private hasRole({ login, groups }: SessionOwner): boolean {
    const config = this.access.file?.current.config;
    return config !== undefined && findRules(config, { name: login, via: 'openid', groups }).length > 0;
  }

  private listOutdatedRows() {
    const beforeMs = this.clock.nowMs() - ENDED_SESSION_RETENTION_MS;
    return [...this.ended.values()].filter(({ changedAtMs }) => changedAtMs < beforeMs);
  }
}

function toActor({ login }: Pick<Session, 'login'>): Actor {
  return { login, via: 'openid' };
}
