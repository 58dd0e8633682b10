import { choiceParam, param, type Params } from '../../browser/address';
import { type AddressFilter, parseFilterParams } from '../../features/filter/filter-params';

/** How the list divides alerts into sections. */
export type Grouping =
  /** One section for each alert group, as `group_by` defines it. */
  | { readonly kind: 'notification group' }
  /** One section for each combination of values of these labels. */
  | { readonly kind: 'labels'; readonly names: readonly string[] }
  /** A single section with all alerts. */
  | { readonly kind: 'none' };

/** The titles of the sort orders, keyed by the value of the URL parameter `sort`. */
export const sortings = {
  urgent: 'Severity',
  newest: 'Newest first',
  oldest: 'Oldest first',
  largest: 'Group size',
  name: 'Name',
} as const;
export type Sorting = keyof typeof sortings;

/** The filter, grouping, and sort order of the Alerts screen, all of which are stored in the URL. */
export interface AlertsView extends AddressFilter {
  readonly grouping: Grouping;
  readonly sorting: Sorting;
  /** The label whose values each get a column, or '' for a single list. Its URL parameter is `lanes`. */
  readonly columnLabel: string;
  /** The fingerprint of the alert that is open in the panel, or '' if the panel is closed. */
  readonly openAlert: string;
}

export function parseView(params: Params): AlertsView {
  return {
    ...parseFilterParams(params),
    grouping: parseGrouping(param(params, 'group')),
    sorting: choiceParam(params, 'sort', sortings) ?? 'urgent',
    columnLabel: param(params, 'lanes'),
    openAlert: param(params, 'alert'),
  };
}

function parseGrouping(text: string): Grouping {
  if (text === 'none') return { kind: 'none' };
  const names = text.split(',').filter((name) => name !== '');
  return names.length === 0 ? { kind: 'notification group' } : { kind: 'labels', names };
}
