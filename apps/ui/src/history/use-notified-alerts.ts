import { useQuery } from '@tanstack/react-query';
import type { TimelinePage } from '@tocsin/api/timeline';
import { type Matcher, matchersText } from '@tocsin/labels/matchers/matcher';
import { request } from '../api/request.client';

/** The most that the server returns at once. */
const MAX_NOTIFICATIONS = '1000';

/** Fingerprints of the alerts in notifications to the receivers that match. `matchers`: of the alerts. */
export function useNotifiedAlerts(
  receivers: readonly Matcher[],
  matchers: readonly Matcher[],
): {
  /** Undefined: not loaded yet. */
  readonly notified: ReadonlySet<string> | undefined;
  readonly error: Error | null;
  readonly refetch: () => unknown;
} {
  const filter = matchers.length === 0 ? '' : matchersText(matchers);
  const { data, error, refetch } = useQuery({
    queryKey: ['notified-alerts', filter],
    queryFn: ({ signal }) => {
      const params = { kind: 'delivered,dead-letter', limit: MAX_NOTIFICATIONS, ...(filter && { filter }) };
      return request<TimelinePage>(`tocsin/v1/timeline?${new URLSearchParams(params).toString()}`, { signal });
    },
    enabled: receivers.length > 0,
  });
  const sent = data?.events.filter(({ receiver = '' }) => receivers.every(({ matches }) => matches(receiver)));
  const notified = sent && new Set(sent.flatMap(({ fingerprints = [] }) => fingerprints));
  return { notified, error, refetch };
}
