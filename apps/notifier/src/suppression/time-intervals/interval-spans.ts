import { countUpTo } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { getOffsetMs } from '@tocsin/common/time/local-time';
import { stepThroughTime } from '@tocsin/common/time/progress';
import { DAY_MS, MINUTE_MS } from '@tocsin/common/time/units';
import type { Zone } from '@tocsin/go/time/zone';
import type { Route } from '../../routing/route';
import { containsDate, getZone, type Range, type TimeInterval, type TimeIntervals, toLocalDate } from './time-interval';

/** A continuous period during which a time interval is active, in epoch ms. It excludes `toMs`. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

const ALL_DAY: readonly Range[] = [{ begin: 0, end: 24 * 60 }];

/**
 * Returns the periods between `fromMs` and `toMs` that any of the elements covers, in order. No two of them touch. The
 * cost is proportional to the number of days times the number of elements.
 */
export function listSpans(elements: readonly TimeInterval[], fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  for (const [zone, ofZone] of groupByZone(elements)) {
    for (const { offsetMs, ...period } of splitByOffset(zone, fromMs, toMs)) {
      for (const local of listLocalSpans(ofZone, period.fromMs + offsetMs, period.toMs + offsetMs)) {
        spans.push({ fromMs: local.fromMs - offsetMs, toMs: local.toMs - offsetMs });
      }
    }
  }
  return joinSpans(spans);
}

/** Groups elements by the time zone in which they are written. */
export function groupByZone(elements: readonly TimeInterval[]): Map<Zone, TimeInterval[]> {
  return Map.groupBy(elements, ({ location }) => getZone(location));
}

/**
 * Returns what elements of one time zone cover between two local times of that zone (see `toLocalMs`). The spans are in
 * local time too. They are in no order, and may overlap.
 */
export function listLocalSpans(elements: readonly TimeInterval[], fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  for (const dayMs of stepThroughTime(Math.floor(fromMs / DAY_MS) * DAY_MS, toMs, DAY_MS)) {
    const date = toLocalDate(dayMs);
    for (const element of elements) {
      if (!containsDate(element, date)) continue;
      for (const { begin, end } of element.times ?? ALL_DAY) {
        const beginMs = Math.max(fromMs, dayMs + begin * MINUTE_MS);
        const endMs = Math.min(toMs, dayMs + end * MINUTE_MS);
        if (beginMs < endMs) spans.push({ fromMs: beginMs, toMs: endMs });
      }
    }
  }
  return spans;
}

/** Splits a period where the zone's clocks change. No zone changes its clocks twice in a day. */
function splitByOffset(zone: Zone, fromMs: number, toMs: number): (Span & { readonly offsetMs: number })[] {
  const periods = [];
  let current = { fromMs, offsetMs: getOffsetMs(fromMs, zone) };
  for (const dayMs of stepThroughTime(fromMs, toMs, DAY_MS)) {
    const endMs = Math.min(dayMs + DAY_MS, toMs);
    const offsetMs = getOffsetMs(endMs, zone);
    if (offsetMs === current.offsetMs) continue;
    const changeMs = findClockChangeMs(zone, dayMs, endMs);
    periods.push({ ...current, toMs: changeMs });
    current = { fromMs: changeMs, offsetMs };
  }
  return [...periods, { ...current, toMs }];
}

/** Returns the first time after `fromMs` at which the zone has the offset that it has at `toMs`, by bisection. */
function findClockChangeMs(zone: Zone, fromMs: number, toMs: number): number {
  const offsetMs = getOffsetMs(toMs, zone);
  let [beforeMs, afterMs] = [fromMs, toMs];
  while (afterMs - beforeMs > 1) {
    const middleMs = Math.round((beforeMs + afterMs) / 2);
    if (getOffsetMs(middleMs, zone) === offsetMs) afterMs = middleMs;
    else beforeMs = middleMs;
  }
  return afterMs;
}

/** Sorts spans, and joins those that overlap or touch. */
function joinSpans(spans: readonly Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans.toSorted(ascending('fromMs'))) {
    const last = joined.at(-1);
    if (last === undefined || last.toMs < span.fromMs) joined.push(span);
    else if (last.toMs < span.toMs) joined[joined.length - 1] = { fromMs: last.fromMs, toMs: span.toMs };
  }
  return joined;
}

/** Returns the span that contains `atMs`, if there is one. `spans` must be as `listSpans` returns them. */
export function findSpan(spans: readonly Span[], atMs: number): Span | undefined {
  const span = spans[countUpTo(spans, atMs, ({ toMs }) => toMs)];
  return span !== undefined && span.fromMs <= atMs ? span : undefined;
}

/** How far ahead to look for the end of a mute, ms: longer than any weekly interval. */
export const MAX_MUTE_MS = 8 * DAY_MS;

/** Returns when a route that is muted now stops being muted, epoch ms, or Infinity if that isn't before `untilMs`. */
export function findMuteEndMs(
  route: Pick<Route, 'activeTimeIntervals' | 'muteTimeIntervals'>,
  intervals: TimeIntervals,
  nowMs: number,
  untilMs: number,
): number {
  const listElements = (names: readonly string[]): TimeInterval[] => names.flatMap((name) => intervals.get(name) ?? []);
  const active = route.activeTimeIntervals.length === 0 ? null : listElements(route.activeTimeIntervals);
  const mute = listElements(route.muteTimeIntervals);
  // Search a few days at a time, because most mutes end long before `untilMs`.
  for (const fromMs of stepThroughTime(nowMs, untilMs, MAX_MUTE_MS)) {
    const toMs = Math.min(fromMs + MAX_MUTE_MS, untilMs);
    const muted = listSpans(mute, fromMs, toMs);
    for (const span of active === null ? [{ fromMs, toMs }] : listSpans(active, fromMs, toMs)) {
      const endMs = findSpan(muted, span.fromMs)?.toMs ?? span.fromMs;
      if (endMs < span.toMs) return endMs;
    }
  }
  return Infinity;
}
