import type { HttpResponse } from '@tocsin/http/client/http-result';
import { type Labels, labelsOf } from '@tocsin/labels/label-set';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { isNotifiedAsUnknown } from '../../notifications/notification-record';
import { parseJsonObject, RETRY_429, stringList, stringMember } from '../sending/http-outcome';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { renderField, truncateRunes } from '../templates/field-rules';
import type { NotificationFacts } from '../templates/notification-facts';
import type { Rendering } from '../templates/rendering';
import { alertsMessage } from '../webhook/webhook.integration';
import type { IncidentioConfig } from './incidentio.schema';

/** Sends to an alert source of incident.io. */
export class IncidentioSender implements Sender<HttpAttempt> {
  constructor(private readonly config: IncidentioConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { url, urlFile, alertSourceToken, alertSourceTokenFile, maxAlerts } = this.config;
    const address = await readSetting(url, urlFile, 'url_file');
    if (!address.ok) return address.outcome;
    // Empty: authorization by `http_config`.
    const token = await readSetting(alertSourceToken, alertSourceTokenFile, 'alert_source_token_file');
    if (!token.ok) return token.outcome;
    const { facts } = attempt;
    const shown = facts.limitedTo(maxAlerts);
    const truncated = facts.alerts.length - shown.alerts.length;
    const rendered = attempt.render((rendering) => incidentioMessage(this.config, rendering, truncated), shown);
    if (!rendered.ok) return rejected(rendered.error);
    return sendJson(attempt, address.text, rendered.message, {
      retryCodes: RETRY_429,
      describeError,
      ...(token.text !== '' && { headers: { authorization: `Bearer ${token.text}` }, secrets: [token.text] }),
    });
  }
}

function describeError({ body }: HttpResponse): string {
  const response = parseJsonObject(body);
  if (response === null) return '';
  const parts = [
    stringMember(response, 'message'),
    stringMember(response, 'error'),
    stringList(response, 'errors').join(', '),
  ];
  return parts.filter((part) => part !== '').join(': ');
}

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
