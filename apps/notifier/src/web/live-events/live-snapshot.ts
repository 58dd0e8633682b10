import { isDeepStrictEqual } from 'node:util';
import {
  HEALTHY_EVALUATOR_STATUS,
  type Changes,
  type EvaluatorStatus,
  type Group,
  type ScheduleGap,
} from '@tocsin/api/live-events';
import { countIf } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { notifiedFields } from '@tocsin/labels/alert';
import { type GroupIndex, type GroupRef } from '../../dispatch/groups';
import { type CurrentAcknowledgements } from '../../on-call/acknowledgements/current-acknowledgements';
import { describeScheduleGap } from '../../on-call/escalations/escalation-text';
import type { AlertView, StoredAlert } from '../../storage/alerts/alert-store';
import type { AcknowledgementSummary } from '../../storage/notifications/notification-record';
import type { Suppression, TimeMute } from '../../suppression/suppression';
import type { StoredSilence } from '../../suppression/silences/silence';
import type { SilenceView } from '../../suppression/silences/silence-store';
import type { LiveChecks } from './live-checks.service';
import type { LiveFailures } from './live-failures.service';
import { LiveItems } from './live-items';

/** The in-memory state from which a `LiveSnapshot` is updated. */
export interface LiveSource {
  readonly alerts: AlertView;
  readonly groups: Pick<GroupIndex, 'groups' | 'listGroupsForAlert' | 'members'>;
  /** By receiver name. */
  readonly escalationPolicies: ReadonlyMap<string, unknown>;
  readonly silences: SilenceView;
  readonly suppression: Suppression;
  readonly acknowledgements: Pick<CurrentAcknowledgements, 'isEmpty' | 'findForAlert'>;
  readonly failures: LiveFailures;
  readonly checks: LiveChecks;
  /** When Redis became unavailable, epoch ms. Null if it is available or not used. */
  readonly redisUnavailableSinceMs: number | null;
  /** See `api.Changes`. */
  readonly scheduleGaps: readonly ScheduleGap[];
  readonly evaluator: EvaluatorStatus;
}

/** An alert that is not resolved. */
export interface LiveAlert {
  readonly alert: StoredAlert;
  /** In the order of their routes. */
  readonly groups: readonly GroupRef[];
  /** Silence IDs. */
  readonly silencedBy: readonly string[];
  /** The fingerprint of the inhibiting alert, or null if it is not inhibited. */
  readonly inhibitedBy: string | null;
  /**
   * True if no integration was notified of the alert, and each of its groups has a notification that failed or has been
   * retried for a while.
   */
  readonly isUndelivered: boolean;
  /** The alert's acknowledgements, by group ID. */
  readonly acknowledgements: ReadonlyMap<string, AcknowledgementSummary>;
}

/** A group with all optional fields. `nextPageAt` is 0 unless the group's escalation has run out. */
export type LiveGroup = Required<Group>;

/** Expired silences stay in the snapshot for this long. */
const KEEP_EXPIRED_SILENCES_MS = 3_600_000;

/**
 * The alerts, groups, and silences that the web UI shows, with what has changed since each earlier version. Nothing has
 * to be queued for a slow client, which gets only the latest state of each item.
 *
 * Whether an alert is suppressed depends on silences, other alerts, the configuration, and the time. Each update
 * therefore compares all items, instead of working out which alerts an event affects.
 */
export class LiveSnapshot {
  readonly alerts: LiveItems<LiveAlert>;
  readonly groups: LiveItems<LiveGroup>;
  readonly silences: LiveItems<StoredSilence>;
  /** What the web UI shows besides the items, mostly in banners. */
  status: Omit<Changes, 'alerts' | 'groups' | 'silences' | 'gone'> = {
    failedNotifications: 0,
    redisUnavailableSince: null,
    warnings: [],
    scheduleGaps: [],
    evaluator: HEALTHY_EVALUATOR_STATUS,
    problems: [],
  };

  constructor(
    /** Incremented by each update that changes something. */
    public version: number,
  ) {
    this.alerts = new LiveItems(isSameAlert, version);
    this.groups = new LiveItems(isSameGroup, version);
    this.silences = new LiveItems((a, b) => a.version === b.version, version);
  }

  /** Returns whether all changes since this version are still known. */
  knows(version: number): boolean {
    return version <= this.version && this.lists().every(({ knownSince }) => knownSince <= version);
  }

  /** Replaces the snapshot by the current state. */
  *update(source: LiveSource, nowMs: number): Sliced<void> {
    const next = this.version + 1;
    const otherGroups = yield* this.groups.put(currentGroups(source), next);
    const otherAlerts = yield* this.alerts.put(currentAlerts(source, nowMs), next);
    const otherSilences = yield* this.silences.put(currentSilences(source, nowMs), next);
    // Remove them in one step, so that no client gets an alert without its groups.
    this.groups.remove(otherGroups, next);
    this.alerts.remove(otherAlerts, next);
    this.silences.remove(otherSilences, next);
    const { redisUnavailableSinceMs: redisUnavailableSince, scheduleGaps, evaluator } = source;
    const status = {
      failedNotifications: countFailedWhileFiring(source, nowMs),
      redisUnavailableSince,
      warnings: scheduleGaps.map(describeScheduleGap),
      scheduleGaps,
      evaluator,
      problems: source.checks.problems,
    };
    const hasOtherStatus = !isDeepStrictEqual(status, this.status);
    this.status = status;
    if (hasOtherStatus || this.lists().some(({ changedIn }) => changedIn === next)) this.version = next;
  }

  private lists(): readonly Pick<LiveItems<unknown>, 'changedIn' | 'knownSince'>[] {
    return [this.alerts, this.groups, this.silences];
  }
}

function* currentGroups(source: LiveSource): Generator<[string, LiveGroup]> {
  const { groups, escalationPolicies, suppression, failures, checks } = source;
  for (const { id, route, labels } of groups.groups()) {
    const mutedBy = intervalTexts(suppression.timeMute(route));
    const { integrations: failed = NONE, retrying = NONE, unreachable = '' } = failures.groups.get(id) ?? {};
    const nextPageAt = checks.nextPageMsByGroup.get(id) ?? 0;
    const { receiver } = route;
    const hasEscalationPolicy = escalationPolicies.has(receiver);
    yield [
      id,
      {
        id,
        route: route.id,
        receiver,
        labels,
        mutedBy,
        failed,
        retrying,
        unreachable,
        nextPageAt,
        hasEscalationPolicy,
      },
    ];
  }
}

function* currentAlerts(source: LiveSource, nowMs: number): Generator<[string, LiveAlert]> {
  const { alerts, groups: index, suppression, failures } = source;
  for (const alert of alerts.values()) {
    if (alert.endsAtMs < nowMs) continue;
    const groups = index.listGroupsForAlert(alert);
    const silencedBy = suppression.silencedBy(alert);
    const inhibitedBy = suppression.inhibitedBy(alert)?.fingerprint ?? null;
    const isUndelivered = hasFailedEverywhere(alert.fingerprint, groups, failures);
    const acknowledgements = collectAcknowledgements(alert, groups, source);
    yield [alert.fingerprint, { alert, groups, silencedBy, inhibitedBy, isUndelivered, acknowledgements }];
  }
}

function collectAcknowledgements(
  alert: StoredAlert,
  groups: readonly GroupRef[],
  { acknowledgements }: Pick<LiveSource, 'acknowledgements'>,
): LiveAlert['acknowledgements'] {
  if (acknowledgements.isEmpty) return NO_ACKNOWLEDGEMENTS;
  const found = groups.flatMap(({ id }) => {
    const acknowledgement = acknowledgements.findForAlert(alert, id);
    return acknowledgement === null ? [] : [[id, acknowledgement] as const];
  });
  return found.length === 0 ? NO_ACKNOWLEDGEMENTS : new Map(found);
}

function* currentSilences({ silences }: LiveSource, nowMs: number): Generator<[string, StoredSilence]> {
  for (const silence of silences.values()) {
    if (silence.endsAtMs >= nowMs - KEEP_EXPIRED_SILENCES_MS) yield [silence.id, silence];
  }
}

/** Counts the failed notifications of groups that are still firing. The others need no attention. */
function countFailedWhileFiring({ failures, groups, alerts }: LiveSource, nowMs: number): number {
  const isFiring = (fingerprint: string): boolean => (alerts.get(fingerprint)?.endsAtMs ?? 0) >= nowMs;
  return failures.count - countIf(failures.groupIds, (id) => ![...groups.members(id)].some(isFiring));
}

/** Returns whether every group of the alert has a lasting failure and hasn't notified anyone of the alert. */
function hasFailedEverywhere(fingerprint: string, groups: readonly GroupRef[], failures: LiveFailures): boolean {
  if (failures.groups.size === 0 || groups.length === 0) return false;
  return groups.every(({ id }) => {
    const group = failures.groups.get(id);
    return group?.isLasting === true && !group.hasNotified(fingerprint);
  });
}

function intervalTexts(mute: TimeMute | null): readonly string[] {
  if (mute === null) return NONE;
  return mute.kind === 'active_time_interval' ? mute.names.map((name) => `outside ${name}`) : mute.names;
}

const NONE: readonly string[] = [];
const NO_ACKNOWLEDGEMENTS: LiveAlert['acknowledgements'] = new Map();

/** Compares two groups with the same ID, which implies the same route and labels. */
function isSameGroup(a: LiveGroup, b: LiveGroup): boolean {
  return (
    a.receiver === b.receiver &&
    a.unreachable === b.unreachable &&
    a.nextPageAt === b.nextPageAt &&
    a.hasEscalationPolicy === b.hasEscalationPolicy &&
    areEqual(a.mutedBy, b.mutedBy) &&
    areEqual(a.failed, b.failed) &&
    areEqual(a.retrying, b.retrying)
  );
}

function areSameAcknowledgements(a: LiveAlert['acknowledgements'], b: LiveAlert['acknowledgements']): boolean {
  if (a.size !== b.size) return false;
  for (const [id, { by, atMs, note, untilMs }] of a) {
    const other = b.get(id);
    if (other?.by !== by || other.atMs !== atMs || other.note !== note || other.untilMs !== untilMs) return false;
  }
  return true;
}

/** Ignores `endsAt` and `updatedAt`, which change whenever the alert is sent again. */
function isSameAlert(a: LiveAlert, b: LiveAlert): boolean {
  return (
    notifiedFields.areSame(a.alert, b.alert) &&
    a.inhibitedBy === b.inhibitedBy &&
    a.isUndelivered === b.isUndelivered &&
    hasSameGroups(a, b) &&
    areEqual(a.silencedBy, b.silencedBy) &&
    areSameAcknowledgements(a.acknowledgements, b.acknowledgements)
  );
}

function hasSameGroups({ groups: a }: LiveAlert, { groups: b }: LiveAlert): boolean {
  return a === b || (a.length === b.length && a.every(({ id }, index) => id === b[index]?.id));
}

function areEqual(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((text, index) => text === b[index]));
}
