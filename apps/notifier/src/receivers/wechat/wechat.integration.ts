import { joinUrl } from '@tocsin/go/net/url';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { sendJson } from '../sending/json.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import type { Rendering } from '../templates/rendering';
import { wechatMessage } from './wechat-message';
import { parseMessageResponse, parseTokenResponse, type TokenResult, WECHAT_RETRY_CODES } from './wechat-response';
import { type WechatClient, WechatTokens } from './wechat-tokens';
import type { WechatConfig } from './wechat.schema';

/** Sends messages with the API of WeChat Work. */
export class WechatSender implements Sender<HttpAttempt> {
  private readonly tokens = new WechatTokens();

  constructor(private readonly config: WechatConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const setting = await readSetting(config.apiSecret, config.apiSecretFile, 'api_secret_file');
    if (!setting.ok) return setting.outcome;
    const make = (rendering: Rendering): { client: WechatClient; body: object } => ({
      client: {
        secret: rendering.secret(setting.text, 'API secret'),
        corpId: rendering.required(config.corpId, 'corp_id'),
      },
      body: wechatMessage(config, rendering),
    });
    const rendered = attempt.render(make);
    if (!rendered.ok) return rejected(rendered.error);
    const { client, body } = rendered.message;
    const access = await this.tokenFor(attempt, client);
    if (!access.ok) return access.outcome;
    const { token } = access;
    const url = joinUrl(config.apiUrl, 'message/send', { access_token: token });
    return sendJson(attempt, url, body, {
      secrets: [token, client.secret],
      retryCodes: WECHAT_RETRY_CODES,
      successOutcome: (response) => {
        const { outcome, isTokenExpired } = parseMessageResponse(response);
        if (isTokenExpired) this.tokens.delete(client, token);
        return outcome;
      },
    });
  }

  /** Requests a token if none is cached. */
  private async tokenFor(attempt: HttpAttempt, client: WechatClient): Promise<TokenResult> {
    const { secret, corpId } = client;
    const nowMs = attempt.nowMs();
    const cached = this.tokens.get(client, nowMs);
    if (cached !== null) return { ok: true, token: cached };
    const url = joinUrl(this.config.apiUrl, 'gettoken', { corpid: corpId, corpsecret: secret });
    const result = await attempt.request('GET', url, { isReadOnly: true, secrets: [secret] });
    const access = parseTokenResponse(result, nowMs, corpId);
    if (access.ok) this.tokens.set(client, access.token, nowMs);
    return access.ok ? access : withoutSecret(access, secret);
  }
}

/** The HTTP client does not redact successful responses. */
function withoutSecret(failure: Extract<TokenResult, { ok: false }>, secret: string): TokenResult {
  const { outcome } = failure;
  return outcome.kind === 'delivered'
    ? failure
    : { ok: false, outcome: { ...outcome, message: redact(outcome.message, [secret]) } };
}
