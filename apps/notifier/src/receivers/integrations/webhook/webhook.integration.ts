import { getOrAdd } from '@tocsin/common/collections';
import { hasEntries } from '@tocsin/common/records';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { encodeJson, encodeStringMap, escapeJson, formatOptionalMember, omitEmpty } from '@tocsin/go/encoding/json';
import { quoteMeta } from '@tocsin/go/text/quote';
import { formatRfc3339Nano } from '@tocsin/go/time/rfc3339';
import { serializePublicTexts } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { DeliveryOutcome } from '../../../storage/notifications/delivery';
import {
  isNotifiedAsFiring,
  type NotifiedAcknowledgement,
  type NotifiedAlert,
} from '../../../storage/notifications/notification-record';
import { sendJsonBody } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { type HttpAttempt, rejected } from '../../sending/sender';
import type { NotificationFacts } from '../../templates/notification-facts';
import type { Rendering } from '../../templates/rendering';
import type { WebhookConfig } from './webhook.schema';

/** A message with more alerts than this is encoded in slices, so that it delays no other notification. */
const MAX_UNSLICED_ALERTS = 16;

/** The size of the chunks of a large message, in UTF-16 units. A chunk ends after the alert that reaches this size. */
const CHUNK_LENGTH = 64 * 1024;

/** Posts notifications as JSON. */
export async function send(config: WebhookConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const address = await loadSetting(config, 'url');
  const shown = attempt.facts.limitedTo(config.maxAlerts);
  const truncated = attempt.facts.alerts.length - shown.alerts.length;
  const isLarge = shown.alerts.length > MAX_UNSLICED_ALERTS;
  if (!isLarge && config.payload === null && !address.includes('{{') && !attempt.notification.useFallback) {
    return sendJsonBody(attempt, address, encodeAlertsMessage(shown, { version: '4', truncated, fallback: null }));
  }
  const make = (rendering: Rendering) => {
    const { fallback } = rendering;
    const url = rendering.secret(address, 'webhook URL');
    const listsAlerts = config.payload === null || fallback !== null;
    if (isLarge && listsAlerts) return { url, body: encodeInChunks(shown, { version: '4', truncated, fallback }) };
    return { url, body: buildWebhookMessage(config, rendering, truncated) };
  };
  const { url, body } = attempt.render(make, shown);
  if (url === '') return rejected('webhook URL is empty after templating');
  return sendJsonBody(attempt, url, typeof body === 'string' ? body : await runInSlices(body));
}

/** Builds the request body from `payload`, or in webhook format version 4. `truncated` counts the omitted alerts. */
export function buildWebhookMessage(
  { payload }: Pick<WebhookConfig, 'payload'>,
  rendering: Rendering,
  truncated: number,
): string {
  const { facts, fallback } = rendering;
  if (payload !== null && fallback === null) return encodeJson(rendering.value(payload));
  return encodeAlertsMessage(facts, { version: '4', truncated, fallback });
}

interface AlertsMessageOptions {
  readonly version: string;
  /** Number of omitted alerts. */
  readonly truncated: number;
  readonly fallback: Rendering['fallback'];
  /** Defaults to the status of `facts`. */
  readonly status?: string;
  /** The alerts to list. Defaults to all alerts of `facts`. */
  readonly listed?: readonly NotifiedAlert[];
  /** Extra key-value pairs, which only incident.io gets. */
  readonly metadata?: Labels;
}

/** Encodes a notification in Alertmanager's webhook format, with the same field order and escaping as Go. */
export function encodeAlertsMessage(facts: NotificationFacts, options: AlertsMessageOptions): string {
  const { listed = facts.alerts } = options;
  // Encode each label set only once, because encoding is most of the work. In a group with a single alert, the common
  // labels and annotations are the same objects as the alert's own.
  const encoded = new Map<Labels, string>();
  const encodeOnce = (labels: Labels): string => {
    return getOrAdd(encoded, labels, () => encodeStringMap(labels));
  };
  const alerts = listed.map((alert) => alertJson(alert, encodeOnce)).join(',');
  return escapeJson(encodeHead(facts, options) + alerts + encodeTail(facts, options, encodeOnce));
}

/** Returns the same message as `encodeAlertsMessage`, as chunks of UTF-8. Only one chunk at a time is in the heap. */
function* encodeInChunks(facts: NotificationFacts, options: Omit<AlertsMessageOptions, 'listed'>): Sliced<Buffer[]> {
  const chunks: Buffer[] = [];
  let text = encodeHead(facts, options);
  let separator = '';
  for (const alert of facts.alerts) {
    text += separator + alertJson(alert, encodeStringMap);
    separator = ',';
    if (text.length < CHUNK_LENGTH) continue;
    chunks.push(Buffer.from(escapeJson(text)));
    text = '';
    yield;
  }
  chunks.push(Buffer.from(escapeJson(text + encodeTail(facts, options, encodeStringMap))));
  return chunks;
}

/** Returns whether the JSON of these alerts has more than `maxLength` UTF-16 units. It stops encoding at that length. */
export function areAlertsLongerThan(alerts: readonly NotifiedAlert[], maxLength: number): boolean {
  let length = 0;
  return alerts.some((alert) => (length += alertJson(alert, encodeStringMap).length) > maxLength);
}

/** Returns the part of a message that precedes the first alert. */
function encodeHead(facts: NotificationFacts, { status = facts.status }: AlertsMessageOptions): string {
  return `{"receiver":${JSON.stringify(quoteMeta(facts.receiver))},"status":"${status}","alerts":[`;
}

/** Returns the part of a message that follows the last alert. */
function encodeTail(
  facts: NotificationFacts,
  { version, truncated, fallback, metadata = {} }: AlertsMessageOptions,
  encodeLabels: (labels: Labels) => string,
): string {
  const { notification } = facts;
  const { acknowledgement, loudness, why } = notification;
  return (
    `],"notification_reason":${JSON.stringify(notification.reason)}` +
    `,"groupLabels":${encodeStringMap(notification.groupLabels)}` +
    `,"commonLabels":${encodeLabels(facts.commonLabels)}` +
    `,"commonAnnotations":${encodeLabels(facts.commonAnnotations)}` +
    `,"routeLabels":${encodeStringMap(notification.routeLabels)}` +
    `,"externalURL":${JSON.stringify(facts.externalUrl)},"version":"${version}"` +
    `,"groupKey":${JSON.stringify(notification.groupKey)},"truncatedAlerts":${truncated}` +
    (hasEntries(metadata) ? `,"metadata":${encodeStringMap(metadata)}` : '') +
    formatOptionalMember('suppression', omitEmpty(facts.suppression)) +
    formatOptionalMember('acknowledgement', acknowledgement && acknowledgementJson(acknowledgement)) +
    formatOptionalMember('loudness', loudness) +
    formatOptionalMember('why', why) +
    formatOptionalMember('plainMessage', fallback?.body) +
    '}\n'
  );
}

function acknowledgementJson({ by, atMs, note, untilMs, unacknowledged }: NotifiedAcknowledgement): object {
  const until = untilMs === null ? undefined : formatRfc3339Nano(untilMs, 0);
  return { by, at: formatRfc3339Nano(atMs, 0), note, until, unacknowledged: unacknowledged?.length };
}

function alertJson(alert: NotifiedAlert, encodeLabels: (labels: Labels) => string): string {
  const { resolution } = alert;
  const resolved = !isNotifiedAsFiring(alert);
  const endsAt = resolved ? formatRfc3339Nano(alert.endsAtMs, alert.endsAtOffsetMin) : GO_ZERO_TIME;
  return (
    `{"status":"${resolved ? 'resolved' : 'firing'}","labels":${encodeLabels(alert.labels)}` +
    `,"annotations":${encodeLabels(alert.annotations)}` +
    `,"startsAt":"${formatRfc3339Nano(alert.startsAtMs, alert.startsAtOffsetMin)}","endsAt":"${endsAt}"` +
    `${serializePublicTexts(alert, 'keep empty')},"fingerprint":"${alert.fingerprint}"` +
    formatOptionalMember('resolution', resolution?.isInferred ? undefined : resolution?.text) +
    formatOptionalMember('acknowledgedBy', alert.acknowledgedBy) +
    '}'
  );
}

const GO_ZERO_TIME = '0001-01-01T00:00:00Z';
