import { useSyncExternalStore } from 'react';
import { apiUrl, onUnanswered } from '../api/request.client';
import { SharedValue } from '../browser/shared-value';
import { type LiveState, LiveStore, OpenWindows } from './live.store';

const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
/** HTTP/2 and 3 send all streams over one connection. */
const hasOneConnection = /^h[23]/.test(page?.nextHopProtocol ?? '');

/** The page's only event stream. `main.tsx` imports this file first, so that alerts load while the page starts. */
export const live = new LiveStore(apiUrl('tocsin/v1/events'), hasOneConnection ? null : new OpenWindows());
live.start();
onUnanswered((sentAtMs) => live.handleUnanswered(sentAtMs));

/** What the page shows while live updates are paused; null: they are not. */
const paused = new SharedValue<LiveState | null>(null);

export function setPaused(isPaused: boolean): void {
  paused.set(isPaused ? live.get() : null);
}

/** Current alerts, groups and silences, or those from the moment when live updates were paused. */
export function useShown(): LiveState {
  const frozen = paused.use();
  return useSyncExternalStore(live.subscribe, () => frozen ?? live.get());
}

/** Current alerts, groups and silences even while live updates are paused. */
export function useLive(): LiveState {
  return useSyncExternalStore(live.subscribe, live.get);
}

export function useIsPaused(): boolean {
  return paused.use() !== null;
}
