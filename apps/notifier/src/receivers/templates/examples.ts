import { instantOfMs } from '@tocsin/go/time/instant';
import { LOCAL } from '@tocsin/go/time/zone';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import type { Notification } from '../../notifications/integration';
import {
  isNotifiedAsFiring,
  isNotifiedAsUnknown,
  type NotifiedAlert,
  type NotifyReason,
} from '../../notifications/notification-record';
import { commonPairs, NotificationFacts } from './notification-facts';
import type { TemplateAlert, TemplateData } from './template-data';

export interface ExampleAlert {
  readonly labels: Labels;
  readonly annotations: Labels;
  /** Null: depends on `endsAtMs`. */
  readonly status: 'firing' | 'resolved' | null;
  /** Epoch ms; null: now. */
  readonly startsAtMs: number | null;
  /** Epoch ms; null: none, or now for a resolved alert. */
  readonly endsAtMs: number | null;
  readonly generatorURL: string;
}

/** Alerts to try templates with. */
export interface ExampleGroup {
  readonly alerts: readonly ExampleAlert[];
  /** Null: the labels that all alerts share. */
  readonly groupLabels: Labels | null;
  /** Null: depends on the alerts. */
  readonly reason: NotifyReason | null;
}

export function exampleNotification(
  { alerts: examples, groupLabels, reason }: ExampleGroup,
  nowMs: number,
): Notification {
  const alerts = examples.map((alert) => frozen(alert, nowMs));
  const isResolved = !alerts.some(isNotifiedAsFiring);
  const end = alerts.some(isNotifiedAsUnknown) ? 'no data' : 'all alerts resolved';
  return {
    reason: reason ?? (isResolved ? end : 'first notification'),
    sequence: nowMs,
    groupKey: '{}:{}',
    groupLabels: groupLabels ?? commonPairs(alerts.map(({ labels }) => labels)),
    routeLabels: {},
    alerts,
    receiverData: {},
    previous: null,
  };
}

function frozen(alert: ExampleAlert, nowMs: number): NotifiedAlert {
  const { labels, annotations, generatorURL } = alert;
  const endMs = alert.endsAtMs ?? nowMs;
  const isResolved =
    alert.status === null ? alert.endsAtMs !== null && alert.endsAtMs <= nowMs : alert.status === 'resolved';
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations,
    startsAtMs: alert.startsAtMs ?? (isResolved ? Math.min(nowMs, endMs) : nowMs),
    endsAtMs: isResolved ? endMs : 0,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    generatorURL,
    version: 1,
  };
}

/** Notifications to test the templates of a configuration with. */
export function typicalGroups(receiver: string, externalUrl: string): readonly TypicalGroup[] {
  return cases.map(({ description, alerts, groupLabels, previous = null }) => {
    const resolved = !alerts.some(isNotifiedAsFiring);
    const notification: Notification = {
      reason: resolved ? 'all alerts resolved' : 'first notification',
      sequence: 1,
      groupKey: '{}:{alertname="TemplateCheck"}',
      groupLabels,
      routeLabels: {},
      alerts,
      receiverData: {},
      previous,
    };
    return { description, facts: new NotificationFacts(notification, receiver, externalUrl) };
  });
}

export interface TypicalGroup {
  /** `a firing group`, for messages. */
  readonly description: string;
  readonly facts: NotificationFacts;
}

const START_MS = Date.UTC(2026, 0, 1);
const LABELS: Labels = { alertname: 'TemplateCheck', instance: 'host:9100', job: 'node', severity: 'critical' };
const ANNOTATIONS: Labels = { description: 'This alert is an example.', summary: 'Template check' };

function alert(overrides: Partial<NotifiedAlert> = {}): NotifiedAlert {
  return {
    fingerprint: '0000000000000001',
    labels: LABELS,
    annotations: ANNOTATIONS,
    startsAtMs: START_MS,
    endsAtMs: 0,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    generatorURL: 'http://prometheus.example/graph?g0.expr=up',
    version: 1,
    ...overrides,
  };
}

const group: Labels = { alertname: 'TemplateCheck' };
const resolved = { endsAtMs: START_MS + 3_600_000 };
const many = Array.from({ length: 100 }, (_, at) => alert({ labels: { ...LABELS, instance: `host-${at}:9100` } }));
const unicode: Labels = { alertname: 'Überlauf 💾', 'ключ.name': '"<&>\u2028\\' };

interface Case {
  readonly description: string;
  readonly alerts: readonly NotifiedAlert[];
  readonly groupLabels: Labels;
  /** Default: null. */
  readonly previous?: Notification['previous'];
}

const cases: readonly Case[] = [
  {
    description: 'a firing group',
    alerts: [alert(), alert({ labels: { ...LABELS, instance: 'b' } })],
    groupLabels: group,
  },
  { description: 'a resolved group', alerts: [alert(resolved)], groupLabels: group },
  { description: 'a group with firing and resolved alerts', alerts: [alert(), alert(resolved)], groupLabels: group },
  { description: 'a group of 100 alerts', alerts: many, groupLabels: group },
  {
    description: 'a group with Unicode',
    alerts: [alert({ labels: unicode, annotations: unicode })],
    groupLabels: unicode,
  },
  {
    description: 'a group without labels, annotations and source',
    alerts: [alert({ labels: {}, annotations: {}, generatorURL: '' })],
    groupLabels: {},
  },
  {
    description: 'a group with new, old, unmuted and resolved alerts',
    alerts: [alert({ fingerprint: '1' }), alert({ fingerprint: '2' }), alert({ fingerprint: '3' }), alert(resolved)],
    groupLabels: group,
    previous: { sequence: 1, atMs: START_MS + 1, firing: ['2'], resolved: ['3'] },
  },
];

const commonLabels = numbered('commonlabel');
const commonAnnotations = numbered('commonannotation');

/** The default data of `template render`. Source: `amtool`, which has the same values, even the status `alertstatus`. */
export function amtoolSample(nowMs: number): TemplateData {
  const alert = (at: number, minutes: number, labels: Labels, annotations: Labels): TemplateAlert => ({
    status: STATUS,
    labels: { ...labels, ...commonLabels },
    annotations: { ...annotations, ...commonAnnotations },
    startsAt: instantOfMs(nowMs - minutes * 60_000, LOCAL),
    endsAt: instantOfMs(nowMs, LOCAL),
    generatorURL: 'https://generatorurl.com',
    fingerprint: `fingerprint${at}`,
  });
  return {
    receiver: 'receiver',
    status: STATUS,
    alerts: [
      alert(
        1,
        5,
        { label1: 'value1', label2: 'value2', instance: 'foo.bar:1234' },
        { annotation1: 'value1', annotation2: 'value2' },
      ),
      alert(2, 10, { foo: 'bar', baz: 'qux' }, { aaa: 'bbb', ccc: 'ddd' }),
    ],
    reason: '',
    groupLabels: numbered('grouplabel'),
    commonLabels,
    commonAnnotations,
    routeLabels: {},
    externalUrl: 'https://example.com',
  };
}

const STATUS = 'alertstatus';

function numbered(name: string): Labels {
  return { [`${name}key1`]: `${name}value1`, [`${name}key2`]: `${name}value2` };
}
