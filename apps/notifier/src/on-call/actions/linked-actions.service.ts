import { Injectable } from '@nestjs/common';
import { type AuditedChange, AuditLog, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import { describeGroupChange } from '../acknowledgements/acknowledgement-audit';
import {
  type AcknowledgementResult,
  AcknowledgementsService,
  type RejectionReason,
} from '../acknowledgements/acknowledgements.service';
import { AlertEndsService } from '../acknowledgements/alert-ends.service';
import { GroupSuppression } from '../acknowledgements/group-suppression';
import { ActiveOnCall } from '../active-on-call';
import { collectGroupIds } from './link-coverage.service';
import { USED_TOO_OFTEN } from './link-limit';
import type { LinkState, LinkSubject } from './link-state';
import { LinkStatesService } from './link-states.service';
import { LinkedSilenceService } from './linked-silence.service';

/** Acknowledges or silences the alerts of a notification for someone who opens one of its links. */
@Injectable()
export class LinkedActionsService {
  /** The silences that are being stored. */
  private readonly silencingByToken = new Map<string, Promise<LinkState>>();

  constructor(
    private readonly links: LinkStatesService,
    private readonly active: ActiveOnCall,
    private readonly acknowledgements: AcknowledgementsService,
    private readonly silences: LinkedSilenceService,
    private readonly suppression: GroupSuppression,
    private readonly ends: AlertEndsService,
    private readonly audit: AuditLog,
  ) {}

  /** Performs the link's action unless it is already done. `by` defaults to the receiver of the notification. */
  async act(token: string, by?: string): Promise<LinkState> {
    const seen = await this.links.look(token);
    if (seen.kind !== 'possible') return seen;
    const state = by === undefined ? seen : { ...seen, by };
    return state.action === 'acknowledge' ? this.acknowledge(token, state) : this.silence(token, state);
  }

  /** Unacknowledges the alerts that the link's receiver acknowledged. Other people's acknowledgements stay. */
  async unacknowledge(token: string): Promise<LinkState> {
    const seen = await this.links.look(token);
    if (seen.kind !== 'acknowledged' && (seen.kind !== 'possible' || seen.action !== 'acknowledge')) return seen;
    if (!this.links.takeUse(token)) return { kind: 'refused', message: USED_TOO_OFTEN };
    const own = { of: seen.by, alerts: new Set(seen.alerts.map(({ fingerprint }) => fingerprint)) };
    const results = await Promise.all(
      [...collectGroupIds(this.active.groups, seen.alerts)].map((id) =>
        this.acknowledgements.unacknowledge(id, seen.by, own),
      ),
    ).catch(this.recordIfApplied(seen.by, describeGroupChange('unacknowledge', seen.groupId)));
    await this.recordChanges(seen.by, results);
    const state = await this.links.look(token);
    return state.kind === 'possible' ? { ...state, kind: 'unacknowledged' } : state;
  }

  /** Records an audit entry for each group that has changed. */
  private async recordChanges(
    by: string,
    results: readonly (AcknowledgementResult | RejectionReason)[],
  ): Promise<void> {
    const changes = results.flatMap((result) => (typeof result === 'string' ? [] : (result.change ?? [])));
    await Promise.all(changes.map((change) => this.audit.record({ login: by, via: 'link' }, change)));
  }

  private recordIfApplied(by: string, change: AuditedChange) {
    return recordIfApplied(this.audit, { login: by, via: 'link' }, change);
  }

  /** Silences the alerts. A second press that arrives before Redis has stored the first one shares its result. */
  private async silence(token: string, subject: LinkSubject): Promise<LinkState> {
    const running = this.silencingByToken.get(token);
    if (running !== undefined) return running;
    if (!this.links.takeUse(token)) return { kind: 'refused', message: USED_TOO_OFTEN };
    const silencing = this.silences.silence(subject).finally(() => this.silencingByToken.delete(token));
    this.silencingByToken.set(token, silencing);
    return silencing;
  }

  private async acknowledge(token: string, meant: LinkSubject): Promise<LinkState> {
    const { groupId, by, alerts } = meant;
    const options = { alerts: new Set(alerts.map(({ fingerprint }) => fingerprint)), replaces: false };
    const endsMs: number[] = [];
    const acknowledgeIn = async (id: string) => {
      const result = await this.acknowledgements
        .acknowledge(id, { by, note: '', untilMs: null }, options)
        .catch(this.recordIfApplied(by, describeGroupChange('acknowledge', id)));
      await this.recordChanges(by, [result]);
      if (typeof result !== 'string' && meant.groupIds.includes(id)) endsMs.push(result.untilMs ?? Infinity);
      return result;
    };
    // Acknowledge the alerts in all their groups, or the other groups would keep paging. The notification's own group
    // comes last, so that the link still works if anything fails.
    const groups = collectGroupIds(this.active.groups, alerts);
    groups.delete(groupId);
    const others = await Promise.all([...groups].map(acknowledgeIn));
    const own = await acknowledgeIn(groupId);
    const result = [own, ...others].find((one) => typeof one !== 'string' && one.by === by) ?? own;
    // The alerts have ended in the meantime.
    if (typeof result === 'string') return this.links.look(token);
    // Someone else acknowledged the alerts first.
    if (result.by !== by) return { ...meant, kind: 'acknowledged', acknowledgement: result };
    const areSuppressed = this.suppression.areSuppressed(groupId, alerts);
    const isLocal = this.ends.isWithoutRedis();
    // The groups of a call can have different timeouts. Promise another page only if it comes for all of them.
    const lastEndMs = Math.max(result.untilMs ?? Infinity, ...endsMs);
    const untilMs = lastEndMs === Infinity ? null : lastEndMs;
    return { ...meant, kind: 'done', action: 'acknowledge', areSuppressed, isLocal, untilMs };
  }
}
