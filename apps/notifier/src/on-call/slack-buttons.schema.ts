import { createHmac, timingSafeEqual } from 'node:crypto';
import { parseJsonBody } from '@tocsin/http/server/json-body';
import { z } from 'zod';
import { slackText } from '../receivers/templates/field-rules';
import { type ButtonApi, headerOf } from './chat-buttons';

/** Older requests may have been recorded by somebody. Source: Slack, "Verifying requests from Slack". */
const MAX_AGE_MS = 5 * 60_000;

/** Source: Slack, `interactive_message`: a button of an attachment was pressed. */
const payload = z.object({
  type: z.literal('interactive_message'),
  actions: z.tuple([z.object({ value: z.string() })]),
  user: z.object({ id: z.string(), name: z.string() }),
});

/** Slack posts a form to the request URL of the app, and signs it with the app's signing secret. */
export const slackButtons: ButtonApi = {
  refusalOf(request, secret, nowMs) {
    const timestamp = headerOf(request, 'x-slack-request-timestamp');
    const expected = createHmac('sha256', secret).update(`v0:${timestamp}:`).update(request.body).digest();
    const [, signature = ''] = /^v0=([\da-f]{64})$/.exec(headerOf(request, 'x-slack-signature')) ?? [];
    if (signature === '' || !timingSafeEqual(Buffer.from(signature, 'hex'), expected)) {
      return 'its signature does not fit the signing secret';
    }
    const isRecent = Math.abs(nowMs - Number(timestamp) * 1_000) <= MAX_AGE_MS;
    return isRecent ? null : 'it is more than five minutes old, or the clock of this machine is wrong';
  },

  read(body) {
    const json = parseJsonBody(new URLSearchParams(body.toString()).get('payload') ?? '');
    const parsed = payload.safeParse(json.kind === 'value' ? json.value : null);
    if (!parsed.success) return null;
    const { actions, user } = parsed.data;
    // Without `replace_original: false`, the text would replace the notification.
    const answer = (text: string) => ({ response_type: 'ephemeral', replace_original: false, text: slackText(text) });
    return { token: actions[0].value, user, answer };
  },
};
