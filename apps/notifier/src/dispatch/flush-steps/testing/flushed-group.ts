import { ascending } from '@tocsin/common/order';
import { anIntegration, aRoute } from '../../../app/testing/a-config';
import { anAlert } from '../../../app/testing/an-alert';
import { NO_SUPPRESSION } from '../../../app/testing/no-suppression';
import type { Acknowledgement } from '../../../on-call/acknowledgements/acknowledgement';
import { OnCallGroup } from '../../../on-call/on-call-group';
import { buildPolicy, type EscalationPolicy } from '../../../on-call/policies/escalation-policy';
import type { Schedule } from '../../../on-call/schedules/schedule';
import type { Integration } from '../../../receivers/integration';
import { buildRouteTree } from '../../../routing/route';
import type { StoredAlert } from '../../../storage/alerts/alert-store';
import { mapAlertLists } from '../../../storage/notifications/alert-references';
import type { EscalationRecord, GroupRecords } from '../../../storage/notifications/group-records';
import type { RecordChange } from '../../../storage/notifications/notification-log';
import {
  getLoudness,
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  isStillDue,
  type NotificationRecord,
  type NotifiedAlert,
} from '../../../storage/notifications/notification-record';
import {
  applyDelivery,
  applyFailure,
  decideDeliveryStep,
  findAlertsLeavingGroup,
} from '../../delivery/record-transitions';
import { createFlushContext, type FlushContext } from '../flush';
import { decideFlush } from '../who-is-notified';

const MINUTE_MS = 60_000;
const START_MS = Date.UTC(2026, 0, 1);
const ROUTE = buildRouteTree(aRoute({ receiver: 'team', repeatIntervalMs: 60 * MINUTE_MS })).root;
const REJECTED = { kind: 'rejected', reason: 'clientError', message: 'unexpected status code 404' } as const;

/** Returns the time of a minute in the life of a `FlushedGroup`, in epoch ms. */
export const toTimeMs = (minute: number): number => START_MS + Math.round(minute * MINUTE_MS);

/**
 * One alert group whose flushes and deliveries are plain function calls, without stores, queues, or timers. Its receiver
 * is `team`, and its `repeat_interval` is one hour.
 */
export class FlushedGroup {
  /** By integration key. */
  readonly records = new Map<string, NotificationRecord>();
  /** The minute at which the last flush asked for the next one, or Infinity. */
  nextMinute = Infinity;
  private nowMs = START_MS;
  private escalation: EscalationRecord | null = null;
  private readonly integrations: readonly Integration[];
  private readonly policy: EscalationPolicy | null;
  private readonly alertsByName = new Map<string, StoredAlert>();
  private readonly acknowledgementsByAlert = new Map<string, Acknowledgement>();
  private readonly pendingAlertsByKey = new Map<string, readonly NotifiedAlert[]>();
  private readonly behaviorsByContact = new Map<string, string>();
  private silenced: readonly string[] = [];

  /** The keys of `contacts` are names such as `alice/ntfy`. Without `peopleByMinute`, there is no escalation policy. */
  constructor(contacts: Record<string, Partial<Integration>>, peopleByMinute: Record<number, string | Schedule> = {}) {
    this.integrations = Object.entries(contacts).map(([name, settings]) => {
      const [receiver = '', kind = ''] = name.split('/');
      return anIntegration({ receiver, kind, ...settings });
    });
    const steps = Object.entries(peopleByMinute).map(([minute, who]) => {
      const targets = typeof who === 'string' ? { people: who.split(' ') } : { schedules: [who] };
      return { afterMs: Number(minute) * MINUTE_MS, people: [], receivers: [], schedules: [], ...targets };
    });
    steps.sort(ascending('afterMs'));
    this.policy = steps.length === 0 ? null : buildPolicy(steps, { repeat: 0, repeatAfterMs: null }, null);
  }

  at(minute: number): this {
    this.nowMs = toTimeMs(minute);
    return this;
  }

  fire(...names: string[]): this {
    const times = { startsAtMs: this.nowMs, updatedAtMs: this.nowMs, endsAtMs: toTimeMs(10_000) };
    for (const name of names) this.alertsByName.set(name, { ...anAlert(name, times), version: 1, settledIn: [] });
    return this;
  }

  resolve(name: string, changes: Partial<StoredAlert> = {}): this {
    const times = { updatedAtMs: this.nowMs, endsAtMs: this.nowMs };
    this.alertsByName.set(name, { ...this.alertsByName.get(name)!, ...times, ...changes });
    return this;
  }

  /** Silences these alerts, and ends all other silences. */
  silenceOnly(...names: string[]): this {
    this.silenced = names;
    return this;
  }

  acknowledge(name: string, changes: Partial<Acknowledgement> = {}): this {
    const alerts = { [name]: this.alertsByName.get(name)!.startsAtMs };
    this.acknowledgementsByAlert.set(name, {
      by: 'alice',
      atMs: this.nowMs,
      note: '',
      untilMs: null,
      alerts,
      ...changes,
    });
    return this;
  }

  reassign(name: string, to: string): this {
    return this.acknowledge(name, { to, untilMs: this.nowMs, wasAcknowledged: this.acknowledgementsByAlert.has(name) });
  }

  /** A notification to a contact that `hangs` stays pending. */
  setContact(name: string, behavior: 'works' | 'hangs' | 'rejects'): this {
    this.behaviorsByContact.set(name, behavior);
    return this;
  }

  /** Drops the pending notifications, as a Redis outage can. */
  losePending(): this {
    for (const [key, record] of this.records) this.records.set(key, { ...record, pending: null });
    return this;
  }

  load(): GroupRecords {
    return { byIntegration: new Map(this.records), escalation: this.escalation };
  }

  write(changes: readonly RecordChange[], changedEscalation?: EscalationRecord | null): void {
    for (const { integration, record } of changes) this.records.set(integration, record);
    this.escalation = changedEscalation ?? this.escalation;
  }

  createContext(): FlushContext {
    const { nowMs, integrations } = this;
    const acknowledgements = [...this.acknowledgementsByAlert.values()];
    const row = acknowledgements.length === 0 ? null : { groupId: 'g', changedAtMs: nowMs, acknowledgements };
    return createFlushContext({
      nowMs,
      group: { id: 'g', route: ROUTE, labels: {}, key: '{}:{}' },
      members: [...this.alertsByName.values()],
      integrations,
      onCall: new OnCallGroup(this.policy, row),
      records: this.load(),
      suppression: {
        ...NO_SUPPRESSION,
        silencedBy: ({ fingerprint }) => (this.silenced.includes(fingerprint) ? ['s1'] : []),
      },
      claim: { partition: 'p', revision: 1 },
    });
  }

  /**
   * Flushes the group and returns what was delivered, such as `alice/ntfy page: a, b resolved`. Other notifications
   * have their reason in place of `page`. Throws if a delivery would remove the group while an alert is firing.
   */
  flush(overrides: Partial<FlushContext> = {}): string[] {
    const decision = decideFlush({ ...this.createContext(), ...overrides });
    this.write(decision.changes, decision.changedEscalation);
    for (const [key, alerts] of decision.alertsByIntegration) this.pendingAlertsByKey.set(key, alerts);
    for (const { fingerprint } of decision.settled) this.alertsByName.delete(fingerprint);
    this.nextMinute = (decision.nextOnCallMs - START_MS) / MINUTE_MS;
    return this.integrations.flatMap((integration) => this.deliver(integration) ?? []);
  }

  private deliver(integration: Integration): string | null {
    const { key, receiver, kind } = integration;
    const contact = `${receiver}/${kind}`;
    const behavior = this.behaviorsByContact.get(contact);
    const record = this.records.get(key);
    if (record === undefined || behavior === 'hangs') return null;
    const pending = record.pending && mapAlertLists(record.pending, () => [...this.pendingAlertsByKey.get(key)!]);
    const step = decideDeliveryStep({ ...record, pending }, integration, this.nowMs);
    if ('next' in step) this.records.set(key, step.next);
    if (step.kind !== 'send') return null;
    if (behavior === 'rejects') {
      this.records.set(key, applyFailure(record, step.pending, REJECTED, this.nowMs, 0).next);
      return null;
    }
    this.records.set(key, applyDelivery(record, step.pending, this.nowMs));
    this.settle(findAlertsLeavingGroup(step.pending));
    const type = getLoudness(step.pending) === 'page' ? 'page' : step.pending.reason;
    return `${contact} ${type}: ${step.alerts.map(describeAlert).join(', ')}`;
  }

  private settle({ alerts, isGroupEmpty }: ReturnType<typeof findAlertsLeavingGroup>): void {
    const isFiring = this.alertsByName.values().some(({ endsAtMs }) => endsAtMs > this.nowMs);
    if (isGroupEmpty && isFiring) throw new Error('a delivery would remove a group that has a firing alert');
    const leaving = new Set(alerts.map(({ fingerprint }) => fingerprint));
    if (this.records.values().some((record) => isStillDue(record, leaving))) return;
    for (const name of leaving) this.alertsByName.delete(name);
  }
}

function describeAlert(alert: NotifiedAlert): string {
  if (isNotifiedAsFiring(alert)) return alert.fingerprint;
  return `${alert.fingerprint} ${isNotifiedAsNoData(alert) ? 'timed out' : 'resolved'}`;
}
