import type { Labels } from '@tocsin/api/labels';
import { type LastPush, lastPushedText, latePushOf } from '@tocsin/api/pushes';
import { useMemo } from 'react';
import { useApi } from '../api/request.client';
import { useNow } from '../time/times';

const REFRESH_MS = 30_000;
const NONE: readonly LastPush[] = [];

/** The pushed groups of jobs with a group whose last push is older than usual. */
export function useLastPushes(isEnabled = true): readonly LastPush[] {
  const options = { enabled: isEnabled, refetchInterval: REFRESH_MS, staleTime: REFRESH_MS };
  return useApi<readonly LastPush[]>('tocsin/v1/pushes', options).data ?? NONE;
}

/** "last pushed 3 days ago" for an alert. Null: its series are not pushed, or as often as usual. */
export function useLastPushed(labels: Labels): string | null {
  const pushes = useLastPushes(labels['job'] !== undefined);
  const late = useMemo(() => latePushOf(labels, pushes), [labels, pushes]);
  const nowMs = useNow(REFRESH_MS);
  return late && lastPushedText(late, nowMs);
}
