import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { loadZone, type Zone } from '@tocsin/go/time/zone';
import { UsageError } from './command';
import type { FlagValues } from './parse-flags';

/**
 * Reads `--from` and `--to` as epoch ms. Each is an RFC 3339 time, or a duration before `nowMs`. Throws a `UsageError`
 * if one is malformed or the period is empty.
 */
export function readPeriod(flags: FlagValues, nowMs: number): { fromMs: number; toMs: number } {
  const fromMs = readTimeMs(flags, 'from', nowMs);
  const toMs = readTimeMs(flags, 'to', nowMs);
  if (fromMs >= toMs) throw new UsageError('--from must be before --to');
  return { fromMs, toMs };
}

function readTimeMs(flags: FlagValues, name: string, nowMs: number): number {
  const text = flags.text(name);
  const ago = parsePrometheusDuration(text);
  if (ago.ok) return nowMs - ago.ms;
  const at = parseRfc3339(text);
  if (at.ok && text !== '') return at.ms;
  throw new UsageError(`--${name}: expected a time such as 2026-01-31T12:00:00Z or 24h, got '${text}'`);
}

/** Reads `--location`. Throws a `UsageError` if the time zone is unknown. */
export function readZone(flags: FlagValues): Zone {
  const loaded = loadZone(flags.text('location'));
  if (!loaded.ok) throw new UsageError(`--location: ${loaded.error}; use a name such as Europe/Berlin`);
  return loaded.zone;
}
