import { unique } from '@tocsin/common/collections';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { AlertGraph } from '../../evaluator-api/datasource.client';

/** The edges of the plot in SVG units. The axis labels are to its left and below it. */
const LEFT = 46;
const RIGHT = 314;
const TOP = 8;
const BOTTOM = 120;

/** Renders an alert's values, thresholds, and firing period as an inline SVG that needs no script. */
export function renderGraph({ points, thresholds, startMs, endMs, stepMs }: AlertGraph, firingSinceMs: number): string {
  const values = [...points.map(([, value]) => value), ...thresholds.filter(Number.isFinite)];
  const low = Math.min(...values);
  const high = Math.max(...values);
  const [, lastValue = NaN] = points.at(-1) ?? [];
  const x = (ms: number): number => Math.round(LEFT + (RIGHT - LEFT) * Math.max(0, (ms - startMs) / (endMs - startMs)));
  const y = (value: number): number => Math.round(BOTTOM - (BOTTOM - TOP) * ((value - low) / (high - low) || 0));
  const { format } = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
  // The line has a gap where values are missing. `h0` makes a single value a dot.
  const line = points.map(([ms, value], at) => {
    const isJoined = ms - (points[at - 1]?.[0] ?? -Infinity) < 2 * stepMs;
    return `${isJoined ? 'L' : 'M'}${x(ms)} ${y(value)}h0`;
  });
  const text = (atX: number, atY: number, words: string, anchor = 'end'): string =>
    `<text x="${atX}" y="${atY}" text-anchor="${anchor}">${words}</text>`;
  return [
    '<figure><svg viewBox="0 0 320 140" role="img" aria-label="Graph">',
    `<path class="firing" d="M${x(firingSinceMs)} ${TOP}H${RIGHT}V${BOTTOM}H${x(firingSinceMs)}z"/>`,
    ...unique([low, high]).map((value) => text(LEFT - 6, y(value) + 4, format(value))),
    ...thresholds.map((value) => `<path class="threshold" d="M${LEFT} ${y(value)}H${RIGHT}"/>`),
    `<path class="series" d="${line.join('')}"/>`,
    text(LEFT, BOTTOM + 18, `${formatPrometheusDuration(endMs - startMs)} ago`, 'start'),
    text(RIGHT, BOTTOM + 18, 'now'),
    `</svg><figcaption>Last value <b>${format(lastValue)}</b>.`,
    thresholds.length === 0 ? '' : ` Threshold ${thresholds.map(format).join(', ')} (dashed line).`,
    '</figcaption></figure>',
  ].join('');
}
