import { Secret } from '@tocsin/config/secret';
import { hashSync } from 'bcryptjs';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { BasicAuth, type LoginResult, MAX_WAITING } from './basic-auth';

describe('BasicAuth, while a hundred wrong passwords are compared,', () => {
  const users = new Map([['prometheus', new Secret(hashSync('right', 4))]]);
  let auth: BasicAuth;
  let refused = 0;

  beforeEach(() => {
    auth = new BasicAuth();
    refused = 0;
  });
  afterEach(() => auth.close());

  const toLogin = (password: string) => ({
    header: `Basic ${btoa(`prometheus:${password}`)}`,
    users,
    acceptsToken: false,
  });
  const check = (password: string, client: string, signal = new AbortController().signal) =>
    auth.check(toLogin(password), client, signal);
  const admits = async (password: string, client: string) => (await check(password, client)) === 'user';
  const flood = (run: string, client: string): Promise<LoginResult>[] =>
    Array.from({ length: MAX_WAITING + 10 }, (_, at) => check(`${run}${at}`, client));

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

  it('keeps the place of another client when the queue overflows', async () => {
    void check('running', '10.0.0.3');
    const right = check('right', '10.0.0.2');
    const [oldest] = flood('guess', '10.0.0.1');
    expect(await oldest).toBe('busy');
    expect(await right).toBe('user');
  });

  it('checks a retried password before newer guesses from the same address', async () => {
    void check('running', '10.0.0.1');
    const first = check('right', '10.0.0.1');
    void flood('guess', '10.0.0.1');
    expect(await first).toBe('busy');
    const retry = check('right', '10.0.0.1');
    const guesses = guess('10.0.0.1');
    expect(await retry).toBe('user');
    expect(refused).toBeLessThanOrEqual(2);
    await Promise.all(guesses);
  });

  it('compares a password only while a client waits for it', async () => {
    void check('running', '10.0.0.1');
    const gone = new AbortController();
    const results = [
      check('right', '10.0.0.1', gone.signal),
      check('right', '10.0.0.1'),
      check('left', '10.0.0.1', gone.signal),
    ];
    gone.abort();
    expect(await Promise.all(results)).toEqual(['busy', 'user', 'busy']);
    expect(auth.checkCached(toLogin('left'))).toBeNull();
  });

  it('rejects long credentials without a comparison', () => {
    expect(auth.checkCached(toLogin('x'.repeat(2000)))).toBe('wrong');
  });

  it('admits a known right one immediately', async () => {
    await admits('right', '10.0.0.1');
    await Promise.all(guess('10.0.0.1'));
    refused = 0;
    const guesses = guess('10.0.0.1', 'again');
    expect(await admits('right', '10.0.0.1')).toBe(true);
    expect(refused).toBe(0);
    await Promise.all(guesses);
  });
});

describe('BasicAuth, where a token is enough,', () => {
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
    const login = { header, users, acceptsToken: true };
    const result = expected ? 'token' : 'wrong';
    expect(await auth.check(login, '10.0.0.1', new AbortController().signal)).toBe(result);
    expect(auth.checkCached(login)).toBe(result);
  });
});
