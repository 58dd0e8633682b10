import { Button } from '@mantine/core';
import type { Routes, TimeInterval } from '@tocsin/api/routes';
import { type ReactNode, useDeferredValue, useMemo, useState } from 'react';
import { param, timeParam } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { useIsWide } from '../../browser/use-width';
import { Card } from '../../components/card';
import { ClockIcon } from '../../components/icons';
import { SearchField } from '../../components/list-controls';
import { Screen } from '../../components/screen';
import { NotLoaded, StaleDataWarning } from '../../components/states';
import { formatLargeCount } from '../../components/texts';
import { useExplanation } from '../../features/explain/explain-alert';
import { FilterBar } from '../../features/filter/filter-bar';
import { parseFilterParams } from '../../features/filter/filter-params';
import { formatTerm, isLabel, toLabels } from '../../features/filter/term';
import { useFilter } from '../../features/filter/use-filter';
import { useShownState } from '../../live/use-live';
import { buildRouteNodes } from '../../features/routing/route-nodes';
import { RoutePicture } from '../../features/routing/route-picture';
import { ROUTES_REFRESH_MS, useRoutes } from '../../features/routing/routes';
import { countByRoute } from '../../features/routing/routing';
import { Calendar, type CalendarRow } from '../../time/calendar';
import { TimeInput } from '../../components/time-field';
import { toIsoTime } from '../../time/format-time';
import { useNow } from '../../time/times';
import { AlertsToTest, RoutingAnswer, ShortAnswer } from './routing-answer';
import classes from './routing.module.css';

/** In a tree with more routes than this, the routes that don't concern the user start folded. */
const MAX_OPEN_ROUTES = 30;

/**
 * Renders `#/routing?filter={…}&at=…&text=…`: the routing tree, the path of an alert with these labels, and the routes
 * that contain the text.
 */
export default function RoutingPage() {
  const query = useRoutes();
  if (query.data === undefined) return <NotLoaded query={query} />;
  return <TestedRoutes {...query.data} warning={<StaleDataWarning query={query} everyMs={ROUTES_REFRESH_MS} />} />;
}

function TestedRoutes({ route, timeIntervals, warning }: Routes & { warning: ReactNode }) {
  const { params } = useAddress();
  const nowMs = useNow(60_000);
  const isWide = useIsWide();
  const labels = useMemo(() => toLabels(parseFilterParams(params).terms), [params]);
  const explained = useExplanation(labels, { atMs: timeParam(params, 'at') });
  const explanation = explained.data ?? null;
  const result = explanation?.route ?? null;
  const text = useDeferredValue(param(params, 'text').trim().toLowerCase());
  const { alerts, groups } = useDeferredValue(useShownState());
  // Count from the live alerts instead of using the API's counts, so that each number matches the list it links to.
  const alertsByRouteId = useMemo(() => countByRoute({ alerts, groups }), [alerts, groups]);
  const root = useMemo(
    () => buildRouteNodes(route, { result, alertsByRouteId, text }),
    [route, result, alertsByRouteId, text],
  );
  const count = root.below.routes + 1;
  const isLarge = count > MAX_OPEN_ROUTES;
  const search = (isLarge || param(params, 'text') !== '') && (
    <SearchField label="Search routes" placeholder="Matcher or receiver" />
  );
  return (
    <Screen
      title="Routing"
      state={`${formatLargeCount(count, 'route')}. Enter labels to see where an alert would go.`}
      actions={search}
      panel={explanation === null ? <AlertsToTest /> : <RoutingAnswer explanation={explanation} root={root} />}
    >
      {warning}
      <Card isPadded>
        <AlertInput />
        {explanation === null && explained.error && <NotLoaded query={explained} />}
        {explanation !== null && !isWide && <ShortAnswer root={root} />}
      </Card>
      <Card
        title="Routes"
        note={
          <>
            Checked from the top. The first match wins, unless it has <code>continue</code>.
          </>
        }
        action={
          <a className="link" href="#/status">
            Show YAML
          </a>
        }
        footer={text !== '' && !root.isNotable ? 'No route contains this text.' : undefined}
      >
        <RoutePicture root={root} isFolded={isLarge} isFocused={result !== null || text !== ''} />
      </Card>
      {timeIntervals.length > 0 && (
        <Card title="Time intervals" note="The next seven days">
          <Calendar startMs={nowMs} days={7} rows={timeIntervals.map(toCalendarRow)} />
        </Card>
      )}
    </Screen>
  );
}

/** Renders the inputs for an alert's labels and the evaluation time, both of which are stored in the URL. */
function AlertInput() {
  const { params } = useAddress();
  const { terms } = useFilter();
  const atMs = timeParam(params, 'at');
  const [isChoosingTime, setChoosingTime] = useState(atMs !== null);
  const unused = terms.filter((term) => !isLabel(term)).map(formatTerm);
  return (
    <div className={classes.alert}>
      <FilterBar
        label="Labels of the alert"
        placeholder={'alertname="DiskFull", severity="critical"'}
        errors={unused.map((text) => `${text} is not a label; use the form team="storage"`)}
      />
      {atMs !== null || isChoosingTime ? (
        <TimeInput
          label="Evaluate at"
          prefix="at"
          ms={atMs}
          onChange={(ms) => changeParams({ at: ms === null ? '' : toIsoTime(ms) })}
        />
      ) : (
        <Button leftSection={<ClockIcon />} title="Choose another time" onClick={() => setChoosingTime(true)}>
          Now
        </Button>
      )}
    </div>
  );
}

function toCalendarRow({ name, isActive, spans }: TimeInterval): CalendarRow {
  return {
    name,
    note: isActive ? 'active now' : 'inactive now',
    spans: spans.map(({ from, to }) => ({ fromMs: Date.parse(from), toMs: Date.parse(to), text: '', kind: 'muted' })),
  };
}
