import { useQuery } from '@tanstack/react-query';
import type { Alert } from '@tocsin/api/live-events';
import type { AlertingRule, Rules } from '@tocsin/api/rules';
import type { EndedAlert, ReceivedDetail, TimelinePage } from '@tocsin/api/timeline';
import { request } from '../../api/request.client';
import { expressionIn } from '../../components/links';
import { useExplanation } from '../../explain/explain-alert';
import { getNoDataReason, labelOf } from '../../live/alert-properties';
import { useNewestEvents } from '../../timeline/use-timeline';
import { firingPeriods, type ReceivedEvent, type SilenceEvent } from './firing-periods';

const RETRY_MS = 3_000;

/** How a resolved alert was when it last ended, from the timeline. Null: not known. Undefined: not loaded yet. */
export function useEndedAlert(fingerprint: string, isResolved = true): EndedAlert | null | undefined {
  const endIn = (pages: readonly TimelinePage[]): EndedAlert | null => {
    const details = pages.flatMap(({ events }) =>
      events.map(({ detail }) => detail as Partial<ReceivedDetail> | undefined),
    );
    return details.flatMap((detail) => detail?.alerts ?? []).find((alert) => alert.fingerprint === fingerprint) ?? null;
  };
  const { data } = useNewestEvents([{ kind: 'received', fingerprint }], 20, {
    isEnabled: isResolved,
    // The end of an alert that timed out is recorded a while later. Without pages, the request has failed.
    intervalMs: (pages) => (pages && endIn(pages) ? null : RETRY_MS),
  });
  return data && endIn(data);
}

/** When the alert resolved, epoch ms. Null: it is firing, or its end is not known. */
export function useAlertEnd({ fingerprint, labels }: Alert, isResolved: boolean): number | null {
  const known = useExplanation(labels).data?.alert;
  const ended = useEndedAlert(fingerprint, isResolved);
  if (!isResolved) return null;
  // The notifier forgets resolved alerts after a minute. The timeline has them, but those that timed out only since the next flush.
  return known?.status === 'resolved' ? Date.parse(known.endsAt) : (ended?.endsAtMs ?? null);
}

/** Why the alert ended, from the same sources. `no data`: `text` is its annotation. Null: it is firing, or its sender gave no reason. */
export function useEndReason(
  alert: Alert,
  isResolved: boolean,
): { readonly kind: 'resolved' | 'no data'; readonly text: string } | null {
  const known = useExplanation(alert.labels).data?.alert?.resolved;
  const ended = useEndedAlert(alert.fingerprint, isResolved);
  if (!isResolved || known?.because === 'sender') return null;
  if (known !== undefined) return { kind: known.because === 'no-data' ? 'no data' : 'resolved', text: known.text };
  // Until one of them has the end, an alert that was in doubt must not look resolved.
  const noData = getNoDataReason(ended ?? alert);
  if (noData !== undefined) return { kind: 'no data', text: noData };
  return ended?.reason === undefined ? null : { kind: 'resolved', text: ended.reason };
}

/** When the alert was firing, and all silences, from the timeline. */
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
      return { periods: firingPeriods(received.events), silences: silences.events };
    },
    staleTime: 60_000,
  });
}

/** The rule of our evaluator that the alert comes from. Null: there is none, for example because another Prometheus sent the
 *  alert. Undefined: not loaded yet. */
export function useAlertingRule({ labels, generatorURL = '' }: Alert): AlertingRule | null | undefined {
  const name = labelOf(labels, 'alertname');
  const expr = expressionIn(generatorURL);
  const { data, isLoading } = useQuery({
    // With the expression, because the rule may have changed since an earlier alert.
    queryKey: ['rules', 'named', name, expr],
    queryFn: async ({ signal }) => {
      const params = new URLSearchParams({ type: 'alert', exclude_alerts: 'true', 'rule_name[]': name });
      const answer = await request<{ data: Rules } | null>(`tocsin/v1/rules?${params.toString()}`, { signal });
      const rules = answer?.data.groups.flatMap((group) => group.rules) ?? [];
      return rules.filter((rule) => rule.type === 'alerting');
    },
    enabled: expr !== '',
    staleTime: Infinity,
  });
  if (isLoading) return undefined;
  return data?.find(({ query }) => query === expr) ?? null;
}
