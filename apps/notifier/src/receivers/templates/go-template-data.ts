import { listType, method, signature, STRING, structType } from '@tocsin/go-template/basic-types';
import { TIME, timeValue } from '@tocsin/go-template/functions/time-type';
import { GoList, GoStruct, type ListType, type Value } from '@tocsin/go-template/value';
import { quoteMeta } from '@tocsin/go/text/quote';
import { type Instant, instantFromMs, ZERO_TIME } from '@tocsin/go/time/instant';
import { fixedZone, UTC, type Zone } from '@tocsin/go/time/zone';
import type { Labels } from '@tocsin/labels/label-set';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../storage/notifications/notification-record';
import { getAlertNote, formatNoteParagraphs } from './alert-texts';
import { KV, kvValue } from './kv-value';
import type { NotificationFacts } from './notification-facts';

/**
 * The data that a Go template is executed with. It comes from a notification, or from a user's file, in which case the
 * fields may contradict each other. Source: Alertmanager, `template.Data`.
 */
export interface TemplateData {
  readonly receiver: string;
  readonly status: string;
  readonly alerts: readonly TemplateAlert[];
  readonly reason: string;
  readonly groupLabels: Labels;
  readonly commonLabels: Labels;
  readonly commonAnnotations: Labels;
  readonly routeLabels: Labels;
  readonly externalUrl: string;
  /** The notification that this data was derived from. Absent if the data was read from a file. */
  readonly facts?: NotificationFacts;
}

/** Source: Alertmanager, `template.Alert`. */
export interface TemplateAlert {
  readonly status: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: Instant;
  /** Go's zero time if the alert has no end time. */
  readonly endsAt: Instant;
  readonly generatorURL: string;
  readonly fingerprint: string;
  /** The alert that this data was derived from. Absent if the data was read from a file. */
  readonly notified?: NotifiedAlert;
}

/** Source: Alertmanager, `template.Alert`. */
const ALERT = structType<TemplateAlert>(
  'template.Alert',
  {
    Status: textField('status'),
    Labels: labelsField('labels'),
    Annotations: labelsField('annotations'),
    StartsAt: { type: TIME, jsonName: 'startsAt', get: ({ startsAt }) => timeValue(startsAt) },
    EndsAt: { type: TIME, jsonName: 'endsAt', get: ({ endsAt }) => timeValue(endsAt) },
    GeneratorURL: textField('generatorURL'),
    Fingerprint: textField('fingerprint'),
  },
  {
    // Tocsin only.
    Note: method(signature([], STRING), ({ notified }) => (notified ? getAlertNote(notified) : '')),
    Resolution: method(signature([], STRING), ({ notified }) => notified?.resolution?.text ?? ''),
  },
);

const ALERT_LIST = listType(ALERT);

/** Source: Alertmanager, `template.Alerts`. */
const ALERTS: ListType = listType(ALERT, 'template.Alerts', {
  Firing: method(signature([], ALERT_LIST), (self) => withStatus(self, 'firing')),
  Resolved: method(signature([], ALERT_LIST), (self) => withStatus(self, 'resolved')),
  // Tocsin only.
  Unknown: method(signature([], ALERT_LIST), (self) => withStatus(self, 'unknown')),
});

const FIELDS: Parameters<typeof structType<TemplateData>>[1] = {
  Receiver: textField('receiver'),
  Status: textField('status'),
  Alerts: { type: ALERTS, jsonName: 'alerts', get: ({ alerts }) => alertsValue(alerts) },
  NotificationReason: textField('reason', 'notification_reason'),
  GroupLabels: labelsField('groupLabels'),
  CommonLabels: labelsField('commonLabels'),
  CommonAnnotations: labelsField('commonAnnotations'),
  RouteLabels: labelsField('routeLabels'),
  ExternalURL: textField('externalUrl', 'externalURL'),
};

/** Tocsin's additions to the template data. They are methods, because fields would change the output of `toJson`. */
const METHODS: Parameters<typeof structType<TemplateData>>[2] = {
  GroupReceiver: textMethod(({ facts, receiver }) => (facts ? quoteMeta(facts.groupReceiver) : receiver)),
  GroupFilter: textMethod(({ groupLabels }) => formatLabelMatchers(groupLabels)),
  State: textMethod(({ facts, status }) => facts?.state ?? status),
  NotificationType: textMethod(({ facts, status }) => facts?.type ?? (status === 'resolved' ? status : 'page')),
  Suppression: textMethod(({ facts }) => facts?.suppression),
  Acknowledgement: textMethod(({ facts }) => facts?.acknowledgement),
  Notes: textMethod(({ facts }) => facts && formatNoteParagraphs(facts.alerts).join('\n')),
  Why: textMethod(({ facts }) => facts?.notification.why),
  AcknowledgeURL: textMethod(({ facts }) => facts?.notification.links?.acknowledge),
  SilenceURL: textMethod(({ facts }) => facts?.notification.links?.silence),
};

/**
 * The Go types of the template data. As in Alertmanager, notifications pass a pointer to `template.Data`, while
 * `amtool` passes the struct itself.
 */
const DATA_POINTER = structType<TemplateData>('*template.Data', FIELDS, METHODS);
const DATA = structType<TemplateData>('template.Data', FIELDS, METHODS);

function textMethod(textOf: (data: TemplateData) => string | undefined) {
  return method(signature([], STRING), (data: TemplateData) => textOf(data) ?? '');
}

/** Wraps template data as the Go value that templates see as `.`. */
export function toGoTemplateValue(data: TemplateData): Value {
  return new GoStruct(data.facts ? DATA_POINTER : DATA, data);
}

/** Converts a notification to Alertmanager's template data. As there, the receiver name is regex-escaped. */
export function toTemplateData(facts: NotificationFacts): TemplateData {
  const { status, commonLabels, commonAnnotations, externalUrl } = facts;
  const { reason, groupLabels, routeLabels } = facts.notification;
  const alerts = facts.alerts.map((alert) => alertData(alert, facts.getAlertStatus(alert)));
  const labels = { groupLabels, commonLabels, commonAnnotations, routeLabels };
  return { receiver: quoteMeta(facts.receiver), status, alerts, reason, ...labels, externalUrl, facts };
}

function alertData(notified: NotifiedAlert, status: string): TemplateAlert {
  const { labels, annotations, generatorURL, fingerprint, endsAtMs, endsAtOffsetMin } = notified;
  const startsAt = instantFromMs(notified.startsAtMs, toZone(notified.startsAtOffsetMin));
  const endsAt = isNotifiedAsFiring(notified) ? ZERO_TIME : instantFromMs(endsAtMs, toZone(endsAtOffsetMin));
  return { status, labels, annotations, startsAt, endsAt, generatorURL, fingerprint, notified };
}

function alertsValue(alerts: readonly TemplateAlert[]): GoList {
  return new GoList(
    ALERTS,
    alerts.map((alert) => new GoStruct(ALERT, alert)),
  );
}

function withStatus(list: GoList, status: string): GoList {
  const items = list.items.filter((item) => item instanceof GoStruct && (item.self as TemplateAlert).status === status);
  return new GoList(ALERT_LIST, items);
}

function toZone(offsetMin: number): Zone {
  return offsetMin === 0 ? UTC : fixedZone('', offsetMin * 60);
}

/** Defines the field of a Go struct that holds the string in the property `name`. */
function textField<Name extends string>(name: Name, jsonName: string = name) {
  return { type: STRING, jsonName, get: (self: Readonly<Record<Name, string>>) => self[name] };
}

/** Defines the field of a Go struct that holds the labels in the property `name`. */
function labelsField<Name extends string>(name: Name) {
  return { type: KV, jsonName: name, get: (self: Readonly<Record<Name, Labels>>) => kvValue(self[name]) };
}
