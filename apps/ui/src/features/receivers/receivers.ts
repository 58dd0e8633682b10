import type { Receivers } from '@tocsin/api/receivers';
import type { NotificationHistory } from '@tocsin/api/timeline';
import { useMemo } from 'react';
import { useApi } from '../../api/request';
import { addHistory } from './receiver-status';

export const RECEIVERS_PATH = 'tocsin/v1/receivers';
export const HISTORY_PATH = 'tocsin/v1/timeline/notifications';

/** The history refreshes rarely, because each request makes the notifier read a day of the timeline. */
const HISTORY_REFRESH_MS = 60_000;

/**
 * Polls the receivers and their notifications of the last 24 hours. `receivers` is undefined until both requests have
 * ended, so that rows don't move when the second one does.
 */
export function useReceiverStatuses(refreshMs: number) {
  const query = useApi<Receivers>(RECEIVERS_PATH, { refetchInterval: refreshMs });
  const { data: history, isFetched } = useApi<NotificationHistory>(HISTORY_PATH, {
    refetchInterval: HISTORY_REFRESH_MS,
  });
  const { data } = query;
  const receivers = useMemo(
    () => (data && isFetched ? addHistory(data.receivers, history) : undefined),
    [data, history, isFetched],
  );
  return { query, receivers, history, isSettled: isFetched && query.isFetched };
}
