import { useQuery } from '@tanstack/react-query';
import { queryRange } from '../../features/graph/metrics';
import { currentMs } from '../../time/times';
import { type FiringHistory, toFiringHistory } from './rule-summary';

export const HISTORY_MS = 24 * 3_600_000;
const STEP_MS = 10 * 60_000;
const REFRESH_MS = 5 * 60_000;
const EXPR = 'count by (alertname, severity) (count_over_time(ALERTS{alertstate="firing"}[10m]))';

/**
 * Loads when alerts were firing in the last 24 hours, from the `ALERTS` series. Returns null while it loads, if the
 * query fails, and if the datasource has no such series.
 */
export function useFiringHistory(isEnabled: boolean): FiringHistory | null {
  const { data } = useQuery({
    queryKey: ['firing history'],
    queryFn: async ({ signal }) => {
      const endMs = Math.floor(currentMs() / 1_000) * 1_000;
      const range = { startMs: endMs - HISTORY_MS + STEP_MS, endMs, stepMs: STEP_MS };
      const result = await queryRange(EXPR, range, signal);
      return toFiringHistory(result?.data.result ?? [], STEP_MS);
    },
    enabled: isEnabled,
    staleTime: REFRESH_MS,
    refetchInterval: REFRESH_MS,
    retry: false,
  });
  return data === undefined || data.size === 0 ? null : data;
}
