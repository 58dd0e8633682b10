import { Injectable } from '@nestjs/common';
import { Log, createFailureLog } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { HttpClient } from '@tocsin/http/client/http-client';
import { isSuccess } from '@tocsin/http/client/http-result';
import pLimit from 'p-limit';
import { JSON_HEADERS } from '../../receivers/sending/http.sender';
import { readSetting } from '../../receivers/sending/secret-file.loader';
import { OutgoingContext } from '../../receivers/sending/sender';
import { isSet } from '../../receivers/settings/checks';
import { ActiveOnCall } from '../active-on-call';
import {
  type ButtonApi,
  type ButtonChat,
  type ButtonPress,
  type ChatRequest,
  identifyChatUser,
  slackButtons,
  telegramButtons,
} from './chat-buttons.schema';
import { getSlackReplyConfig } from './chat-connection';
import { formatChatReply } from './confirmation-screen';
import type { LinkState } from './link-state';
import { LinkedActionsService } from './linked-actions.service';

const APIS: Readonly<Record<ButtonChat, ButtonApi>> = { slack: slackButtons, telegram: telegramButtons };

const REPLY_TIMEOUT_MS = 10_000;

/** Replies to Slack must not use up the sockets that notifications need. Beyond these limits, a press gets no reply. */
const MAX_OPEN_REPLIES = 16;
const MAX_WAITING_REPLIES = 1_000;

const NOT_CONFIRMED: LinkState = {
  kind: 'refused',
  message: 'Tocsin may not have saved this. Press the button again.',
};

type PressResult =
  | { readonly kind: 'not configured' | 'refused' }
  /** `reply` is the body of the response, or null if it has none. */
  | { readonly kind: 'accepted'; readonly reply: object | null };

/** Performs the action of button presses from Slack and Telegram, and tells the user the result. */
@Injectable()
export class ButtonPressesService {
  private readonly failures;
  private readonly replyFailures;
  private readonly limitReplies = pLimit(MAX_OPEN_REPLIES);

  constructor(
    private readonly actions: LinkedActionsService,
    private readonly active: ActiveOnCall,
    private readonly outgoing: OutgoingContext,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    this.failures = { slack: createFailureLog(log), telegram: createFailureLog(log) };
    this.replyFailures = createFailureLog(log);
  }

  /** Authenticates a request that claims to come from a chat service, and performs its press. */
  async handle(chat: ButtonChat, request: ChatRequest): Promise<PressResult> {
    const setting = this.active.config.buttons[chat];
    // Anyone could sign a request with an empty secret.
    if (setting === undefined || !(isSet(setting.secret) || isSet(setting.secret_file))) {
      return { kind: 'not configured' };
    }
    const rejectionReason = await readSetting(setting.secret, setting.secret_file, 'secret_file').then(
      (secret) => APIS[chat].authenticate(request, secret, this.clock.nowMs()),
      (error: Error) => error.message,
    );
    if (rejectionReason !== null) {
      this.failures[chat].failed('Button press rejected', rejectionReason, { chat });
      return { kind: 'refused' };
    }
    this.failures[chat].recovered('Button press accepted', { chat });
    const press = APIS[chat].readPress(APIS[chat].parseBody(request.body));
    return { kind: 'accepted', reply: press && this.reply(press, await this.perform(chat, press)) };
  }

  /**
   * Performs the press in a payload that arrived over Tocsin's own connection. Returns the reply that the caller must
   * send, or null if there is none. An error becomes a reply, because the chat service doesn't repeat the press.
   */
  async receive(chat: ButtonChat, payload: unknown): Promise<object | null> {
    const press = APIS[chat].readPress(payload);
    if (press === null) return null;
    const state = await this.perform(chat, press).catch((error: unknown) => {
      this.log.warn('Cannot handle a button press; it may have had no effect', { chat, err: error });
      return NOT_CONFIRMED;
    });
    return this.reply(press, state);
  }

  private perform(chat: ButtonChat, { token, user }: ButtonPress): Promise<LinkState> {
    return this.actions.act(token, identifyChatUser(chat, user, this.active.config));
  }

  /** Tells the user the result. Returns the reply if the caller must send it, and null otherwise. */
  private reply(press: ButtonPress, state: LinkState): object | null {
    const reply = press.buildReply(formatChatReply(state, this.clock.nowMs()));
    const { responseUrl } = press;
    if (responseUrl === undefined) return reply;
    if (this.limitReplies.pendingCount >= MAX_WAITING_REPLIES) return null;
    // Don't wait for the reply, because Slack shows an error unless its own request ends within three seconds.
    this.limitReplies(() => this.replyInSlack(responseUrl, reply)).then(
      () => this.replyFailures.recovered('Replied to a button press', { chat: 'slack' }),
      (error: unknown) =>
        this.replyFailures.failed('Cannot reply to a button press; the press itself was handled', error, {
          chat: 'slack',
        }),
    );
    return null;
  }

  private async replyInSlack(url: string, reply: object): Promise<void> {
    const http = new HttpClient(getSlackReplyConfig(this.active.config), this.outgoing);
    const request = { headers: JSON_HEADERS, body: JSON.stringify(reply), timeoutMs: REPLY_TIMEOUT_MS };
    const result = await http.post(url, request).finally(() => http.close());
    if (result.kind === 'error') throw new Error(result.message);
    if (!isSuccess(result.status)) throw new Error(`Slack responded with status ${result.status}`);
  }
}
