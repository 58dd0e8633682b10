import { unique } from '@tocsin/common/collections';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { AlertGraph } from '../../evaluator-api/datasource.client';

/** The edges of the plot in SVG units. The left edge depends on the length of the labels beside it. */
const MIN_LEFT = 46;
const RIGHT = 314;
const TOP = 8;
const BOTTOM = 120;

/** Renders an alert's values, thresholds, and firing period as an inline SVG that needs no script. */
export function renderGraph(graph: AlertGraph, firingSinceMs: number): string {
  const { points, thresholds, format, startMs, endMs, stepMs } = graph;
  const values = [...points.map(([, value]) => value), ...thresholds.filter(Number.isFinite)];
  const low = Math.min(...values);
  const high = Math.max(...values);
  const [, lastValue = NaN] = points.at(-1) ?? [];
  const left = Math.max(MIN_LEFT, ...[low, high].map((value) => 10 + 7 * format(value).length));
  const x = (ms: number): number => Math.round(left + (RIGHT - left) * Math.max(0, (ms - startMs) / (endMs - startMs)));
  const y = (value: number): number => Math.round(BOTTOM - (BOTTOM - TOP) * ((value - low) / (high - low) || 0));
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
    ...unique([low, high]).map((value) => text(left - 6, y(value) + 4, format(value))),
    ...thresholds.map((value) => `<path class="threshold" d="M${left} ${y(value)}H${RIGHT}"/>`),
    `<path class="series" d="${line.join('')}"/>`,
    text(left, BOTTOM + 18, `${formatPrometheusDuration(endMs - startMs)} ago`, 'start'),
    text(RIGHT, BOTTOM + 18, 'now'),
    `</svg><figcaption>Last value <b>${format(lastValue)}</b>.`,
    thresholds.length === 0 ? '' : ` Threshold ${thresholds.map(format).join(', ')} (dashed line).`,
    '</figcaption></figure>',
  ].join('');
}
