import type { Route } from '../routing/route';
import { containsTime, type TimeInterval, type TimeIntervals, findTimeMute } from './time-interval';

/** A continuous period during which a time interval is active, in epoch ms. It excludes `toMs`. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

const MINUTE_MS = 60_000;
const HOUR_MINUTES = 60;
/** The UTC offsets of all time zones are multiples of this. */
const OFFSET_MINUTES = 15;

/** Returns the periods between `fromMs` and `toMs` that any of the elements covers, in order. */
export function listSpans(elements: readonly TimeInterval[], fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  let sinceMs: number | null = null;
  const check = (atMs: number): void => {
    const isIn = elements.some((element) => containsTime(element, atMs));
    if (isIn && sinceMs === null) sinceMs = atMs;
    if (isIn || sinceMs === null) return;
    spans.push({ fromMs: sinceMs, toMs: atMs });
    sinceMs = null;
  };
  check(fromMs);
  for (const atMs of listPossibleChanges(elements, fromMs, toMs)) check(atMs);
  if (sinceMs !== null) spans.push({ fromMs: sinceMs, toMs });
  return spans;
}

/** How far ahead to look for the end of a mute, ms: longer than any weekly interval. */
export const MAX_MUTE_MS = 8 * 24 * 3_600_000;

/** Returns when a route that is muted now stops being muted, epoch ms, or Infinity if that isn't before `untilMs`. */
export function findMuteEndMs(
  route: Pick<Route, 'activeTimeIntervals' | 'muteTimeIntervals'>,
  intervals: TimeIntervals,
  nowMs: number,
  untilMs: number,
): number {
  const names = [...route.activeTimeIntervals, ...route.muteTimeIntervals];
  const elements = names.flatMap((name) => intervals.get(name) ?? []);
  for (const atMs of listPossibleChanges(elements, nowMs, untilMs)) {
    if (findTimeMute(route, intervals, atMs) === null) return atMs;
  }
  return Infinity;
}

/** Yields every time between `fromMs` and `toMs` at which a period of these elements could start or end. */
export function* listPossibleChanges(
  elements: readonly TimeInterval[],
  fromMs: number,
  toMs: number,
): Generator<number> {
  const minutes = changingMinutes(elements);
  const hourMs = HOUR_MINUTES * MINUTE_MS;
  for (let startMs = Math.floor(fromMs / hourMs) * hourMs; startMs < toMs; startMs += hourMs) {
    for (const minute of minutes) {
      const atMs = startMs + minute * MINUTE_MS;
      if (atMs > fromMs && atMs < toMs) yield atMs;
    }
  }
}

/** Returns the minutes of an hour at which midnight, or a start or end in `times`, can fall in some time zone. */
function changingMinutes(elements: readonly TimeInterval[]): number[] {
  const limits = elements.flatMap(({ times }) => times?.flatMap(({ begin, end }) => [begin, end]) ?? []);
  const minutes = new Set<number>();
  for (const limit of [0, ...limits]) {
    for (let offset = 0; offset < HOUR_MINUTES; offset += OFFSET_MINUTES) minutes.add((limit + offset) % HOUR_MINUTES);
  }
  return [...minutes].sort((a, b) => a - b);
}
