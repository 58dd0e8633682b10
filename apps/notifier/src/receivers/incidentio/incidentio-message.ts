import { type Labels, labelsOf } from '@tocsin/labels/label-set';
import { isNotifiedAsUnknown } from '../../notifications/notification-record';
import { renderField } from '../templates/field-rules';
import type { NotificationFacts } from '../templates/notification-facts';
import type { Rendering } from '../templates/rendering';
import { truncateRunes } from '../templates/truncate';
import { alertsMessage } from '../webhook/webhook-message';
import type { IncidentioConfig } from './incidentio.schema';

/** Bytes. Source: limit of incident.io. */
const MAX_BYTES = 512 * 1024;

/** Characters of all annotations of an alert. They can be in the message twice, with six bytes each. */
const MAX_ANNOTATIONS = 32 * 1024;

/** Characters of all metadata. */
const MAX_METADATA = 16 * 1024;

/** The message of webhooks. If it is too large, it lists only the first alert, but the other fields still refer to all alerts.
 *  `truncated`: number of omitted alerts. Source: Alertmanager, `incidentio`. */
export function incidentioMessage(
  config: Pick<IncidentioConfig, 'metadata'>,
  rendering: Rendering,
  truncated: number,
): string {
  const {
    fallback,
    facts: { alerts, state },
  } = rendering;
  // What has ended without data stays open.
  const facts = rendering.facts.withAlerts(
    alerts.map((one) => (isNotifiedAsUnknown(one) ? { ...one, endsAtMs: 0 } : one)),
  );
  const status = state === 'unknown' ? 'firing' : facts.status;
  const form = { version: '1', status, truncated, fallback, metadata: metadataOf(config, rendering) };
  const message = alertsMessage(facts, form);
  if (Buffer.byteLength(message) <= MAX_BYTES) return message;
  const first = alertsMessage(facts, { ...form, listed: facts.alerts.slice(0, 1) });
  if (Buffer.byteLength(first) <= MAX_BYTES) return first;
  const short = withShortAnnotations(facts);
  return alertsMessage(short, { ...form, listed: short.alerts.slice(0, 1) });
}

function metadataOf({ metadata }: Pick<IncidentioConfig, 'metadata'>, rendering: Rendering): Labels {
  const entries = Object.entries(metadata);
  const max = Math.floor(MAX_METADATA / entries.length);
  return labelsOf(entries.map(([key, source]) => [key, renderField(rendering, source, { max })]));
}

function withShortAnnotations(facts: NotificationFacts): NotificationFacts {
  const alerts = facts.alerts.map((alert) => {
    const annotations = Object.entries(alert.annotations);
    const max = Math.floor(MAX_ANNOTATIONS / annotations.length);
    return { ...alert, annotations: labelsOf(annotations.map(([name, text]) => [name, truncateRunes(text, max)])) };
  });
  return facts.withAlerts(alerts);
}
