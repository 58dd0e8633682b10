import { afterEach, describe, expect, it, vi } from 'vitest';
import { saveSilence } from './silences';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Creates a silence, and returns the request's idempotency key. */
async function send(input: string, status: number): Promise<string | null> {
  let key: string | null = null;
  vi.stubGlobal('document', { baseURI: 'http://notifier/' });
  vi.stubGlobal('fetch', async (_: URL, { headers }: RequestInit) => {
    key = new Headers(headers).get('idempotency-key');
    return Response.json({ silenceID: 'a' }, { status });
  });
  const silence = { matchers: [], startsAt: new Date().toISOString(), endsAt: '', createdBy: 'me', comment: '' };
  await saveSilence(silence, input).catch(() => undefined);
  return key;
}

describe('saveSilence', () => {
  it.each([
    ['the same key for a retry', 504, '1 h', 1_000, true],
    ['a new key after a success', 200, '1 h', 1_000, false],
    ['a new key for other input', 504, '4 h', 1_000, false],
    ['a new key long after a failure', 504, '1 h', 600_000, false],
  ])('sends %s', async (_, firstStatus, secondInput, pauseMs, isSame) => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const first = await send('1 h', firstStatus);
    vi.advanceTimersByTime(pauseMs);
    expect((await send(secondInput, 200)) === first).toBe(isSame);
  });
});
