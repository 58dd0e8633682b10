import { Button, SegmentedControl } from '@mantine/core';
import { type Insights, MEMORY_ADVICE } from '@tocsin/api/report';
import { RETENTION_ADVICE } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { DAY_MS } from '@tocsin/common/time/units';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { useState } from 'react';
import { useApi } from '../../api/request';
import { useSettings } from '../../browser/local-storage';
import { changeParams, useParam } from '../../browser/use-address';
import { Card } from '../../components/card';
import { Screen } from '../../components/screen';
import { EmptyState, NotLoaded } from '../../components/states';
import { toOptions } from '../../components/texts';
import { FilterBar } from '../../features/filter/filter-bar';
import { listLabelMatchers } from '../../features/filter/term';
import { useFilter } from '../../features/filter/use-filter';
import { formatDay } from '../../time/days';
import { getTimeZoneName } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import classes from './insights.module.css';
import { AlertRanking, Figures } from './load-cards';
import { NightsCard } from './nights-card';
import { SuggestionPanel, SuggestionTeaser } from './suggestion-panel';

const PERIODS = toOptions<string>({ '7': '7 days', '28': '28 days' });

/** A report is a lot of work for the notifier, and changes slowly. */
const FRESH_MS = 60_000;

/** Renders `#/insights`: who was paged how often, by which alerts, and the one change that would help most. */
export default function InsightsPage() {
  const { zone } = useSettings();
  const [isFilterOpen, setFilterOpen] = useState(false);
  const days = useParam('days') === '7' ? 7 : 28;
  const { terms, errors } = useFilter();
  const matchers = listLabelMatchers(terms);
  const search = new URLSearchParams({ from: `${days}d`, location: getTimeZoneName(zone) });
  if (matchers.length > 0) search.set('filter', formatMatchers(matchers));
  const query = useApi<Insights>(`tocsin/v1/report/insights?${search}`, { staleTime: FRESH_MS });
  const { data } = query;

  const formatEnd = (time: string): string => formatDay(Date.parse(time), zone, { day: 'numeric', month: 'long' });
  const hasFilter = isFilterOpen || terms.length > 0 || errors.length > 0;
  const actions = (
    <>
      {!hasFilter && (
        <Button px="sm" onClick={() => setFilterOpen(true)}>
          Filter
        </Button>
      )}
      <SegmentedControl
        aria-label="Period"
        data={PERIODS}
        value={String(days)}
        onChange={(next) => changeParams({ days: next })}
      />
    </>
  );
  const toMs = Date.parse(data?.to ?? '');
  const period = { fromMs: toMs - days * DAY_MS, toMs };
  const hasPages = data !== undefined && data.total.pages > 0;
  const panel = hasPages && <SuggestionPanel key={data.suggestion?.alertname} insights={data} period={period} />;
  return (
    <Screen
      title="Insights"
      state={data && unique([data.from, data.to].map(formatEnd)).join(' to ')}
      actions={actions}
      panel={panel}
    >
      {hasFilter && (
        <div className={classes.filter}>
          <FilterBar
            label="Filter insights"
            placeholder='team="db"'
            errors={[terms.length > matchers.length ? 'Insights can filter only by labels' : '']}
          />
        </div>
      )}
      {data === undefined && <NotLoaded query={query} />}
      {data !== undefined && !hasPages && (
        <Card>
          <EmptyState title={`No ${data.counts} in this period`}>
            This screen shows who gets {data.counts}, which alerts cause them, and how to have fewer.
          </EmptyState>
        </Card>
      )}
      {hasPages && (
        <>
          <Figures report={data} />
          <SuggestionTeaser insights={data} />
          <AlertRanking report={data} suggested={data.suggestion?.alertname} />
          <NightsCard insights={data} period={period} showsShifts={matchers.length === 0} />
        </>
      )}
      {data !== undefined && <Caveats insights={data} />}
    </Screen>
  );
}

/** The number of gaps that are listed. */
const MAX_GAPS = 3;

/** Says which parts of the period the timeline lacks. */
function Caveats({ insights: { from, shortenedBy, isCutByRetention, gaps } }: { insights: Insights }) {
  if (shortenedBy === null && gaps.length === 0) return null;
  return (
    <div className={classes.caveats}>
      {shortenedBy === 'memory' && (
        <p>
          The report begins at <ClockTime at={from} />. {MEMORY_ADVICE}
        </p>
      )}
      {shortenedBy === 'timeline' && (
        <p>
          The timeline begins at <ClockTime at={from} />. {isCutByRetention && RETENTION_ADVICE}
        </p>
      )}
      {gaps.slice(-MAX_GAPS).map((gap) => (
        <p key={`${gap.from} ${gap.to}`}>
          Alerts may be missing from <ClockTime at={gap.from} /> to <ClockTime at={gap.to} />, because{' '}
          {gap.reason === 'downtime' ? 'no notifier was running' : 'the timeline dropped events'}.
        </p>
      ))}
      {gaps.length > MAX_GAPS && (
        <p>
          <code>tocsin report</code> lists all {gaps.length} gaps.
        </p>
      )}
    </div>
  );
}
