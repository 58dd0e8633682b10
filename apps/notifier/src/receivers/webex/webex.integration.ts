import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendJson } from '../sending/json.sender';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { webexMessage } from './webex-message';
import type { WebexConfig } from './webex.schema';

/** Posts messages to a room of Webex. `http_config` contains the token. */
export class WebexSender implements Sender<HttpAttempt> {
  constructor(private readonly config: WebexConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const rendered = attempt.render((rendering) => webexMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    return sendJson(attempt, this.config.apiUrl, rendered.message, { retryCodes: RETRY_429 });
  }
}
