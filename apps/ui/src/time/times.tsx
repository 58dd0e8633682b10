import { useSyncExternalStore } from 'react';
import { useSettings } from '../browser/local-storage';
import { SharedValue } from '../browser/shared-value';
import { live } from '../live/use-live';
import { formatClockTime, formatShortDuration, formatUtcTime, toIsoTime } from './format-time';

const browserMs = new SharedValue(Date.now());
setInterval(() => document.hidden || browserMs.set(Date.now()), 1_000);

/** Returns the server's time in epoch ms, rounded down to a multiple of `everyMs`, and rerenders at that interval. */
export function useNow(everyMs = 1_000): number {
  return useSyncExternalStore(browserMs.subscribe, () => serverMs(everyMs));
}

function serverMs(everyMs: number): number {
  return Math.floor((browserMs.get() + live.get().clockOffsetMs) / everyMs) * everyMs;
}

/** Returns the server's time in epoch ms. Use it for requests, because `useNow` stops while the tab is hidden. */
export function currentMs(): number {
  return Date.now() + live.get().clockOffsetMs;
}

/** Returns a function that formats a time such as `14:03` in the user's time zone, with the date unless it is today. */
export function useClockFormat(): (ms: number, withSeconds?: boolean) => string {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  return (ms, withSeconds) => formatClockTime(ms, nowMs, zone, withSeconds);
}

/** A time in epoch ms or in RFC 3339 format. The API has both. */
type Time = number | string;

/** Renders a time such as `14:03` in the user's time zone, with UTC in the tooltip. */
export function ClockTime({ at, seconds }: { at: Time; seconds?: boolean }) {
  const ms = new Date(at).getTime();
  const formatTime = useClockFormat();
  return (
    <time dateTime={toIsoTime(ms)} title={formatUtcTime(ms)}>
      {formatTime(ms, seconds)}
    </time>
  );
}

/** Renders the distance from now to a past or future time as `2h 5m`, or as `2h` with `isShort`. */
export function TimeFromNow({ at, isShort }: { at: Time; isShort?: boolean }) {
  const ms = new Date(at).getTime();
  const { zone } = useSettings();
  // Subscribe to the text instead of the time, so that the many instances in a list rerender only when it changes.
  const text = useSyncExternalStore(browserMs.subscribe, () => formatShortDuration(Math.abs(serverMs(1_000) - ms)));
  return (
    <time
      dateTime={toIsoTime(ms)}
      // Otherwise screen readers read the whole banner again whenever its time changes.
      aria-live="off"
      title={`${formatClockTime(ms, serverMs(1_000), zone, true)} (${formatUtcTime(ms)})`}
    >
      {isShort ? text.split(' ')[0] : text}
    </time>
  );
}

/** Renders how long ago a time was, in its largest unit, such as "4m ago". */
export function Age({ at }: { at: Time }) {
  return (
    <>
      <TimeFromNow at={at} isShort /> ago
    </>
  );
}
