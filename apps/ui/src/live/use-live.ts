import { useSyncExternalStore } from 'react';
import { apiUrl, setTimeoutListener } from '../api/request';
import { SharedValue, useSharedValue } from '../browser/shared-value';
import { type LiveState, LiveStore, OpenWindows } from './live.store';

const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
/** HTTP/2 and 3 send all streams over one connection. */
const hasOneConnection = /^h[23]/.test(page?.nextHopProtocol ?? '');

/** The web UI's only event stream. `main.tsx` imports this file first, so that alerts load while React starts. */
export const live = new LiveStore(apiUrl('tocsin/v1/events'), hasOneConnection ? null : new OpenWindows());
live.start();
setTimeoutListener((sentAtMs) => live.handleRequestTimeout(sentAtMs));

/** The frozen state that is shown while live updates are paused, or null if they are running. */
const paused = new SharedValue<LiveState | null>(null);

export function setPaused(isPaused: boolean): void {
  paused.set(isPaused ? live.get() : null);
}

/** Returns the current alerts, groups, and silences or, while live updates are paused, those from before the pause. */
export function useShownState(): LiveState {
  const frozen = useSharedValue(paused);
  return useSyncExternalStore(live.subscribe, () => frozen ?? live.get());
}

/** Returns the current alerts, groups, and silences, even while live updates are paused. */
export function useLive(): LiveState {
  return useSyncExternalStore(live.subscribe, live.get);
}

export function useIsPaused(): boolean {
  return useSharedValue(paused) !== null;
}
