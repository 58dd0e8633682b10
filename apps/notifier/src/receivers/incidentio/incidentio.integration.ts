import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendJson } from '../sending/json.sender';
import { parseJsonObject, stringList, stringMember } from '../sending/response-json';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { incidentioMessage } from './incidentio-message';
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
