import type { Integration } from '@tocsin/api/receivers';
import type { IntegrationHistory, NotificationHour } from '@tocsin/api/timeline';
import { sumBy } from '@tocsin/common/collections';
import { HOUR_MS } from '@tocsin/common/time/units';
import { IS_SHADOW } from '../shadow/shadow';

export const CHART_HOURS = 24;
export const CHART_HEIGHT = 20;

/** The minimum height of a bar segment in pixels, so that a single failure stays visible. */
const MIN_HEIGHT = 2.5;

/** One segment of a stacked bar. */
interface BarPart {
  readonly kind: 'sent' | 'retried' | 'failed';
  readonly y: number;
  readonly height: number;
}

export interface Bar {
  /** The position of the bar, where 0 is the oldest hour of the chart. */
  readonly index: number;
  readonly atMs: number;
  /** The tooltip, such as `3 sent, 1 failed`. */
  readonly text: string;
  /** The segments, from bottom to top. */
  readonly parts: readonly BarPart[];
}

/** Returns a bar for each of the last 24 hours that had notifications, scaled so that the tallest fills the chart. */
export function buildHourBars(hours: readonly NotificationHour[], nowMs: number): Bar[] {
  const firstMs = (Math.floor(nowMs / HOUR_MS) + 1 - CHART_HOURS) * HOUR_MS;
  const highest = Math.max(...hours.map(({ sent, failed }) => sent + failed));
  return hours.flatMap((hour) => {
    const atMs = Date.parse(hour.from);
    const index = Math.floor((atMs - firstMs) / HOUR_MS);
    return index < 0 ? [] : [{ index, atMs, text: describeCounts([hour]), parts: stackBarParts(hour, highest) }];
  });
}

function stackBarParts({ sent, retried, failed }: NotificationHour, highest: number): BarPart[] {
  let top = CHART_HEIGHT;
  // Give failures their space first, so that one failure among many notifications stays visible.
  const parts = [
    { kind: 'failed', count: failed },
    { kind: 'retried', count: retried },
    { kind: 'sent', count: sent - retried },
  ] as const;
  return parts.flatMap(({ kind, count }) => {
    if (count === 0) return [];
    const height = Math.min(top, Math.max(MIN_HEIGHT, (CHART_HEIGHT * count) / highest));
    top -= height;
    return [{ kind, y: top, height }];
  });
}

/** Adds up the entries for the same hour, such as those of several integrations. */
export function sumByHour(hours: readonly NotificationHour[]): NotificationHour[] {
  const sumsByHour = new Map<string, NotificationHour>();
  for (const { from, sent, retried, failed } of hours) {
    const sum = sumsByHour.get(from) ?? { sent: 0, retried: 0, failed: 0 };
    sumsByHour.set(from, { from, sent: sum.sent + sent, retried: sum.retried + retried, failed: sum.failed + failed });
  }
  return [...sumsByHour.values()];
}

/** Sums up the hours as `12 sent (3 retried), 1 failed`. */
export function describeCounts(hours: readonly NotificationHour[]): string {
  const sum = (count: 'sent' | 'retried' | 'failed') => sumBy(hours, (hour) => hour[count]);
  const sent = sum('sent');
  const retried = sum('retried');
  const failed = sum('failed');
  if (IS_SHADOW) return `would have sent ${sent}`;
  const sentText = retried === 0 ? `${sent} sent` : `${sent} sent (${retried} retried)`;
  return failed === 0 ? sentText : sent === 0 ? `${failed} failed` : `${sentText}, ${failed} failed`;
}

/** Returns a text such as `2 fallback messages sent instead`. */
export function describeFallback({ sent }: NonNullable<IntegrationHistory['fallback']>): string {
  return `${sent === 1 ? 'One fallback message' : `${sent} fallback messages`} sent instead`;
}

/** Clears `pausedUntil`, the end of a rate limit, if it has passed. The API reports it until the next attempt. */
export function clearExpiredPause(integration: Integration, nowMs: number): Integration {
  return Date.parse(integration.pausedUntil ?? '') > nowMs ? integration : { ...integration, pausedUntil: null };
}
