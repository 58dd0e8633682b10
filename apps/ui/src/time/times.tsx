import { TextInput } from '@mantine/core';
import { useState, useSyncExternalStore } from 'react';
import { useSettings } from '../browser/local-storage.client';
import { SharedValue } from '../browser/shared-value';
import { live } from '../live/use-live';
import { clockText, durationText, inputMs, inputText, utcText } from './format-time';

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

/** `2h 5m`: how long ago, or how long until. `isShort`: `2h`. The tooltip has the time itself. */
export function TimeFromNow({ ms, isShort = false }: { ms: number; isShort?: boolean }) {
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
      {isShort ? text.split(' ')[0] : text}
    </time>
  );
}

interface TimeInputProps {
  readonly label: string;
  /** A word inside of the input. The label is then only read aloud. Default: none. */
  readonly prefix?: string;
  /** Epoch ms; null: empty. */
  readonly ms: number | null;
  /** Null: the input is empty. Not called while it is incomplete. */
  readonly onChange: (ms: number | null) => void;
}

/** Date and time, in the time zone of the settings. */
export function TimeInput({ label, prefix, ms, onChange }: TimeInputProps) {
  const { zone } = useSettings();
  // Kept as typed until the focus leaves: browsers report an incomplete time as '', and setting it would undo the typing.
  const [typed, setTyped] = useState<string | null>(null);
  const text = zone === 'utc' ? `${label} (UTC)` : label;
  return (
    <TextInput
      type="datetime-local"
      {...(prefix === undefined
        ? { label: text }
        : { 'aria-label': text, title: text, leftSection: zone === 'utc' ? 'UTC' : prefix })}
      value={typed ?? (ms === null ? '' : inputText(ms, zone))}
      onChange={(event) => {
        const { value, validity } = event.currentTarget;
        setTyped(value);
        // Without one of its parts, a time is not the same as no time.
        if (!validity.badInput) onChange(inputMs(value, zone));
      }}
      onBlur={() => setTyped(null)}
    />
  );
}
