import type { Log } from '@tocsin/common/log/log';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { labelValue } from '@tocsin/labels/label-set';
import type { AlertView, StoredAlert } from '../../alerts/alert-store';
import type { NotifierMetrics } from '../notifier.metrics';

/** Maximum number of remembered alerts, and of remembered log messages. */
const MAX_REMEMBERED = 10_000;

/** Alerts examined without a pause. */
const STEPS = 256;

/** Counts alerts that have already ended when they arrive, and logs the first one of each sender and rule, because
 *  nobody is notified of them. */
export class EndedOnArrivalService {
  private readonly ended = new Map<string, EndedOnArrival>();
  private readonly logged = new Set<string>();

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
    this.ended.delete(fingerprint);
    this.ended.set(fingerprint, ended);
    removeOldest(this.ended);
    const alertname = labelValue(labels, 'alertname') ?? '';
    // Includes the cause, which is often unknown at the first message about an alert.
    const key = JSON.stringify([ended.because, alertname, senderOf(generatorURL)]);
    if (this.logged.has(key)) return;
    this.logged.add(key);
    removeOldest(this.logged);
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

function removeOldest(remembered: Map<string, unknown> | Set<string>): void {
  const [oldest] = remembered.size > MAX_REMEMBERED ? remembered.keys() : [];
  if (oldest !== undefined) remembered.delete(oldest);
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
