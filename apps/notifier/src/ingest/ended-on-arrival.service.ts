import { Injectable } from '@nestjs/common';
import { setNewest } from '@tocsin/common/collections';
import { Log } from '@tocsin/common/log/log';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';
import { NotifierMetrics } from '../dispatch/notifier.metrics';
import { type StoredAlert, AlertStore } from '../storage/alerts/alert-store';

/** The maximum number of remembered alerts, and of remembered log messages. */
const MAX_REMEMBERED = 10_000;

/** The number of alerts to examine before yielding to the event loop. */
const STEPS = 256;

/**
 * Detects alerts that have already ended when they arrive, which means that no one is notified of them. Counts them,
 * and logs the first one of each sender and rule.
 */
@Injectable()
export class EndedOnArrivalService {
  private readonly ended = new Map<string, EndedOnArrival>();
  private readonly logged = new Map<string, true>();

  constructor(
    private readonly alertStore: AlertStore,
    private readonly metrics: NotifierMetrics,
    private readonly log: Log,
  ) {}

  /** Examines incoming alerts. Call it before they are stored. */
  inspect(alerts: readonly Alert[], nowMs: number): Promise<void> {
    return runInSlices(this.findEnded(alerts, nowMs));
  }

  private *findEnded(alerts: readonly Alert[], nowMs: number): Sliced<void> {
    let count = 0;
    for (let at = 0; at < alerts.length; at++) {
      if (at % STEPS === STEPS - 1) yield;
      const alert = alerts[at]!;
      const { fingerprint } = alert;
      if (!isResolved(alert, nowMs)) {
        this.ended.delete(fingerprint);
        continue;
      }
      const ended = endedOnArrival(this.alertStore.alerts.get(fingerprint), alert, this.ended.get(fingerprint), nowMs);
      if (ended === null) continue;
      count++;
      this.remember(alert, ended);
    }
    if (count > 0) this.metrics.alertsEnded(count);
  }

  /**
   * Returns when and why an alert arrived with an end time in the past. Undefined if the alert is unknown, was firing
   * on arrival, or has fired since.
   */
  get(fingerprint: string): EndedOnArrival | undefined {
    return this.ended.get(fingerprint);
  }

  private remember(alert: Alert, ended: EndedOnArrival): void {
    const { fingerprint, labels, generatorURL, endsAtMs } = alert;
    setNewest(this.ended, MAX_REMEMBERED, fingerprint, ended);
    const alertname = readAlertName(labels);
    // The key includes the cause, so that the alert is logged again once an `unknown` cause has been identified.
    const key = JSON.stringify([ended.because, alertname, getOrigin(generatorURL)]);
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

/** Returns the origin of a generator URL, such as `http://prometheus:9090`, or '' if the URL is invalid. */
function getOrigin(generatorURL: string): string {
  return URL.canParse(generatorURL) ? new URL(generatorURL).origin : '';
}

/** An alert that had already ended when it arrived, without ever firing here. No one is notified of it. */
export interface EndedOnArrival {
  readonly receivedAtMs: number;
  /** The number of times that the alert was received, each time with a later end. */
  readonly messages: number;
  /** The likely cause. `unknown` means that the alert may really have resolved before any notifier received it. */
  readonly because: 'resolve_timeout' | 'clock' | 'unknown';
}

/**
 * If an alert that looks resolved arrives this many times, each time with a later end, it must still be firing at a
 * sender whose clock is slow. Two messages aren't enough, because two senders can report different end times for an
 * alert that has really resolved.
 */
const MIN_MESSAGES = 3;

/**
 * Classifies an incoming resolved alert. `before` is the result for its previous message. Returns null if the alert was
 * firing here, or if the message is only a resend.
 */
function endedOnArrival(
  known: StoredAlert | undefined,
  alert: Alert,
  before: EndedOnArrival | undefined,
  nowMs: number,
): EndedOnArrival | null {
  if (known !== undefined && !isResolved(known, nowMs)) return null;
  // The sender gave no end time, so it considers the alert to be firing.
  if (alert.timeout) return { receivedAtMs: nowMs, messages: 1, because: 'resolve_timeout' };
  if (known === undefined) return { receivedAtMs: nowMs, messages: 1, because: 'unknown' };
  if (before === undefined || alert.endsAtMs <= known.endsAtMs) return null;
  const messages = before.messages + 1;
  return { receivedAtMs: nowMs, messages, because: messages < MIN_MESSAGES ? 'unknown' : 'clock' };
}

/** The advice that logs and `explain` give for each cause. */
export const ENDED_HINTS: Readonly<Record<EndedOnArrival['because'], string>> = {
  resolve_timeout: 'its sender gives no end, and resolve_timeout is 0: set it to a few minutes',
  clock: 'it still fires at its sender, whose clock is slow',
  unknown: 'if it still fires, the clock of its sender is slow',
};
