import { localToEpochMs, toLocalMs } from '@tocsin/common/time/local-time';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS } from '@tocsin/common/time/units';
import { describeInvalidTime, parseWrittenTime, resolveTime } from '@tocsin/common/time/written-time';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { loadZone, LOCAL, type Zone } from '@tocsin/go/time/zone';
import { UsageError } from './command';
import type { FlagValues } from './parse-flags';

/** What a time is relative to if it is a duration such as `2h`, or a time of day such as `03:00`. */
export interface TimeOrigin {
  /** Epoch ms, usually now. */
  readonly ms: number;
  /** Whether the flag means a time before or after `ms`. */
  readonly side: 'before' | 'after';
  /** The time zone of a time without an offset. Default: the user's. */
  readonly zone?: Zone;
}

/**
 * Reads a flag as epoch ms. It accepts what `parseWrittenTime` does, a duration, or a time of day. Returns null if the
 * flag is empty, and throws a `UsageError` if it is invalid.
 */
export function readTimeFlag(flags: FlagValues, name: string, origin: TimeOrigin): number | null {
  const text = flags.text(name);
  if (text === '') return null;
  const written = parseWrittenTime(text);
  const ms = written === null ? parseRelativeTime(text, origin) : resolveTime(written, origin.zone ?? LOCAL);
  if (ms === null) throw new UsageError(`--${name}: ${describeInvalidTime(text)}`);
  return ms;
}

/** Like `readTimeFlag`, but returns RFC 3339 for a request, or undefined if the flag is empty. */
export function readTimeParameter(flags: FlagValues, name: string, origin: TimeOrigin): string | undefined {
  const ms = readTimeFlag(flags, name, origin);
  return ms === null ? undefined : formatRfc3339Millis(ms);
}

function parseRelativeTime(text: string, { ms, side, zone = LOCAL }: TimeOrigin): number | null {
  const direction = side === 'before' ? -1 : 1;
  const duration = parsePrometheusDuration(text);
  if (duration.ok) return ms + direction * duration.ms;
  const sinceMidnightMs = /^[\d:]+$/.test(text) ? parseWrittenTime(`1970-01-01 ${text}`)?.ms : undefined;
  if (sinceMidnightMs === undefined) return null;
  const sameDayLocalMs = Math.floor(toLocalMs(ms, zone) / DAY_MS) * DAY_MS + sinceMidnightMs;
  const sameDayMs = localToEpochMs(sameDayLocalMs, zone);
  // The current minute counts as ahead, so that `--start=09:00` at 09:00:20 doesn't mean tomorrow.
  const isOnSide = side === 'before' ? sameDayMs <= ms : sameDayMs > ms - 60_000;
  return isOnSide ? sameDayMs : localToEpochMs(sameDayLocalMs + direction * DAY_MS, zone);
}

/** Reads `--from` and `--to`, which look back, as epoch ms. Throws a `UsageError` if the period is empty. */
export function readPeriod(flags: FlagValues, nowMs: number, zone = LOCAL): { fromMs: number; toMs: number } {
  const origin = { ms: nowMs, side: 'before', zone } as const;
  const fromMs = readTimeFlag(flags, 'from', origin) ?? nowMs;
  const toMs = readTimeFlag(flags, 'to', origin) ?? nowMs;
  if (fromMs >= toMs) throw new UsageError('--from must be before --to');
  return { fromMs, toMs };
}

/** Returns `--from`, `--to`, and the flags in `filters` as query parameters. Flags without a value are left out. */
export function readPeriodQuery(flags: FlagValues, filters: readonly string[], nowMs: number): URLSearchParams {
  const query = new URLSearchParams();
  for (const name of ['from', 'to']) {
    const time = readTimeParameter(flags, name, { ms: nowMs, side: 'before' });
    if (time !== undefined) query.set(name, time);
  }
  for (const name of filters) if (flags.text(name) !== '') query.set(name, flags.text(name));
  return query;
}

/** Reads `--location`. Throws a `UsageError` if the time zone is unknown. */
export function readZone(flags: FlagValues): Zone {
  const loaded = loadZone(flags.text('location'));
  if (!loaded.ok) throw new UsageError(`--location: ${loaded.error}; use a name such as Europe/Berlin`);
  return loaded.zone;
}
