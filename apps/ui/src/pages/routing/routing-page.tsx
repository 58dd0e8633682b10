import type { Route, Routes, TimeInterval } from '@tocsin/api/routes';
import { type ReactNode, useDeferredValue, useMemo } from 'react';
import { useApi } from '../../api/request.client';
import { timeParam } from '../../browser/address';
import { changeParams, navigate, useAddress } from '../../browser/use-address';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleDataWarning } from '../../components/states';
import { plural } from '../../components/texts';
import { countRoutes, withEvaluation } from '../../explain/evaluated-route';
import { DeliveryExplanations, useExplanation } from '../../explain/explain-alert';
import { RouteTree } from '../../explain/route-tree';
import { FilterBar } from '../../filter/filter-bar';
import { formatFilterAddress, parseFilterParams, withFilterParams } from '../../filter/filter-params';
import { isLabel, toLabels, formatTerm } from '../../filter/term';
import { useShownState } from '../../live/use-live';
import { Calendar, type CalendarRow } from '../../time/calendar';
import { TimeInput } from '../../time/times';
import { countByRoute, listRouteSettings } from './routing';
import classes from './routing.module.css';

const REFRESH_MS = 10_000;

/** In a tree with more routes than this, the routes that the alert didn't match start collapsed. */
const MAX_OPEN_ROUTES = 40;

/** Renders `#/routing?filter={…}&at=…`: the routing tree, and the routes that an alert with these labels matches. */
export default function RoutingPage() {
  const query = useApi<Routes>('tocsin/v1/routes', { refetchInterval: REFRESH_MS });
  const { data } = query;
  if (data === undefined) return <NotLoaded query={query} />;
  return (
    <DocumentPage title="Routing" intro="An alert follows the first matching route, then that route's children.">
      <StaleDataWarning query={query} />
      <TestedRoutes route={data.route} />
      {data.timeIntervals.length > 0 && (
        <PageSection title="Time intervals">
          <Calendar startMs={Date.now()} days={7} rows={data.timeIntervals.map(calendarRow)} />
        </PageSection>
      )}
    </DocumentPage>
  );
}

function TestedRoutes({ route }: Pick<Routes, 'route'>) {
  const { params } = useAddress();
  const labels = useMemo(() => toLabels(parseFilterParams(params).terms), [params]);
  const explained = useExplanation(labels, { atMs: timeParam(params, 'at') });
  const explanation = explained.data ?? null;
  const tree = useMemo(() => withEvaluation(route, explanation?.route ?? null), [route, explanation]);
  const { alerts, groups } = useDeferredValue(useShownState());
  // Count from the live alerts instead of using the API's counts, so that each number matches the list it links to.
  const counts = useMemo(() => countByRoute({ alerts, groups }), [alerts, groups]);
  const details = useMemo(() => routeDetails(route, counts), [route, counts]);
  const count = countRoutes(tree);
  return (
    <>
      <PageSection title="Test routing" note="Receivers for these labels, now or at another time">
        <AlertInput />
        {explanation === null && explained.error && <NotLoaded query={explained} />}
        {explanation !== null && (
          <div className={classes.result}>
            <DeliveryExplanations explanation={explanation} />
          </div>
        )}
      </PageSection>
      <PageSection title="Routes" {...(count > 1 && { note: String(count) })}>
        <div className={classes.routes}>
          <RouteTree root={tree} isCollapsed={count > MAX_OPEN_ROUTES} details={details} />
        </div>
      </PageSection>
    </>
  );
}

/** Renders the inputs for an alert's labels and the evaluation time, both of which are stored in the URL. */
export function AlertInput() {
  const { params } = useAddress();
  const { terms, errors } = useMemo(() => parseFilterParams(params), [params]);
  const unused = terms.filter((term) => !isLabel(term)).map(formatTerm);
  return (
    <div className={classes.alert}>
      <FilterBar
        terms={terms}
        onChange={(next) => navigate(['routing'], withFilterParams(params, next), { replace: true })}
        label="Labels of the alert"
        placeholder={'alertname="DiskFull", severity="critical"'}
        errors={[...errors, ...unused.map((text) => `${text} is not a label; use the form team="storage"`)]}
      />
      <TimeInput
        label="Evaluate at"
        prefix="at"
        ms={timeParam(params, 'at')}
        onChange={(ms) => changeParams({ at: ms === null ? '' : new Date(ms).toISOString() })}
      />
    </div>
  );
}

/** Returns a function that renders a route's own settings and number of alerts. `counts` is keyed by route ID. */
export function routeDetails(root: Route, counts: ReadonlyMap<string, number>): (id: string) => ReactNode {
  const details = new Map<string, ReactNode>();
  const add = (route: Route, parent: Route | null): void => {
    details.set(route.id, <Details route={route} parent={parent} alerts={counts.get(route.id) ?? 0} />);
    for (const child of route.routes) add(child, route);
  };
  add(root, null);
  return (id) => details.get(id);
}

interface DetailsProps {
  readonly route: Route;
  readonly parent: Route | null;
  /** The number of firing alerts on this route. */
  readonly alerts: number;
}

function Details({ route, parent, alerts }: DetailsProps) {
  const { id, isMutedByTime } = route;
  return (
    <>
      {isMutedByTime && <span className={classes.muted}>muted now</span>}
      <span className={classes.settings}>{listRouteSettings(route, parent).join(' · ')}</span>
      {alerts > 0 && (
        <a className={classes.count} href={formatFilterAddress('alerts', { '@route': id })}>
          {alerts} {plural(alerts, 'alert')}
        </a>
      )}
    </>
  );
}

function calendarRow({ name, isActive, spans }: TimeInterval): CalendarRow {
  return {
    name,
    note: isActive ? 'active' : 'inactive',
    spans: spans.map(({ from, to }) => ({ fromMs: Date.parse(from), toMs: Date.parse(to), text: '', kind: 'muted' })),
  };
}
