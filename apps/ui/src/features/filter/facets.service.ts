import type { Alert } from '@tocsin/api/live-events';
import { useEffect, useEffectEvent, useState } from 'react';
import type { AlertsAndGroups } from '../../live/snapshot';
import { type Facet, selectFacets, indexLabels, listSelectedValues, withoutValues } from './facets';
import { createAlertFilter, type FilterTerm } from './term';

const MAX_FACETS = 9;
/** The batch size for counting labels. One batch blocks the main thread for about 10 ms. */
const ALERTS_PER_STEP = 2_000;

interface Listed extends AlertsAndGroups {
  /** All alerts, before filtering. `alerts` holds those that match `terms`. */
  readonly all: readonly Alert[];
  readonly terms: readonly FilterTerm[];
  readonly nowMs: number;
}

/** Returns the sidebar's label counts. Counting is slow, so it runs in batches after the list has rendered. */
export function useFacets(listed: Listed): readonly Facet[] {
  const [counted, setCounted] = useState({ listed: null as Listed | null, facets: [] as readonly Facet[] });
  const isStale = counted.listed !== listed;
  const count = useEffectEvent(async (signal: AbortSignal) => {
    const facets = await countFacets(listed, signal);
    if (!signal.aborted) setCounted({ listed, facets });
  });
  useEffect(() => {
    if (!isStale) return undefined;
    const abort = new AbortController();
    void count(abort.signal);
    return () => abort.abort();
    // `alerts` is not a dependency: in an alert storm, each change would restart the count before it could finish.
  }, [listed.terms, isStale, counted]);
  return counted.facets;
}

/**
 * Counts the alerts for each label value in the sidebar. If the filter has `team="a"`, the `team` label is counted
 * without that matcher, so that the user can still see and select the other teams.
 */
async function countFacets({ alerts, all, terms, groups, nowMs }: Listed, signal: AbortSignal): Promise<Facet[]> {
  const countInBatches = async (some: readonly Alert[]) => {
    const counts = new Map<string, Map<string, number>>();
    for (let at = 0; at < some.length && !signal.aborted; at += ALERTS_PER_STEP) {
      await new Promise((resolve) => setTimeout(resolve));
      indexLabels(some.slice(at, at + ALERTS_PER_STEP), groups, counts);
    }
    return counts;
  };
  const index = await countInBatches(alerts);
  const names = new Set(terms.flatMap((term) => (term.kind === 'matcher' ? [term.matcher.name] : [])));
  for (const name of names) {
    if (signal.aborted || listSelectedValues(terms, name).length === 0) continue;
    const values = (await countInBatches(all.filter(createAlertFilter(withoutValues(terms, name), groups, nowMs)))).get(
      name,
    );
    if (values !== undefined) index.set(name, values);
  }
  return selectFacets(index, alerts.length, MAX_FACETS, names);
}
