import { Button, SegmentedControl } from '@mantine/core';
import { useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import type { Labels } from '@tocsin/api/labels';
import { describeLastPush, findLatePush } from '@tocsin/api/pushes';
import type { InstantQueryData, SampleText } from '@tocsin/api/queries';
import { unique } from '@tocsin/common/collections';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { type ReactNode, useMemo } from 'react';
import { pushParams, useParam } from '../../browser/use-address';
import { Card, Cell, LimitedList, Row } from '../../components/card';
import { SeriesLabels } from '../../features/filter/label-list';
import { NoEvaluator } from '../../components/no-evaluator';
import { Screen } from '../../components/screen';
import { EmptyState, NotLoaded, StaleDataWarning } from '../../components/states';
import { toOptions } from '../../components/texts';
import { useRetry } from '../../components/use-retry';
import { DEFAULT_RANGE, parseRangeMs, RANGES, createTimeRange } from '../../features/graph/chart-data';
import { LazyGraph } from '../../features/graph/lazy-graph';
import { type MetricsResult, queryAt, queryRange, useLastPushes } from '../../features/graph/metrics';
import { ClockTime, currentMs, useNow } from '../../time/times';
import { ExpressionEditor } from './expression-editor';
import { QueryPanel, rememberQuery } from './query-panel';
import classes from './query.module.css';
import { explainEmptyResult } from './why-empty';

const REFRESH_MS = 15_000;

/** Renders `#/query?expr=…`: the result of a PromQL expression as a graph or table. */
export default function QueryPage() {
  const queries = useQueryClient();
  const retry = useRetry();
  const expr = useParam('expr');
  const isTable = useParam('view') === 'table';
  const run = (text: string): void => {
    if (text.trim() !== '') rememberQuery(text);
    if (text === expr) void retry(() => queries.invalidateQueries({ queryKey: ['metrics'] }));
    else pushParams({ expr: text });
  };
  const controls = (
    <div className={classes.controls}>
      <SegmentedControl
        size="xs"
        aria-label="View"
        value={isTable ? 'table' : 'graph'}
        onChange={(view) => pushParams({ view: view === 'graph' ? '' : view })}
        data={toOptions({ graph: 'Graph', table: 'Table' })}
      />
      <TimeControls isTable={isTable} />
    </div>
  );
  return (
    <Screen title="Query" state="Run PromQL on the metrics that your rules see." panel={<QueryPanel current={expr} />}>
      <Card isPadded>
        <ExpressionEditor expr={expr} onRun={run} />
      </Card>
      {expr !== '' && (
        <Card>
          {controls}
          {isTable ? <TableView expr={expr} /> : <GraphView expr={expr} />}
        </Card>
      )}
    </Screen>
  );
}

/** Returns the end of the graph or the evaluation time of the table. It comes from the URL and defaults to now. */
function useEndMs(): { readonly endMs: number; readonly isNow: boolean } {
  const end = Number(useParam('end'));
  const nowMs = useNow(REFRESH_MS);
  return end > 0 ? { endMs: end * 1_000, isNow: false } : { endMs: nowMs, isNow: true };
}

/** Renders the controls for the length and end of the time range. */
function TimeControls({ isTable }: { isTable: boolean }) {
  const { endMs, isNow } = useEndMs();
  const name = useParam('range') || DEFAULT_RANGE;
  const rangeMs = parseRangeMs(name);
  const nowMs = useNow(REFRESH_MS);
  const endAt = (ms: number): void => pushParams({ end: ms >= nowMs ? '' : String(Math.round(ms / 1_000)) });
  return (
    <>
      <SegmentedControl
        size="xs"
        aria-label="Time range"
        value={RANGES.has(name) ? name : ''}
        onChange={(range) => pushParams({ range: range === DEFAULT_RANGE ? '' : range })}
        data={[...RANGES.keys()]}
      />
      <Button.Group>
        <Button size="xs" aria-label="Earlier" onClick={() => endAt(endMs - rangeMs / 2)}>
          ‹
        </Button>
        <Button size="xs" disabled={isNow} onClick={() => pushParams({ end: '' })}>
          Now
        </Button>
        <Button size="xs" aria-label="Later" disabled={isNow} onClick={() => endAt(endMs + rangeMs / 2)}>
          ›
        </Button>
      </Button.Group>
      {!isNow && (
        <span className={classes.time}>
          {isTable ? 'at' : 'until'} <ClockTime at={endMs} seconds />
        </span>
      )}
    </>
  );
}

function GraphView({ expr }: { expr: string }) {
  const { endMs, isNow } = useEndMs();
  const rangeName = useParam('range');
  const query = useQuery({
    // Keep the current time out of the key. A new key cancels the request, so a slow query would never finish.
    queryKey: ['metrics', 'graph', expr, rangeName, isNow ? 'now' : endMs],
    refetchInterval: isNow && REFRESH_MS,
    queryFn: async ({ signal }) => {
      const range = createTimeRange(parseRangeMs(rangeName), isNow ? currentMs() : endMs);
      const result = await queryRange(expr, range, signal);
      return result && { ...result, range };
    },
    placeholderData: (data, previous) => (previous?.queryKey[2] === expr ? data : undefined),
  });
  const zoom = (start: number, end: number): void => {
    const changes = { range: String(Math.max(10, Math.round(end - start))), end: String(Math.round(end)) };
    pushParams(changes);
  };
  return (
    <QueryResult query={query} isNow={isNow}>
      {({ data, range: shownRange }) =>
        data.result.length > 0 && (
          <div className={classes.result}>
            <LazyGraph series={data.result} range={shownRange} onZoom={zoom} />
          </div>
        )
      }
    </QueryResult>
  );
}

function TableView({ expr }: { expr: string }) {
  const { endMs, isNow } = useEndMs();
  const query = useQuery({
    queryKey: ['metrics', 'table', expr, isNow ? 'now' : endMs],
    refetchInterval: isNow && REFRESH_MS,
    queryFn: ({ signal }) => queryAt(expr, isNow ? currentMs() : endMs, signal),
  });
  return (
    <QueryResult query={query} isNow={isNow}>
      {({ data }) => data.result.length > 0 && <ResultTable data={data} />}
    </QueryResult>
  );
}

interface QueryResultProps<Data> {
  readonly query: UseQueryResult<Data | null>;
  /** Whether the query is for the current time, and so refreshes automatically. */
  readonly isNow: boolean;
  /** Renders the result, or returns false if it is empty. */
  readonly children: (result: Data) => ReactNode;
}

/** Renders a query's result with its warnings, or its loading, error, or empty state. */
function QueryResult<Data extends NonNullable<MetricsResult<InstantQueryData>>>({
  query,
  isNow,
  children,
}: QueryResultProps<Data>) {
  const { data, error, dataUpdatedAt } = query;
  if (data === undefined) return <NotLoaded query={query} title="The query failed" />;
  if (data === null) return <NoEvaluator purpose="query metrics" />;
  return (
    <>
      {error !== null && (
        <p className={classes.warning} role="alert">
          Not refreshed since <ClockTime at={dataUpdatedAt} seconds />: {error.message}
        </p>
      )}
      {isNow && error === null && (
        <div className={classes.stale}>
          <StaleDataWarning query={query} everyMs={REFRESH_MS} />
        </div>
      )}
      {data.notes.map((note) => (
        <p key={note} className={classes.warning}>
          {note}
        </p>
      ))}
      {isNow && <LatePushes data={data.data} />}
      {children(data) || <NoData />}
    </>
  );
}

function NoData() {
  const expr = useParam('expr');
  const { endMs, isNow } = useEndMs();
  const { data, error } = useQuery({
    queryKey: ['metrics', 'why empty', expr, isNow ? 'now' : endMs],
    queryFn: ({ signal }) => explainEmptyResult(expr, isNow ? currentMs() : endMs, signal),
  });
  return <EmptyState title="No data">{data ?? (error && 'Check names, labels and the time range.')}</EmptyState>;
}

const MAX_LATE_GROUPS = 3;

/** Warns if the result has pushed metrics whose next push is overdue. Queries return their old values as current. */
function LatePushes({ data }: { data: InstantQueryData }) {
  const pushes = useLastPushes();
  const nowMs = useNow(REFRESH_MS);
  const late = useMemo(() => {
    const series = data.resultType === 'vector' || data.resultType === 'matrix' ? data.result : [];
    return unique(series.flatMap(({ metric }) => findLatePush(metric, pushes) ?? []));
  }, [data, pushes]);
  if (late.length === 0) return null;
  return (
    <div className={classes.warning}>
      {late.slice(0, MAX_LATE_GROUPS).map((push) => (
        <div key={formatLabelSet(push.labels)}>
          {formatLabelSet(push.labels)}: {describeLastPush(push, nowMs)}
        </div>
      ))}
      {late.length > MAX_LATE_GROUPS && <a href="#/targets">and {late.length - MAX_LATE_GROUPS} more</a>}
    </div>
  );
}

interface ResultRow {
  readonly labels: Labels;
  /** One sample for an instant vector, or all samples of a range vector. */
  readonly samples: readonly SampleText[];
}

/** Renders the result of an instant query. */
function ResultTable({ data }: { data: InstantQueryData }) {
  const rows = toRows(data).map((row, at) => ({ ...row, key: String(at) }));
  return (
    <LimitedList label="Result" isTight entries={rows} limit={100}>
      {({ key, labels, samples }) => (
        <Row key={key}>
          <Cell>
            <SeriesLabels labels={labels} />
          </Cell>
          <span className={classes.values}>
            {samples.map(([time, value]) => (
              <span key={time}>{samples.length === 1 ? value : `${value} @${time}`}</span>
            ))}
          </span>
        </Row>
      )}
    </LimitedList>
  );
}

function toRows(data: InstantQueryData): ResultRow[] {
  switch (data.resultType) {
    case 'vector':
      return data.result.map(({ metric, value }) => ({ labels: metric, samples: value ? [value] : [] }));
    case 'matrix':
      return data.result.map(({ metric, values = [] }) => ({ labels: metric, samples: values }));
    case 'scalar':
    case 'string':
      return [{ labels: {}, samples: [data.result] }];
  }
}
