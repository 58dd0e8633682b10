import type { Silence, SilenceMatches } from '@tocsin/api/silences';
import { countEach, indexBy } from '@tocsin/common/collections';
import { useMemo } from 'react';
import { useApi } from '../../api/request';
import { useLive } from '../../live/use-live';

export interface Silences {
  readonly silences: readonly Silence[];
  readonly isLoading: boolean;
  /** The number of currently silenced alerts by silence ID. Silences that match none have no entry. */
  readonly alertCounts: ReadonlyMap<string, number>;
  /** When each silence last matched an alert, in RFC 3339 by ID, with no entry if it never did. Null while loading. */
  readonly lastMatches: SilenceMatches | null;
}

/** Returns the live silences, which include those that expired in the past hour. `withOld` also fetches older ones. */
export function useSilences({ withOld }: { withOld: boolean }): Silences {
  const { silences: recent, alerts, isLoaded } = useLive();
  const { data, isLoading } = useApi<Silence[]>('v2/silences', { queryKey: ['silences'], enabled: withOld });
  const { data: lastMatches = null } = useApi<SilenceMatches>('tocsin/v1/silence-matches', {
    // The key shares a prefix with the one above, so that invalidating `['silences']` refreshes both queries.
    queryKey: ['silences', 'matches'],
    staleTime: 0,
    refetchInterval: 30_000,
  });
  // Ignore the cached list unless old silences were requested, because it can be staler than the event stream.
  const old = withOld ? data : undefined;
  const silences = useMemo(() => {
    const byId = indexBy(old ?? [], 'id');
    for (const [id, silence] of recent) byId.set(id, silence);
    return [...byId.values()];
  }, [old, recent]);
  const alertCounts = useMemo(() => countEach(alerts.flatMap(({ silencedBy = [] }) => silencedBy)), [alerts]);
  return { silences, isLoading: isLoading || !isLoaded, alertCounts, lastMatches };
}

/** Returns one silence, fetching it if it expired too long ago to be in the event stream. Pass '' to fetch nothing. */
export function useSilence(id: string) {
  const { silences, isLoaded } = useLive();
  const recent = silences.get(id);
  const { data, error, refetch } = useApi<Silence>(`v2/silence/${encodeURIComponent(id)}`, {
    enabled: id !== '' && isLoaded && recent === undefined,
  });
  return { silence: recent ?? data, error, refetch };
}
