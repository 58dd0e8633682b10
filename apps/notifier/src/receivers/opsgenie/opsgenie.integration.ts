import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendInOrder, sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { isSet } from '../settings/checks';
import type { Rendering } from '../templates/rendering';
import { type OpsgenieRequest, opsgenieRequests } from './opsgenie-message';
import type { OpsgenieConfig } from './opsgenie.schema';

/** Creates, updates and closes alerts in Opsgenie. */
export class OpsgenieSender implements Sender<HttpAttempt> {
  constructor(private readonly config: OpsgenieConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const setting = await readSetting(config.apiKey, config.apiKeyFile, 'api_key_file', 'keep');
    if (!setting.ok) return setting.outcome;
    const make = (rendering: Rendering): { key: string; requests: readonly OpsgenieRequest[] } => {
      const key = rendering.secret(setting.text, 'API key');
      return { key: isSet(config.apiKeyFile) ? key.trim() : key, requests: opsgenieRequests(config, rendering) };
    };
    const rendered = attempt.render(make);
    if (!rendered.ok) return rejected(rendered.error);
    const { key, requests } = rendered.message;
    const headers = { authorization: `GenieKey ${key}` };
    return sendInOrder(requests, ({ method, url, body }) =>
      sendJson(attempt, url, body, { method, headers, secrets: [key], retryCodes: RETRY_429 }),
    );
  }
}
