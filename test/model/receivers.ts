import type { DeliveryOutcome } from '@tocsin/notifier/receivers/delivery';
import type { Notification } from '@tocsin/notifier/receivers/integration';
import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { ALERTS, type Behavior } from './scenario';
import type { SimulatedProcess, World } from './world';

/** An attempt to send a notification. */
export interface Attempt {
  /** Integration and group. */
  readonly key: string;
  readonly process: SimulatedProcess;
  readonly sequence: number;
  readonly reason: string;
  /** Names of alerts. */
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /** Alerts with their start times. Notifications with the same content are equal. */
  readonly content: string;
  /** Start times of the firing alerts, by name. */
  readonly starts: ReadonlyMap<string, number>;
  readonly beganMs: number;
  /** World time at which the receiver got it, or null if it did not. */
  receivedAtMs: number | null;
  /** It may be repeated, because its process was killed, paused or lost the state during the attempt, or got no
   *  response. */
  isDisturbed: boolean;
  /** World time until which the receiver may get it: when it did, or when the process stopped waiting. Infinity: in
   *  progress. */
  untilMs: number;
  /** The notification is recorded. */
  isRecorded: boolean;
  /** A process knows that it is recorded. */
  isRecordConfirmed: boolean;
  /** Whether its process was in outage mode. */
  readonly isInOutageMode: boolean;
  /** Whether any process was in outage mode, and therefore may not know of it. */
  isMissed: boolean;
}

const NAMES = new Map(ALERTS.map(({ fingerprint, name }) => [fingerprint, name]));

const GROUP_NAMES = new Map<string, string>();

/** Returns the name of a group for one integration, such as `receiver/webhook/0 {}/{team="y"} {"alertname":"A"}`. */
export function groupName(
  integration: string,
  { groupKey, groupLabels }: Pick<Notification, 'groupKey' | 'groupLabels'>,
): string {
  // The key of a group contains its labels.
  const key = `${integration} ${groupKey}`;
  const known = GROUP_NAMES.get(key);
  if (known !== undefined) return known;
  const labels = Object.fromEntries(Object.entries(groupLabels).sort());
  const name = `${integration} ${groupKey.slice(0, groupKey.lastIndexOf(':{'))} ${JSON.stringify(labels)}`;
  GROUP_NAMES.set(key, name);
  return name;
}

/** All receivers: the notifications they got, and their behavior. */
export class Receivers {
  readonly attempts: Attempt[] = [];
  /** Notifications in the order received. */
  readonly received: Attempt[] = [];
  private readonly behaviours = new Map<string, Behavior>();

  constructor(private readonly world: World) {}

  behave(integration: string, behavior: Behavior): void {
    this.world.log(() => `${integration} is ${behavior}`);
    this.behaviours.set(integration, behavior);
  }

  resetBehaviours(): void {
    this.behaviours.clear();
  }

  /** After a loss of the shared state, only records that a process knows remain. */
  forget(): void {
    for (const attempt of this.attempts) attempt.isRecorded &&= attempt.isRecordConfirmed;
  }

  /** Allows all attempts of a process to be repeated, or those of all processes if it is null. */
  disturb(process: SimulatedProcess | null): void {
    for (const attempt of this.attempts) {
      if (attempt.isRecorded || (process !== null && attempt.process !== process)) continue;
      attempt.isDisturbed = true;
      if (!attempt.process.isAlive) attempt.untilMs = Math.min(attempt.untilMs, this.world.nowMs);
    }
  }

  async notify(
    process: SimulatedProcess,
    integration: string,
    notification: Notification,
    signal: AbortSignal,
  ): Promise<DeliveryOutcome> {
    const { world } = this;
    const attempt = this.begin(process, groupName(integration, notification), notification);
    if (!(await inTime(world.gate(process, `sending to ${integration}`, 'send'), signal)))
      return this.timedOut(attempt);
    const behavior = this.behaviours.get(integration) ?? 'ok';
    world.log(
      () => `${process.name} sends ${describeAttempt(attempt)}${behavior === 'ok' ? '' : `, which is ${behavior}`}`,
    );
    if (behavior === 'ok' || behavior === 'swallowing') {
      attempt.receivedAtMs = world.nowMs;
      attempt.untilMs = world.nowMs;
      this.received.push(attempt);
    }
    if (behavior === 'hanging' || behavior === 'swallowing') {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      return this.timedOut(attempt);
    }
    if (!(await inTime(world.gate(process, `response of ${integration}`, 'send'), signal)))
      return this.timedOut(attempt);
    if (behavior === 'ok') return { kind: 'delivered' };
    attempt.isRecorded = true;
    if (behavior === 'rejecting') return { kind: 'rejected', reason: 'clientError', message: 'refused' };
    const retryAfterMs = world.chance(100) ? 3_000 : 0;
    return { kind: 'retryable', reason: 'serverError', message: 'busy', retryAfterMs };
  }

  /** The receiver may have got the notification. */
  private timedOut(attempt: Attempt): DeliveryOutcome {
    attempt.isDisturbed = true;
    attempt.untilMs = Math.min(attempt.untilMs, this.world.nowMs);
    return { kind: 'retryable', reason: 'contextDeadlineExceeded', message: 'no response', mayBeDelivered: true };
  }

  private begin(process: SimulatedProcess, key: string, { alerts, sequence, reason }: Notification): Attempt {
    const named = (isResolved: boolean) => alerts.filter(({ endsAtMs }) => (endsAtMs !== 0) === isResolved);
    const nameOf = ({ fingerprint }: { fingerprint: string }) => NAMES.get(fingerprint) ?? fingerprint;
    const text = (isResolved: boolean) =>
      named(isResolved)
        .map((alert) => `${nameOf(alert)}@${alert.startsAtMs}`)
        .sort()
        .join(' ');
    const attempt: Attempt = {
      key,
      process,
      sequence,
      reason,
      firing: named(false).map(nameOf).sort(),
      resolved: named(true).map(nameOf).sort(),
      content: `${text(false)} | ${text(true)}`,
      starts: new Map(named(false).map((alert) => [nameOf(alert), alert.startsAtMs])),
      beganMs: this.world.nowMs,
      receivedAtMs: null,
      // After a pause, a lease may still be valid by the clock of this process, but expired by that of another one.
      isDisturbed:
        this.world.isUnavailable ||
        !process.isAlive ||
        process.isInOutageMode ||
        process.isForbidden() ||
        // Its claim may be one of the lost state.
        this.world.nowMs - this.world.lostDataMs < LEASE_MS ||
        (this.world.isSkewed && this.world.nowMs - process.pausedUntilMs < LEASE_MS),
      untilMs: Infinity,
      isRecorded: false,
      isRecordConfirmed: false,
      isInOutageMode: process.isInOutageMode,
      isMissed: this.world.inOutageMode.size > 0,
    };
    this.attempts.push(attempt);
    return attempt;
  }
}

/** Describes a delivery attempt in one line. */
export function describeAttempt({ key, sequence, reason, firing, resolved }: Attempt): string {
  return `${key} #${sequence % 1_000_000}: firing [${firing.join(' ')}] resolved [${resolved.join(' ')}] (${reason})`;
}

/** False when the signal came first. */
function inTime(done: Promise<void>, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(false));
    void done.then(() => resolve(!signal.aborted));
  });
}
