import type { Alert } from '@tocsin/api/live-events';
import { startTransition, useDeferredValue, useEffect, useMemo, useState } from 'react';
import { type Facet, facetsOf, indexLabels, selectedValues, withoutValues } from '../../filter/facets';
import { alertFilter, hasAge, type Term } from '../../filter/term';
import { acknowledgementOf, activeCount, isActive, severityOf } from '../../live/alert-properties';
import type { LiveState } from '../../live/live.store';
import { useShown } from '../../live/use-live';
import { useNow } from '../../time/times';
import type { AlertsView } from './alerts-view';
import { RowTexts } from './row-text';
import { groupIntoSections, type Section } from './sections';

const MAX_FACETS = 9;

export interface FilteredAlerts {
  readonly alerts: readonly Alert[];
  /** The filter that they match. */
  readonly terms: readonly Term[];
  /** The same alerts, grouped and sorted. */
  readonly sections: readonly Section[];
  /** All notification groups by ID, as of the same moment. */
  readonly groups: LiveState['groups'];
  /** Labels of these alerts. */
  readonly facets: readonly Facet[];
  /** Number of these alerts that are active. */
  readonly active: number;
  /** Number of these alerts that somebody has acknowledged. */
  readonly acknowledged: number;
  /** Number of active alerts without the filter. */
  readonly total: number;
  /** The active critical alerts, also those that the filter hides. */
  readonly critical: readonly Alert[];
  readonly texts: RowTexts;
}

export function useFilteredAlerts({ terms: currentTerms, grouping, sorting }: AlertsView): FilteredAlerts {
  const nowMs = useNow(hasAge(currentTerms) ? 10_000 : 86_400_000);

  // Deferred, so that a long list does not delay typing.
  const terms = useDeferredValue(currentTerms);
  const { alerts: all, groups } = useDeferredValue(useShown());
  const alerts = useMemo(
    () => (terms.length === 0 ? all : all.filter(alertFilter(terms, groups, nowMs))),
    [all, groups, terms, nowMs],
  );
  const sections = useMemo(
    () => groupIntoSections(alerts, groups, grouping, sorting),
    [alerts, groups, grouping, sorting],
  );
  const active = useMemo(() => activeCount(alerts, groups), [alerts, groups]);
  const acknowledged = useMemo(
    () => alerts.filter((alert) => acknowledgementOf(alert, groups) !== null).length,
    [alerts, groups],
  );
  const allActive = useMemo(() => all.filter((alert) => isActive(alert, groups)), [all, groups]);
  const critical = useMemo(() => allActive.filter(({ labels }) => severityOf(labels) === 'critical'), [allActive]);
  const texts = useMemo(() => new RowTexts(alerts), [alerts]);

  // Counting labels takes longer than everything else, so it happens after the list is rendered. `useDeferredValue` would
  // count them together with the list, which is itself deferred.
  const [counted, setCounted] = useState({ alerts: NONE, all: NONE, terms: [] as readonly Term[] });
  useEffect(() => startTransition(() => setCounted({ alerts, all, terms })), [alerts, all, terms]);
  const facets = useMemo(() => countFacets(counted, groups, nowMs), [counted, groups, nowMs]);

  return { alerts, terms, sections, groups, facets, active, acknowledged, total: allActive.length, critical, texts };
}

const NONE: readonly Alert[] = [];

interface Counted {
  /** All that pass the filter `terms`. */
  readonly alerts: readonly Alert[];
  readonly all: readonly Alert[];
  readonly terms: readonly Term[];
}

/** A label with selected values also has its other values, so that they can be selected, too. */
function countFacets({ alerts, all, terms }: Counted, groups: LiveState['groups'], nowMs: number): Facet[] {
  const index = new Map(indexLabels(alerts, groups));
  const names = new Set(terms.flatMap((term) => (term.kind === 'matcher' ? [term.matcher.name] : [])));
  for (const name of names) {
    if (selectedValues(terms, name).length === 0) continue;
    const others = all.filter(alertFilter(withoutValues(terms, name), groups, nowMs));
    const values = indexLabels(others, groups).get(name);
    if (values !== undefined) index.set(name, values);
  }
  return facetsOf(index, alerts.length, MAX_FACETS, names);
}
