import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Labels, createLabels, labelValue, NO_LABELS } from '@tocsin/labels/label-set';
import { hashGroupKey } from '../../routing/route';
import type { Notification } from '../integration';
import {
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  type NotifiedAlert,
  type SuppressionNote,
} from '../../storage/notifications/notification-record';
import { listAlertNames } from './alert-texts';

/** The status of an alert in a message. `unknown` means that it timed out with no data. */
export type AlertStatus = 'firing' | 'resolved' | 'unknown';

/**
 * The type of a notification, which templates see as `.NotificationType`. `unacknowledged` means that an
 * acknowledgement no longer applies, and `unknown` means that the alerts timed out with no data.
 */
export type NotificationType = 'page' | 'update' | 'acknowledged' | 'unacknowledged' | 'resolved' | 'unknown';

/**
 * A notification together with the values that messages and templates derive from it, such as its status, color, and
 * common labels. Expensive values are computed on first use.
 */
export class NotificationFacts {
  readonly status: 'firing' | 'resolved';
  readonly firing: readonly NotifiedAlert[];
  private cachedLabels: Labels | undefined;
  private cachedAnnotations: Labels | undefined;
  private cachedKeyHash: string | undefined;

  constructor(
    readonly notification: Notification,
    readonly receiver: string,
    /** Without a trailing slash. */
    readonly externalUrl: string,
    /** The status to report for alerts that timed out with no data. Webhook receivers expect firing or resolved. */
    private readonly unknownAs: AlertStatus = 'unknown',
    /** Set if this object covers only some of a notification's alerts. It is the object that covers all of them. */
    private readonly whole?: NotificationFacts,
  ) {
    this.firing = notification.alerts.filter(isNotifiedAsFiring);
    this.status = this.firing.length > 0 ? 'firing' : 'resolved';
  }

  /** The receiver of the group's route, which the web UI can filter by. */
  get groupReceiver(): string {
    return this.notification.groupReceiver ?? this.receiver;
  }

  /**
   * A more precise `status`. It is `resolved` only after a real recovery, `unknown` after a no-data timeout, and the
   * kind of suppression if the alerts are sent as resolved because they are suppressed.
   */
  get state(): AlertStatus | SuppressionNote['kind'] {
    const { suppression, reason } = this.notification;
    return suppression?.kind ?? (this.status === 'resolved' && reason === 'no data' ? 'unknown' : this.status);
  }

  /** The type of the notification, such as a page, an update, or an acknowledgement. See `NotificationType`. */
  get type(): NotificationType {
    if (this.whole !== undefined) return this.whole.type;
    const { reason, loudness, previous } = this.notification;
    if (this.isAcknowledgement) return 'acknowledged';
    if (this.status === 'resolved') return this.state === 'unknown' ? 'unknown' : 'resolved';
    const hasNew = reason === 'first notification' || reason === 'new alerts added';
    const wasUnacknowledged = this.firing.some(
      (one) => !one.acknowledgedBy && previous?.acknowledged?.[one.fingerprint],
    );
    // Later steps of an escalation policy also page with the reason `not acknowledged`.
    if (!hasNew && (wasUnacknowledged || (reason === 'not acknowledged' && loudness !== 'page')))
      return 'unacknowledged';
    return loudness === 'page' || (hasNew && !this.isQuiet) ? 'page' : 'update';
  }

  private get isAcknowledgement(): boolean {
    return this.notification.acknowledgement !== undefined || this.notification.reason === 'acknowledged';
  }

  /** Whether every firing alert is acknowledged. */
  get isFullyAcknowledged(): boolean {
    const { acknowledgement } = this.notification;
    if (acknowledgement !== undefined) return acknowledgement.unacknowledged === undefined;
    return this.status === 'firing' && this.firing.every(({ acknowledgedBy }) => acknowledgedBy !== undefined);
  }

  /** Whether the message should arrive without sound. A no-data timeout is audible, because someone has to check. */
  get isQuiet(): boolean {
    return (
      this.isAcknowledgement ||
      this.isFullyAcknowledged ||
      (this.notification.loudness === 'quiet' && this.state !== 'unknown')
    );
  }

  /**
   * Whether the configured mentions, emojis, sounds, and priorities apply. Users write them for firing and resolved
   * alerts, so they don't apply to acknowledged alerts, no-data timeouts, or messages about shifts.
   */
  get hasConfiguredTone(): boolean {
    if (this.notification.shiftMessage !== undefined) return false;
    return !this.isAcknowledgement && !this.isFullyAcknowledged && this.state !== 'unknown';
  }

  /**
   * The color of the state: red for firing, blue for acknowledged, green for resolved, and gray for no data or
   * suppressed. Integrations use `Rendering.color`, because Tocsin's message has its own color.
   */
  get color(): 'red' | 'blue' | 'green' | 'gray' {
    if (this.status === 'firing') return this.isFullyAcknowledged ? 'blue' : 'red';
    return this.state === 'resolved' ? 'green' : 'gray';
  }

  getAlertStatus(alert: NotifiedAlert): AlertStatus {
    if (isNotifiedAsFiring(alert)) return 'firing';
    return isNotifiedAsNoData(alert) ? this.unknownAs : 'resolved';
  }

  /** Who suppressed the alerts, and until when. '' unless they are sent as resolved for that reason. */
  get suppression(): string {
    const { suppression } = this.notification;
    return suppression === undefined ? '' : describeSuppressionNote(suppression);
  }

  /**
   * The line about acknowledgements in a message, or '' if there is nothing to say.
   *
   * - For an acknowledgement itself: `Acknowledged by bob: looking at it`.
   * - Otherwise, why the person is paged, then `Acknowledged by alice: DiskFull db1; by bob: DiskFull db2`.
   * - For a reminder about unacknowledged alerts: `Not acknowledged`.
   */
  get acknowledgement(): string {
    const { acknowledgement, reason, why = '' } = this.notification;
    if (acknowledgement !== undefined) {
      const { by, note } = acknowledgement;
      return `Acknowledged by ${by}${note === '' ? '' : `: ${note}`}`;
    }
    const people = new Set(this.firing.flatMap(({ acknowledgedBy }) => acknowledgedBy ?? []));
    if (people.size === 0) return why || (reason === 'not acknowledged' ? 'Not acknowledged' : '');
    const texts = Array.from(people, (by) => `by ${by}: ${this.namesOfFiring(by)}`);
    return `${why} Acknowledged ${texts.join('; ')}`.trim().replace(/\s+/g, ' ');
  }

  /**
   * A line such as `Not acknowledged: DiskFull db2` that names the unacknowledged firing alerts if an earlier
   * notification reported an acknowledgement, and '' otherwise.
   *
   * Services such as PagerDuty don't page for an acknowledged incident, so their integrations reopen the incident when
   * this line isn't empty.
   */
  get unacknowledgedNote(): string {
    if (this.notification.previous?.acknowledged === undefined) return '';
    const names = this.namesOfFiring(undefined);
    return names === '' ? '' : `Not acknowledged: ${names}`.replace(/\s+/g, ' ');
  }

  /** Lists the firing alerts that `by` acknowledged, or the unacknowledged ones if `by` is undefined. */
  private namesOfFiring(by: string | undefined): string {
    return listAlertNames(this.firing.filter(({ acknowledgedBy }) => acknowledgedBy === by)).join(', ');
  }

  get alerts(): readonly NotifiedAlert[] {
    return this.notification.alerts;
  }

  get commonLabels(): Labels {
    return (this.cachedLabels ??= commonPairs(this.alerts.map(({ labels }) => labels)));
  }

  get commonAnnotations(): Labels {
    return (this.cachedAnnotations ??= commonPairs(this.alerts.map(({ annotations }) => annotations)));
  }

  /** The SHA-256 of the group key, which receivers use for deduplication. See `hashGroupKey`. */
  get keyHash(): string {
    return (this.cachedKeyHash ??= hashGroupKey(this.notification.groupKey));
  }

  /** Returns a copy of this notification with only the first `maxAlerts` alerts. A limit of 0 keeps all alerts. */
  limitedTo(maxAlerts: number): NotificationFacts {
    if (maxAlerts === 0 || this.alerts.length <= maxAlerts) return this;
    return this.withAlerts(this.alerts.slice(0, maxAlerts));
  }

  withAlerts(alerts: readonly NotifiedAlert[]): NotificationFacts {
    const { notification, receiver, externalUrl, unknownAs } = this;
    return new NotificationFacts({ ...notification, alerts }, receiver, externalUrl, unknownAs, this);
  }

  /**
   * Returns the data for re-rendering the original firing message after an acknowledgement. It has all alerts that the
   * integration was notified of, not just the acknowledged alerts, and the matching links and buttons.
   */
  toFiringFacts(): NotificationFacts {
    const { acknowledgement, alarmActions, ...rest } = this.notification;
    const known = acknowledgement?.knownAlerts;
    const alarm = { ...(known ? { ...rest, alerts: known } : this.notification), ...alarmActions };
    return new NotificationFacts({ ...alarm, isEdit: true }, this.receiver, this.externalUrl);
  }
}

/** Returns the labels that have the same value in all sets. */
export function commonPairs(sets: readonly Labels[]): Labels {
  const [first = NO_LABELS] = sets;
  if (sets.length < 2) return first;
  let common = Object.entries(first);
  for (const set of sets) {
    const isInSet = ([name, value]: [string, string]): boolean => labelValue(set, name) === value;
    if (!common.every(isInSet)) common = common.filter(isInSet);
  }
  return createLabels(common);
}

/** Formats epoch milliseconds as `2026-02-03 14:30 UTC`. */
export function formatUtcMinute(ms: number): string {
  return `${formatRfc3339Millis(ms).slice(0, 16).replace('T', ' ')} UTC`;
}

/** Describes a suppression in one line, such as `silenced by jane until 2026-02-03 14:30 UTC: moving eu1`. */
export function describeSuppressionNote(
  { kind, by, comment, untilMs }: SuppressionNote,
  formatTime = formatUtcMinute,
): string {
  const author = by === '' ? '' : ` by ${by}`;
  const end = untilMs === null ? '' : ` until ${formatTime(untilMs)}`;
  const why = comment.trim() === '' ? '' : `: ${comment}`;
  // The result must be a single line, because titles and headings can contain it.
  return `${kind}${author}${end}${why}`.replace(/\s+/g, ' ').trim();
}
