import type { Heap } from '@tocsin/common/lifecycle/heap.client';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { labelValue } from '@tocsin/labels/label-set';
import type { AlertView } from '../alerts/alert-store';
import type { AlertIntake } from './ingest-spans.service';
import { createOwnAlert } from './own-alert';
import type { RejectedAlertsService } from './rejected-alerts.service';

/** The share of the heap that stays free for requests and notifications. */
const RESERVED_SHARE = 0.1;

/** A fixed margin for small heaps. In our measurements, V8 aborted with up to 7 MiB of a 100 MiB heap still free. */
const RESERVED_BYTES = 8 * 1_024 * 1_024;

/**
 * The memory that a stored alert needs later: about 128 bytes when it is first re-sent, and 256 when Tocsin extends its
 * end time after downtime.
 */
const RESERVED_BYTES_PER_ALERT = 384;

/**
 * While the heap isn't full, it must grow by this fraction of its limit before another garbage collection is forced.
 */
const MIN_GROWTH_SHARE = 0.02;

/**
 * The time between two checks in the background, and the minimum time between two forced collections of a full heap.
 */
const CHECK_INTERVAL_MS = 30_000;

/** How long the heap must stay below the limit before `TocsinMemoryFull` resolves, so that the alert doesn't flap. */
const KEEP_FIRING_MS = 5 * 60_000;

/** How long `TocsinMemoryFull` keeps firing without a refresh, for example after the notifier has stopped. */
const ALERT_LIFETIME_MS = 10 * 60_000;

/** The number of alerts that are stored between two checks of the heap. */
const SLICE_SIZE = 1_024;

/**
 * How many new alerts about Tocsin itself are still accepted while the heap is full. The limit is needed because these
 * alerts are recognized only by the name prefix `Tocsin`, which any sender can use.
 */
const MAX_BUILT_IN_ALERTS = 500;

export const HEAP_FULL_REASON = 'the notifier is low on memory and only accepts updates of alerts that it already has';

export interface HeapLimitParts {
  readonly heap: Heap;
  readonly intake: AlertIntake;
  readonly alerts: Pick<AlertView, 'get' | 'size'>;
  readonly rejectedAlerts: Pick<RejectedAlertsService, 'report'>;
  /** The `instance` label of the built-in alert. */
  readonly hostname: string;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Rejects new alerts while the heap is nearly full, and raises the built-in alert `TocsinMemoryFull` meanwhile (ADR
 * 36).
 */
export class HeapLimitService {
  /** The result of the last forced collection. Null if there was none. */
  private collected: { readonly atMs: number; readonly liveBytes: number } | null = null;
  /** The current period of memory pressure. Null unless `TocsinMemoryFull` is firing. */
  private episode: { readonly startsAtMs: number; fullAtMs: number; builtInAlerts: number } | null = null;
  private readonly checks: PeriodicTask;

  constructor(private readonly parts: HeapLimitParts) {
    const { clock, log } = parts;
    const report = { log, failed: 'Cannot update the alert TocsinMemoryFull', recovered: 'Updated TocsinMemoryFull' };
    this.checks = new PeriodicTask({ clock, delayMs: () => CHECK_INTERVAL_MS, round: () => this.check(), report });
  }

  start(): void {
    this.checks.start();
  }

  stop(): Promise<void> {
    return this.checks.stop();
  }

  /** Stores the alerts that fit, and returns the number of rejected ones. Throws if the store fails. */
  async ingest(alerts: readonly Alert[], nowMs: number, sender = 'the evaluator'): Promise<number> {
    const { intake, rejectedAlerts } = this.parts;
    const rejected: Alert[] = [];
    for (let start = 0; start < alerts.length; start += SLICE_SIZE) {
      const slice = alerts.slice(start, start + SLICE_SIZE);
      await intake.ingest(this.admit(slice, rejected), nowMs, sender);
    }
    if (rejected.length === 0) return 0;
    const labelSets = rejected.map(({ labels }) => labels);
    rejectedAlerts.report({ sender, status: 503, reason: HEAP_FULL_REASON, labelSets });
    if (!this.isAlertFiring()) await this.sendAlert(this.parts.clock.nowMs() + ALERT_LIFETIME_MS);
    return rejected.length;
  }

  /** Returns the alerts that may be stored, and appends the others to `rejected`. */
  private admit(alerts: readonly Alert[], rejected: Alert[]): readonly Alert[] {
    const isKnown = (alert: Alert): boolean => this.parts.alerts.get(alert.fingerprint) !== undefined;
    if (alerts.every(isKnown) || !this.isFull()) return alerts;
    const episode = this.noteFull();
    const admitted: Alert[] = [];
    for (const alert of alerts) {
      if (isKnown(alert)) {
        admitted.push(alert);
      } else if (isBuiltIn(alert) && episode.builtInAlerts < MAX_BUILT_IN_ALERTS) {
        episode.builtInAlerts++;
        admitted.push(alert);
      } else {
        rejected.push(alert);
      }
    }
    return admitted;
  }

  /**
   * Returns whether less than the sum of the three reserves is free. It forces a garbage collection to confirm that,
   * but only when usage is near the limit.
   */
  private isFull(): boolean {
    const { heap, alerts, clock } = this.parts;
    const reservedBytes = heap.limitBytes * RESERVED_SHARE + RESERVED_BYTES + alerts.size * RESERVED_BYTES_PER_ALERT;
    const fullBytes = heap.limitBytes - reservedBytes;
    const usedBytes = heap.readUsedBytes();
    if (usedBytes <= fullBytes) {
      this.collected = null;
      return false;
    }
    if (this.collected !== null) {
      const { atMs, liveBytes } = this.collected;
      if (liveBytes > fullBytes && !hasPassed(CHECK_INTERVAL_MS, atMs, clock.nowMs())) return true;
      if (liveBytes <= fullBytes && usedBytes < liveBytes + heap.limitBytes * MIN_GROWTH_SHARE) return false;
    }
    heap.collect();
    this.collected = { atMs: clock.nowMs(), liveBytes: heap.readUsedBytes() };
    return this.collected.liveBytes > fullBytes;
  }

  private noteFull(): NonNullable<HeapLimitService['episode']> {
    const { heap, clock, log } = this.parts;
    const nowMs = clock.nowMs();
    if (this.episode === null) {
      const fields = { limitBytes: heap.limitBytes, hint: 'raise the memory limit, or stop the flood of alerts' };
      log.error('Memory is nearly full; new alerts are rejected', fields);
      this.episode = { startsAtMs: nowMs, fullAtMs: nowMs, builtInAlerts: 0 };
    }
    this.episode.fullAtMs = nowMs;
    return this.episode;
  }

  private async check(): Promise<void> {
    const { clock, log } = this.parts;
    if (this.isFull()) this.noteFull();
    if (this.episode === null) return;
    const nowMs = clock.nowMs();
    if (!hasPassed(KEEP_FIRING_MS, this.episode.fullAtMs, nowMs)) return this.sendAlert(nowMs + ALERT_LIFETIME_MS);
    await this.sendAlert(nowMs);
    this.episode = null;
    log.info('Memory is no longer full; new alerts are accepted');
  }

  private isAlertFiring(): boolean {
    const { alerts, hostname, clock } = this.parts;
    const stored = alerts.get(fingerprint(toAlertLabels(hostname)));
    return stored !== undefined && !isResolved(stored, clock.nowMs());
  }

  private async sendAlert(endsAtMs: number): Promise<void> {
    if (this.episode === null) return;
    const { intake, hostname, clock } = this.parts;
    const nowMs = clock.nowMs();
    const labels = toAlertLabels(hostname);
    const annotations = {
      summary: `The notifier on ${hostname} is low on memory and rejects new alerts`,
      description:
        'No one is notified of new alerts. Existing alerts still update and resolve. ' +
        'Stop the source of the flood of alerts, or restart Tocsin with more memory.',
    };
    const alert = createOwnAlert({ labels, annotations, startsAtMs: this.episode.startsAtMs, endsAtMs }, nowMs);
    await intake.ingest([alert], nowMs, 'the notifier');
  }
}

function toAlertLabels(hostname: string): Alert['labels'] {
  return { alertname: 'TocsinMemoryFull', instance: hostname, severity: 'critical' };
}

/**
 * Returns whether an alert is about Tocsin itself. The names of all built-in alerts and monitoring rules have this
 * prefix.
 */
function isBuiltIn({ labels }: Alert): boolean {
  return labelValue(labels, 'alertname')?.startsWith('Tocsin') ?? false;
}
