import { joinUrl } from '@tocsin/go/net/url';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendInOrder, sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import type { Rendering } from '../templates/rendering';
import { victoropsMessages } from './victorops-message';
import type { VictoropsConfig } from './victorops.schema';

/** Posts messages to VictorOps. Keys are in the URL. */
export class VictoropsSender implements Sender<HttpAttempt> {
  constructor(private readonly config: VictoropsConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const key = await readSetting(config.apiKey, config.apiKeyFile, 'api_key_file');
    if (!key.ok) return key.outcome;
    const make = (rendering: Rendering): { url: string; messages: readonly ReadonlyMap<string, string>[] } => ({
      url: joinUrl(config.apiUrl, `${key.text}/${rendering.required(config.routingKey, 'routing key')}`),
      messages: victoropsMessages(config, rendering),
    });
    const rendered = attempt.render(make);
    if (!rendered.ok) return rejected(rendered.error);
    const { url, messages } = rendered.message;
    return sendInOrder(messages, (message) => sendJson(attempt, url, message, { secrets: [key.text] }));
  }
}
