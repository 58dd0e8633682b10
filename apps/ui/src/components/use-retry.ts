import { notifyManager, useQueryClient } from '@tanstack/react-query';
import { useCallback, useLayoutEffect, useSyncExternalStore } from 'react';
import { LostRequests } from '../api/lost-requests';
import { SharedValue, useSharedValue } from '../browser/shared-value';
import { live } from '../live/use-live';

/** The lost requests of this tab. */
export const lostRequests = new LostRequests(() => live.get().connection.phase === 'disconnected');

/** The number of errors on the screen that have a **Retry** button of their own. */
const shownRetryButtons = new SharedValue(0);

/** Returns `LostRequests.retry` for this tab. Call that function only for an action of the user. */
export function useRetry(): (refetch?: () => unknown) => Promise<void> {
  const client = useQueryClient();
  return (refetch) => lostRequests.retry(client, refetch);
}

/** Hides the banner with **Retry** while the calling component, which has its own button, is mounted. */
export function useOwnRetryButton(): void {
  useLayoutEffect(() => {
    shownRetryButtons.set(shownRetryButtons.get() + 1);
    return () => shownRetryButtons.set(shownRetryButtons.get() - 1);
  }, []);
}

/** Returns whether a query waits for the user to retry it, and nothing on the screen offers that yet. */
export function useNeedsRetryBanner(): boolean {
  const client = useQueryClient();
  const subscribe = useCallback(
    (onChange: () => void) => client.getQueryCache().subscribe(notifyManager.batchCalls(onChange)),
    [client],
  );
  const hasStoppedQuery = useSyncExternalStore(subscribe, () => lostRequests.hasStoppedQuery(client));
  return useSharedValue(shownRetryButtons) === 0 && hasStoppedQuery;
}
