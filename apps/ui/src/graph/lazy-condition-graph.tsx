import { type ComponentProps, lazy, Suspense } from 'react';
import type ConditionGraph from './condition-graph';
import classes from './graph.module.css';

// The parser of expressions loads only when a graph is shown.
const LoadedConditionGraph = lazy(() => import('./condition-graph'));

/** Its room is kept free, so that nothing moves when it arrives. `expr` is '' while the rule is loading. */
export function LazyConditionGraph(props: ComponentProps<typeof ConditionGraph>) {
  return (
    <div className={classes.room} data-all-series={props.alert === null || undefined}>
      <Suspense>{props.expr !== '' && <LoadedConditionGraph {...props} />}</Suspense>
    </div>
  );
}
