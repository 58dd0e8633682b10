import { notifyManager, QueryClient, QueryObserver } from '@tanstack/react-query';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { keepErrors } from './request';

beforeEach(() => void vi.useFakeTimers({ now: 1_000 }));
afterEach(() => vi.useRealTimers());

describe('keepErrors', () => {
  it('shows an error, and since when, until the next success', async () => {
    const client = new QueryClient();
    keepErrors(client.getQueryCache());
    const results = ['refused', 'refused', 'timeout', null, 'refused'];
    const queryFn = async (): Promise<string> => {
      await new Promise((resolve) => setTimeout(resolve, 100));
      const error = results.shift();
      if (error) throw new Error(error);
      return 'rules';
    };
    const observer = new QueryObserver(client, { queryKey: ['rules'], queryFn, retry: false });
    const shown: string[] = [];
    // As React does it: once all changes of an instant have been made.
    const show = notifyManager.batchCalls(() => {
      const { data = 'nothing', error, errorUpdatedAt } = observer.getCurrentResult();
      const text = `${data}, ${error === null ? 'no error' : `${error.message} since ${errorUpdatedAt}`}`;
      if (text !== shown.at(-1)) shown.push(text);
    });
    const stop = observer.subscribe(show);
    await vi.advanceTimersByTimeAsync(1_000);
    while (results.length > 0) {
      void observer.refetch();
      await vi.advanceTimersByTimeAsync(1_000);
    }
    stop();
    client.clear();
    expect(shown).toEqual([
      'nothing, no error',
      'nothing, refused since 1100',
      'nothing, timeout since 1100',
      'rules, no error',
      'rules, refused since 5100',
    ]);
  });
});
