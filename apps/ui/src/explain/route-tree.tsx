import type { ReactNode } from 'react';
import classes from './route-tree.module.css';
import { isOnPath, describeRoutes, splitByPath, type EvaluatedRoute } from './evaluated-route';

interface Props {
  readonly root: EvaluatedRoute;
  /** Whether to collapse the routes that the alert didn't match. */
  readonly isCollapsed: boolean;
  /** Renders additional content for the route with this ID. */
  readonly details?: ((id: string) => ReactNode) | undefined;
}

/** Renders the routing tree, highlighting the routes that an alert matched and the matchers that failed. */
export function RouteTree({ root, ...props }: Props) {
  return (
    <ul className={classes.tree} data-evaluated={isOnPath(root) || undefined}>
      <Branch route={root} isRoot {...props} />
    </ul>
  );
}

interface BranchProps extends Omit<Props, 'root'> {
  readonly route: EvaluatedRoute;
  readonly isRoot?: boolean;
}

function Branch({ route, isRoot = false, ...props }: BranchProps) {
  const { matchers, notifies, outcome, routes } = route;
  const isClosed = props.isCollapsed && !isRoot && !isOnPath(route) && routes.length > 0;
  const line = (
    <>
      <span className={classes.matchers}>
        {isRoot ? 'Default route' : matchers.length === 0 ? 'no matchers' : null}
        {matchers.map(({ matcher, matches }) => (
          <code key={matcher} data-matches={matches}>
            {matcher}
          </code>
        ))}
      </span>
      <span className={classes.receiver}>→ {route.receiver}</span>
      {isClosed && <span className={classes.more}>{describeRoutes(routes)}</span>}
      {outcome === 'not asked' && <span>not evaluated: an earlier route matched without continue</span>}
      {props.details?.(route.id)}
    </>
  );
  return (
    <li data-outcome={outcome}>
      {isClosed ? (
        <details>
          <summary className={classes.route}>{line}</summary>
          <Branches routes={routes} {...props} />
        </details>
      ) : (
        <>
          <div className={classes.route} data-notifies={notifies || undefined}>
            {line}
          </div>
          {routes.length > 0 && <Branches routes={routes} {...props} />}
        </>
      )}
    </li>
  );
}

/** Renders the children of a route. */
function Branches({ routes, ...props }: Omit<Props, 'root'> & Pick<EvaluatedRoute, 'routes'>) {
  const branches = (shown: readonly EvaluatedRoute[]) =>
    shown.map((route) => <Branch key={route.id} route={route} {...props} />);
  const isPathKnown = routes.some(({ outcome }) => outcome !== null);
  if (!props.isCollapsed || !isPathKnown) return <ul>{branches(routes)}</ul>;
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
