import type { DeliveryOutcome } from '../../notifications/delivery';
import { RETRY_429 } from '../sending/http-outcome';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { discordMessage } from './discord-message';
import type { DiscordConfig } from './discord.schema';

/** Posts to a Discord webhook. */
export class DiscordSender implements Sender<HttpAttempt> {
  constructor(private readonly config: DiscordConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { webhookUrl, webhookUrlFile } = this.config;
    const url = await readSetting(webhookUrl, webhookUrlFile, 'webhook_url_file');
    if (!url.ok) return url.outcome;
    const rendered = attempt.render((rendering) => discordMessage(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    return sendJson(attempt, url.text, rendered.message, { retryCodes: RETRY_429 });
  }
}
