import { describe, expect, it } from 'vitest';
import type { IntegrationConfig } from '../../receivers/integration-kinds';
import { identifyChatUser, slackButtons } from './chat-buttons.schema';

const telegram = { kind: 'telegram', config: { chatId: 4242n } } as unknown as IntegrationConfig;
const slack = { kind: 'slack', config: { channel: 'U024BE7LH' } } as unknown as IntegrationConfig;
const config = {
  people: ['bob'],
  receivers: [
    { name: 'db-slack', integrations: [{ ...slack, config: { channel: 'U7' } } as IntegrationConfig] },
    { name: 'bob', integrations: [telegram, slack] },
  ],
};

describe('identifyChatUser', () => {
  it('is that of the person with this contact', () => {
    expect(identifyChatUser('telegram', { id: '4242', name: 'Robert' }, config)).toBe('bob');
    expect(identifyChatUser('slack', { id: 'U024BE7LH', name: 'robert' }, config)).toBe('bob');
  });

  it('shows that it comes from the chat, so that no one can act as another person', () => {
    expect(identifyChatUser('telegram', { id: '99', name: 'bob' }, config)).toBe('bob (Telegram)');
    expect(identifyChatUser('slack', { id: '4242', name: 'bob' }, config)).toBe('bob (Slack)');
    expect(identifyChatUser('slack', { id: 'U7', name: 'db-slack' }, config)).toBe('db-slack (Slack)');
  });

  it('is short, on one line, and never empty', () => {
    expect(identifyChatUser('telegram', { id: '99', name: 'eve\n\nresolved' }, config)).toBe('eve resolved (Telegram)');
    expect(identifyChatUser('telegram', { id: '99', name: 'x'.repeat(300) }, config)).toHaveLength(111);
    expect(identifyChatUser('telegram', { id: '99', name: '\n' }, config)).toBe('99 (Telegram)');
  });
});

// cspell:disable
/** The example in Slack's documentation, "Verifying requests from Slack". */
const SECRET = '8f742231b10e8888abcd99yyyzzz85a5';
const BODY =
  'token=xyzz0WbapA4vBCDEFasx0q6G&team_id=T1DC2JH3J&team_domain=testteamnow&channel_id=G8PSS9T3V&channel_name=foobar' +
  '&user_id=U2CERLKJA&user_name=roadrunner&command=%2Fwebhook-collect&text=&response_url=https%3A%2F%2Fhooks.slack.com' +
  '%2Fcommands%2FT1DC2JH3J%2F397700885554%2F96rGlfmibIGlgcZRskXaIFfN&trigger_id=398738663015.47445629121.803a0bc887a14d' +
  '10d2c447fce8b6703c';
const SIGNATURE = 'v0=a2114d57b48eac39b9ad189dd8316235a7b4a8d21a10bd27519666489c69b503';
// cspell:enable
const SENT_MS = 1_531_420_618_000;

const authenticate = (headers: object, body = BODY, nowMs = SENT_MS): string | null => {
  const sent = { 'x-slack-request-timestamp': String(SENT_MS / 1_000), 'x-slack-signature': SIGNATURE, ...headers };
  return slackButtons.authenticate({ headers: sent, body: Buffer.from(body) }, SECRET, nowMs);
};

describe('a request from Slack', () => {
  it('is accepted with its signature, for five minutes', () => {
    expect(authenticate({})).toBeNull();
    expect(authenticate({}, BODY, SENT_MS + 300_000)).toBeNull();
    expect(authenticate({}, BODY, SENT_MS + 300_001)).toContain('more than five minutes old');
  });

  it.each([
    ['another body', {}, `${BODY} `],
    ['another time', { 'x-slack-request-timestamp': '1531420619' }, BODY],
    ['no time', { 'x-slack-request-timestamp': undefined }, BODY],
    ['no signature', { 'x-slack-signature': undefined }, BODY],
    ['a short signature', { 'x-slack-signature': 'v0=a2' }, BODY],
    ['another version', { 'x-slack-signature': SIGNATURE.replace('v0', 'v1') }, BODY],
  ])('is rejected with %s', (_, headers, body) => {
    expect(authenticate(headers, body)).toContain('signature');
  });

  it.each(['', 'payload=', 'payload={', 'payload={"type":"view_submission"}'])(
    'can be about something else: %s',
    (body) => {
      expect(slackButtons.readPress(slackButtons.parseBody(Buffer.from(body)))).toBeNull();
    },
  );
});
