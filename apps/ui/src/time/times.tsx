import { useSyncExternalStore } from 'react';
import { useSettings } from '../browser/settings.client';
import { live } from '../live/use-live';
import { clockText, durationText, utcText } from './format-time';
import { SharedValue } from '../browser/shared-value';

const browserMs = new SharedValue(Date.now());
setInterval(() => document.hidden || browserMs.set(Date.now()), 1_000);

/** Server time, epoch ms, rounded down to a multiple of `everyMs`: the component renders that often. */
export function useNow(everyMs = 1_000): number {
  return useSyncExternalStore(browserMs.subscribe, () => serverMs(everyMs));
}

function serverMs(everyMs: number): number {
  return Math.floor((browserMs.get() + live.get().clockOffsetMs) / everyMs) * everyMs;
}

/** Server time, epoch ms, for requests. That of `useNow` is old when a hidden page is shown again. */
export function currentMs(): number {
  return Date.now() + live.get().clockOffsetMs;
}

/** `14:03` in the chosen time zone. The tooltip has the time in UTC. */
export function ClockTime({ ms, seconds = false }: { ms: number; seconds?: boolean }) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  return (
    <time dateTime={new Date(ms).toISOString()} title={utcText(ms)}>
      {clockText(ms, nowMs, zone, seconds)}
    </time>
  );
}

/** `2h 5m`: how long ago, or how long until. The tooltip has the time itself. */
export function TimeFromNow({ ms }: { ms: number }) {
  const { zone } = useSettings();
  // The text, so that it renders only when that changes: a list has many of them.
  const text = useSyncExternalStore(browserMs.subscribe, () => durationText(Math.abs(serverMs(1_000) - ms)));
  return (
    <time
      dateTime={new Date(ms).toISOString()}
      // Otherwise screen readers read the whole banner again whenever its time changes.
      aria-live="off"
      title={`${clockText(ms, serverMs(1_000), zone, true)} (${utcText(ms)})`}
    >
      {text}
    </time>
  );
}
