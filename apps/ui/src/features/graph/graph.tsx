import { useComputedColorScheme } from '@mantine/core';
import { useElementSize, useMergedRef } from '@mantine/hooks';
import type { MatrixSeries } from '@tocsin/api/queries';
import { findMax } from '@tocsin/common/collections';
import { clamp } from '@tocsin/common/order';
import { hasEntries } from '@tocsin/common/records';
import { formatShortNumber, type FormatValue } from '@tocsin/go-template/value-format';
import { useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import uPlot from 'uplot';
import { useSettings } from '../../browser/local-storage';
import { formatAxisTime, type Zone } from '../../time/format-time';
import { SeriesLabels } from '../filter/label-list';
import { commonLabels } from '../../live/alert-properties';
import { ClockTime } from '../../time/times';
import { type ChartData, toChartData, type Period, type TimeRange } from './chart-data';
import classes from './graph.module.css';
import 'uplot/dist/uPlot.min.css';

/** The maximum number of series to draw. With more, the lines can't be told apart. */
const MAX_LINES = 100;

interface Props {
  readonly series: readonly MatrixSeries[];
  readonly range: TimeRange;
  readonly marks?: Marks;
  /** The height in pixels. Defaults to 340. */
  readonly height?: number;
  readonly hasLegend?: boolean;
  /** Defaults to numbers without a unit. */
  readonly format?: FormatValue;
  /** Called with the range that the user dragged over, in Unix seconds. */
  readonly onZoom: (start: number, end: number) => void;
}

/**
 * Draws series as lines, with a legend in which the user can isolate one series. Import `LazyGraph` instead, which
 * loads uPlot only when a graph is shown.
 */
export default function Graph({
  series,
  range,
  marks = NO_MARKS,
  height = 340,
  hasLegend = true,
  format = formatShortNumber,
  onZoom,
}: Props) {
  // The labels of the isolated series, or '' to show all. An index would shift when other series appear or end.
  const [only, setOnly] = useState('');
  const [pointed, setPointed] = useState<HoveredPoint | null>(null);
  const shown = useMemo(() => series.slice(0, MAX_LINES), [series]);
  const data = useMemo(() => toChartData(shown, range), [shown, range]);
  const common = useMemo(() => commonLabels(shown.map(({ metric }) => metric)), [shown]);
  const position = shown.findIndex((one) => toSeriesKey(one) === only);
  const isolated = position === -1 ? null : position;
  return (
    <>
      <div className={classes.plot} role="img" aria-label={`Graph of ${series.length} series`}>
        <Plot
          data={data}
          format={format}
          marks={marks}
          height={height}
          only={isolated}
          onZoom={onZoom}
          onPoint={setPointed}
        />
        {pointed !== null && (
          <PointTooltip pointed={pointed} series={shown} data={data} format={format} without={Object.keys(common)} />
        )}
      </div>
      {series.length > MAX_LINES && (
        <p className={classes.note}>
          Showing the first {MAX_LINES} of {series.length.toLocaleString('en-US')} series. To include all of them,
          aggregate them, for example with <code>sum by (job) (…)</code>.
        </p>
      )}
      {hasLegend && hasEntries(common) && (
        <div className={classes.common}>
          <SeriesLabels labels={common} />
        </div>
      )}
      <ul className={classes.legend} hidden={!hasLegend}>
        {shown.map((one, at) => (
          <li key={at}>
            <button
              type="button"
              aria-pressed={isolated === at}
              onClick={() => setOnly(isolated === at ? '' : toSeriesKey(one))}
            >
              <span className={classes.swatch} style={{ background: getSeriesColor(at) }} />
              <SeriesLabels labels={one.metric} without={Object.keys(common)} />
              <strong>{formatLastValue(data.columns[at] ?? [], format)}</strong>
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}

function toSeriesKey({ metric }: MatrixSeries): string {
  return JSON.stringify(metric);
}

function formatLastValue(column: readonly (number | null)[], format: FormatValue): string {
  const value = column.at(-1) ?? null;
  return value === null ? '' : format(value);
}

interface PointTooltipProps {
  readonly pointed: HoveredPoint;
  readonly series: readonly MatrixSeries[];
  readonly data: ChartData;
  readonly format: FormatValue;
  readonly without: readonly string[];
}

function PointTooltip({
  pointed: { series: at, at: step, left, top },
  series,
  data,
  format,
  without,
}: PointTooltipProps) {
  const value = data.columns[at]?.[step] ?? null;
  const time = data.times[step];
  if (value === null || time === undefined) return null;
  return (
    <div className={classes.pointed} style={{ left, top }} data-left={step > data.times.length / 2 || undefined}>
      <div>
        <strong>{format(value)}</strong> at <ClockTime at={time * 1_000} seconds />
      </div>
      <SeriesLabels labels={series[at]?.metric ?? {}} without={without} />
    </div>
  );
}

/** The line colors, which are readable on both light and dark backgrounds. */
const COLORS = ['#4a82d4', '#c97718', '#2f9e62', '#d3504a', '#8f6bc9', '#1f93a6', '#a88522', '#c4599a'];

function getSeriesColor(series: number): string {
  return COLORS[series % COLORS.length]!;
}

/** The data point closest to the mouse pointer. */
interface HoveredPoint {
  readonly series: number;
  /** The index into `ChartData.times`. */
  readonly at: number;
  /** The position within the chart, in pixels. */
  readonly left: number;
  readonly top: number;
}

/** The overlays that a graph draws in addition to its series. */
export interface Marks {
  /** The values at which to draw a dashed horizontal line. */
  readonly thresholds: readonly number[];
  /** The periods to highlight with a colored background. */
  readonly firing: readonly Period[];
}

const NO_MARKS: Marks = { thresholds: [], firing: [] };

interface PlotProps {
  readonly data: ChartData;
  readonly format: FormatValue;
  readonly marks: Marks;
  /** The height in pixels. */
  readonly height: number;
  /** The index of the only series to draw, or null to draw all. */
  readonly only: number | null;
  /** Called with the range that the user dragged over, in Unix seconds. */
  readonly onZoom: (start: number, end: number) => void;
  readonly onPoint: (pointed: HoveredPoint | null) => void;
}

/** Wraps uPlot in a React component. The plot is recreated whenever its data or size changes. */
function Plot({ data, format, marks, height, only, onZoom, onPoint }: PlotProps) {
  const place = useRef<HTMLDivElement>(null);
  const size = useElementSize();
  const ref = useMergedRef(place, size.ref);
  const width = Math.floor(size.width);
  const { zone } = useSettings();
  const scheme = useComputedColorScheme();
  const handleZoom = useEffectEvent(onZoom);
  const handlePoint = useEffectEvent(onPoint);
  useEffect(() => {
    if (width === 0) return undefined;
    // uPlot's index of the series closest to the pointer. Series 0 is the time axis, so 0 means none.
    let nearest = 0;
    const style = getComputedStyle(place.current!);
    const readColor = (name: string): string => style.getPropertyValue(name);
    const plot = new uPlot(
      {
        width,
        height,
        // Leave room on the right for the last time label, which is centered on its tick.
        padding: [null, 32, null, null],
        legend: { show: false },
        focus: { alpha: 0.25 },
        cursor: { focus: { prox: 30 }, drag: { x: true, y: false, setScale: false } },
        axes: createAxes(readColor, zone, format),
        series: [
          {},
          ...data.columns.map((_, at) => createLine(at, only === null || only === at)),
          ...marks.thresholds.map(() => ({ stroke: readColor('--critical'), width: 1.5, dash: [6, 4] })),
        ],
        hooks: {
          drawClear: [(self) => drawPeriods(self, marks.firing, readColor('--critical-soft'))],
          setSelect: [(self) => zoom(self, handleZoom)],
          setSeries: [(_, at, changed) => void (nearest = 'focus' in changed ? (at ?? 0) : nearest)],
          setCursor: [(self) => handlePoint(findHoveredPoint(self, nearest))],
        },
      },
      [
        [...data.times],
        ...data.columns.map((column) => [...column]),
        ...marks.thresholds.map((value) => data.times.map(() => value)),
      ],
      place.current!,
    );
    return () => plot.destroy();
    // `scheme` is a dependency because the colors of the axes change with it.
  }, [data, format, marks, height, only, width, zone, scheme]);
  return <div ref={ref} style={{ minHeight: height }} />;
}

function createLine(series: number, show: boolean): uPlot.Series {
  return { stroke: getSeriesColor(series), width: 1.5, show };
}

function drawPeriods(plot: uPlot, periods: readonly Period[], color: string): void {
  const { ctx, bbox } = plot;
  const toPosition = (ms: number): number =>
    clamp(plot.valToPos(ms / 1_000, 'x', true), bbox.left, bbox.left + bbox.width);
  ctx.fillStyle = color;
  for (const { startMs, endMs } of periods) {
    const left = toPosition(startMs);
    ctx.fillRect(left, bbox.top, toPosition(endMs) - left, bbox.height);
  }
}

function createAxes(readColor: (name: string) => string, zone: Zone, format: FormatValue): uPlot.Axis[] {
  const stroke = readColor('--ink-2');
  const line = readColor('--line');
  const shared = { stroke, grid: { stroke: line, width: 1 }, ticks: { stroke: line, width: 1 } };
  return [
    { ...shared, size: 34, values: (_, times, __, ___, step) => times.map((time) => formatAxisTime(time, step, zone)) },
    { ...shared, size: (_, labels) => measureAxis(labels), values: (_, values) => values.map(format) },
  ];
}

/** Returns the width in pixels that labels such as `1h 23m 20s` need. uPlot first asks without any labels. */
function measureAxis(labels: readonly string[] | null): number {
  return findMax(labels ?? [], ({ length }) => 20 + 7 * length, 62);
}

function zoom(plot: uPlot, onZoom: PlotProps['onZoom']): void {
  const { left, width } = plot.select;
  if (width > 0) onZoom(plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x'));
}

function findHoveredPoint({ cursor, over }: uPlot, nearest: number): HoveredPoint | null {
  const { idx, left = -1, top = -1 } = cursor;
  if (typeof idx !== 'number' || left < 0 || nearest === 0) return null;
  return { series: nearest - 1, at: idx, left: left + over.offsetLeft, top: top + over.offsetTop };
}
