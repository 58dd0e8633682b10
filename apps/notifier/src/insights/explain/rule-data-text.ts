import { joinShown } from '@tocsin/common/format-count';
import type { PendingPeriods } from '../../evaluator-api/pending-periods';
import type { RuleData } from '../../evaluator-api/rule-data';
import { formatSetting, formatSpan, type Sentence, sentence } from './sentence';

/**
 * Says why a rule has no data, as in `target db1 is down, so there is no series disk_free`. Returns null if the rule has
 * data.
 */
export function describeMissingSeries(data: RuleData | null): string | null {
  if (data?.kind !== 'data' || data.missing.length === 0 || data.values.length > 0) return null;
  const missing = `there is no series ${data.missing.join(', and no ')}`;
  const down = describeDownTargets(data);
  if (down === null) return data.mistake ?? missing;
  return data.down.isRelated ? `${down}, so ${missing}` : `${missing}, perhaps because ${down}`;
}

/** Names the targets that are down, as in `target db1 is down`. Returns null if there are none. */
export function describeDownTargets(data: RuleData | null): string | null {
  if (data?.kind !== 'data' || data.down.names.length === 0) return null;
  const { names, count } = data.down;
  return count === 1 ? `target ${names.join(', ')} is down` : `targets ${joinShown(names, count)} are down`;
}

/** Compares the rule's values with its threshold, as in `the value is now 0.4, threshold 0.1`. Null if unknown. */
export function describeValues(data: RuleData | null, isPast: boolean): string | null {
  if (data?.kind !== 'data' || data.values.length === 0) return null;
  const { values, threshold } = data;
  const subject = values.length === 1 ? `value ${isPast ? 'was' : 'is now'}` : `values ${isPast ? 'were' : 'are now'}`;
  const limit = threshold === null ? '' : `, threshold ${formatNumber(threshold)}`;
  return `the ${subject} ${values.map(formatNumber).join(' to ')}${limit}`;
}

function formatNumber(value: number): string {
  return String(Math.abs(value) >= 1_000 ? Math.round(value) : Number(value.toPrecision(4)));
}

/** Says how often the alert was pending without firing. Returns null if it never was. */
export function describePendingPeriods(periods: PendingPeriods | null, nowMs: number): Sentence | null {
  if (periods === null || periods.count === 0) return null;
  const { count, longestMs, fromMs, forMs, isRecorded } = periods;
  const what = isRecorded ? 'it was pending' : 'its condition was true';
  const often = `${count === 1 ? 'once' : `${count} times`} within ${formatSpan(nowMs - fromMs)}`;
  const long = `${count === 1 ? 'only for' : 'never for longer than'} ${formatSpan(longestMs)}`;
  return sentence`${what} ${often}, ${long} (${formatSetting('for', forMs)})`;
}
