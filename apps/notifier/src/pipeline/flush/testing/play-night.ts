import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { StoredAlert } from '../../../alerts/alert-store';
import {
  failPending,
  type NotificationRecord,
  type NotifiedAcknowledgement,
} from '../../../notifications/notification-record';
import { type GroupAcknowledgements, withAcknowledged, withWithdrawn } from '../../../on-call/acknowledgement';
import { buildPolicy, type EscalationPolicy, namesIn } from '../../../on-call/escalation-policy';
import { peopleOf } from '../../../on-call/schedule';
import { buildRouteTree } from '../../../routing/route';
import { anIntegration, aRoute } from '../../../testing/a-config';
import { anAlert } from '../../../testing/an-alert';
import { NO_SUPPRESSION } from '../../../testing/no-suppression';
import { afterDelivery } from '../../delivery/record-transitions';
import { flushContext } from '../../steps/flush';
import { decideFlush } from '../../steps/who-is-notified';

export const MINUTE_MS = 60_000;
export const START_MS = Date.UTC(2026, 0, 5);

/** The receiver of the group. */
export const OWN = 'db-oncall';

/** A receiver with one incident for all alerts of the group. The others get the data of webhooks. */
export const PAGERDUTY = 'pagerduty';

const RECEIVERS = [OWN, PAGERDUTY, 'db-slack'];

const groupIntervalMs = 7 * MINUTE_MS;

const [route] = buildRouteTree(
  aRoute({ receiver: OWN, groupIntervalMs, repeatIntervalMs: 240 * MINUTE_MS }),
).byId.values();

export type NightEvent = { readonly atMs: number } & (
  | { readonly kind: 'fires' | 'resolves' | 'silenced' | 'audible'; readonly alert: string }
  /** `only`: the alert of the notification that is answered. Default: all. */
  | {
      readonly kind: 'acknowledges';
      readonly by: string;
      readonly forMs: number | null;
      readonly only?: string | undefined;
    }
  | { readonly kind: 'withdraws' }
);

export interface NightNotification {
  readonly atMs: number;
  readonly receiver: string;
  readonly reason: string;
  /** The receiver is called. */
  readonly isCall: boolean;
  readonly why: string;
  /** The receiver rejected it. */
  readonly hasFailed: boolean;
  /** Null: the notification is not about one. */
  readonly acknowledgement: NotifiedAcknowledgement | null;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /** Who works on which alerts, according to this notification. */
  readonly acknowledgedBy: Readonly<Record<string, string>>;
  /** Whether a receiver with one incident notifies people again: see `NotificationFacts.unnoticed`. */
  readonly reopens: boolean;
}

export interface NightFlush {
  readonly atMs: number;
  /** All firing alerts, and those that are not silenced. */
  readonly firing: readonly string[];
  readonly audible: readonly string[];
  /** Those of `audible` that nobody has acknowledged since they started. */
  readonly unacknowledged: readonly string[];
  /** When somebody acknowledged the others of `audible`. Null: there are none. */
  readonly acknowledgedAtMs: number | null;
  /** When the latest acknowledgement of any of `unacknowledged` ended. 0: there was none. */
  readonly endedAtMs: number;
  /** When one of them last fired again on which somebody had worked. 0: there is none. */
  readonly againAtMs: number;
  /** Those of `unacknowledged` that are in nobody's last notification. */
  readonly added: readonly string[];
  readonly isEarly: boolean;
}

/** `steps`: names of receivers, such as `alice, bob`, by the time after which they are notified. */
export function policyOf(steps: Record<string, string>, repeat = 0, repeatAfter = '20m'): EscalationPolicy {
  const parsed = Object.entries(steps).map(([after, names]) => ({
    afterMs: ms(after),
    people: names.split(', ').filter((name) => !RECEIVERS.includes(name)),
    receivers: names.split(', ').filter((name) => RECEIVERS.includes(name)),
    schedules: [],
  }));
  return buildPolicy(parsed, { repeat, repeatAfterMs: ms(repeatAfter) }, null);
}

export function ms(duration: string): number {
  const parsed = parsePrometheusDuration(duration);
  if (!parsed.ok) throw new Error(`not a duration: ${duration}`);
  return parsed.ms;
}

/** Plays a night of one group. Each notification is delivered at once, except to receivers in `broken`: they reject all after a second.
 *  `events`: in the order of their times. */
export function playNight(
  policy: EscalationPolicy,
  events: readonly NightEvent[],
  endMs: number,
  broken: readonly string[] = [],
) {
  const night = new Night(policy, broken);
  const waiting = [...events];
  for (;;) {
    const nextMs = Math.min(waiting[0]?.atMs ?? Infinity, night.regularMs, night.earlyMs);
    if (nextMs > endMs) return night;
    while (waiting[0]?.atMs === nextMs) night.happen(waiting.shift()!);
    if (night.regularMs === nextMs || night.earlyMs === nextMs) night.flush(nextMs);
  }
}

class Night {
  readonly notifications: NightNotification[] = [];
  readonly flushes: NightFlush[] = [];
  /** Of the next regular flush. Infinity: the group has no alerts. */
  regularMs = Infinity;
  /** Of the next early flush. Infinity: there is none. */
  earlyMs = Infinity;
  private readonly alerts = new Map<string, StoredAlert>();
  private readonly silenced = new Set<string>();
  private readonly records = new Map<string, NotificationRecord>();
  /** The firing alerts of each receiver's last notification. */
  private readonly known = new Map<string, readonly string[]>();
  private readonly integrations;
  private acknowledgements: GroupAcknowledgements | undefined;
  /** Alerts that were acknowledged since they fire, by whom, when, and until when. */
  private readonly taken = new Map<string, { by: string; atMs: number; untilMs: number }>();
  /** When alerts fired again on which somebody had worked. */
  private readonly againAtMs = new Map<string, number>();

  constructor(
    private readonly policy: EscalationPolicy,
    private readonly broken: readonly string[],
  ) {
    const receivers = new Set([
      OWN,
      ...namesIn(policy),
      ...policy.steps.flatMap((step) => step.schedules).flatMap(peopleOf),
    ]);
    this.integrations = [...receivers].map((receiver) =>
      anIntegration({ receiver, kind: receiver === PAGERDUTY ? 'pagerduty' : 'webhook' }),
    );
  }

  happen(event: NightEvent): void {
    const { alerts, silenced } = this;
    const { atMs } = event;
    if (event.kind === 'silenced') silenced.add(event.alert);
    else if (event.kind === 'audible') silenced.delete(event.alert);
    else if (event.kind === 'withdraws') {
      const current = [...this.taken.values()].filter(({ untilMs }) => untilMs > atMs);
      if (this.acknowledgements === undefined || current.length === 0) return;
      const acknowledgements = withWithdrawn(this.acknowledgements, { of: null, alerts: null }, atMs);
      this.acknowledgements = { groupId: 'g', changedAtMs: atMs, acknowledgements };
      for (const one of current) one.untilMs = atMs;
    } else if (event.kind === 'acknowledges') this.acknowledge(event);
    else {
      const { alert, kind } = event;
      const known = alerts.get(alert);
      const fires = known !== undefined && known.endsAtMs > atMs;
      if (kind === 'fires' && !fires) {
        alerts.set(alert, firing(alert, atMs));
        if (this.taken.delete(alert)) this.againAtMs.set(alert, atMs);
      }
      if (kind === 'resolves' && fires) alerts.set(alert, { ...known, endsAtMs: atMs });
    }
    if (alerts.size === 0) return;
    if (this.regularMs === Infinity) this.regularMs = atMs;
    if (event.kind === 'acknowledges' || event.kind === 'withdraws') this.earlyMs = atMs;
  }

  private acknowledge({ by, atMs, forMs, only }: Extract<NightEvent, { kind: 'acknowledges' }>): void {
    const isMeant = (name: string): boolean => only === undefined || only === name;
    const members = [...this.alerts.values()];
    const firing = members.filter((one) => one.endsAtMs > atMs && isMeant(one.fingerprint));
    if (firing.length === 0) return;
    const wanted = { by, note: '', untilMs: forMs && atMs + forMs };
    const acknowledgements = withAcknowledged(this.acknowledgements ?? null, firing, wanted, members, atMs);
    this.acknowledgements = { groupId: 'g', changedAtMs: atMs, acknowledgements };
    for (const { fingerprint } of firing) {
      const known = this.taken.get(fingerprint);
      const isSame = known !== undefined && known.by === by && known.untilMs > atMs;
      this.taken.set(fingerprint, { by, atMs: isSame ? known.atMs : atMs, untilMs: atMs + (forMs ?? Infinity) });
      this.againAtMs.delete(fingerprint);
    }
  }

  flush(nowMs: number): void {
    const { alerts, silenced, records, integrations, policy, acknowledgements, taken } = this;
    const members = [...alerts.values()];
    const names = members.filter(({ endsAtMs }) => endsAtMs > nowMs).map(({ fingerprint }) => fingerprint);
    const audible = names.filter((name) => !silenced.has(name));
    const unacknowledged = audible.filter((name) => (taken.get(name)?.untilMs ?? 0) <= nowMs);
    const isRegular = this.regularMs === nowMs;
    const decision = decideFlush(
      flushContext({
        nowMs,
        group: { id: 'g', route: route!, labels: {}, key: '{}:{}' },
        members,
        integrations,
        policy: policy.steps.length === 0 ? undefined : policy,
        acknowledgements,
        records,
        suppression: { ...NO_SUPPRESSION, silencedBy: ({ fingerprint }) => (silenced.has(fingerprint) ? ['s'] : []) },
        claim: { partition: '', revision: 0 },
        isEarly: !isRegular,
      }),
    );
    if (isRegular) this.regularMs = nowMs + groupIntervalMs;
    this.earlyMs = decision.nextOnCallMs;
    if (decision.changes.length === 0) return;
    const acknowledged = audible.filter((name) => !unacknowledged.includes(name));
    const acknowledgedAtMs =
      acknowledged.length === 0 ? null : Math.max(...acknowledged.map((name) => taken.get(name)?.atMs ?? 0));
    const known = new Set([...this.known.values()].flat());
    const added = unacknowledged.filter((name) => !known.has(name));
    const endedAtMs = Math.max(0, ...unacknowledged.map((name) => taken.get(name)?.untilMs ?? 0));
    const againAtMs = Math.max(0, ...unacknowledged.map((name) => this.againAtMs.get(name) ?? 0));
    const seen = { firing: names, audible, unacknowledged, acknowledgedAtMs, endedAtMs, againAtMs, added };
    this.flushes.push({ atMs: nowMs, ...seen, isEarly: !isRegular });
    for (const { integration, record } of decision.changes) {
      const { pending } = record;
      const { acknowledged: known } = records.get(integration)?.lastNotified ?? {};
      const [receiver = ''] = integration.split('/');
      const hasFailed = this.broken.includes(receiver);
      const failed = () => failPending(record, { ...record.pending!, attempts: 1, lastError: '404' }, nowMs + 1_000);
      records.set(
        integration,
        pending === null ? record : hasFailed ? failed() : afterDelivery(record, pending, nowMs),
      );
      if (pending === null) continue;
      if (hasFailed && pending.calledAtMs !== undefined) this.earlyMs = Math.min(this.earlyMs, nowMs + 1_000);
      const { reason, acknowledgement: about = null, loudness, why = '' } = pending;
      const call = { isCall: loudness === 'call', why, hasFailed };
      const namesOf = (isFiring: boolean): string[] =>
        pending.alerts.filter(({ endsAtMs }) => (endsAtMs === 0) === isFiring).map(({ fingerprint }) => fingerprint);
      const notified = namesOf(true);
      if (reason !== 'acknowledged') this.known.set(receiver, notified);
      const owners = pending.alerts.flatMap(({ fingerprint, acknowledgedBy: by }) => (by ? [[fingerprint, by]] : []));
      const acknowledgedBy = Object.fromEntries(owners) as Record<string, string>;
      const lists = { firing: notified, resolved: namesOf(false) };
      const reopens = known !== undefined && notified.some((name) => acknowledgedBy[name] === undefined);
      const others = { acknowledgement: about, ...lists, acknowledgedBy, reopens };
      this.notifications.push({ atMs: nowMs, receiver, reason, ...call, ...others });
    }
    for (const { fingerprint } of decision.settled) alerts.delete(fingerprint);
    if (decision.isEmpty) this.regularMs = Infinity;
  }
}

function firing(fingerprint: string, startsAtMs: number): StoredAlert {
  return {
    ...anAlert(fingerprint, {
      labels: { alertname: fingerprint },
      annotations: {},
      startsAtMs,
      endsAtMs: START_MS + 48 * 60 * MINUTE_MS,
      updatedAtMs: startsAtMs,
    }),
    version: 1,
    settledIn: [],
  };
}
