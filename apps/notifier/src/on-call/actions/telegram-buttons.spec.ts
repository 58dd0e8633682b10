import { describe, expect, it } from 'vitest';
import { telegramButtons } from './chat-buttons.schema';

const authenticate = (given: string | string[] | undefined, secret: string): string | null => {
  const headers = { 'x-telegram-bot-api-secret-token': given };
  return telegramButtons.authenticate({ headers, body: Buffer.alloc(0) }, secret, 0);
};

describe('a request from Telegram', () => {
  it('is accepted with the secret token', () => {
    expect(authenticate('token', 'token')).toBeNull();
  });

  it.each([
    ['another token', 'other', 'token'],
    ['no token', undefined, 'token'],
    ['no token, if the secret is the word "undefined"', undefined, 'undefined'],
    ['an empty token, also if the secret is empty', '', ''],
    ['several tokens', ['a', 'b'], 'a,b'],
  ])('is rejected with %s', (_, given, secret) => {
    expect(authenticate(given, secret)).toContain('secret token');
  });
});
