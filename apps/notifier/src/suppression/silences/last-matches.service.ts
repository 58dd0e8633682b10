import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log, createLoggedAttempt } from '@tocsin/common/log/log';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { isResolved } from '@tocsin/labels/alert';
import { type AlertChange, AlertStore, type StoredAlert } from '../../storage/alerts/alert-store';
import type { SuppressedBy } from '../suppression';
import { SilenceLookup } from './silence-lookup';
import { type SilenceChange, SilenceStore } from './silence-store';

/** When each silence last suppressed an alert, by id, epoch ms. */
export type MatchTimes = ReadonlyMap<string, number>;

/** Stores when silences last suppressed an alert, for all instances. */
export abstract class LastMatches {
  abstract all(): Promise<MatchTimes>;
  /** Times earlier than the stored ones are ignored. */
  abstract keep(times: MatchTimes): Promise<void>;
  abstract forget(ids: readonly string[]): Promise<void>;
}

/** Delay between a match and its write, ms. It limits the writes to one a minute. */
const WRITE_DELAY_MS = 60_000;

/** How long to wait after a silence changes before scanning all alerts, so that many changes cause one scan. */
const LOOK_DELAY_MS = 1_000;

/** How long new alerts wait before they are compared with the silences, so that their sender doesn't wait for that. */
const ARRIVALS_DELAY_MS = 1_000;

/**
 * Records when each silence last matched an alert, so that users can find silences that have no effect. Flushes report
 * matches. New silences and alerts are checked too, because a silence can expire before the next flush.
 */
@Injectable()
export class LastMatchesService {
  private readonly unsaved = new Map<string, number>();
  private timer: Timer | null = null;
  private lookTimer: Timer | null = null;
  /** Alerts that have started firing and have not been compared with the silences yet. */
  private readonly arrivals: { readonly alert: StoredAlert; readonly atMs: number }[] = [];
  private arrivalsTimer: Timer | null = null;
  /** Runs a store operation and only logs its failure, because nothing else depends on these times. */
  private readonly attempt;
  private readonly attemptMatching;

  constructor(
    private readonly store: LastMatches,
    private readonly silences: SilenceStore,
    private readonly lookup: SilenceLookup,
    private readonly alertStore: AlertStore,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.attempt = createLoggedAttempt(
      log,
      'Failed to save the last matches of silences',
      'Last matches of silences are saved again',
    );
    this.attemptMatching = createLoggedAttempt(
      log,
      'Failed to find the last matches of silences',
      'Last matches of silences are found again',
    );
    silences.onChange((changes) => this.silencesChanged(changes));
    alertStore.onChange((changes) => this.alertsChanged(changes));
  }

  private silencesChanged(changes: readonly SilenceChange[]): void {
    const deleted = changes.filter(({ after }) => after === null).map(({ id }) => id);
    if (deleted.length > 0) void this.attempt(() => this.store.forget(deleted));
    if (deleted.length === changes.length) return;
    this.lookTimer ??= this.clock.setTimer(LOOK_DELAY_MS, () => {
      this.lookTimer = null;
      void this.attemptMatching(() => runInSlices(this.lookAtAlerts()));
    });
  }

  private *lookAtAlerts(): Sliced<void> {
    const { alertStore, clock } = this;
    for (const alert of alertStore.alerts.values()) {
      const nowMs = clock.nowMs();
      if (!isResolved(alert, nowMs)) this.matched(this.lookup.silencedBy(alert, nowMs), nowMs);
      yield;
    }
  }

  private alertsChanged(changes: readonly AlertChange[]): void {
    if (this.silences.size === 0) return;
    const nowMs = this.clock.nowMs();
    for (const { before, after } of changes) {
      const isNew = after !== null && !isResolved(after, nowMs) && (before === null || isResolved(before, nowMs));
      if (isNew) this.arrivals.push({ alert: after, atMs: nowMs });
    }
    if (this.arrivals.length === 0) return;
    this.arrivalsTimer ??= this.clock.setTimer(ARRIVALS_DELAY_MS, () => {
      this.arrivalsTimer = null;
      void this.attemptMatching(() => runInSlices(this.matchArrivals()));
    });
  }

  /**
   * Compares new alerts with the silences as of each alert's arrival, so that a silence that has expired since still
   * gets its match.
   */
  private *matchArrivals(): Sliced<void> {
    for (let arrival = this.arrivals.pop(); arrival !== undefined; arrival = this.arrivals.pop()) {
      this.matched(this.lookup.silencedBy(arrival.alert, arrival.atMs), arrival.atMs);
      yield;
    }
  }

  /**
   * Records a match for each silence that suppressed an alert in a flush. Ignores other reasons, such as inhibition.
   */
  suppressed(reasons: Iterable<SuppressedBy>, nowMs: number): void {
    for (const by of reasons) if (by.kind === 'silence') this.matched(by.ids, nowMs);
  }

  private matched(ids: readonly string[], atMs: number): void {
    if (ids.length === 0) return;
    for (const id of ids) this.unsaved.set(id, Math.max(atMs, this.unsaved.get(id) ?? atMs));
    this.timer ??= this.clock.setTimer(WRITE_DELAY_MS, () => void this.save());
  }

  /** Returns the times from all notifiers, or only this notifier's unsaved ones if the store is unavailable. */
  async all(): Promise<MatchTimes> {
    await this.save();
    const stored = await this.attempt(() => this.store.all());
    return new Map([...(stored ?? []), ...this.unsaved]);
  }

  /** Saves the last times. It runs after the last flush. */
  @OnStop('queues', 'last matches of silences')
  async stop(): Promise<void> {
    this.lookTimer?.cancel();
    this.arrivalsTimer?.cancel();
    await this.save();
  }

  private async save(): Promise<void> {
    await this.attemptMatching(() => runInSlices(this.matchArrivals()));
    this.timer?.cancel();
    this.timer = null;
    const times = new Map(this.unsaved);
    if (times.size === 0) return;
    await this.attempt(async () => {
      await this.store.keep(times);
      for (const [id, ms] of times) if (this.unsaved.get(id) === ms) this.unsaved.delete(id);
    });
  }
}
