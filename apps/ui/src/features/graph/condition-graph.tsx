import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { Labels } from '@tocsin/api/labels';
import type { AlertingRule } from '@tocsin/api/rules';
import { chooseValueFormat, type FormatValue } from '@tocsin/go-template/value-format';
import {
  type Condition,
  OPERATOR_WORDS,
  findComparison,
  parseCondition,
  restrictToSeries,
  findAlertSeries,
} from '@tocsin/promql/condition';
import { useMemo } from 'react';
import { formatAddress, type Params } from '../../browser/address';
import { navigate } from '../../browser/use-address';
import { Loading } from '../../components/states';
import { ClockTime, currentMs, useNow } from '../../time/times';
import { type Period, chooseRangeAround } from './chart-data';
import classes from './graph.module.css';
import { LazyGraph } from './lazy-graph';
import { queryNumber, queryAt, queryRange } from './metrics';

const REFRESH_MS = 30_000;
/** The plot's height in pixels. An alert's is lower, so that its timeline stays in sight. */
const HEIGHTS = { alert: 125, rule: 170 };

/** If a rule has more series than this, the graph shows only those that meet the rule's condition. */
const MAX_SERIES = 50;

interface ConditionGraphProps {
  readonly rule: AlertingRule;
  /** The labels of the alert whose series to draw, or null to draw all series of the rule. */
  readonly alert: Labels | null;
  /** The periods when the alert was firing. `endMs` is null if it is still firing. */
  readonly firing: readonly { readonly startMs: number; readonly endMs: number | null }[];
  /** Runs after each query, which may have failed over to another server. If it returns false, nothing is drawn. */
  readonly confirmSource?: ((signal: AbortSignal) => Promise<boolean>) | undefined;
}

/** Graphs the values that an alerting rule compares, with its threshold and the periods when it was firing. */
export default function ConditionGraph({ rule, alert, firing, confirmSource }: ConditionGraphProps) {
  const expr = rule.query;
  const format = chooseValueFormat(rule.annotations);
  const nowMs = useNow(REFRESH_MS);
  const condition = useMemo(() => parseCondition(expr), [expr]);
  const isOver = firing.length > 0 && firing.every(({ endMs }) => endMs !== null);
  const periodsAt = (ms: number): Period[] => firing.map(({ startMs, endMs }) => ({ startMs, endMs: endMs ?? ms }));
  const periods = periodsAt(nowMs);
  const range = chooseRangeAround(periods, nowMs);
  // A resolved alert's graph stops moving and refreshing once it includes some time after the alert's end.
  const isFixed = isOver && range.endMs === chooseRangeAround(periods, Infinity).endMs;
  const { data, error } = useQuery({
    // Keep the current time out of the key. A new key cancels the request, so a slow query would never finish.
    queryKey: ['condition', expr, alert, isFixed ? range : 'now'],
    refetchInterval: !isFixed && REFRESH_MS,
    queryFn: async ({ signal }) => {
      const ms = currentMs();
      const asked = isFixed ? range : chooseRangeAround(periodsAt(ms), ms);
      const query = await buildGraphQuery(rule, condition, alert, isOver ? periods[0]!.startMs : asked.endMs, signal);
      const result = query === null ? null : await queryRange(query, asked, signal);
      if (result === null || (await confirmSource?.(signal)) === false) return null;
      return { series: result.data.result, range: asked };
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
  // The alert's own series needs no legend, because the panel already shows its labels. Show its last value instead.
  // A series with any other label value keeps its legend, because it may belong to another alert.
  const own = alert !== null && data?.series.length === 1 ? findAlertSeries(data.series, alert, {}) : null;
  const [seconds = 0, value] = own?.values?.at(-1) ?? [];
  const isOld =
    value !== undefined && hasData && (isOver || seconds * 1_000 < data.range.endMs - 2 * data.range.stepMs);
  const rangeSeconds = (range.endMs - range.startMs) / 1_000;
  const height = alert === null ? HEIGHTS.rule : HEIGHTS.alert;
  return (
    <figure className={classes.condition}>
      {error !== null && <p className={classes.note}>The query failed: {error.message}</p>}
      {error === null && data === undefined && <Loading />}
      {data?.series.length === 0 && <p className={classes.note}>No data in this period.</p>}
      {hasData && (
        <LazyGraph
          {...data}
          format={format}
          marks={marks}
          height={height}
          hasLegend={value === undefined}
          onZoom={zoom}
        />
      )}
      <figcaption>
        {value !== undefined && (
          <span>
            {isOld ? 'Was' : 'Now'} <strong>{format(Number(value))}</strong>
            {isOld && ' at '}
            {isOld && <ClockTime at={seconds * 1_000} />}.
          </span>
        )}
        {hasData && condition.thresholds.length > 0 && <span>{describeThresholds(expr, condition, format)}</span>}
        <a href={formatAddress(['query'], queryParams(expr, rangeSeconds, isOver ? range.endMs / 1_000 : undefined))}>
          Open query
        </a>
      </figcaption>
    </figure>
  );
}

/** Returns a sentence such as `Fires above 5.` */
function describeThresholds(expr: string, { thresholds }: Condition, format: FormatValue): string {
  const numbers = thresholds.map(format).join(' and ');
  const comparison = findComparison(expr);
  return comparison === null
    ? `The thresholds are ${numbers}.`
    : `Fires ${OPERATOR_WORDS[comparison.operator]} ${numbers}.`;
}

/** Returns the PromQL query for the series to draw, or null if no evaluator is configured. */
async function buildGraphQuery(
  { query: expr, labels: ruleLabels }: AlertingRule,
  { measured, thresholds }: Condition,
  alert: Labels | null,
  atMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  if (alert !== null) {
    const result = await queryAt(expr, atMs, signal);
    if (result === null) return null;
    const own = result.data.resultType === 'vector' ? findAlertSeries(result.data.result, alert, ruleLabels) : null;
    return own === null ? expr : restrictToSeries(measured, own.metric);
  }
  if (thresholds.length === 0) return expr;
  return ((await queryNumber(`count(${measured}\n)`, atMs, signal)) ?? 0) > MAX_SERIES ? expr : measured;
}

function queryParams(expr: string, rangeSeconds: number, endSeconds?: number): Params {
  const end: Params = endSeconds === undefined ? [] : [['end', String(endSeconds)]];
  return [['expr', expr], ['range', String(rangeSeconds)], ...end];
}
