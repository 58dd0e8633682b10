import { type Result, type TextResult, toFailure } from '@tocsin/go/failure';
import { type Instant, instantFromMs } from '@tocsin/go/time/instant';
import { floatToInt64 } from '@tocsin/go/time/duration';
import { formatFloat } from '@tocsin/go/number/format-float';
import { formatTimeString } from '@tocsin/go/time/format-time';

/**
 * Formats a number with four significant digits and a decimal prefix: `1.235M`, `120m`. Source: Prometheus's template
 * `humanize`.
 */
export function humanize(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return fourDigits(value);
  return Math.abs(value) >= 1 ? scaledDown(value, 1000, largePrefixes) : scaledUp(value, '');
}

/**
 * Formats a number with four significant digits and a binary prefix: `1Mi`. Source: Prometheus's template
 * `humanize1024`.
 */
export function humanize1024(value: number): string {
  if (Math.abs(value) <= 1 || !Number.isFinite(value)) return fourDigits(value);
  return scaledDown(value, 1024, binaryPrefixes);
}

/** Formats a ratio as a percentage: `95.9%`. Source: Prometheus's template `humanizePercentage`. */
export function humanizePercentage(value: number): string {
  return `${fourDigits(value * 100)}%`;
}

/**
 * Formats seconds as `1d 2h 3m 4s`; less than a minute with four significant digits. Source: prometheus/common
 * `HumanizeDuration`.
 */
export function humanizeDuration(seconds: number): string {
  if (!Number.isFinite(seconds)) return fourDigits(seconds);
  if (seconds === 0) return `${fourDigits(seconds)}s`;
  if (Math.abs(seconds) < 1) return scaledUp(seconds, 's');
  const sign = seconds < 0 ? '-' : '';
  const size = Math.abs(seconds);
  // Go converts to int64; values outside its range become the smallest int64.
  const whole = floatToInt64(size);
  const rest = `${whole % 60n}s`;
  const minutes = (whole / 60n) % 60n;
  const hours = (whole / 3600n) % 24n;
  const days = whole / 86_400n;
  if (days !== 0n) return `${sign}${days}d ${hours}h ${minutes}m ${rest}`;
  if (hours !== 0n) return `${sign}${hours}h ${minutes}m ${rest}`;
  return minutes !== 0n ? `${sign}${minutes}m ${rest}` : `${sign}${fourDigits(size)}s`;
}

/** Formats seconds since 1970 as `2015-06-23 13:19:44.128 +0000 UTC`. Source: prometheus/common `HumanizeTimestamp`. */
export function humanizeTimestamp(seconds: number): TextResult {
  if (!Number.isFinite(seconds)) return { ok: true, text: fourDigits(seconds) };
  const read = instantFromSeconds(seconds);
  return read.ok ? { ok: true, text: formatTimeString(read.instant) } : read;
}

type InstantResult = Result<{ instant: Instant }>;

/**
 * Converts seconds since 1970 to an instant, rounded towards 1970 to whole ms. Source: prometheus/common `FloatToTime`.
 */
export function instantFromSeconds(seconds: number): InstantResult {
  if (!Number.isFinite(seconds)) return toFailure('value is NaN or Inf');
  const ns = seconds * 1e9;
  if (Math.abs(ns) > 2 ** 63) {
    const value = formatFloat(seconds);
    return toFailure(`${value} cannot be represented as a nanoseconds timestamp since it overflows int64`);
  }
  return { ok: true, instant: instantFromMs(Number(floatToInt64(ns) / 1_000_000n)) };
}

const largePrefixes = ['k', 'M', 'G', 'T', 'P', 'E', 'Z', 'Y'];
const binaryPrefixes = ['ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei', 'Zi', 'Yi'];
const smallPrefixes = ['m', 'u', 'n', 'p', 'f', 'a', 'z', 'y'];

function fourDigits(value: number): string {
  return formatFloat(value, 'g', 4);
}

function scaledDown(value: number, step: number, prefixes: readonly string[]): string {
  let prefix = '';
  let scaled = value;
  for (const next of prefixes) {
    if (Math.abs(scaled) < step) break;
    prefix = next;
    scaled /= step;
  }
  return fourDigits(scaled) + prefix;
}

function scaledUp(value: number, unit: string): string {
  let prefix = '';
  let scaled = value;
  for (const next of smallPrefixes) {
    if (Math.abs(scaled) >= 1) break;
    prefix = next;
    scaled *= 1000;
  }
  return fourDigits(scaled) + prefix + unit;
}
