import {
  type Alert,
  HEALTHY_EVALUATOR_STATUS,
  type Changes,
  type EvaluatorStatus,
  type Group,
} from '@tocsin/api/live-events';
import type { Silence } from '@tocsin/api/silences';

/** An immutable view of the notifier's current alerts, groups, silences, and health. */
export interface Snapshot {
  readonly alerts: readonly Alert[];
  readonly alertById: ReadonlyMap<string, Alert>;
  readonly groups: Groups;
  readonly silences: ReadonlyMap<string, Silence>;
  /** The number of failed notifications whose groups still have firing alerts. */
  readonly failedNotifications: number;
  /** When Redis became unavailable, in epoch ms. Null if Redis is available or not used. */
  readonly redisUnavailableSince: number | null;
  readonly scheduleGaps: NonNullable<Changes['scheduleGaps']>;
  readonly evaluator: EvaluatorStatus;
  /** Why health checks fail. */
  readonly problems: NonNullable<Changes['problems']>;
}

/** Alert groups by their ID. */
export type Groups = ReadonlyMap<string, Group>;

export type AlertsAndGroups = Pick<Snapshot, 'alerts' | 'groups'>;

export const EMPTY_SNAPSHOT: Snapshot = {
  alerts: [],
  alertById: new Map(),
  groups: new Map(),
  silences: new Map(),
  failedNotifications: 0,
  redisUnavailableSince: null,
  scheduleGaps: [],
  evaluator: HEALTHY_EVALUATOR_STATUS,
  problems: [],
};

/** Accumulates `changes` events from the stream and produces immutable snapshots. */
export class SnapshotBuilder {
  private readonly alerts = new Map<string, Alert>();
  private readonly groups = new Map<string, Group>();
  private readonly silences = new Map<string, Silence>();
  /** The previous snapshot. `apply` updates its status fields, and `snapshot` its collections. */
  private latest = EMPTY_SNAPSHOT;
  /** Which collections have changed since the previous snapshot. */
  private readonly changed = { alerts: false, groups: false, silences: false };

  get alertCount(): number {
    return this.alerts.size;
  }

  apply({ groups = [], alerts = [], silences = [], gone, ...status }: Changes): void {
    this.latest = { ...this.latest, ...status };
    for (const group of groups) this.groups.set(group.id, group);
    for (const alert of alerts) this.alerts.set(alert.fingerprint, alert);
    for (const silence of silences) this.silences.set(silence.id, silence);
    for (const id of gone?.groups ?? []) this.groups.delete(id);
    for (const id of gone?.alerts ?? []) this.alerts.delete(id);
    for (const id of gone?.silences ?? []) this.silences.delete(id);
    this.changed.alerts ||= alerts.length + (gone?.alerts.length ?? 0) > 0;
    this.changed.groups ||= groups.length + (gone?.groups.length ?? 0) > 0;
    this.changed.silences ||= silences.length + (gone?.silences.length ?? 0) > 0;
  }

  /** Returns a snapshot that shares unchanged collections with the previous one, so that React can skip them. */
  snapshot(): Snapshot {
    const { alerts, groups, silences, changed, latest } = this;
    this.latest = {
      ...latest,
      alerts: changed.alerts ? [...alerts.values()] : latest.alerts,
      alertById: changed.alerts ? new Map(alerts) : latest.alertById,
      groups: changed.groups ? new Map(groups) : latest.groups,
      silences: changed.silences ? new Map(silences) : latest.silences,
    };
    Object.assign(changed, { alerts: false, groups: false, silences: false });
    return this.latest;
  }
}
