import { joinUrl } from '@tocsin/go/net/url';
import { quote } from '@tocsin/go/text/quote';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { withTrailingSlash } from '../settings/url.schema';
import { rocketchatMessage } from './rocketchat-message';
import { rocketchatResponseOutcome } from './rocketchat-response';
import type { RocketchatConfig } from './rocketchat.schema';

/** Responses contain the message. */
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** Posts messages with the API of Rocket.Chat. */
export class RocketchatSender implements Sender<HttpAttempt> {
  constructor(private readonly config: RocketchatConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const token = await readSetting(config.token, config.tokenFile, 'token_file');
    if (!token.ok) return token.outcome;
    const tokenId = await readSetting(config.tokenId, config.tokenIdFile, 'token_id_file');
    if (!tokenId.ok) return tokenId.outcome;
    const rendered = attempt.render((rendering) => rocketchatMessage(config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const url = joinUrl(withTrailingSlash(config.apiUrl), 'api/v1/chat.postMessage');
    const outcome = await sendJson(attempt, url, rendered.message, {
      headers: { 'x-auth-token': token.text, 'x-user-id': tokenId.text },
      secrets: [token.text, tokenId.text],
      maxBodyBytes: MAX_RESPONSE_BYTES,
      successOutcome: rocketchatResponseOutcome,
    });
    if (outcome.kind === 'delivered') return outcome;
    return { ...outcome, message: `channel ${quote(rendered.message.channel ?? '')}: ${outcome.message}` };
  }
}
