// The user's own filter is the one that they chose on the Alerts screen. It applies to the badges and banners of every
// screen. Any other filter in that screen's URL came from a link, and narrows only the list.
import type { Alert } from '@tocsin/api/live-events';
import { getOrAdd } from '@tocsin/common/collections';
import { formatAddress, type Params } from '../../browser/address';
import { readStored, writeStored } from '../../browser/local-storage';
import { SharedValue, useSharedValue } from '../../browser/shared-value';
import { replaceParams } from '../../browser/use-address';
import { isActive } from '../../live/alert-properties';
import type { AlertsAndGroups } from '../../live/snapshot';
import { type AddressFilter, filterValues, hasFilter, parseFilterParams, withFilterParams } from './filter-params';
import { regexEngineLoaded } from './regex-engine';
import { createAlertFilter, type FilterTerm, isOnLabel } from './term';

const FILTER_KEY = 'tocsin.own-filter';

/** Parses the stored values of the parameter `filter`. If one is invalid, the result has no terms, and hides nothing. */
function parseStored(values: unknown): AddressFilter {
  const texts = Array.isArray(values) ? values.filter((value) => typeof value === 'string') : [];
  const { terms, errors } = parseFilterParams(texts.map((text) => ['filter', text]));
  return { terms: errors.length === 0 ? terms : [], errors };
}

// A new tab starts with the filter that was chosen last. After that, no other tab changes it, even across a reload.
let stored = readStored(FILTER_KEY, 'sessionStorage') ?? readStored(FILTER_KEY) ?? [];
writeStored(FILTER_KEY, stored, 'sessionStorage');
const ownFilter = new SharedValue(parseStored(stored));
void regexEngineLoaded.then(() => ownFilter.set(parseStored(stored)));

/** Returns the user's own filter, and rerenders the component when it changes. */
export function useOwnFilter(): AddressFilter {
  return useSharedValue(ownFilter);
}

/** Replaces the user's own filter, and remembers it in this browser. */
export function setOwnFilter(terms: readonly FilterTerm[]): void {
  stored = filterValues(terms);
  writeStored(FILTER_KEY, stored);
  writeStored(FILTER_KEY, stored, 'sessionStorage');
  ownFilter.set(parseStored(stored));
}

/** Returns whether `listed`, the filter in the URL of the Alerts screen, came from a link. */
export function isFromLink(listed: AddressFilter, own: AddressFilter): boolean {
  const toKey = ({ terms }: AddressFilter): string => JSON.stringify(filterValues(terms));
  return hasFilter(listed) && toKey(listed) !== toKey(own);
}

/** Applies an edit to the filter of the Alerts screen. A link's filter stays temporary, even after an edit. */
export function editAlertsFilter(params: Params, terms: readonly FilterTerm[]): void {
  if (!isFromLink(parseFilterParams(params), ownFilter.get())) setOwnFilter(terms);
  replaceParams(withFilterParams(params, terms.length === 0 ? ownFilter.get().terms : terms));
}

/** Returns the URL hash of the Alerts screen with this filter. */
export function formatAlertsAddress(terms: readonly FilterTerm[]): string {
  return formatAddress(['alerts'], withFilterParams([], terms));
}

/** The alerts that match the user's own filter, or all alerts if `terms` is empty. */
export interface OwnAlerts {
  /** The filter's terms, without those about an alert's state or age. */
  readonly terms: readonly FilterTerm[];
  readonly alerts: readonly Alert[];
  /** Those of `alerts` that are neither acknowledged nor suppressed. */
  readonly active: readonly Alert[];
}

/** Lets the menu, the banners, and the tab's icon share one pass over the alerts of each update. */
const resultsByFilter = new WeakMap<readonly FilterTerm[], WeakMap<AlertsAndGroups, OwnAlerts>>();

/** Returns the user's alerts in a snapshot. */
export function useOwnAlerts(snapshot: AlertsAndGroups): OwnAlerts {
  const filter = useOwnFilter();
  const results = getOrAdd(resultsByFilter, filter.terms, () => new WeakMap<AlertsAndGroups, OwnAlerts>());
  return getOrAdd(results, snapshot, () => {
    const terms = filter.terms.filter(isAboutOwner);
    // None of these terms depends on the time.
    const alerts = snapshot.alerts.filter(createAlertFilter(terms, snapshot.groups, 0));
    return { terms, alerts, active: alerts.filter((alert) => isActive(alert, snapshot.groups)) };
  });
}

/** Returns whether a term can tell whose an alert is. A look at silenced alerts must not turn off every warning. */
export function isAboutOwner(term: FilterTerm): boolean {
  if (term.kind !== 'matcher') return term.kind === 'text';
  return ['@receiver', '@route'].includes(term.matcher.name) || isOnLabel(term);
}
