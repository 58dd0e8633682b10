import { type Labels, labelValue, readAlertName } from '@tocsin/labels/label-set';

/** A span of time in epoch ms. Both ends are inclusive. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** One period in which an alert fired, as the timeline recorded it or as the replay of a rule computed it. */
export interface Firing {
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The annotations at its end. They say whether it timed out with no data. */
  readonly annotations: Labels;
  readonly generatorURL: string;
  /** The start that the sender gave, in epoch ms. It is never after `receivedAtMs`. */
  readonly startsAtMs: number;
  /** When the notifier received the alert, in epoch ms. `group_wait` counts from this time. */
  readonly receivedAtMs: number;
  /**
   * Its position among the timeline's arrivals, if it has one. This orders alerts that arrived together: the first alert
   * of a group decides whether `group_wait` is skipped.
   */
  readonly arrivalOrder?: number | undefined;
  /** When the notifier began to treat the alert as ended, in epoch ms. Infinity if it is still firing. */
  readonly endsAtMs: number;
  /** Whether it ended because its sender stopped sending it. */
  readonly isAbandoned: boolean;
  /** Whether the timeline says that it timed out with no data. Absent if it is still firing, or was replayed. */
  readonly hasEndedWithNoData?: boolean | undefined;
  /** When it lost its data and got it back, oldest first. `reason` is null if the data is back. */
  readonly noDataChanges: readonly { readonly atMs: number; readonly reason: string | null }[];
  /** Null if the timeline recorded it. */
  readonly replay: ReplayedFrom | null;
}

/** What the replay of a rule knows about one of its alerts. */
interface ReplayedFrom {
  /** The names of the labels of this alert whose values the change may affect. They don't tell alerts apart. */
  readonly changedLabels: readonly string[];
  /** The name of its rule before the change, or null if the rule wasn't renamed. */
  readonly formerName: string | null;
  /** Whether the rule's condition was already true when the replay began, so that the real start is unknown. */
  readonly isStartUnknown: boolean;
  /** Whether `alert_relabel_configs` drops the alert, so that no notifier receives it. */
  readonly isDropped: boolean;
}

/** Returns whether a time is in a period. */
export function isWithin(atMs: number, { fromMs, toMs }: Period): boolean {
  return atMs >= fromMs && atMs <= toMs;
}

/** Returns whether the alert was firing at a time. */
export function isFiringAt({ receivedAtMs, endsAtMs }: Firing, atMs: number): boolean {
  return atMs >= receivedAtMs && atMs <= endsAtMs;
}

/** Compares firings, so that the oldest sorts first. */
export function compareReceived(a: Firing, b: Firing): number {
  return a.receivedAtMs - b.receivedAtMs || (a.arrivalOrder ?? 0) - (b.arrivalOrder ?? 0);
}

/** Returns the `alertname` label, or '' if there is none. */
export function getAlertName({ labels }: Pick<Firing, 'labels'>): string {
  return readAlertName(labels);
}

/** Finds firings by their alert and time. */
export class FiringIndex {
  private readonly members: ReadonlySet<Firing>;
  private readonly byFingerprint: ReadonlyMap<string, readonly Firing[]>;
  private readonly byName: ReadonlyMap<string, readonly Firing[]>;

  constructor(readonly all: readonly Firing[]) {
    this.members = new Set(all);
    this.byFingerprint = Map.groupBy(all, ({ fingerprint }) => fingerprint);
    this.byName = Map.groupBy(all, getOriginalName);
  }

  /** Returns the firing of an alert at a time, or undefined if the alert wasn't firing then. */
  findAt(fingerprint: string, atMs: number): Firing | undefined {
    return this.byFingerprint.get(fingerprint)?.findLast((firing) => isFiringAt(firing, atMs));
  }

  /**
   * Returns the firings that stand for the same problem as a firing from another source: they overlap it in time, and
   * no label contradicts it. A label that only one of them has is no contradiction, because a change may add or remove
   * labels, and because a replay lacks the external labels unless it has a `prometheus.yml`.
   */
  listCounterparts(other: Firing): readonly Firing[] {
    if (this.members.has(other)) return [other];
    const named = this.byName.get(getOriginalName(other)) ?? [];
    return named.filter((own) => overlap(own, other) && haveCompatibleLabels(own, other));
  }
}

function getOriginalName(firing: Firing): string {
  return firing.replay?.formerName ?? getAlertName(firing);
}

/** Returns whether two firings have any time in common. */
export function overlap(a: Firing, b: Firing): boolean {
  return a.startsAtMs < b.endsAtMs && b.startsAtMs < a.endsAtMs;
}

function haveCompatibleLabels(a: Firing, b: Firing): boolean {
  // Only firings with the same original name are compared.
  const isChanged = (name: string) =>
    name === 'alertname' || [a, b].some(({ replay }) => replay?.changedLabels.includes(name));
  return Object.entries(a.labels).every(([name, value]) => {
    return (labelValue(b.labels, name) ?? value) === value || isChanged(name);
  });
}
