import { MAX_STORY_EVENTS } from '@tocsin/api/story';
import { type InfiniteData, infiniteQueryOptions, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { TimelinePage } from '@tocsin/api/timeline';
import type { TextMap } from '@tocsin/go/maps';
import { request } from '../../api/request';
import { mergeNewerEvents } from './events';

/** Parameters of `GET /api/tocsin/v1/timeline`, such as `fingerprint`. */
export type TimelineQuery = TextMap;

/** Polls the timeline with pagination, newest events first. `limit` is the page size. */
export function useTimeline(query: TimelineQuery, limit = 25) {
  return useInfiniteQuery({ ...timelineOptions(query, limit), refetchInterval: 5_000 });
}

/** Polls the events from which the story of an alert is told. */
export function useStoryEvents(fingerprint: string) {
  return useTimeline({ fingerprint, lastFiring: 'true' }, MAX_STORY_EVENTS);
}

export function timelineOptions(query: TimelineQuery, limit: number) {
  return infiniteQueryOptions({
    queryKey: ['timeline', query, limit],
    queryFn: ({ pageParam: before, client, queryKey, signal }) => {
      const known = client.getQueryData<InfiniteData<TimelinePage, string>>(queryKey);
      const page = known?.pages[known.pageParams.indexOf(before)];
      if (before === '') return requestNewest(query, limit, page, signal);
      // A refetch requests all pages, but only the first one can change, so reuse the others.
      return page ?? requestPage({ ...query, before }, limit, signal);
    },
    initialPageParam: '',
    getNextPageParam: ({ next }: TimelinePage) => next,
  });
}

interface Refresh {
  readonly isEnabled?: boolean;
  /** Returns the time until the next poll, or null to stop polling. */
  readonly intervalMs: (pages: readonly TimelinePage[] | undefined) => number | null;
}

/** Polls the newest events for several queries. The data has one page per query. */
export function useNewestEvents(
  queries: readonly TimelineQuery[],
  limit: number,
  { isEnabled = true, intervalMs }: Refresh,
) {
  return useQuery({
    queryKey: ['newest-events', queries, limit],
    queryFn: ({ client, queryKey, signal }) => {
      const known = client.getQueryData<readonly TimelinePage[]>(queryKey);
      return Promise.all(queries.map((query, index) => requestNewest(query, limit, known?.[index], signal)));
    },
    enabled: isEnabled,
    staleTime: 0,
    refetchInterval: ({ state }) => intervalMs(state.data) ?? false,
  });
}

/**
 * Fetches only the events recorded since the `known` page and merges them into it. A full request would make the
 * notifier search the whole timeline again.
 */
async function requestNewest(
  query: TimelineQuery,
  limit: number,
  known: TimelinePage | undefined,
  signal: AbortSignal,
): Promise<TimelinePage> {
  const after = known?.latest;
  const page = await requestPage({ ...query, ...(after && { after }) }, limit, signal);
  return known === undefined ? page : mergeNewerEvents(known, page, limit);
}

function requestPage(query: TimelineQuery, limit: number, signal: AbortSignal): Promise<TimelinePage> {
  const params = new URLSearchParams({ ...query, limit: String(limit) });
  return request<TimelinePage>(`tocsin/v1/timeline?${params}`, { signal });
}
