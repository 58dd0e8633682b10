import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { msteamsMessage } from './msteams-message';
import { msteamsResponseOutcome } from './msteams-response';
import type { MsteamsConfig } from './msteams.schema';

/** Posts messages to a connector of Microsoft Teams. */
export class MsteamsSender implements Sender<HttpAttempt> {
  constructor(private readonly config: MsteamsConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    const rendered = attempt.render((rendering) => msteamsMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    return sendJson(attempt, url.text, rendered.message, {
      successOutcome: (response) => msteamsResponseOutcome(response, attempt.nowMs()),
    });
  }
}
