import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendJson } from '../sending/json.sender';
import { refusalIn } from '../sending/refusal';
import { parseJsonObject, stringMember } from '../sending/response-json';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { truncateRunes } from '../templates/truncate';
import { ntfyMessage } from './ntfy-message';
import type { NtfyConfig } from './ntfy.schema';

/** Publishes messages to a topic of ntfy. */
export class NtfySender implements Sender<HttpAttempt> {
  constructor(private readonly config: NtfyConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const rendered = attempt.render((rendering) => ntfyMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const { topic, actions = [] } = rendered.message;
    return sendJson(attempt, this.config.apiUrl, rendered.message, {
      // Older versions of ntfy do not say how long to wait.
      retryCodes: RETRY_429,
      secrets: [topic, ...actions.flatMap(({ headers = {} }) => Object.values(headers))],
      describeError: ({ body }) => stringMember(parseJsonObject(body) ?? {}, 'error'),
      successOutcome,
    });
  }
}

/** ntfy answers with the message. A web page is from another server, or from a login in front of ntfy. */
function successOutcome({ body }: HttpResponse): DeliveryOutcome {
  const error = refusalIn(body) ?? (/^\s*\{/.test(body) ? null : `not an ntfy server: ${truncateRunes(body, 200)}`);
  if (error === null) return { kind: 'delivered' };
  return { kind: 'retryable', reason: 'other', message: `unexpected response: ${error}` };
}
