import type { ShadowReport } from '@tocsin/api/shadow';
import { useApi } from '../../api/request';
import { MODE } from '../../browser/mode';

const REFRESH_INTERVAL_MS = 5_000;

/** Whether the notifier is a shadow. */
export const IS_SHADOW = MODE === 'shadow';

/** Fetches the shadow's report, and keeps it up to date. In any other notifier, it has no data. */
export function useShadowReport() {
  return useApi<ShadowReport>('tocsin/v1/shadow', { enabled: IS_SHADOW, refetchInterval: REFRESH_INTERVAL_MS });
}

export function countDifferences({ differences, omittedDifferences }: ShadowReport): number {
  return differences.length + omittedDifferences;
}
