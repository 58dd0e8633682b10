import { type ComponentProps, lazy, Suspense } from 'react';
import type Graph from './graph';

// uPlot loads only when a graph is shown. Nothing else must import `graph.tsx`, or the bundler
// puts uPlot into the file that every page loads.
const LoadedGraph = lazy(() => import('./graph'));

export function LazyGraph(props: ComponentProps<typeof Graph>) {
  return (
    <Suspense fallback={<div style={{ minHeight: props.height }} />}>
      <LoadedGraph {...props} />
    </Suspense>
  );
}
