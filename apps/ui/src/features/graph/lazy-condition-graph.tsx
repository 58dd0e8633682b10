import type { AlertingRule } from '@tocsin/api/rules';
import { type ComponentProps, lazy, Suspense } from 'react';
import type ConditionGraph from './condition-graph';
import classes from './graph.module.css';

// Load the PromQL parser only when a graph is shown.
const LoadedConditionGraph = lazy(() => import('./condition-graph'));

type Props = Omit<ComponentProps<typeof ConditionGraph>, 'rule'> & {
  /** Undefined while the rule loads. */
  readonly rule: AlertingRule | undefined;
};

/** Loads `ConditionGraph` on demand and reserves its space to avoid layout shift. */
export function LazyConditionGraph({ rule, ...props }: Props) {
  return (
    <div className={classes.room} data-all-series={props.alert === null || undefined}>
      <Suspense>{rule && <LoadedConditionGraph rule={rule} {...props} />}</Suspense>
    </div>
  );
}
