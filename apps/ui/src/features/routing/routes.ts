import type { Receiver, Receivers } from '@tocsin/api/receivers';
import type { Routes } from '@tocsin/api/routes';
import { indexBy } from '@tocsin/common/collections';
import { useMemo } from 'react';
import { useApi } from '../../api/request';
import { RECEIVERS_PATH } from '../receivers/receivers';

/** A tree of 2,000 routes takes 600 kB, and changes only with a reload or a time interval. */
export const ROUTES_REFRESH_MS = 30_000;
/** The picture needs only each receiver's kind and who is on call, which rarely change. */
const RECEIVERS_REFRESH_MS = 60_000;

export function useRoutes() {
  return useApi<Routes>('tocsin/v1/routes', { refetchInterval: ROUTES_REFRESH_MS });
}

/** Returns the receivers by name. The map is empty until they have loaded. */
export function useReceiversByName(): ReadonlyMap<string, Receiver> {
  const { data } = useApi<Receivers>(RECEIVERS_PATH, { refetchInterval: RECEIVERS_REFRESH_MS });
  return useMemo(() => indexBy(data?.receivers ?? [], 'name'), [data]);
}
