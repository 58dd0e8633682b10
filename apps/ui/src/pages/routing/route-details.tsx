import type { Route } from '@tocsin/api/routes';
import type { ReactNode } from 'react';
import { plural } from '../../components/wording';
import { addressWith } from '../../filter/filter-params';
import { routeSettings } from './route-settings';
import classes from './routing.module.css';

/** For each route of the tree, by its ID: the settings that it changes, and the number of its alerts. `counts`: by ID of the route. */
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
  /** Number of its firing alerts. */
  readonly alerts: number;
}

function Details({ route, parent, alerts }: DetailsProps) {
  const { id, isMutedByTime } = route;
  return (
    <>
      {isMutedByTime && <span className={classes.muted}>muted now</span>}
      <span className={classes.settings}>{routeSettings(route, parent).join(' · ')}</span>
      {alerts > 0 && (
        <a className={classes.count} href={addressWith('alerts', { '@route': id })}>
          {alerts} {plural(alerts, 'alert')}
        </a>
      )}
    </>
  );
}
