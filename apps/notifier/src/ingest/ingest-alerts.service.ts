import { setNewest } from '@tocsin/common/collections';
import { AppError } from '@tocsin/common/errors/app-error';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { labelValue } from '@tocsin/labels/label-set';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertView, AlertWrite, StoredAlert } from '../alerts/alert-store';
import type { AlertnameLimit } from '../alerts/alertname-limit';
import { batchWrites, planWrites } from '../alerts/plan-writes';
import { getFirstFlushMs } from '../routing/route';
import { buildReceivedEvents } from '../timeline/alert-events';
import { NO_TIMELINE, type Timeline } from '../timeline/timeline-event';
import type { ActiveConfig } from '../pipeline/active-config';
import type { NotifierMetrics } from '../pipeline/notifier.metrics';

/** Alerts handled at once. In between, other work of the event loop gets its turn. */
const SLICE = 1_024;

/** A further round is necessary only if another notifier writes the same alerts at the same time. */
const MAX_ROUNDS = 10;

/** Merges alerts into the alert store, and sets the due times of their groups. For alerts of the API and of the
 *  queue. */
export class IngestAlertsService {
  constructor(
    private readonly alertStore: Pick<AlertStore, 'alerts' | 'commit'>,
    private readonly active: Pick<ActiveConfig, 'config' | 'groups'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly timeline: Timeline = NO_TIMELINE,
    /** `--alerts.per-alertname-limit`. */
    private readonly limit: {
      readonly alerts: AlertnameLimit;
      readonly onRefused: (alerts: readonly Alert[], sender: string) => void;
    } | null = null,
    private readonly endedOnArrival: Pick<EndedOnArrivalService, 'inspect'> | null = null,
  ) {}

  /** Resolves when all alerts are durable. Calling it again with the same alerts has no effect. `sender` is the IP
   *  address that posted them, and names the source if the alertname limit rejects any. */
  async ingest(received: readonly Alert[], nowMs: number, sender = 'the evaluator'): Promise<void> {
    if (this.endedOnArrival !== null) await this.endedOnArrival.inspect(received, nowMs);
    for (let start = 0; start < received.length; start += SLICE) {
      const alerts = this.admitted(received.slice(start, start + SLICE), nowMs, sender);
      if (alerts.length > 0) await this.ingestSlice(alerts, nowMs);
    }
  }

  /** Drops alerts above the limit. As in Alertmanager, their sender gets no error. */
  private admitted(alerts: readonly Alert[], nowMs: number, sender: string): readonly Alert[] {
    const { limit } = this;
    if (limit === null) return alerts;
    const { admitted = [], dropped = [] } = Object.groupBy(alerts, (alert) =>
      limit.alerts.admit(alert, nowMs) ? 'admitted' : 'dropped',
    );
    if (dropped.length > 0) limit.onRefused(dropped, sender);
    return admitted;
  }

  private async ingestSlice(alerts: readonly Alert[], nowMs: number): Promise<void> {
    let pending = alerts;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      // Not `nowMs`: if this request had to wait, what was stored meanwhile would seem to come from the future.
      const currentMs = Math.max(nowMs, this.clock.nowMs());
      const planned = batchWrites(planWrites(this.alertStore.alerts, pending, currentMs));
      // If the alerts are known, they may still not be on disk. An empty commit waits for that.
      const batches = planned.length > 0 ? planned : [[]];
      const refused = await Promise.all(
        batches.map(async (writes) => {
          const commit = { writes, arms: this.armsFor(writes, nowMs), isAwaited: true };
          const conflicting = await this.alertStore.commit(commit);
          for (const event of buildReceivedEvents(writes, conflicting, nowMs)) this.timeline.record(event);
          return conflicting;
        }),
      );
      const conflicts = new Set(refused.flat());
      if (conflicts.size === 0) return;
      pending = pending.filter(({ fingerprint }) => conflicts.has(fingerprint));
    }
    throw new IngestContentionError(pending.length);
  }

  /** Due times for the groups of stored alerts. Groups that have one keep it. */
  private armsFor(writes: readonly AlertWrite[], nowMs: number): Arm[] {
    const { groups, config } = this.active;
    const arms = new Map<string, Arm>();
    for (const write of writes) {
      if (write.kind !== 'store') continue;
      for (const { id, route } of groups.listGroupsForAlert(write.alert)) {
        // The first alert of a group decides when it is flushed first. Source: Alertmanager.
        if (arms.has(id)) continue;
        const dueMs = getFirstFlushMs(write.alert, route, nowMs);
        arms.set(id, { partition: config.routes.partition, id, dueMs, mode: 'keep' });
      }
    }
    return [...arms.values()];
  }
}

export class IngestContentionError extends AppError {
  constructor(alerts: number) {
    super('ingest.contention', `${alerts} alerts could not be stored: other notifiers changed them at each attempt`);
  }
}

/** Maximum number of remembered alerts, and of remembered log messages. */
const MAX_REMEMBERED = 10_000;

/** Alerts examined without a pause. */
const STEPS = 256;

/** Counts alerts that have already ended when they arrive, and logs the first one of each sender and rule, because
 *  nobody is notified of them. */
export class EndedOnArrivalService {
  private readonly ended = new Map<string, EndedOnArrival>();
  private readonly logged = new Map<string, true>();

  constructor(
    private readonly alerts: Pick<AlertView, 'get'>,
    private readonly metrics: Pick<NotifierMetrics, 'alertsEnded'>,
    private readonly log: Log,
  ) {}

  /** Call it before the alerts are stored. */
  inspect(alerts: readonly Alert[], nowMs: number): Promise<void> {
    return runInSlices(this.findEnded(alerts, nowMs));
  }

  private *findEnded(alerts: readonly Alert[], nowMs: number): Sliced<void> {
    let count = 0;
    for (const [at, alert] of alerts.entries()) {
      if (at % STEPS === STEPS - 1) yield;
      const { fingerprint } = alert;
      if (!isResolved(alert, nowMs)) {
        this.ended.delete(fingerprint);
        continue;
      }
      const ended = endedOnArrival(this.alerts.get(fingerprint), alert, this.ended.get(fingerprint), nowMs);
      if (ended === null) continue;
      count++;
      this.remember(alert, ended);
    }
    if (count > 0) this.metrics.alertsEnded(count);
  }

  /** Undefined: the alert was firing when it arrived, or has been since, or this notifier has not received it. */
  get(fingerprint: string): EndedOnArrival | undefined {
    return this.ended.get(fingerprint);
  }

  private remember(alert: Alert, ended: EndedOnArrival): void {
    const { fingerprint, labels, generatorURL, endsAtMs } = alert;
    setNewest(this.ended, MAX_REMEMBERED, fingerprint, ended);
    const alertname = labelValue(labels, 'alertname') ?? '';
    // Includes the cause, which is often unknown at the first message about an alert.
    const key = JSON.stringify([ended.because, alertname, senderOf(generatorURL)]);
    if (this.logged.has(key)) return;
    setNewest(this.logged, MAX_REMEMBERED, key, true);
    this.log[ended.because === 'unknown' ? 'info' : 'warn']('Alert had already ended when it arrived', {
      alertname,
      generatorURL,
      endsAt: formatRfc3339Millis(endsAtMs),
      hint: ENDED_HINTS[ended.because],
    });
  }
}

/** `http://prometheus:9090` */
function senderOf(generatorURL: string): string {
  return URL.canParse(generatorURL) ? new URL(generatorURL).origin : '';
}

/** An alert that had ended when it arrived, and was not firing here before. Nobody is notified of it. */
export interface EndedOnArrival {
  readonly receivedAtMs: number;
  /** Number of messages about it, each with a later end. */
  readonly messages: number;
  /** `unknown`: it may really have resolved, while no notifier knew it. */
  readonly because: 'resolve_timeout' | 'clock' | 'unknown';
}

/** After this many messages, each with a later end, the alert still fires at its sender: the end of a resolved alert
 *  does not change, apart from differences between two senders. */
const MIN_MESSAGES = 3;

/** `alert`: a resolved one. `before`: the result for the previous message about it. Null: it was firing, or the message is a
 *  repetition. */
function endedOnArrival(
  known: StoredAlert | undefined,
  alert: Alert,
  before: EndedOnArrival | undefined,
  nowMs: number,
): EndedOnArrival | null {
  if (known !== undefined && !isResolved(known, nowMs)) return null;
  // The sender gave no end, so the alert fires there.
  if (alert.timeout) return { receivedAtMs: nowMs, messages: 1, because: 'resolve_timeout' };
  if (known === undefined) return { receivedAtMs: nowMs, messages: 1, because: 'unknown' };
  if (before === undefined || alert.endsAtMs <= known.endsAtMs) return null;
  const messages = before.messages + 1;
  return { receivedAtMs: nowMs, messages, because: messages < MIN_MESSAGES ? 'unknown' : 'clock' };
}

export const ENDED_HINTS: Readonly<Record<EndedOnArrival['because'], string>> = {
  resolve_timeout: 'its sender gives no end, and resolve_timeout is 0: set it to a few minutes',
  clock: 'it still fires at its sender, whose clock is slow',
  unknown: 'if it still fires, the clock of its sender is slow',
};
