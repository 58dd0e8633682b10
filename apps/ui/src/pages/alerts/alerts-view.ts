import { choiceParam, param, type Params } from '../../browser/address';
import { type AddressFilter, parseFilterParams } from '../../filter/filter-params';

/** What a section of the list contains. */
export type Grouping =
  /** The alerts of one notification group. */
  | { readonly kind: 'notification group' }
  /** Alerts with the same values of these labels. */
  | { readonly kind: 'labels'; readonly names: readonly string[] }
  /** All alerts. */
  | { readonly kind: 'none' };

/** Keys are values of the address parameter `sort`. */
export const sortings = {
  urgent: 'Severity',
  newest: 'Newest first',
  oldest: 'Oldest first',
  largest: 'Group size',
  name: 'Name',
} as const;
export type Sorting = keyof typeof sortings;

/** How the alerts page is filtered and arranged. The address holds all of it. */
export interface AlertsView extends AddressFilter {
  readonly grouping: Grouping;
  readonly sorting: Sorting;
  /** A column for each value of this label; '': one list. The address parameter is `lanes`. */
  readonly columnLabel: string;
  /** Fingerprint of the alert in the panel; '': the panel is closed. */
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
