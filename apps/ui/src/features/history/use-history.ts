import { useQuery } from '@tanstack/react-query';
import type { History } from '@tocsin/api/timeline';
import { countIf } from '@tocsin/common/collections';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import type { TextMap } from '@tocsin/go/maps';
import { formatMatchers, type Matcher } from '@tocsin/labels/matchers/matcher';
import { request, useApi } from '../../api/request';
import { toIsoTime } from '../../time/format-time';

const PATH = 'tocsin/v1/timeline/history';

/** Loads up to 300 rows of the alert history. A period that is still going on is loaded again every minute. */
export function useHistory({ query, matchers = [] }: { query: TextMap; matchers?: readonly Matcher[] }) {
  const params = { limit: '300', ...query, filter: matchers.length === 0 ? '' : formatMatchers(matchers) };
  const search = new URLSearchParams(Object.entries(params).filter(([, value]) => value !== ''));
  const isOver = Date.parse(query['to'] ?? '') < Date.now();
  return useApi<History>(`${PATH}?${search}`, { refetchInterval: isOver ? false : MINUTE_MS });
}

/** Polls the latest rows. It searches further back only until `wanted` of them have ended. */
export function useRecentHistory(wanted: number) {
  return useQuery({
    queryKey: ['recent-history', wanted],
    queryFn: async ({ client, signal }) => {
      let recentRows: History['rows'] = [];
      for (const periodMs of [HOUR_MS, DAY_MS, 7 * DAY_MS]) {
        const history = await request<History>(`${PATH}?limit=20&from=${toIsoTime(Date.now() - periodMs)}`, { signal });
        const { rows, total, historyBeginsAt } = history;
        const hasEnough = total > rows.length || countIf(rows, ({ endsAtMs }) => endsAtMs !== null) >= wanted;
        if (hasEnough || historyBeginsAt !== undefined) return history;
        recentRows = rows;
      }
      // The older rows don't change, so the whole history is searched again only if the recent ones have.
      return client.query({
        queryKey: ['whole-history', recentRows],
        queryFn: () => request<History>(`${PATH}?limit=20`, { signal }),
        staleTime: HOUR_MS,
        gcTime: HOUR_MS,
      });
    },
    refetchInterval: MINUTE_MS,
  });
}
