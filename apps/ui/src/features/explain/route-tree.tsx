import type { ExplainedRoute } from '@tocsin/api/explanation';
import { describeRoutes, isOnPath, splitByPath } from './evaluated-route';
import classes from './route-tree.module.css';

/** Lists the routes that an alert matched, for its panel. The other routes are collapsed, with the matchers that failed. */
export function RouteTree({ root }: { root: ExplainedRoute }) {
  return (
    <ul className={classes.tree}>
      <Branch route={root} isRoot />
    </ul>
  );
}

function Branch({ route, isRoot = false }: { route: ExplainedRoute; isRoot?: boolean }) {
  const { matchers, notifies, outcome, routes } = route;
  return (
    <li data-outcome={outcome}>
      <div className={classes.route} data-notifies={notifies || undefined}>
        <span className={classes.matchers}>
          {matchers.length === 0 && (isRoot ? 'Default route' : 'no matchers')}
          {matchers.map(({ matcher, matches }) => (
            <code key={matcher} data-matches={matches}>
              {matcher}
            </code>
          ))}
        </span>
        <span className={classes.receiver}>→ {route.receiver}</span>
        {outcome === 'not asked' && <span>not evaluated: an earlier route matched without continue</span>}
      </div>
      {routes.length > 0 && <Branches routes={routes} />}
    </li>
  );
}

/** Renders the children of a route. */
function Branches({ routes }: Pick<ExplainedRoute, 'routes'>) {
  const branches = (shown: readonly ExplainedRoute[]) => shown.map((route) => <Branch key={route.id} route={route} />);
  return (
    <ul>
      {splitByPath(routes).map((run) =>
        isOnPath(run[0]) ? (
          branches(run)
        ) : (
          <li key={run[0]?.id}>
            <details>
              <summary className={classes.more}>{describeRoutes(run)}</summary>
              <ul className={classes.others}>{branches(run)}</ul>
            </details>
          </li>
        ),
      )}
    </ul>
  );
}
