import { useQuery } from '@tanstack/react-query';
import type { Alert } from '@tocsin/api/live-events';
import { type EndedAlert, isRealResolution, listEndedAlerts, type TimelinePage } from '@tocsin/api/timeline';
import { request } from '../../api/request';
import { useExplanation } from '../../features/explain/explain-alert';
import { getNoDataReason } from '../../live/alert-properties';
import { useNewestEvents } from '../../features/timeline/use-timeline';
import { listFiringPeriods, type ReceivedEvent, type SilenceEvent } from './firing-periods';

const RETRY_MS = 3_000;

/** The alert in the panel, which stays open after the alert has resolved. */
export interface ShownAlert {
  readonly alert: Alert;
  readonly isResolved: boolean;
}

/**
 * Fetches a resolved alert's last state from the timeline. Returns null if there is none, and undefined while loading.
 */
export function useEndedAlert(fingerprint: string, isResolved = true): EndedAlert | null | undefined {
  const endIn = (pages: readonly TimelinePage[]): EndedAlert | null => {
    const alerts = pages.flatMap(({ events }) => events.flatMap(listEndedAlerts));
    return alerts.find((alert) => alert.fingerprint === fingerprint) ?? null;
  };
  const { data } = useNewestEvents([{ kind: 'received', fingerprint, lastFiring: 'true' }], 20, {
    isEnabled: isResolved,
    // Poll until the timeline has the alert's end. The notifier records a timed-out alert's end only after a delay.
    intervalMs: (pages) => (pages && endIn(pages) ? null : RETRY_MS),
  });
  return data && endIn(data);
}

/** Returns when the alert ended, in epoch ms, or null if it is firing or its end is unknown. */
export function useAlertEnd({ fingerprint, labels }: Alert, isResolved: boolean): number | null {
  const known = useExplanation(labels).data?.alert;
  const ended = useEndedAlert(fingerprint, isResolved);
  if (!isResolved) return null;
  // Prefer the explain API, which knows the end right away. It forgets a resolved alert after a minute, so fall back
  // to the timeline.
  return known?.status === 'resolved' ? Date.parse(known.endsAt) : (ended?.endsAtMs ?? null);
}

/**
 * Returns why the alert ended, or null if it is firing or its sender resolved it. For the kind `no data`, `text` is
 * the alert's `tocsin_no_data` annotation. The kind is `unknown` as long as there is no record of the end.
 */
export function useEndReason(
  alert: Alert,
  isResolved: boolean,
): { readonly kind: 'resolved' | 'inferred' | 'no data' | 'unknown'; readonly text: string } | null {
  const known = useExplanation(alert.labels).data?.alert?.resolved;
  const ended = useEndedAlert(alert.fingerprint, isResolved);
  if (!isResolved || known?.because === 'sender') return null;
  if (known?.because === 'no-data') return { kind: 'no data', text: known.text };
  if (known !== undefined) return { kind: isRealResolution(known.because) ? 'resolved' : 'inferred', text: known.text };
  // While the timeline is loading, use the last live alert, so that an alert with no data doesn't look resolved.
  const noData = getNoDataReason(ended ?? alert);
  if (noData !== undefined) return { kind: 'no data', text: noData };
  if (!ended) return { kind: 'unknown', text: 'Tocsin has no data on how this alert ended' };
  return ended.reason === undefined
    ? null
    : { kind: ended.isEndInferred ? 'inferred' : 'resolved', text: ended.reason };
}

/** Returns whether a result of `useEndReason` is an end other than a real resolution. */
export function mayProblemGoOn(end: ReturnType<typeof useEndReason>): boolean {
  return end !== null && end.kind !== 'resolved';
}

/** Fetches the alert's firing periods and all silence events from the timeline. */
export function useFiringPeriods(fingerprint: string, isResolved: boolean) {
  return useQuery({
    queryKey: ['previously-firing', fingerprint, isResolved],
    queryFn: async ({ signal }) => {
      const [received, silences] = await Promise.all([
        request<{ events: readonly ReceivedEvent[] }>(
          `tocsin/v1/timeline?kind=received&fingerprint=${fingerprint}&limit=200`,
          { signal },
        ),
        request<{ events: readonly SilenceEvent[] }>('tocsin/v1/timeline?kind=silence&limit=1000', { signal }),
      ]);
      return { periods: listFiringPeriods(received.events), silences: silences.events };
    },
    staleTime: 60_000,
  });
}
