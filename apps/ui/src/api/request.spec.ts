import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { describeErrorResponse, setTimeoutListener, request, requestChange } from './request';

beforeEach(() => vi.stubGlobal('document', { baseURI: 'http://notifier/#/alerts' }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe('requestChange', () => {
  it('fails if there is no response, says that it may have succeeded, and has the connection checked', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
    const unanswered = vi.fn();
    setTimeoutListener(unanswered);
    const sentAtMs = Date.now();
    vi.stubGlobal('fetch', (_: URL, { signal }: { signal: AbortSignal }) => {
      return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
    });
    const change = expect(requestChange('v2/silences', 'POST', {})).rejects.toThrow('It may have succeeded');
    await vi.advanceTimersByTimeAsync(20_000);
    await change;
    expect(unanswered).toHaveBeenCalledExactlyOnceWith(sentAtMs);
  });
});

describe('request', () => {
  it('says that the connection broke in the middle of a response', async () => {
    const broken = new ReadableStream({ pull: (controller) => controller.error(new TypeError('network error')) });
    vi.stubGlobal('fetch', async () => new Response(broken));
    await expect(request('v2/status')).rejects.toThrow('The notifier is unreachable.');
  });
});

describe('describeErrorResponse', () => {
  const html = '<html><head><title>502 Bad Gateway</title></head></html>';
  it.each([
    ['an API error', 400, '{"code":400,"message":"bad matcher"}', 'bad matcher'],
    ['plain text', 503, 'too many clients\n', 'too many clients'],
    ['the page of a proxy', 502, html, 'The notifier returned HTTP status 502.'],
    ['an expired login', 401, html, 'You are signed out. Reload the page to sign in.'],
  ])('%s', (_, status, text, message) => {
    expect(describeErrorResponse({ status, type: 'basic' }, text)).toBe(message);
  });

  it('a redirect to a login', () => {
    expect(describeErrorResponse({ status: 0, type: 'opaqueredirect' }, '')).toContain('signed out');
  });
});
