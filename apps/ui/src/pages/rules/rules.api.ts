import { queryOptions } from '@tanstack/react-query';
import type { Rules } from '@tocsin/api/rules';
import { request } from '../../api/request';
import { listRuleEntries } from './rules';

const MIN_REFRESH_MS = 10_000;
/** Polling slows by this much per rule, so that 10,000 rules (several megabytes) load only once a minute. */
const REFRESH_MS_PER_RULE = 6;

/** Returns the polling interval for this number of rules. */
export function rulesRefreshMs(rules: number): number {
  return Math.max(MIN_REFRESH_MS, rules * REFRESH_MS_PER_RULE);
}

/** The query for all rules. Its data is null if no evaluator is configured. */
export const rulesQuery = queryOptions({
  queryKey: ['rules'],
  queryFn: async ({ signal }) => {
    const path = 'tocsin/v1/rules?exclude_alerts=true';
    const result = await request<{ data: Rules } | null>(path, { signal });
    return result && listRuleEntries(result.data.groups);
  },
  refetchInterval: ({ state: { data } }) => rulesRefreshMs(data?.length ?? 0),
  // Each rule's entry refers to the same group object. TanStack Query's structural sharing would copy that group, with
  // all of its rules, once for each entry.
  structuralSharing: false,
});
