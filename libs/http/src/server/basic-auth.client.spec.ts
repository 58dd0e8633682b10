import { Secret } from '@tocsin/config/secret';
import { hashSync } from 'bcryptjs';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { BasicAuth } from './basic-auth.client';

describe('BasicAuth, while a hundred wrong passwords are compared,', () => {
  const users = new Map([['prometheus', new Secret(hashSync('right', 4))]]);
  let auth: BasicAuth;
  let refused = 0;

  beforeEach(() => {
    auth = new BasicAuth();
    refused = 0;
  });
  afterEach(() => auth.close());

  const admits = (password: string, client: string) =>
    auth.admits(`Basic ${Buffer.from(`prometheus:${password}`).toString('base64')}`, users, client);

  function guess(client: string, run = ''): Promise<void>[] {
    return Array.from({ length: 100 }, async (_, at) => {
      expect(await admits(`wrong${run}${at}`, client)).toBe(false);
      refused++;
    });
  }

  it.each(['10.0.0.1', '10.0.0.2'])('admits the right one from %s after at most two of them', async (client) => {
    const guesses = guess('10.0.0.1');
    expect(await admits('right', client)).toBe(true);
    expect(refused).toBeLessThanOrEqual(2);
    await Promise.all(guesses);
  });

  it('admits the right one of a client that came first', async () => {
    const right = admits('right', '10.0.0.2');
    const guesses = guess('10.0.0.1');
    expect(await right).toBe(true);
    expect(refused).toBeLessThanOrEqual(2);
    await Promise.all(guesses);
  });

  it('admits a known right one at once', async () => {
    await admits('right', '10.0.0.1');
    await Promise.all(guess('10.0.0.1'));
    refused = 0;
    const guesses = guess('10.0.0.1', 'again');
    expect(await admits('right', '10.0.0.1')).toBe(true);
    expect(refused).toBe(0);
    await Promise.all(guesses);
  });
});

describe('BasicAuth.admitsToken', () => {
  const users = new Map([
    ['grafana', new Secret(hashSync('one', 4))],
    ['push', new Secret(hashSync('secret-token', 4))],
  ]);
  const basic = (text: string) => `Basic ${Buffer.from(text).toString('base64')}`;
  const auth = new BasicAuth();
  afterAll(() => auth.close());

  it.each([
    ['Bearer secret-token', true],
    ['bearer secret-token', true],
    [basic('anybody:secret-token'), true],
    [basic(':secret-token'), true],
    ['Bearer other', false],
    [basic('push:other'), false],
    ['secret-token', false],
    [undefined, false],
  ])('%s: %s', async (header, expected) => {
    expect(await auth.admitsToken(header, users, '10.0.0.1')).toBe(expected);
  });
});
