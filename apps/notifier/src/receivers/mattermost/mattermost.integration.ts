import { quote } from '@tocsin/go/text/quote';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { mattermostMessage } from './mattermost-message';
import type { MattermostConfig } from './mattermost.schema';

/** Posts messages to an incoming webhook of Mattermost. */
export class MattermostSender implements Sender<HttpAttempt> {
  constructor(private readonly config: MattermostConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    if (url.text === '') return rejected('webhook url missing');
    const rendered = attempt.render((rendering) => mattermostMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const outcome = await sendJson(attempt, url.text, rendered.message);
    if (outcome.kind === 'delivered') return outcome;
    return { ...outcome, message: `channel ${quote(rendered.message.channel ?? '')}: ${outcome.message}` };
  }
}
