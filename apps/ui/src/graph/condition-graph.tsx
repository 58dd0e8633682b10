import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { Labels } from '@tocsin/api/labels';
import { type Condition, parseCondition, restrictToSeries, findAlertSeries } from '@tocsin/promql/condition';
import { useMemo } from 'react';
import { formatAddress, type Params } from '../browser/address';
import { navigate } from '../browser/use-address';
import { Loading } from '../components/states';
import { ClockTime, currentMs, useNow } from '../time/times';
import { type Period, rangeAround, shortNumber } from './chart-data';
import classes from './graph.module.css';
import { LazyGraph } from './lazy-graph';
import { numberAt, queryAt, queryRange } from './metrics.client';

const REFRESH_MS = 30_000;
const HEIGHT = 170;

/** With more series than this, only those are drawn for which the condition is true. */
const MAX_SERIES = 50;

export interface ConditionGraphProps {
  /** The expression of an alerting rule. */
  readonly expr: string;
  /** Labels of the alert whose series to draw. Null: all series of the rule. */
  readonly alert: Labels | null;
  /** When it was firing; `endMs` is null while it still is. */
  readonly firing: readonly { readonly startMs: number; readonly endMs: number | null }[];
}

/** The values that an alerting rule looks at, its threshold, and when it was firing. */
export default function ConditionGraph({ expr, alert, firing }: ConditionGraphProps) {
  const nowMs = useNow(REFRESH_MS);
  const condition = useMemo(() => parseCondition(expr), [expr]);
  const isOver = firing.length > 0 && firing.every(({ endMs }) => endMs !== null);
  const periodsAt = (ms: number): Period[] => firing.map(({ startMs, endMs }) => ({ startMs, endMs: endMs ?? ms }));
  const periods = periodsAt(nowMs);
  const range = rangeAround(periods, nowMs);
  // After an alert has resolved, its graph still shows what follows, until a tenth of the range is after the end.
  const isFixed = isOver && range.endMs === rangeAround(periods, Infinity).endMs;
  const { data, error } = useQuery({
    // Without the current time: another key would cancel the request, so that a slow query never finishes.
    queryKey: ['condition', expr, alert, isFixed ? range : 'now'],
    refetchInterval: !isFixed && REFRESH_MS,
    queryFn: async ({ signal }) => {
      const ms = currentMs();
      const asked = isFixed ? range : rangeAround(periodsAt(ms), ms);
      const query = await queryFor(expr, condition, alert, isOver ? periods[0]!.startMs : asked.endMs, signal);
      const answer = query === null ? null : await queryRange(query, asked, signal);
      return answer && { series: answer.data.result, range: asked };
    },
    placeholderData: keepPreviousData,
  });
  const marksKey = JSON.stringify(periods);
  const marks = useMemo(
    () => ({ thresholds: condition.thresholds, firing: JSON.parse(marksKey) as Period[] }),
    [condition, marksKey],
  );
  if (data === null) return null;
  const zoom = (start: number, end: number): void =>
    navigate(['query'], queryParams(condition.measured, Math.round(end - start), Math.round(end)));
  const hasData = data !== undefined && data.series.length > 0;
  // The page of an alert has its labels, so its series needs no legend.
  const [seconds = 0, value] = (alert !== null && data?.series.length === 1 && data.series[0]?.values?.at(-1)) || [];
  const isOld =
    value !== undefined && hasData && (isOver || seconds * 1_000 < data.range.endMs - 2 * data.range.stepMs);
  const rangeSeconds = (range.endMs - range.startMs) / 1_000;
  return (
    <figure className={classes.condition}>
      {error !== null && <p className={classes.note}>The query failed: {error.message}</p>}
      {error === null && data === undefined && <Loading />}
      {data?.series.length === 0 && <p className={classes.note}>No data in this period.</p>}
      {hasData && <LazyGraph {...data} marks={marks} height={HEIGHT} hasLegend={value === undefined} onZoom={zoom} />}
      <figcaption>
        {value !== undefined && (
          <strong>
            Value {shortNumber(Number(value))}{' '}
            {isOld && (
              <>
                at <ClockTime ms={seconds * 1_000} />
              </>
            )}
          </strong>
        )}
        {hasData && condition.thresholds.length > 0 && (
          <span className={classes.threshold}>threshold {condition.thresholds.map(shortNumber).join(', ')}</span>
        )}
        {hasData && periods.length > 0 && !isOld && <span className={classes.firing}>firing</span>}
        <a href={formatAddress(['query'], queryParams(expr, rangeSeconds, isOver ? range.endMs / 1_000 : undefined))}>
          Open query
        </a>
      </figcaption>
    </figure>
  );
}

/** Which series to draw. Null: no evaluator is configured. */
async function queryFor(
  expr: string,
  { measured, thresholds }: Condition,
  alert: Labels | null,
  atMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  if (alert !== null) {
    const answer = await queryAt(expr, atMs, signal);
    const labels = answer && findAlertSeries(answer.data, alert);
    return answer && (labels === null ? expr : restrictToSeries(measured, labels));
  }
  if (thresholds.length === 0) return expr;
  return ((await numberAt(`count(${measured}\n)`, atMs, signal)) ?? 0) > MAX_SERIES ? expr : measured;
}

function queryParams(expr: string, rangeSeconds: number, endSeconds?: number): Params {
  const end: Params = endSeconds === undefined ? [] : [['end', String(endSeconds)]];
  return [['expr', expr], ['range', String(rangeSeconds)], ...end];
}
