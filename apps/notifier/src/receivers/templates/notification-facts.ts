import { type Labels, createLabels, labelValue, NO_LABELS } from '@tocsin/labels/label-set';
import type { Notification } from '../../notifications/integration';
import {
  isNotifiedAsFiring,
  isNotifiedAsUnknown,
  type NotifiedAlert,
  type SuppressionNote,
} from '../../notifications/notification-record';
import { hashGroupKey } from '../../routing/route';
import { namesOf } from './alert-texts';

/** `unknown`: it has ended without data. */
export type AlertStatus = 'firing' | 'resolved' | 'unknown';

/** What a notification has to say. `unacknowledged`: nobody works on the alerts any more. `unknown`: they have ended without data. */
export type NotificationType = 'call' | 'update' | 'acknowledged' | 'unacknowledged' | 'resolved' | 'unknown';

/** A notification with the values that messages and templates derive from it. Each is computed at its first use. */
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
    /** The status of alerts that have ended without data. Programs behind webhooks know only Alertmanager's two. */
    private readonly unknownAs: AlertStatus = 'unknown',
    /** The facts of the whole notification, if these have only some of its alerts. */
    private readonly whole?: NotificationFacts,
  ) {
    this.firing = notification.alerts.filter(isNotifiedAsFiring);
    this.status = this.firing.length > 0 ? 'firing' : 'resolved';
  }

  /** The receiver of the group's route, which the web page can filter by. */
  get groupReceiver(): string {
    return this.notification.groupReceiver ?? this.receiver;
  }

  /** The status, but `resolved` only if the problem is over. Otherwise `unknown` if alerts have ended without data, or how they are
   *  suppressed. */
  get state(): AlertStatus | SuppressionNote['kind'] {
    const { suppression, reason } = this.notification;
    return suppression?.kind ?? (this.status === 'resolved' && reason === 'no data' ? 'unknown' : this.status);
  }

  get news(): NotificationType {
    if (this.whole !== undefined) return this.whole.news;
    const { reason, loudness, previous } = this.notification;
    if (this.isAcknowledgement) return 'acknowledged';
    if (this.status === 'resolved') return this.state === 'unknown' ? 'unknown' : 'resolved';
    const hasNew = reason === 'first notification' || reason === 'new alerts added';
    const isGivenUp = this.firing.some((one) => !one.acknowledgedBy && previous?.acknowledged?.[one.fingerprint]);
    // A later step of a policy calls with the reason `not acknowledged`, too.
    if (!hasNew && (isGivenUp || (reason === 'not acknowledged' && loudness !== 'call'))) return 'unacknowledged';
    return loudness === 'call' || (hasNew && !this.isQuiet) ? 'call' : 'update';
  }

  private get isAcknowledgement(): boolean {
    return this.notification.acknowledgement !== undefined || this.notification.reason === 'acknowledged';
  }

  /** Whether somebody works on each of the firing alerts. */
  get isTaken(): boolean {
    const { acknowledgement } = this.notification;
    if (acknowledgement !== undefined) return acknowledgement.unacknowledged === undefined;
    return this.status === 'firing' && this.firing.every(({ acknowledgedBy }) => acknowledgedBy !== undefined);
  }

  /** Whether it should arrive without sound. After an end without data, somebody has to look. */
  get isQuiet(): boolean {
    return (
      this.isAcknowledgement || this.isTaken || (this.notification.loudness === 'quiet' && this.state !== 'unknown')
    );
  }

  /** Whether mentions, emojis, sounds and priorities of the configuration apply. They are written for an alarm and its end. */
  get hasConfiguredTone(): boolean {
    return !this.isAcknowledgement && !this.isTaken && this.state !== 'unknown';
  }

  /** The colour of the alerts' state: nobody works on them, somebody does, they are over, or nobody knows. */
  get color(): 'red' | 'blue' | 'green' | 'grey' {
    if (this.status === 'firing') return this.isTaken ? 'blue' : 'red';
    return this.state === 'resolved' ? 'green' : 'grey';
  }

  statusOf(alert: NotifiedAlert): AlertStatus {
    if (isNotifiedAsFiring(alert)) return 'firing';
    return isNotifiedAsUnknown(alert) ? this.unknownAs : 'resolved';
  }

  /** Who suppressed the alerts, and until when. '' unless they are sent as resolved for that reason. */
  get suppression(): string {
    const { suppression } = this.notification;
    return suppression === undefined ? '' : suppressionText(suppression);
  }

  /** Why the receiver is called, or `Not acknowledged` if it is notified again because nobody works on the alerts. Then on which of them
   *  somebody works: `Acknowledged by alice: DiskFull db1; by bob: DiskFull db2`. If the receiver is notified only of that, with the note
   *  instead: `Acknowledged by bob: looking at it`. Otherwise ''. */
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

  /** On which of the alerts nobody works, if the receiver has one incident for all, and that is acknowledged there:
   *  `Not acknowledged: DiskFull db2`. Such an incident notifies nobody of them. Otherwise ''. */
  get unnoticed(): string {
    if (this.notification.previous?.acknowledged === undefined) return '';
    const names = this.namesOfFiring(undefined);
    return names === '' ? '' : `Not acknowledged: ${names}`.replace(/\s+/g, ' ');
  }

  /** `by`: who works on them. */
  private namesOfFiring(by: string | undefined): string {
    return namesOf(this.firing.filter(({ acknowledgedBy }) => acknowledgedBy === by)).join(', ');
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

  /** See `hashGroupKey`. */
  get keyHash(): string {
    return (this.cachedKeyHash ??= hashGroupKey(this.notification.groupKey));
  }

  /** The notification with its first `maxAlerts` alerts only; 0: with all. */
  limitedTo(maxAlerts: number): NotificationFacts {
    if (maxAlerts === 0 || this.alerts.length <= maxAlerts) return this;
    return this.withAlerts(this.alerts.slice(0, maxAlerts));
  }

  withAlerts(alerts: readonly NotifiedAlert[]): NotificationFacts {
    const { notification, receiver, externalUrl, unknownAs } = this;
    return new NotificationFacts({ ...notification, alerts }, receiver, externalUrl, unknownAs, this);
  }

  /** For a message that replaces the alarm: an acknowledgement with all alerts that the receiver knows, and the links for them. */
  asAlarm(): NotificationFacts {
    const { acknowledgement, alarmActions, ...rest } = this.notification;
    const known = acknowledgement?.knownAlerts;
    const alarm = { ...(known ? { ...rest, alerts: known } : this.notification), ...alarmActions };
    return new NotificationFacts(alarm, this.receiver, this.externalUrl);
  }
}

/** The pairs that all label sets contain. */
export function commonPairs(sets: readonly Labels[]): Labels {
  const [first, ...others] = sets;
  if (first === undefined || others.length === 0) return first ?? NO_LABELS;
  const common: [string, string][] = [];
  for (const name of Object.keys(first)) {
    const value = labelValue(first, name);
    if (value !== undefined && others.every((set) => labelValue(set, name) === value)) common.push([name, value]);
  }
  return createLabels(common);
}

/** `2026-02-03 14:30 UTC` */
export function minuteText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** `silenced by jane until 2026-02-03 14:30 UTC: moving eu1` */
export function suppressionText({ kind, by, comment, untilMs }: SuppressionNote): string {
  const author = by === '' ? '' : ` by ${by}`;
  const end = untilMs === null ? '' : ` until ${minuteText(untilMs)}`;
  const why = comment.trim() === '' ? '' : `: ${comment}`;
  // Titles and headings may contain the text.
  return `${kind}${author}${end}${why}`.replace(/\s+/g, ' ').trim();
}
