import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendInOrder, sendJson } from '../sending/json.sender';
import { parseJsonObject, stringList, stringMember } from '../sending/response-json';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { isSet } from '../settings/checks';
import type { Rendering } from '../templates/rendering';
import { eventsV1, eventsV2 } from './pagerduty-message';
import type { PagerdutyConfig } from './pagerduty.schema';

/** The Events API v1 has no other URL. */
const V1_URL = 'https://events.pagerduty.com/generic/2010-04-15/create_event.json';

/** The differences between the two Events APIs. They use different status codes for too many requests. Source: Alertmanager. */
const V1 = { what: 'service key', fileName: 'service_key_file', makeEvents: eventsV1, retryCodes: new Set([403]) };
const V2 = { what: 'routing key', fileName: 'routing_key_file', makeEvents: eventsV2, retryCodes: RETRY_429 };

/** Sends events to PagerDuty: with a service key to the Events API v1, otherwise to v2. */
export class PagerdutySender implements Sender<HttpAttempt> {
  constructor(
    private readonly config: PagerdutyConfig,
    private readonly v1Url = V1_URL,
  ) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const isV1 = isSet(config.serviceKey) || isSet(config.serviceKeyFile);
    const { what, fileName, makeEvents, retryCodes } = isV1 ? V1 : V2;
    const [inline, file] = isV1
      ? [config.serviceKey, config.serviceKeyFile]
      : [config.routingKey, config.routingKeyFile];
    const setting = await readSetting(inline, file, fileName);
    if (!setting.ok) return setting.outcome;
    const make = (rendering: Rendering): { key: string; events: readonly string[] } => {
      const key = rendering.secret(setting.text, what);
      return { key, events: makeEvents(config, key, rendering) };
    };
    const rendered = attempt.render(make);
    if (!rendered.ok) return rejected(rendered.error);
    const { key, events } = rendered.message;
    if (key === '') return rejected(`${what} cannot be empty`);
    const url = isV1 ? this.v1Url : config.url;
    const options = { secrets: [key], retryCodes, describeError };
    const outcome = await sendInOrder(events, (event) => sendJson(attempt, url, event, options));
    // Only the 403 of the Events API v1 is retried.
    return outcome.kind === 'retryable' && outcome.reason === 'authError'
      ? { ...outcome, reason: 'rateLimited' }
      : outcome;
  }
}

function describeError({ body }: HttpResponse): string {
  const response = parseJsonObject(body);
  if (response === null) return '';
  return [stringMember(response, 'message'), stringList(response, 'errors').join(',')]
    .filter((part) => part !== '')
    .join(': ');
}
