import type { Routes } from '@tocsin/api/routes';
import { useDeferredValue, useMemo } from 'react';
import { useApi } from '../../api/request.client';
import { timeParam } from '../../browser/address';
import { useAddress } from '../../browser/use-address';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleNote } from '../../components/states';
import { countRoutes, withEvaluation } from '../../explain/evaluated-route';
import { Answers, useExplanation } from '../../explain/explain-alert';
import { RouteTree } from '../../explain/route-tree';
import { parseFilterParams } from '../../filter/filter-params';
import { labelsOf } from '../../filter/term';
import { useShown } from '../../live/use-live';
import { AlertInput } from './alert-input';
import { countByRoute } from './count-alerts';
import { IntervalCalendar } from './interval-calendar';
import { routeDetails } from './route-details';
import classes from './routing.module.css';

const REFRESH_MS = 10_000;

/** In a tree with more routes, only the path of the alert is shown until the others are opened. */
const MAX_OPEN_ROUTES = 40;

/** `#/routing?filter={…}&at=…`: the routes, and the path of an alert with these labels through them. */
export default function RoutingPage() {
  const query = useApi<Routes>('tocsin/v1/routes', { refetchInterval: REFRESH_MS });
  const { data } = query;
  if (data === undefined) return <NotLoaded query={query} />;
  return (
    <DocumentPage title="Routing" intro="An alert follows the first matching route, then that route's children.">
      <StaleNote query={query} />
      <TestedRoutes route={data.route} />
      {data.timeIntervals.length > 0 && (
        <PageSection title="Time intervals">
          <IntervalCalendar intervals={data.timeIntervals} />
        </PageSection>
      )}
    </DocumentPage>
  );
}

function TestedRoutes({ route }: Pick<Routes, 'route'>) {
  const { params } = useAddress();
  const labels = useMemo(() => labelsOf(parseFilterParams(params).terms), [params]);
  const explained = useExplanation(labels, { atMs: timeParam(params, 'at') });
  const explanation = explained.data ?? null;
  const tree = useMemo(() => withEvaluation(route, explanation?.route ?? null), [route, explanation]);
  const { alerts, groups } = useDeferredValue(useShown());
  // Not those of the routes' own request: the list of alerts, to which they lead, has newer ones and none that have resolved.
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
            <Answers explanation={explanation} />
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
