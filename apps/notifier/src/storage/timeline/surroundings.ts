import { type EndedAlert, listEndedAlerts, type SilenceDetail } from '@tocsin/api/timeline';
import { ascending } from '@tocsin/common/order';
import { HOUR_MS } from '@tocsin/common/time/units';
import { keepAlerts, UntilFirstEnd } from './later-events';
import type { TimelineEvent } from './timeline-event';

type AlertStart = Pick<EndedAlert, 'fingerprint' | 'startsAtMs'>;

/** An alert can arrive this long before its start, if its sender's clock is ahead. */
const SKEW_MS = HOUR_MS;

// The approximate memory for each alert's start, its later events, and each other event, including the response.
const START_BYTES = 100;
const LATER_BYTES = 2_000;
const EVENT_BYTES = 1_000;

/**
 * Collects the events outside a period that tell how its alerts and silences began and ended. Call the methods in their
 * order, each with events that are newest first.
 */
export class Surroundings {
  /** The earliest known start of each alert of the period. */
  private readonly startMsByFingerprint = new Map<string, number>();
  private readonly later = new UntilFirstEnd();
  private readonly others: TimelineEvent[] = [];
  /** The newest edit of each silence that isn't in the period, for the case that an older version is. */
  private readonly editsById = new Map<string, TimelineEvent>();

  constructor(
    private readonly fromMs: number,
    private readonly toMs: number,
    stored: Iterable<AlertStart>,
  ) {
    for (const alert of stored) this.noteStart(alert);
  }

  /** The estimated memory of what has been collected. It never shrinks. */
  get bytes(): number {
    const { startMsByFingerprint, later, others } = this;
    return START_BYTES * startMsByFingerprint.size + LATER_BYTES * later.alertCount + EVENT_BYTES * others.length;
  }

  /** Notes the alerts of an event within the period. */
  noteAlerts(event: TimelineEvent): void {
    for (const fingerprint of event.fingerprints ?? []) this.noteStart({ fingerprint, startsAtMs: event.atMs });
    for (const alert of listEndedAlerts(event)) this.noteStart(alert);
  }

  addLater(event: TimelineEvent): void {
    for (const alert of listEndedAlerts(event)) this.noteStart(alert);
    const kept = keepAlerts(event, this.startMsByFingerprint);
    if (kept !== null) this.later.add(kept);
  }

  /** Returns the filter for the events that `addEarlier` needs. */
  selectEarlier(): { alerts: Set<string>; fromMs: number; toMs: number } {
    const begun = [...this.startMsByFingerprint].filter(([, startMs]) => startMs - SKEW_MS < this.fromMs);
    const fromMs = begun.reduce((earliestMs, [, startMs]) => Math.min(earliestMs, startMs - SKEW_MS), this.fromMs);
    return { alerts: new Set(begun.map(([fingerprint]) => fingerprint)), fromMs, toMs: this.fromMs - 1 };
  }

  addEarlier(event: TimelineEvent): void {
    if (event.kind === 'received' && event.detail?.change === 'changed') return;
    const has = (fingerprint: string): boolean =>
      (this.startMsByFingerprint.get(fingerprint) ?? Infinity) - SKEW_MS <= event.atMs;
    const kept = keepAlerts(event, { has });
    if (kept !== null) this.others.push(kept);
  }

  /** Adds a `silence`, `system`, or `config` event of any time. */
  addOther(event: TimelineEvent): void {
    if (event.kind === 'silence' && event.detail) this.addSilence(event, event.detail);
    // Remarks about single notifications are the only ones that can be many.
    else if (event.group === undefined) this.keepIfOutside(event);
  }

  /** Returns the events, oldest first. */
  list(): TimelineEvent[] {
    return [...this.later.list(), ...this.others].reverse().sort(ascending('atMs'));
  }

  private addSilence(event: TimelineEvent, { id, action, replaces, startsAtMs, endsAtMs }: SilenceDetail): void {
    const edit = this.editsById.get(id);
    if (startsAtMs <= this.toMs && endsAtMs >= this.fromMs) {
      if (edit !== undefined) this.keepIfOutside(edit);
      this.editsById.delete(id);
      this.keepIfOutside(event);
      return;
    }
    if (action === 'created') this.editsById.delete(id);
    else if (replaces !== undefined) this.editsById.set(replaces, event);
    else this.editsById.set(id, edit ?? event);
  }

  private keepIfOutside(event: TimelineEvent): void {
    if (event.atMs < this.fromMs || event.atMs > this.toMs) this.others.push(event);
  }

  private noteStart({ fingerprint, startsAtMs }: AlertStart): void {
    const knownMs = this.startMsByFingerprint.get(fingerprint) ?? this.toMs;
    if (startsAtMs <= knownMs) this.startMsByFingerprint.set(fingerprint, startsAtMs);
  }
}
