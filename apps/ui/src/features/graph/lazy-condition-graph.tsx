import { type ComponentProps, lazy, Suspense } from 'react';
import type ConditionGraph from './condition-graph';
import classes from './graph.module.css';

// Load the PromQL parser only when a graph is shown.
const LoadedConditionGraph = lazy(() => import('./condition-graph'));

/** Loads `ConditionGraph` on demand and reserves its space to avoid layout shift. `expr` is '' while the rule loads. */
export function LazyConditionGraph(props: ComponentProps<typeof ConditionGraph>) {
  return (
    <div className={classes.room} data-all-series={props.alert === null || undefined}>
      <Suspense>{props.expr !== '' && <LoadedConditionGraph {...props} />}</Suspense>
    </div>
  );
}
