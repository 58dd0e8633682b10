import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { msteamsv2Message } from './msteamsv2-message';
import type { Msteamsv2Config } from './msteamsv2.schema';

/** Posts messages to a workflow of Microsoft Teams. */
export class Msteamsv2Sender implements Sender<HttpAttempt> {
  constructor(private readonly config: Msteamsv2Config) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    const rendered = attempt.render((rendering) => msteamsv2Message(this.config, rendering));
    return rendered.ok ? sendJson(attempt, url.text, rendered.message) : rejected(rendered.error);
  }
}
