import type { TimelineEvent, TimelineKind } from '@tocsin/api/timeline';
import { indexBy } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { DAY_MS } from '@tocsin/common/time/units';
import { useMemo } from 'react';
import { useSettings } from '../../browser/local-storage';
import { useExplanation } from '../../features/explain/explain-alert';
import type { Period } from '../../features/graph/chart-data';
import { useShownState } from '../../live/use-live';
import { formatAxisTime, toIsoTime } from '../../time/format-time';
import { useClockFormat, useNow } from '../../time/times';
import { useNewestEvents, useTimeline } from '../../features/timeline/use-timeline';
import { buildAlertChart, chooseAxisTicks, type ChartRow, listSilencedSpans } from './alert-chart';
import classes from './alert-chart.module.css';
import { listSilencesDuring } from './firing-periods';
import { useAlertingRule } from './alerting-rule';
import { mayProblemGoOn, type ShownAlert, useAlertEnd, useEndReason, useFiringPeriods } from './use-alert-history';

const REFRESH_MS = 5_000;
const MAX_TICKS = 5;

/** The chart begins a little before the alert, so events are loaded from this long before its start. */
const LEAD_MS = DAY_MS;

/** Charts when an alert was pending, firing, acknowledged, and suppressed, and when notifications were sent. */
export function AlertChart({ alert, isResolved }: ShownAlert) {
  const { fingerprint, labels, startsAt } = alert;
  const nowMs = useNow(REFRESH_MS);
  const { silences } = useShownState();
  const { data: explanation } = useExplanation(labels);
  const events = useEvents(fingerprint, toIsoTime(Math.max(0, startsAt - LEAD_MS)));
  const { data: recorded } = useFiringPeriods(fingerprint, isResolved);
  const pendingMs = (useAlertingRule(alert)?.duration ?? 0) * 1_000;
  const endsAtMs = useAlertEnd(alert, isResolved);
  const isEndUnknown = mayProblemGoOn(useEndReason(alert, isResolved));
  const silencesOfAlert = listSilencesDuring(
    { startMs: startsAt, endMs: endsAtMs ?? nowMs },
    labels,
    recorded?.silences ?? [],
  );
  const chart = buildAlertChart({
    startsAtMs: startsAt,
    endsAtMs,
    isEndUnknown,
    pendingMs,
    earlier: recorded?.periods.slice(1) ?? [],
    events,
    silenced: listSilencedSpans(silencesOfAlert, explanation ?? { silencedBy: [] }, silences),
    explanation,
    nowMs,
  });
  const toPosition = (ms: number): string =>
    `${(((ms - chart.startMs) / (chart.endMs - chart.startMs)) * 100).toFixed(2)}%`;
  return (
    <div className={classes.chart} role="group" aria-label="Timeline chart">
      {chart.rows.map((row) => (
        <Row key={row.name} row={row} toPosition={toPosition} />
      ))}
      <Axis chart={chart} nowMs={nowMs} toPosition={toPosition} />
    </div>
  );
}

type ToPosition = (ms: number) => string;

function Row({ row: { name, spans, notifications }, toPosition }: { row: ChartRow; toPosition: ToPosition }) {
  const formatTime = useClockFormat();
  const timeText = (ms: number): string => formatTime(ms, true);
  const texts = [
    ...spans.map(({ state, startMs, endMs }) => `${state} ${timeText(startMs)} to ${timeText(endMs)}`),
    ...notifications.map(({ outcome, atMs }) => `${outcome} ${timeText(atMs)}`),
  ];
  return (
    <>
      <span className={classes.name} title={name}>
        {name}
      </span>
      <div className={classes.track} role="img" aria-label={`${name}: ${texts.join(', ')}`}>
        {spans.map(({ state, startMs, endMs }, at) => (
          <span
            key={startMs}
            className={classes.span}
            data-state={state}
            title={texts[at]}
            style={{ left: toPosition(startMs), right: `calc(100% - ${toPosition(endMs)})` }}
          />
        ))}
        {notifications.map(({ outcome, atMs }, at) => (
          <span
            key={`${outcome} ${atMs}`}
            className={classes.dot}
            data-outcome={outcome}
            title={texts[spans.length + at]}
            style={{ left: toPosition(atMs) }}
          />
        ))}
      </div>
    </>
  );
}

function Axis({ chart, nowMs, toPosition }: { chart: Period; nowMs: number; toPosition: ToPosition }) {
  const { zone } = useSettings();
  const offsetMs = zone === 'utc' ? 0 : new Date(nowMs).getTimezoneOffset() * -60_000;
  const { stepMs, times } = chooseAxisTicks(chart, MAX_TICKS, offsetMs);
  return (
    <div className={classes.axis} aria-hidden>
      {times.map((ms) => (
        <span key={ms} style={{ left: toPosition(ms) }}>
          {formatAxisTime(ms / 1_000, stepMs / 1_000, zone)}
        </span>
      ))}
    </div>
  );
}

const EVENT_KINDS = ['delivered', 'failed', 'verdict', 'acknowledgement'] as const satisfies readonly TimelineKind[];

/**
 * Returns the alert's timeline events, newest first, including older ones that only the chart shows. Each kind is
 * fetched separately, so that the many events of a failing receiver don't crowd out the others.
 */
function useEvents(fingerprint: string, from: string): readonly TimelineEvent[] {
  const { data: latest } = useTimeline({ fingerprint, from });
  const queries = EVENT_KINDS.map((kind) => ({ fingerprint, kind, from }));
  const { data: older } = useNewestEvents(queries, 200, { intervalMs: () => 60_000 });
  return useMemo(() => {
    const pages = [...(older ?? []), ...(latest?.pages ?? [])];
    const all = pages.flatMap(({ events }) => events);
    return [...indexBy(all, 'id').values()].sort(descending(({ at }) => Date.parse(at)));
  }, [latest, older]);
}
