import { useQuery } from '@tanstack/react-query';
import { buildRulesQuery, canProduce, extractExpression, isSourceRule } from '@tocsin/api/alert-origin';
import type { Labels } from '@tocsin/api/labels';
import type { Alert } from '@tocsin/api/live-events';
import type { AlertingRule, Rules } from '@tocsin/api/rules';
import { filterEntries } from '@tocsin/common/records';
import { formatLabelSet, readAlertName } from '@tocsin/labels/label-set';
import { request } from '../../api/request';
import { queryNumber } from '../../features/graph/metrics';

const REFRESH_MS = 30_000;

/**
 * Returns the evaluator's rule that produced the alert, or undefined while loading. Returns null if there is no such
 * rule, for example because another Prometheus sent the alert.
 */
export function useAlertingRule(alert: Alert): AlertingRule | null | undefined {
  const { labels, startsAt, generatorURL = '' } = alert;
  const { data, isLoading } = useQuery({
    queryKey: ['rules', 'of alert', labels, startsAt, generatorURL],
    queryFn: ({ signal }) => findRule(alert, signal),
    enabled: generatorURL !== '',
    staleTime: REFRESH_MS,
    // After a failover, another server responds, which may not have this alert.
    refetchInterval: REFRESH_MS,
  });
  return isLoading ? undefined : (data ?? null);
}

/** Returns whether the server that the notifier now reads from has produced the alert. Throws if a request fails. */
export async function isFromCurrentServer(alert: Alert, signal: AbortSignal): Promise<boolean> {
  return (await findRule(alert, signal)) !== null;
}

async function findRule(alert: Alert, signal: AbortSignal): Promise<AlertingRule | null> {
  const { labels, generatorURL = '' } = alert;
  const path = `tocsin/v1/rules?${buildRulesQuery(readAlertName(labels), labels)}`;
  const result = await request<{ data: Rules } | null>(path, { signal });
  const rules = (result?.data.groups ?? []).flatMap((group) => group.rules).filter((rule) => rule.type === 'alerting');
  const listing = rules.find((rule) => isSourceRule(rule, labels, generatorURL));
  if (listing !== undefined) return listing;
  // A rule no longer lists an alert that has resolved.
  const expr = extractExpression(generatorURL);
  const likely = rules.find((rule) => rule.query === expr && canProduce(rule, labels)) ?? null;
  if (likely?.externalLabels === undefined) return likely;
  return (await hasRecorded(alert, likely.externalLabels, signal)) ? likely : null;
}

/** Returns whether the Prometheus with these external labels has recorded the start of the alert in `ALERTS`. */
async function hasRecorded({ labels, startsAt }: Alert, external: Labels, signal: AbortSignal): Promise<boolean> {
  if (Object.entries(external).some(([name, value]) => labels[name] !== value)) return false;
  const own = filterEntries(labels, (name) => !Object.hasOwn(external, name));
  const expr = `count(count_over_time(ALERTS${formatLabelSet(own)}[10m]))`;
  return (await queryNumber(expr, startsAt + 5 * 60_000, signal)) !== null;
}
