import { parseJson } from '@tocsin/common/json';
import { sleep } from '@tocsin/common/time/clock';
import type { HttpResult } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import { classifyTelegramResponse } from '../../receivers/integrations/telegram/telegram.integration';
import { JSON_HEADERS } from '../../receivers/sending/http.sender';
import { readSetting } from '../../receivers/sending/secret-file.loader';
import { telegramUpdates } from './chat-buttons.schema';
import type { ChatEndpoint, ChatSession } from './chat-connection';

/** How long Telegram holds a poll open. Many proxies close a connection that is idle for 30 seconds. */
const POLL_SECONDS = 25;
const POLL_TIMEOUT_MS = (POLL_SECONDS + 10) * 1_000;

/** The next poll waits for the replies, so that they can't pile up. */
const REPLY_TIMEOUT_MS = 3_000;

/** The minimum time between polls that bring nothing new, in case a server doesn't hold them open. */
const MIN_INTERVAL_MS = 1_000;

/** Telegram ends a bot's poll when another one arrives. Notifiers therefore take turns, and need no lease. */
const TURN_MS = 30_000;

/** Each update includes the whole message, so few are requested at a time. */
const MAX_UPDATES = 10;
const MAX_BODY_BYTES = MAX_UPDATES * 256 * 1024;

/** Receives a bot's button presses by long polling. Throws if a poll fails. Source: Telegram, `getUpdates`. */
export async function pollTelegram(endpoint: ChatEndpoint, session: ChatSession): Promise<void> {
  const { http, clock, signal } = session;
  const token = await readSetting(endpoint.token, endpoint.tokenFile, 'bot_token_file');
  const call = (method: string, parameters: object, timeoutMs: number): Promise<HttpResult> =>
    http.post(`${endpoint.apiUrl}/bot${token}/${method}`, {
      headers: JSON_HEADERS,
      body: JSON.stringify(parameters),
      signal,
      timeoutMs,
      maxBodyBytes: MAX_BODY_BYTES,
      secrets: [token],
      baseUrl: `${endpoint.apiUrl}/bot${token}`,
    });

  let offset: number | undefined;
  // The first poll doesn't wait, so that it shows immediately whether the connection works.
  for (let timeout = 0; !signal.aborted; timeout = POLL_SECONDS) {
    const startMs = clock.nowMs();
    const parameters = { offset, timeout, limit: MAX_UPDATES, allowed_updates: ['callback_query'] };
    const result = await call('getUpdates', parameters, POLL_TIMEOUT_MS);
    const outcome = classifyTelegramResponse(result, clock.nowMs());
    if (outcome.kind !== 'delivered') {
      const error = redact(outcome.message, [token]);
      if (!isOtherPoller(result)) throw new Error(error);
      session.report(session.isClustered ? null : error);
      await sleep(clock, TURN_MS, signal);
      continue;
    }
    const updates = telegramUpdates.safeParse(result.kind === 'response' && parseJson(result.body)).data?.result;
    if (updates === undefined) throw new Error('the response from Telegram has no list of updates');
    session.report(null);
    const replies: Promise<HttpResult>[] = [];
    for (const update of updates) {
      const reply = await session.press(update);
      // A reply only informs the user, so its failure doesn't matter.
      if (reply !== null) replies.push(call('answerCallbackQuery', reply, REPLY_TIMEOUT_MS));
    }
    await Promise.all(replies);
    // The next poll confirms these updates. After that, no offset is sent, because IDs restart after an idle week.
    const last = updates.at(-1);
    const hasAdvanced = last !== undefined && last.update_id + 1 !== offset;
    offset = last && last.update_id + 1;
    const restMs = startMs + MIN_INTERVAL_MS - clock.nowMs();
    if (!hasAdvanced && timeout > 0) await sleep(clock, Math.min(restMs, MIN_INTERVAL_MS), signal);
  }
}

/** Returns whether another poll has ended this one. Status 409 can also mean that the bot has a webhook. */
function isOtherPoller(result: HttpResult): boolean {
  return result.kind === 'response' && result.status === 409 && !/webhook/i.test(result.body);
}
