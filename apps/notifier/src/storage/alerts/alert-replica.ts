import { callListeners } from '@tocsin/common/errors/isolate';
import type { Clock } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import { NOT_SETTLED, storedAlert } from './alert-codec';
import type { AlertChange, AlertView, AlertWrite, ExpectedAlert, StoredAlert } from './alert-store';
import { StringInterner } from './string-interner';

/** One accepted write, from the change stream or by this instance. */
export type StreamedChange =
  | { kind: 'store'; alert: Alert }
  | { kind: 'touch'; fingerprint: string; endsAtMs: number; updatedAtMs: number }
  | { kind: 'settle'; fingerprint: string; version: number; groupId: string }
  | { kind: 'forget'; fingerprint: string };

/** The result of reading an alert from the store. `alert` is null if the alert doesn't exist. */
export interface AlertState {
  fingerprint: string;
  alert: StoredAlert | null;
}

/**
 * All alerts in memory, kept up to date from three sources:
 *
 * - the change stream: complete and in order
 * - writes of this instance, as soon as they are accepted
 * - alerts read from the alert store
 *
 * Updates from these sources can arrive out of order. Each update therefore carries its position in the change stream,
 * and a change that is older than the alert in memory is ignored. The removal of a resolved alert from a group
 * (`settle`) can be applied in any order, because it names the version of the alert.
 */
export class AlertReplica implements AlertView {
  private readonly byFingerprint = new Map<string, StoredAlert>();
  /** The stream positions after `appliedTo` that were applied out of order, because this notifier wrote them itself. */
  private readonly appliedEarly = new Set<number>();
  /** The position of each alert that was changed or deleted after `appliedTo`, by fingerprint. */
  private readonly newerPositions = new Map<string, number>();
  private newestPosition = 0;
  private snapshot: { head: number; seen: Set<string> } | null = null;
  private readonly strings = new StringInterner();
  private readonly listeners: ((changes: readonly AlertChange[]) => void)[] = [];
  private readonly waiters = new Set<Waiter>();

  /** A caller that starts after position 0 must pass the alerts at that position to `applyStates`. */
  constructor(
    private readonly clock: Clock,
    /** All changes up to this position were applied. */
    private appliedTo = 0,
  ) {}

  get(fingerprint: string): StoredAlert | undefined {
    return this.byFingerprint.get(fingerprint);
  }

  values(): IterableIterator<StoredAlert> {
    return this.byFingerprint.values();
  }

  get size(): number {
    return this.byFingerprint.size;
  }

  /** All changes up to this position of the change stream were applied. */
  get position(): number {
    return this.appliedTo;
  }

  onChange(listener: (changes: readonly AlertChange[]) => void): void {
    this.listeners.push(listener);
  }

  has(position: number): boolean {
    return position <= this.appliedTo || this.appliedEarly.has(position);
  }

  /** Applies the next entry of the change stream, or a later entry that this notifier has just written. */
  apply(position: number, changes: readonly StreamedChange[]): void {
    if (this.has(position)) return;
    const applied: AlertChange[] = [];
    for (const change of changes) {
      const result = this.applyChange(position, change);
      if (result !== null) applied.push(result);
    }
    if (this.snapshot !== null && position > this.snapshot.head) {
      for (const change of changes) this.snapshot.seen.add(getWriteFingerprint(change));
    }
    if (position === this.appliedTo + 1) {
      this.advanceTo(position);
    } else {
      this.appliedEarly.add(position);
      for (const change of changes)
        if (change.kind !== 'settle') this.setPosition(getWriteFingerprint(change), position);
    }
    this.notifyListeners(applied);
  }

  /** Applies alerts that were read from the alert store after the change at `position`. */
  applyStates(position: number, states: readonly AlertState[]): void {
    const applied: AlertChange[] = [];
    // An alert that was read before the current full reload began may have been deleted since, so don't mark it as
    // seen.
    const seen = this.snapshot !== null && position >= this.snapshot.head ? this.snapshot.seen : null;
    for (const { fingerprint, alert } of states) {
      seen?.add(fingerprint);
      if (position < this.getPosition(fingerprint)) continue;
      this.setPosition(fingerprint, position);
      const before = this.byFingerprint.get(fingerprint) ?? null;
      const after = alert && this.merge(alert, before);
      if (after !== before) applied.push(this.put(fingerprint, before, after));
    }
    this.notifyListeners(applied);
  }

  /**
   * Starts a full reload. The caller then passes all stored alerts to `applyStates`, and calls `endSnapshot`.
   *
   * `head` is the last position of the change stream. `askedAt` is this replica's position when `head` was requested.
   */
  beginSnapshot(head: number, askedAt: number): void {
    this.snapshot = { head, seen: new Set() };
    if (head < askedAt) this.clear();
  }

  /**
   * Ends a full reload. Removes the alerts that the reload didn't find, unless they were written after the reload
   * began.
   */
  endSnapshot(): void {
    if (this.snapshot === null) return;
    const { head, seen } = this.snapshot;
    this.snapshot = null;
    const applied: AlertChange[] = [];
    for (const [fingerprint, before] of this.byFingerprint) {
      if (!seen.has(fingerprint)) applied.push(this.put(fingerprint, before, null));
    }
    this.advanceTo(Math.max(this.appliedTo, head));
    this.notifyListeners(applied);
  }

  reached(position: number, timeoutMs: number): Promise<boolean> {
    if (position <= this.appliedTo) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiter: Waiter = { position, resolve: (reached) => settle(reached) };
      const timer = this.clock.setTimer(timeoutMs, () => waiter.resolve(false));
      const settle = (reached: boolean): void => {
        this.waiters.delete(waiter);
        timer.cancel();
        resolve(reached);
      };
      this.waiters.add(waiter);
    });
  }

  private applyChange(position: number, change: StreamedChange): AlertChange | null {
    const fingerprint = getWriteFingerprint(change);
    const before = this.byFingerprint.get(fingerprint) ?? null;
    if (change.kind === 'settle') {
      if (before?.version !== change.version || before.settledIn.includes(change.groupId)) return null;
      return this.put(fingerprint, before, { ...before, settledIn: [...before.settledIn, change.groupId] });
    }
    if (position <= this.getPosition(fingerprint)) return null;
    switch (change.kind) {
      case 'store':
        return this.put(fingerprint, before, this.copy(change.alert, position, NOT_SETTLED));
      case 'touch':
        if (before === null) return null;
        return this.put(fingerprint, before, {
          ...before,
          endsAtMs: change.endsAtMs,
          updatedAtMs: change.updatedAtMs,
        });
      case 'forget':
        return before && this.put(fingerprint, before, null);
    }
  }

  private put(fingerprint: string, before: StoredAlert | null, after: StoredAlert | null): AlertChange {
    if (after === null) this.byFingerprint.delete(fingerprint);
    else this.byFingerprint.set(fingerprint, after);
    return { fingerprint, before, after };
  }

  /** Returns `known` itself if nothing has changed. */
  private merge(read: StoredAlert, known: StoredAlert | null): StoredAlert {
    if (known?.version !== read.version) return this.copy(read, read.version, read.settledIn);
    // `read` may be older than the alert's removal from a group, which `known` already has. Keep the groups from both.
    const settledIn = union(known.settledIn, read.settledIn);
    if (isExpected(known, read) && settledIn === known.settledIn) return known;
    return { ...known, endsAtMs: read.endsAtMs, updatedAtMs: read.updatedAtMs, settledIn };
  }

  /** Copies the alert, so that alerts have the same hidden class and share their strings. */
  private copy(alert: Alert, version: number, settledIn: readonly string[]): StoredAlert {
    const { fingerprint, endsAtMs, updatedAtMs } = alert;
    const copy: Writable<StoredAlert> = storedAlert(alert, { fingerprint, endsAtMs, updatedAtMs, version, settledIn });
    copy.labels = this.strings.labels(alert.labels);
    copy.annotations = this.strings.labels(alert.annotations);
    copy.generatorURL = this.strings.text(alert.generatorURL);
    return copy;
  }

  private getPosition(fingerprint: string): number {
    return Math.max(this.appliedTo, this.newerPositions.get(fingerprint) ?? 0);
  }

  private setPosition(fingerprint: string, position: number): void {
    if (position <= this.appliedTo) return;
    this.newerPositions.set(fingerprint, position);
    this.newestPosition = Math.max(this.newestPosition, position);
  }

  private advanceTo(position: number): void {
    this.appliedTo = position;
    for (const early of this.appliedEarly) if (early <= position) this.appliedEarly.delete(early);
    while (this.appliedEarly.delete(this.appliedTo + 1)) this.appliedTo++;
    if (this.appliedTo >= this.newestPosition) this.newerPositions.clear();
    for (const waiter of this.waiters) if (waiter.position <= this.appliedTo) waiter.resolve(true);
  }

  /**
   * Drops all alerts from memory after Redis lost its data or was replaced, because old and new versions can't be
   * compared.
   */
  private clear(): void {
    this.appliedTo = 0;
    this.appliedEarly.clear();
    this.newerPositions.clear();
    this.newestPosition = 0;
    this.notifyListeners([...this.byFingerprint].map(([fingerprint, before]) => this.put(fingerprint, before, null)));
  }

  private notifyListeners(changes: readonly AlertChange[]): void {
    if (changes.length > 0) callListeners(this.listeners, changes);
  }
}

/**
 * Returns whether the stored alert has the version and times that a write expects. Null expects that no alert is
 * stored.
 */
export function isExpected(expected: ExpectedAlert, stored: StoredAlert | undefined): boolean {
  if (expected === null || stored === undefined) return expected === null && stored === undefined;
  return (
    expected.version === stored.version &&
    expected.endsAtMs === stored.endsAtMs &&
    expected.updatedAtMs === stored.updatedAtMs
  );
}

/** Returns whether a write's precondition holds. The Redis command `commitAlerts` has the same rules. */
export function isAccepted(write: AlertWrite, stored: StoredAlert | undefined): boolean {
  if (write.kind === 'settle') return stored?.version === write.version && stored.endsAtMs === write.endsAtMs;
  // Reject a refresh (`touch`) if the alert has left a group since it was read: only a full write can put it back.
  const isSettledSince = write.expected?.settledIn.length === 0 && (stored?.settledIn.length ?? 0) > 0;
  return isExpected(write.expected, stored) && !(write.kind === 'touch' && isSettledSince);
}

/** Returns the fingerprints of the rejected writes that the caller should retry. */
export function listRetryableFingerprints(refused: readonly AlertWrite[]): string[] {
  return refused.filter(({ kind }) => kind === 'store' || kind === 'touch').map(getWriteFingerprint);
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

interface Waiter {
  position: number;
  resolve: (reached: boolean) => void;
}

export function getWriteFingerprint(change: StreamedChange): string {
  return change.kind === 'store' ? change.alert.fingerprint : change.fingerprint;
}

/** Returns `known` itself if there is nothing to add. */
function union(known: readonly string[], more: readonly string[]): readonly string[] {
  const added = more.filter((item) => !known.includes(item));
  return added.length === 0 ? known : [...known, ...added];
}
