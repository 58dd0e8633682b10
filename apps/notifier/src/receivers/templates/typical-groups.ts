import type { Labels } from '@tocsin/labels/label-set';
import type { Notification } from '../../notifications/integration';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../notifications/notification-record';
import { NotificationFacts } from './notification-facts';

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
