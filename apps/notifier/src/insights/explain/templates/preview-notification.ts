import { type Instant, isZeroTime, toEpochNs } from '@tocsin/go/time/instant';
import { humanizePercentage } from '@tocsin/go-template/functions/humanize';
import { createLabels, formatLabelSet } from '@tocsin/labels/label-set';
import type { NotifierConfig } from '../../../config/notifier-config';
import { drawTrend, getTrendRange } from '../../../dispatch/trends/draw-trend';
import { toActionUrls } from '../../../on-call/actions/action-links';
import { listSchedulePeople } from '../../../on-call/schedules/schedule';
import { type IntegrationConfig, tocsinKinds } from '../../../receivers/integration-kinds';
import { showsTrend } from '../../../receivers/shows-trend';
import { type ExampleAlert, toExampleNotification } from '../../../receivers/templates/examples';
import type { TemplateData } from '../../../receivers/templates/go-template-data';
import type { DrawnTrend } from '../../../receivers/templates/message';
import { NotificationFacts } from '../../../receivers/templates/notification-facts';
import { renderRouteLabels } from '../../../receivers/templates/render-route-labels';
import type { Notification } from '../../../receivers/integration';

/** One new alert, a group with new, old, and resolved alerts, or one resolved alert. */
export type Sample = 'firing' | 'group' | 'resolved';

const EXTERNAL_URL = 'https://alerts.example.org';
const TOKENS = { acknowledge: 'sample-acknowledge', silence: 'sample-silence' };
const MINUTE_MS = 60_000;

/** A disk that is filling up. The receiver has been notified of it before, unless it is `new`. */
type SampleDisk = readonly [host: string, percentFree: number, change: 'new' | 'still firing' | 'resolved'];

const DISKS_BY_SAMPLE: Readonly<Record<Sample, readonly SampleDisk[]>> = {
  firing: [['db1', 4, 'new']],
  group: [
    ['db1', 4, 'new'],
    ['db2', 7, 'new'],
    ['db3', 9, 'still firing'],
    ['db4', 8, 'resolved'],
  ],
  resolved: [['db1', 4, 'resolved']],
};

/** Builds a sample notification, with the grouping and the labels of the receiver's first route. */
export function buildSample(
  config: NotifierConfig,
  receiver: string,
  sample: Sample,
  nowMs: number,
): NotificationFacts {
  const disks = DISKS_BY_SAMPLE[sample];
  const alerts = disks.map((disk) => toSampleAlert(disk, nowMs));
  const reason = sample === 'group' ? 'new alerts added' : null;
  const example = toExampleNotification({ alerts, groupLabels: null, reason }, nowMs);
  const firing = example.alerts.filter((_, at) => disks[at]?.[2] !== 'new').map(({ fingerprint }) => fingerprint);
  const previous = firing.length === 0 ? null : { sequence: 1, atMs: nowMs - 5 * MINUTE_MS, firing, resolved: [] };

  const { key, groupBy, labels } =
    config.routes.byId.values().find((route) => route.receiver === receiver) ?? config.routes.root;
  const common = Object.entries(example.groupLabels);
  const groupLabels = createLabels(common.filter(([name]) => groupBy === 'all' || groupBy.includes(name)));
  const notification = { ...example, previous, groupLabels, groupKey: `${key}:${formatLabelSet(groupLabels)}` };
  const facts = new NotificationFacts(notification, receiver, EXTERNAL_URL);
  const routeLabels = renderRouteLabels(labels, facts, config.templates.go).labels;
  const trendsByFingerprint = new Map([[example.alerts[0]!.fingerprint, drawSampleTrend(nowMs)]]);
  return new NotificationFacts({ ...notification, routeLabels, trendsByFingerprint }, receiver, EXTERNAL_URL);
}

/** Draws the first disk of the samples, which was steady until it began to fill up 25 minutes ago. */
function drawSampleTrend(nowMs: number): DrawnTrend {
  const points = Array.from({ length: 61 }, (_, minute) => {
    const filled = (Math.max(0, minute - 35) / 25) ** 1.5;
    return [nowMs - (60 - minute) * MINUTE_MS, 0.32 - 0.28 * filled] as const;
  });
  return drawTrend({ ...getTrendRange(nowMs), points, format: humanizePercentage }, { operator: '<', threshold: 0.1 })!;
}

function toSampleAlert([host, percentFree, change]: SampleDisk, nowMs: number): ExampleAlert {
  return {
    labels: { alertname: 'DiskFull', instance: `${host}:9100`, job: 'node', mountpoint: '/var', severity: 'critical' },
    annotations: {
      summary: `Only ${percentFree}% free on /var`,
      description: 'The database stops accepting writes when this disk is full.',
      runbook_url: 'https://wiki.example.org/runbooks/disk-full',
    },
    status: change === 'resolved' ? 'resolved' : 'firing',
    startsAtMs: nowMs - (change === 'new' ? 1 : 25) * MINUTE_MS,
    endsAtMs: null,
    generatorURL: 'https://metrics.example.org/graph?g0.expr=node_filesystem_avail_bytes',
  };
}

/** Builds a group's first notification from the body of a webhook. Alerts without a start time start now. */
export function buildFromPayload(data: TemplateData, receiver: string, nowMs: number): NotificationFacts {
  const toMs = (time: Instant) => (isZeroTime(time) ? null : Number(toEpochNs(time) / 1_000_000n));
  const alerts = data.alerts.map(({ labels, annotations, generatorURL, status, startsAt, endsAt }): ExampleAlert => ({
    labels,
    annotations,
    generatorURL,
    status: (status || data.status) === 'resolved' ? 'resolved' : 'firing',
    startsAtMs: toMs(startsAt),
    endsAtMs: toMs(endsAt),
  }));
  const { groupLabels, routeLabels, externalUrl } = data;
  const notification = { ...toExampleNotification({ alerts, groupLabels, reason: null }, nowMs), routeLabels };
  return new NotificationFacts(notification, receiver, externalUrl.replace(/\/$/, '') || EXTERNAL_URL);
}

/**
 * Returns the notification as one integration would get it: as a page if it is for a person, and with links or buttons
 * that do nothing. Null if all alerts are resolved and the integration doesn't send those.
 */
export function addressNotification(
  config: NotifierConfig,
  integration: IntegrationConfig,
  facts: NotificationFacts,
): Notification | null {
  const alerts = integration.config.sendResolved ? facts.alerts : facts.firing;
  if (alerts.length === 0) return null;
  const hasTrend = showsTrend(integration, config, config.people.includes(facts.receiver));
  return {
    ...facts.notification,
    alerts,
    ...(!hasTrend && { trendsByFingerprint: new Map() }),
    ...describePage(config, facts),
    ...createActions(config, integration, facts),
  };
}

function describePage({ people, schedules }: NotifierConfig, facts: NotificationFacts): Partial<Notification> {
  if (!people.includes(facts.receiver)) return {};
  const schedule = schedules.find((one) => listSchedulePeople(one).includes(facts.receiver));
  const personal = { isForPerson: true as const, ...(schedule && { timeZone: schedule.zone.name }) };
  if (facts.status === 'resolved') return { ...personal, loudness: 'quiet' };
  return { ...personal, loudness: 'page', ...(schedule && { why: `You are on call for ${schedule.name}.` }) };
}

/** Follows `NotificationActionsService`, for a notifier that has an external URL. */
function createActions(
  { buttons, people, escalationPolicies }: NotifierConfig,
  { kind }: IntegrationConfig,
  facts: NotificationFacts,
): Pick<Notification, 'links' | 'buttons'> {
  if (facts.status === 'resolved') return {};
  if (Object.hasOwn(buttons, kind)) return { buttons: TOKENS };
  const hasLinks = people.length > 0 || escalationPolicies.size > 0 || tocsinKinds.some((one) => one === kind);
  return hasLinks ? { links: toActionUrls(facts.externalUrl, TOKENS) } : {};
}
