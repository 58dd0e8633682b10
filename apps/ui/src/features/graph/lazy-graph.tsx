import { type ComponentProps, lazy, Suspense } from 'react';
import type Graph from './graph';

// Load uPlot only when a graph is shown. Don't import `graph.tsx` anywhere else, or uPlot ends up in the main bundle.
const LoadedGraph = lazy(() => import('./graph'));

/** Loads `Graph` on demand and reserves its height in the meantime. */
export function LazyGraph(props: ComponentProps<typeof Graph>) {
  return (
    <Suspense fallback={<div style={{ minHeight: props.height }} />}>
      <LoadedGraph {...props} />
    </Suspense>
  );
}
