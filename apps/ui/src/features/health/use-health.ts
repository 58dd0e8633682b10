import type { Health } from '@tocsin/api/health';
import { useLayoutEffect } from 'react';
import { useApi } from '../../api/request';
import { SharedValue } from '../../browser/shared-value';

export const HEALTH_PATH = 'tocsin/v1/health';

const REFRESH_MS = 3_000;

/** Whether the open screen lists the problems of the health checks, which makes their banners redundant. */
export const areProblemsShown = new SharedValue(false);

/** Polls the health checks for a screen that lists their problems. The banners step aside once it has them. */
export function useHealth() {
  // Without a cache, a screen never opens with an old proof.
  const query = useApi<Health>(HEALTH_PATH, { refetchInterval: REFRESH_MS, gcTime: 0 });
  const isShown = query.data !== undefined && query.error === null;
  useLayoutEffect(() => {
    areProblemsShown.set(isShown);
    return () => areProblemsShown.set(false);
  }, [isShown]);
  return query;
}
