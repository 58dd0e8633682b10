import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query';
import type { NewOverride, OverrideEffect, Overrides } from '@tocsin/api/overrides';
import { request, requestChange, useApi } from '../../api/request';
import type { OverrideDraft } from './overrides';

const PATH = 'tocsin/v1/overrides';
const REFRESH_MS = 10_000;

export function useOverrides() {
  return useApi<Overrides>(PATH, { refetchInterval: REFRESH_MS });
}

/** Asks the notifier what an override would change. The query fails with the reason if the override is invalid. */
export function useOverridePreview(draft: OverrideDraft | null) {
  return useQuery({
    queryKey: ['override preview', draft],
    queryFn: ({ signal }) => request<OverrideEffect>(`${PATH}/preview`, { method: 'POST', body: draft, signal }),
    enabled: draft !== null,
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  });
}

/** Returns functions that change overrides. They resolve when the screen shows the change, and throw like `request`. */
export function useOverrideChanges() {
  const queries = useQueryClient();
  const change = async (...call: Parameters<typeof requestChange>): Promise<void> => {
    await requestChange(...call);
    await queries.invalidateQueries({
      predicate: ({ queryKey: [path] }) => /^tocsin\/v1\/(?:overrides|schedules|receivers)/.test(String(path)),
    });
  };
  return {
    add: (override: NewOverride) => change(PATH, 'POST', override),
    expire: (id: string, by: string) =>
      change(`${PATH}/${encodeURIComponent(id)}?${new URLSearchParams({ by })}`, 'DELETE'),
  };
}
