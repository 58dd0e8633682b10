import { QueryClient, QueryObserver } from '@tanstack/react-query';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { LostRequests } from './lost-requests';
import { NoResponseError, request, RequestError } from './request';

const LOST = new NoResponseError('The notifier is unreachable.');
const withStatus = (status: number) => new RequestError('failed', status);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Shows a query whose requests fail with `errors` in order. A request succeeds for null, and after the last error. */
function showQuery(errors: (Error | null)[]) {
  const stream = { isDisconnected: false };
  const lost = new LostRequests(() => stream.isDisconnected);
  const client = new QueryClient();
  const queryFn = vi.fn(async () => {
    const error = errors.shift();
    if (error) throw error;
    return 'data';
  });
  const observer = new QueryObserver(client, {
    queryKey: ['explain'],
    queryFn,
    retry: 1,
    persister: (send, context, query) => lost.send(query, () => send(context)),
  });
  onTestFinished(observer.subscribe(() => {}));
  const refresh = async (times: number): Promise<void> => {
    for (let round = 0; round < times; round++) {
      await vi.advanceTimersByTimeAsync(5_000);
      void client.invalidateQueries();
    }
    await vi.advanceTimersByTimeAsync(5_000);
  };
  const retry = async (): Promise<void> => {
    void lost.retry(client, () => observer.refetch());
    await vi.advanceTimersByTimeAsync(5_000);
  };
  const getState = () => ({ sent: queryFn.mock.calls.length, isStopped: lost.hasStoppedQuery(client) });
  return { stream, refresh, retry, getState };
}

describe('LostRequests', () => {
  it.each([
    ['two lost connections', [LOST, LOST], 2],
    ["a proxy's 504 and 502", [withStatus(504), withStatus(502)], 2],
    ['two losses with a 503 between them', [LOST, withStatus(503), LOST], 3],
  ])('stops a query after %s', async (_, errors, sent) => {
    const { refresh, getState } = showQuery(errors);
    await refresh(10);
    expect(getState()).toEqual({ sent, isStopped: true });
  });

  it.each([
    ['losses with a success between them', [LOST, null, LOST]],
    ['error responses', [withStatus(500), withStatus(500), withStatus(400)]],
  ])('keeps refreshing after %s', async (_, errors) => {
    const { refresh, getState } = showQuery(errors);
    await refresh(10);
    expect(getState()).toEqual({ sent: 13, isStopped: false });
  });

  it('sends one request for each Retry, and refreshes again after a success', async () => {
    const { refresh, retry, getState } = showQuery([null, LOST, LOST, LOST]);
    await refresh(3);
    expect(getState()).toEqual({ sent: 3, isStopped: true });
    await retry();
    await refresh(3);
    expect(getState()).toEqual({ sent: 4, isStopped: true });
    await retry();
    await refresh(3);
    expect(getState()).toEqual({ sent: 8, isStopped: false });
  });

  it('saves the second attempt until the live stream is back, so that a restart needs no Retry', async () => {
    const { stream, refresh, getState } = showQuery([LOST]);
    stream.isDisconnected = true;
    await refresh(10);
    expect(getState()).toEqual({ sent: 1, isStopped: false });
    stream.isDisconnected = false;
    await refresh(1);
    expect(getState()).toEqual({ sent: 2, isStopped: false });
  });
});

describe('request', () => {
  it('counts as lost if the notifier never responds', async () => {
    vi.stubGlobal('document', { baseURI: 'http://tocsin.test/' });
    vi.stubGlobal('fetch', (_: URL, { signal }: RequestInit) => {
      return new Promise((_, reject) => signal?.addEventListener('abort', reject));
    });
    const failure = request('v2/status').catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(65_000);
    expect(await failure).toBeInstanceOf(NoResponseError);
  });
});
