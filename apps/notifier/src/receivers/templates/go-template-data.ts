import { listType, method, signature, STRING, structType } from '@tocsin/go-template/basic-types';
import { TIME, timeValue } from '@tocsin/go-template/functions/time-type';
import { GoList, GoStruct, type ListType, type Value } from '@tocsin/go-template/value';
import { quoteMeta } from '@tocsin/go/text/quote';
import { type Instant, instantOfMs, ZERO_TIME } from '@tocsin/go/time/instant';
import { fixedZone, UTC, type Zone } from '@tocsin/go/time/zone';
import type { Labels } from '@tocsin/labels/label-set';
import { labelMatchersText } from '@tocsin/labels/matchers/matcher';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../notifications/notification-record';
import { noteOf, notesOf } from './alert-notes';
import { KV, kvValue } from './kv-value';
import type { NotificationFacts } from './notification-facts';
import type { TemplateAlert, TemplateData } from './template-data';

/** Source: Alertmanager, `template.Alert`. */
const ALERT = structType<TemplateAlert>(
  'template.Alert',
  {
    Status: { type: STRING, jsonName: 'status', get: ({ status }) => status },
    Labels: { type: KV, jsonName: 'labels', get: ({ labels }) => kvValue(labels) },
    Annotations: { type: KV, jsonName: 'annotations', get: ({ annotations }) => kvValue(annotations) },
    StartsAt: { type: TIME, jsonName: 'startsAt', get: ({ startsAt }) => timeValue(startsAt) },
    EndsAt: { type: TIME, jsonName: 'endsAt', get: ({ endsAt }) => timeValue(endsAt) },
    GeneratorURL: { type: STRING, jsonName: 'generatorURL', get: ({ generatorURL }) => generatorURL },
    Fingerprint: { type: STRING, jsonName: 'fingerprint', get: ({ fingerprint }) => fingerprint },
  },
  {
    // Tocsin only.
    Note: method(signature([], STRING), ({ note = '' }) => note),
    Resolution: method(signature([], STRING), ({ resolution = '' }) => resolution),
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
  Receiver: { type: STRING, jsonName: 'receiver', get: ({ receiver }) => receiver },
  Status: { type: STRING, jsonName: 'status', get: ({ status }) => status },
  Alerts: { type: ALERTS, jsonName: 'alerts', get: ({ alerts }) => alertsValue(alerts) },
  NotificationReason: { type: STRING, jsonName: 'notification_reason', get: ({ reason }) => reason },
  GroupLabels: { type: KV, jsonName: 'groupLabels', get: ({ groupLabels }) => kvValue(groupLabels) },
  CommonLabels: { type: KV, jsonName: 'commonLabels', get: ({ commonLabels }) => kvValue(commonLabels) },
  CommonAnnotations: {
    type: KV,
    jsonName: 'commonAnnotations',
    get: ({ commonAnnotations }) => kvValue(commonAnnotations),
  },
  RouteLabels: { type: KV, jsonName: 'routeLabels', get: ({ routeLabels }) => kvValue(routeLabels) },
  ExternalURL: { type: STRING, jsonName: 'externalURL', get: ({ externalUrl }) => externalUrl },
};

/** Tocsin only. Methods, because fields would be in the JSON of the data. */
const METHODS: Parameters<typeof structType<TemplateData>>[2] = {
  GroupReceiver: method(signature([], STRING), ({ groupReceiver, receiver }) => groupReceiver ?? receiver),
  GroupFilter: method(signature([], STRING), ({ groupLabels }) => labelMatchersText(groupLabels)),
  State: method(signature([], STRING), ({ state, status }) => state ?? status),
  Suppression: method(signature([], STRING), ({ suppression = '' }) => suppression),
  Acknowledgement: method(signature([], STRING), ({ acknowledgement = '' }) => acknowledgement),
  Notes: method(signature([], STRING), ({ notes = '' }) => notes),
  Why: method(signature([], STRING), ({ why = '' }) => why),
  AcknowledgeURL: method(signature([], STRING), ({ acknowledgeUrl = '' }) => acknowledgeUrl),
  SilenceURL: method(signature([], STRING), ({ silenceUrl = '' }) => silenceUrl),
};

/** Source: Alertmanager, `template.Data`. Notifications use a pointer, `amtool` uses the struct. */
const DATA_POINTER = structType<TemplateData>('*template.Data', FIELDS, METHODS);
const DATA = structType<TemplateData>('template.Data', FIELDS, METHODS);

/** The data of a notification. Its parts are created at their first use. */
export function notificationData(facts: NotificationFacts): Value {
  return new GoStruct(DATA_POINTER, new NotificationData(facts));
}

export function dataValue(data: TemplateData): Value {
  return new GoStruct(DATA, data);
}

class NotificationData implements TemplateData {
  constructor(private readonly facts: NotificationFacts) {}

  get receiver(): string {
    return quoteMeta(this.facts.receiver);
  }

  get groupReceiver(): string {
    return quoteMeta(this.facts.groupReceiver);
  }

  get status(): string {
    return this.facts.status;
  }

  get alerts(): readonly TemplateAlert[] {
    return this.facts.alerts.map((alert) => new NotificationAlert(alert, this.facts.statusOf(alert)));
  }

  get reason(): string {
    return this.facts.notification.reason;
  }

  get groupLabels(): Labels {
    return this.facts.notification.groupLabels;
  }

  get commonLabels(): Labels {
    return this.facts.commonLabels;
  }

  get commonAnnotations(): Labels {
    return this.facts.commonAnnotations;
  }

  get routeLabels(): Labels {
    return this.facts.notification.routeLabels;
  }

  get externalUrl(): string {
    return this.facts.externalUrl;
  }

  get state(): string {
    return this.facts.state;
  }

  get suppression(): string {
    return this.facts.suppression;
  }

  get acknowledgement(): string {
    return this.facts.acknowledgement;
  }

  get notes(): string {
    return notesOf(this.facts.alerts).join('\n');
  }

  get why(): string {
    return this.facts.notification.why ?? '';
  }

  get acknowledgeUrl(): string {
    return this.facts.notification.links?.acknowledge ?? '';
  }

  get silenceUrl(): string {
    return this.facts.notification.links?.silence ?? '';
  }
}

class NotificationAlert implements TemplateAlert {
  constructor(
    private readonly alert: NotifiedAlert,
    readonly status: string,
  ) {}

  get note(): string {
    return noteOf(this.alert);
  }

  get resolution(): string {
    return this.alert.resolution?.text ?? '';
  }

  get labels(): Labels {
    return this.alert.labels;
  }

  get annotations(): Labels {
    return this.alert.annotations;
  }

  get startsAt(): Instant {
    return instantOfMs(this.alert.startsAtMs, zoneOf(this.alert.startsAtOffsetMin));
  }

  get endsAt(): Instant {
    return isNotifiedAsFiring(this.alert)
      ? ZERO_TIME
      : instantOfMs(this.alert.endsAtMs, zoneOf(this.alert.endsAtOffsetMin));
  }

  get generatorURL(): string {
    return this.alert.generatorURL;
  }

  get fingerprint(): string {
    return this.alert.fingerprint;
  }
}

function alertsValue(alerts: readonly TemplateAlert[]): GoList {
  return new GoList(
    ALERTS,
    alerts.map((alert) => new GoStruct(ALERT, alert)),
  );
}

function withStatus(list: GoList, status: string): GoList {
  const items = list.items.filter((item) => isAlert(item) && item.self.status === status);
  return new GoList(ALERT_LIST, items);
}

function isAlert(value: Value): value is GoStruct<TemplateAlert> {
  return value instanceof GoStruct && value.type === ALERT;
}

function zoneOf(offsetMin: number): Zone {
  return offsetMin === 0 ? UTC : fixedZone('', offsetMin * 60);
}
