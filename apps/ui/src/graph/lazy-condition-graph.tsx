import { type ComponentProps, lazy, Suspense } from 'react';
import { safeUrl } from '../components/links';
import type ConditionGraph from './condition-graph';

// The parser of expressions loads only when a graph is shown.
const LoadedConditionGraph = lazy(() => import('./condition-graph'));

export function LazyConditionGraph(props: ComponentProps<typeof ConditionGraph>) {
  return (
    <Suspense fallback={null}>
      <LoadedConditionGraph {...props} />
    </Suspense>
  );
}

/** Opens the page that an alert's `generatorURL` leads to, such as Prometheus' own graph. */
export function SourceLink({ generatorURL }: { generatorURL: string }) {
  const url = safeUrl(generatorURL);
  if (url === null) return null;
  return (
    <a href={url} target="_blank" rel="noreferrer noopener">
      Open at {new URL(url).host}
    </a>
  );
}
