import type { Alert } from '@tocsin/api/live-events';
import { useDeferredValue, useMemo } from 'react';
import { RowTexts } from '../../components/row-text';
import type { Facet } from '../../filter/facets';
import { useFacets } from '../../filter/facets.service';
import { alertFilter, hasAge, termText } from '../../filter/term';
import { activeAlerts, inactivityOf, severityOf } from '../../live/alert-properties';
import type { LiveState } from '../../live/live.store';
import { useShown } from '../../live/use-live';
import { useNow } from '../../time/times';
import type { AlertsView } from './alerts-view';
import { groupIntoSections, type Section } from './sections';

export interface FilteredAlerts {
  readonly alerts: readonly Alert[];
  /** Their filter and grouping, as a text. */
  readonly filter: string;
  /** The same alerts, grouped and sorted. */
  readonly sections: readonly Section[];
  /** All notification groups by ID, as of the same moment. */
  readonly groups: LiveState['groups'];
  /** Labels of these alerts. */
  readonly facets: readonly Facet[];
  /** Number of these alerts that are active. */
  readonly active: number;
  /** Numbers of the others, by `@state`. */
  readonly inactive: readonly (readonly [state: string, count: number])[];
  /** Number of active alerts without the filter. */
  readonly total: number;
  /** The active critical alerts, also those that the filter hides. */
  readonly critical: readonly Alert[];
  readonly texts: RowTexts;
}

type Arranged = Pick<FilteredAlerts, 'sections' | 'texts' | 'active' | 'inactive'>;

export function useFilteredAlerts(view: AlertsView): FilteredAlerts {
  // Kept while other parts of the address change, or opening an alert would filter and sort everything again.
  const key = JSON.stringify([view.grouping, view.terms.map(termText)]);
  const wanted = useMemo(() => ({ ...view, key }), [key, view.sorting]);
  // Deferred, so that a long list does not delay typing.
  const { terms, grouping, sorting, key: filter } = useDeferredValue(wanted);
  const { alerts: all, groups } = useDeferredValue(useShown());
  const nowMs = useNow(hasAge(terms) ? 10_000 : 86_400_000);
  const alerts = useMemo(
    () => (terms.length === 0 ? all : all.filter(alertFilter(terms, groups, nowMs))),
    [all, groups, terms, nowMs],
  );
  // By list, so that removing the filter finds the result for all alerts again, unless they have changed.
  const known = useMemo(() => new WeakMap<object, Arranged>(), [groups, JSON.stringify(grouping), sorting]);
  if (!known.has(alerts)) {
    const sections = groupIntoSections(alerts, groups, grouping, sorting);
    known.set(alerts, { sections, texts: new RowTexts(alerts), ...countStates(alerts, groups) });
  }
  const allActive = useMemo(() => activeAlerts({ alerts: all, groups }), [all, groups]);
  const critical = useMemo(() => allActive.filter(({ labels }) => severityOf(labels) === 'critical'), [allActive]);

  const facets = useFacets(useMemo(() => ({ alerts, all, terms, groups, nowMs }), [alerts, all, terms, groups, nowMs]));

  return { alerts, filter, groups, facets, total: allActive.length, critical, ...known.get(alerts)! };
}

function countStates(alerts: readonly Alert[], groups: LiveState['groups']) {
  const reasons = alerts.map((alert) => inactivityOf(alert, groups)).filter((why) => why !== null);
  const suppressed = reasons.filter((why) => typeof why === 'string');
  const word = new Set(suppressed).size === 1 ? suppressed[0]! : 'suppressed';
  const counts = Object.entries({ acknowledged: reasons.length - suppressed.length, [word]: suppressed.length });
  return { active: alerts.length - reasons.length, inactive: counts.filter(([, count]) => count > 0) };
}
