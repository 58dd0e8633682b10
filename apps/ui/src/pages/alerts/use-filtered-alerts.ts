import type { Alert } from '@tocsin/api/live-events';
import { getOrAdd } from '@tocsin/common/collections';
import { useDeferredValue, useMemo } from 'react';
import { RowTexts } from '../../components/row-text';
import type { Facet } from '../../features/filter/facets';
import { useFacets } from '../../features/filter/facets.service';
import { useOwnAlerts } from '../../features/filter/own-filter';
import { createAlertFilter, hasAge, formatTerm } from '../../features/filter/term';
import { listActiveAlerts, getInactiveReason, isUrgent } from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';
import { useShownState } from '../../live/use-live';
import { useNow } from '../../time/times';
import type { AlertsView } from './alerts-view';
import { groupIntoSections, type Section } from './sections';

/** The alerts that match the filter, with everything that the Alerts screen derives from them. */
export interface FilteredAlerts {
  readonly alerts: readonly Alert[];
  /** A key that identifies the filter and grouping that produced this result. */
  readonly filter: string;
  /** The same alerts, grouped and sorted. */
  readonly sections: readonly Section[];
  /** All alert groups by ID, from the same snapshot as `alerts`. */
  readonly groups: Groups;
  /** The label counts for the filter sidebar. */
  readonly facets: readonly Facet[];
  /** The number of matching alerts that are active. */
  readonly active: number;
  /** The number of matching alerts that are not active, by `@state`. */
  readonly inactive: readonly (readonly [state: string, count: number])[];
  /** The number of active alerts before filtering. */
  readonly total: number;
  /** The active critical alerts of the user's own filter, including those that a link's filter hides. */
  readonly critical: readonly Alert[];
  readonly texts: RowTexts;
}

type Arranged = Pick<FilteredAlerts, 'sections' | 'texts' | 'active' | 'inactive'>;

/** Filters, groups, and sorts the live alerts as the Alerts screen's URL specifies. */
export function useFilteredAlerts(view: AlertsView): FilteredAlerts {
  // Memoize on the relevant parts of the URL only, or opening an alert would filter and sort everything again.
  const key = JSON.stringify([view.grouping, view.terms.map(formatTerm)]);
  // oxlint-disable-next-line react/exhaustive-deps -- `key` stands for the parts of `view` that are used.
  const wanted = useMemo(() => ({ ...view, key }), [key, view.sorting]);
  // Defer the values, so that a long list doesn't delay typing.
  const { terms, grouping, sorting, key: filter } = useDeferredValue(wanted);
  const shown = useDeferredValue(useShownState());
  const { alerts: all, groups } = shown;
  const nowMs = useNow(hasAge(terms) ? 10_000 : 86_400_000);
  const alerts = useMemo(
    () => (terms.length === 0 ? all : all.filter(createAlertFilter(terms, groups, nowMs))),
    [all, groups, terms, nowMs],
  );
  // Cache by array identity, so that clearing the filter reuses the result for all alerts if they haven't changed.
  // oxlint-disable-next-line react/exhaustive-deps -- The dependencies say when to empty the cache.
  const known = useMemo(() => new WeakMap<object, Arranged>(), [groups, JSON.stringify(grouping), sorting]);
  const arranged = getOrAdd(known, alerts, () => {
    const sections = groupIntoSections(alerts, groups, grouping, sorting);
    return { sections, texts: new RowTexts(alerts), ...countStates(alerts, groups) };
  });
  const allActive = useMemo(() => listActiveAlerts({ alerts: all, groups }), [all, groups]);
  const { active: own } = useOwnAlerts(shown);
  const critical = useMemo(() => own.filter(({ labels }) => isUrgent(labels)), [own]);

  const facets = useFacets(useMemo(() => ({ alerts, all, terms, groups, nowMs }), [alerts, all, terms, groups, nowMs]));

  return { alerts, filter, groups, facets, total: allActive.length, critical, ...arranged };
}

function countStates(alerts: readonly Alert[], groups: Groups) {
  const reasons = alerts.map((alert) => getInactiveReason(alert, groups)).filter((why) => why !== null);
  const suppressed = reasons.filter((why) => typeof why === 'string');
  const word = new Set(suppressed).size === 1 ? suppressed[0]! : 'suppressed';
  const counts = Object.entries({ acknowledged: reasons.length - suppressed.length, [word]: suppressed.length });
  return { active: alerts.length - reasons.length, inactive: counts.filter(([, count]) => count > 0) };
}
