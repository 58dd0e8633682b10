import type { Silence, SilenceMatches } from '@tocsin/api/silences';
import { useMemo } from 'react';
import { useApi } from '../../api/request.client';
import { useLive } from '../../live/use-live';

export interface Silences {
  readonly silences: readonly Silence[];
  /** Whether they include those that expired long ago. */
  readonly hasOld: boolean;
  /** Whether the others have arrived. */
  readonly isLoaded: boolean;
  readonly isLoading: boolean;
  /** Number of currently silenced alerts by silence ID; absent: none. */
  readonly alertCounts: ReadonlyMap<string, number>;
  /** When a silence last matched an alert, RFC 3339, by silence ID; absent: never. Null: not loaded. */
  readonly lastMatches: SilenceMatches | null;
}

/** Live updates include silences until an hour after they expire. `withOld` loads all others, too. */
export function useSilences({ withOld }: { withOld: boolean }): Silences {
  const { silences: recent, alerts, isLoaded } = useLive();
  const { data, isLoading } = useApi<Silence[]>('v2/silences', { queryKey: ['silences'], enabled: withOld });
  const { data: lastMatches = null } = useApi<SilenceMatches>('tocsin/v1/silence-matches', {
    // Starts like the key above, so that invalidating that one also refreshes this.
    queryKey: ['silences', 'matches'],
    staleTime: 0,
    refetchInterval: 30_000,
  });
  // Older than the live updates, which no longer have some of them.
  const old = withOld ? data : undefined;
  const silences = useMemo(() => {
    const byId = new Map(old?.map((silence) => [silence.id, silence]));
    for (const [id, silence] of recent) byId.set(id, silence);
    return [...byId.values()];
  }, [old, recent]);
  const alertCounts = useMemo(() => {
    const counts = new Map<string, number>();
    for (const { silencedBy = [] } of alerts) for (const id of silencedBy) counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  }, [alerts]);
  return { silences, hasOld: old !== undefined, isLoaded, isLoading: isLoading || !isLoaded, alertCounts, lastMatches };
}

/** One silence, also if it expired long ago. `id`: '' for none. */
export function useSilence(id: string) {
  const { silences, isLoaded } = useLive();
  const recent = silences.get(id);
  const { data, error, refetch } = useApi<Silence>(`v2/silence/${encodeURIComponent(id)}`, {
    enabled: id !== '' && isLoaded && recent === undefined,
  });
  return { silence: recent ?? data, error, refetch };
}
