import { toEpochNs, type Instant, instantFromMs, isZeroTime } from '@tocsin/go/time/instant';
import { LOCAL } from '@tocsin/go/time/zone';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import type { Notification } from '../integration';
import {
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  type NotifiedAlert,
  type NotifyReason,
} from '../../storage/notifications/notification-record';
import { toTemplateData, type TemplateAlert, type TemplateData } from './go-template-data';
import type { DrawnTrend } from './message';
import { commonPairs, NotificationFacts } from './notification-facts';

/** An alert that a user supplies to preview a template or to send a test notification. */
export interface ExampleAlert {
  readonly labels: Labels;
  readonly annotations: Labels;
  /** Null if the status should be derived from `endsAtMs`. */
  readonly status: 'firing' | 'resolved' | null;
  /** Epoch milliseconds. Null if the alert starts now. */
  readonly startsAtMs: number | null;
  /** Epoch milliseconds. Null if the alert has no end time; a resolved alert then ends now. */
  readonly endsAtMs: number | null;
  readonly generatorURL: string;
}

/** A user-supplied alert group for previewing a template or sending a test notification. */
export interface ExampleGroup {
  readonly alerts: readonly ExampleAlert[];
  /** Null to group by the labels that all alerts share. */
  readonly groupLabels: Labels | null;
  /** Null if the reason should be derived from the alerts. */
  readonly reason: NotifyReason | null;
}

/** Creates a synthetic alert for previews and tests. By default, it is firing and has no annotations. */
export function createSampleAlert(
  fields: Pick<NotifiedAlert, 'labels' | 'startsAtMs'> & Partial<NotifiedAlert>,
): NotifiedAlert {
  const defaults = { annotations: {}, endsAtMs: 0, startsAtOffsetMin: 0, endsAtOffsetMin: 0, generatorURL: '' };
  return { ...defaults, version: 1, ...fields, fingerprint: fields.fingerprint ?? fingerprint(fields.labels) };
}

/** Creates a synthetic notification. By default, it is the group's first one. */
export function createSampleNotification(
  fields: Pick<Notification, 'alerts' | 'groupLabels'> & Partial<Notification>,
): Notification {
  const reason = fields.alerts.some(isNotifiedAsFiring) ? 'first notification' : 'all alerts resolved';
  return { reason, sequence: 1, groupKey: '{}:{}', routeLabels: {}, receiverData: {}, previous: null, ...fields };
}

/** Turns user-supplied example alerts into a notification, filling in missing times, group labels, and the reason. */
export function toExampleNotification(group: ExampleGroup, nowMs: number): Notification {
  const alerts = group.alerts.map(({ status, startsAtMs, endsAtMs, ...fields }) => {
    const endMs = endsAtMs ?? nowMs;
    const isResolved = status === null ? endsAtMs !== null && endsAtMs <= nowMs : status === 'resolved';
    const startMs = startsAtMs ?? (isResolved ? Math.min(nowMs, endMs) : nowMs);
    return createSampleAlert({ ...fields, startsAtMs: startMs, endsAtMs: isResolved ? endMs : 0 });
  });
  const groupLabels = group.groupLabels ?? commonPairs(alerts.map(({ labels }) => labels));
  const isUnknown = !alerts.some(isNotifiedAsFiring) && alerts.some(isNotifiedAsNoData);
  const reason = group.reason ?? (isUnknown ? 'no data' : null);
  return createSampleNotification({ alerts, groupLabels, sequence: nowMs, ...(reason !== null && { reason }) });
}

/**
 * Converts Go template data that was read from a file into `NotificationFacts`, from which Handlebars templates get
 * their data.
 */
export function toNotificationFacts(data: TemplateData): NotificationFacts {
  const msOf = (instant: Instant): number => Number(toEpochNs(instant) / 1_000_000n);
  const alerts = data.alerts.map(({ status, startsAt, endsAt, ...fields }) => {
    const endsAtMs = status === 'resolved' ? msOf(isZeroTime(endsAt) ? startsAt : endsAt) : 0;
    return createSampleAlert({ ...fields, startsAtMs: msOf(startsAt), endsAtMs });
  });
  const notification = createSampleNotification({
    alerts,
    groupLabels: data.groupLabels,
    routeLabels: data.routeLabels,
  });
  return new NotificationFacts(notification, data.receiver, data.externalUrl);
}

/** Returns typical and edge-case notifications against which a configuration's templates are checked. */
export function listTypicalGroups(receiver: string, externalUrl: string): readonly TypicalGroup[] {
  return cases.map((example) => toTypicalGroup(example, receiver, externalUrl));
}

function toTypicalGroup({ description, ...fields }: TypicalCase, receiver: string, externalUrl: string): TypicalGroup {
  const notification = createSampleNotification({ ...fields, groupKey: '{}:{alertname="TemplateCheck"}' });
  return { description, facts: new NotificationFacts(notification, receiver, externalUrl) };
}

/** A sample notification that templates are checked against. */
interface TypicalGroup {
  /** Names the case in error messages, such as `a firing group`. */
  readonly description: string;
  readonly facts: NotificationFacts;
}

/** A text that breaks JSON, HTML, and Markdown unless it is escaped. */
export const HOSTILE_TEXT = '"orders" is <b>down</b> & *full*\nC:\\data';

/** Returns a firing and a resolved group, whose alerts have these labels and annotations on top of the typical ones. */
export function createGroupsWith(labels: Labels, annotations: Labels): NotificationFacts[] {
  const own = { labels: { ...LABELS, ...labels }, annotations: { ...ANNOTATIONS, ...annotations } };
  const [firing, ended] = [alert(own), alert({ ...own, ...resolved })];
  const group = { groupLabels: own.labels, groupKey: '{}:{alertname="TemplateCheck"}' };
  // It takes two alerts of a kind to show that a list lacks its commas.
  return [
    createSampleNotification({ ...group, alerts: [firing, firing, ended] }),
    createSampleNotification({ ...group, alerts: [ended, ended], reason: 'all alerts resolved' }),
  ].map((notification) => new NotificationFacts(notification, 'receiver', 'https://example.com'));
}

const START_MS = Date.UTC(2026, 0, 1);
const LABELS: Labels = { alertname: 'TemplateCheck', instance: 'host:9100', job: 'node', severity: 'critical' };
const ANNOTATIONS: Labels = { description: 'This alert is an example.', summary: 'Template check' };

function alert(overrides: Partial<NotifiedAlert> = {}): NotifiedAlert {
  const source = { fingerprint: '0000000000000001', generatorURL: 'http://prometheus.example/graph?g0.expr=up' };
  return createSampleAlert({ ...source, labels: LABELS, annotations: ANNOTATIONS, startsAtMs: START_MS, ...overrides });
}

const group: Labels = { alertname: 'TemplateCheck' };
const resolved = { endsAtMs: START_MS + 3_600_000 };
const many = Array.from({ length: 100 }, (_, at) => alert({ labels: { ...LABELS, instance: `host-${at}:9100` } }));
const unicode: Labels = { alertname: 'Überlauf 💾', 'ключ.name': `${HOSTILE_TEXT}\u2028\\` };

const TREND: DrawnTrend = {
  line: '▁▇ 1 → 8 in 1h',
  first: { value: '1', atMs: START_MS - 3_600_000 },
  last: { value: '8', atMs: START_MS },
  startMs: START_MS - 3_600_000,
  endMs: START_MS,
  condition: 'above 4',
  threshold: '4',
  thresholdHeight: 42,
  bars: [
    { above: 0, below: 10, fires: false },
    { above: 42, below: 42, fires: true },
  ],
};

type TypicalCase = Parameters<typeof createSampleNotification>[0] & { description: string };

const firingGroup: TypicalCase = {
  description: 'a firing group',
  alerts: [alert(), alert({ labels: { ...LABELS, instance: 'b' } })],
  groupLabels: group,
};

const cases: readonly TypicalCase[] = [
  firingGroup,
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
  {
    description: 'a page after a silence',
    alerts: [alert()],
    groupLabels: group,
    why: 'You are on call.',
    wasSilenced: 'Was silenced by alice',
  },
  {
    description: 'an alert with a trend',
    alerts: [alert()],
    groupLabels: group,
    trendsByFingerprint: new Map([[alert().fingerprint, TREND]]),
  },
];

/** Returns the default data of `tocsin template render`, which is a firing group. */
export function typicalSample(): TemplateData {
  return toTemplateData(toTypicalGroup(firingGroup, 'receiver', 'https://example.com').facts);
}

const commonLabels = numbered('commonlabel');
const commonAnnotations = numbered('commonannotation');

/** Returns the same sample data as `amtool template render`, including its placeholder status `alertstatus`. */
export function amtoolSample(nowMs: number): TemplateData {
  const alert = (at: number, minutes: number, labels: Labels, annotations: Labels): TemplateAlert => ({
    status: STATUS,
    labels: { ...labels, ...commonLabels },
    annotations: { ...annotations, ...commonAnnotations },
    startsAt: instantFromMs(nowMs - minutes * 60_000, LOCAL),
    endsAt: instantFromMs(nowMs, LOCAL),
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
