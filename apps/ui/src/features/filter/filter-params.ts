import type { TextMap } from '@tocsin/go/maps';
import { createMatcher, formatMatchers } from '@tocsin/labels/matchers/matcher';
import { formatAddress, param, type Params, withParams } from '../../browser/address';
import { createEqualityTerm, parseTerms, type FilterTerm, formatTerm } from './term';

/** The alert filter that a URL specifies. */
export interface AddressFilter {
  readonly terms: readonly FilterTerm[];
  /** One message for each parameter that could not be parsed. */
  readonly errors: readonly string[];
}

/** Parses `filter`, and the `receiver`, `silenced`, `inhibited`, and `active` parameters of Alertmanager's links. */
export function parseFilterParams(params: Params): AddressFilter {
  const terms: FilterTerm[] = [];
  const errors: string[] = [];
  for (const [name, value] of params) {
    if (name !== 'filter') continue;
    const parsed = parseTerms(value);
    if (parsed.ok) terms.push(...parsed.terms);
    else errors.push(`${value}: ${parsed.error}`);
  }
  const receiver = param(params, 'receiver');
  if (receiver !== '') {
    // In links from Alertmanager, the `receiver` parameter is a regex.
    const created = createMatcher('@receiver', '=~', receiver);
    if (created.ok) terms.push({ kind: 'matcher', matcher: created.matcher });
    else errors.push(`receiver: ${created.error}`);
  }
  for (const state of ['silenced', 'inhibited']) {
    if (param(params, state) === 'false') terms.push(createEqualityTerm('@state', state, '!='));
  }
  // Alertmanager counts acknowledged alerts as active, so `active=false` leaves only the suppressed ones.
  if (param(params, 'active') === 'false') terms.push(createEqualityTerm('@state', 'suppressed'));
  return { terms, errors };
}

/** Returns the URL parameters with the alert filter replaced by `terms`, keeping all other parameters. */
export function withFilterParams(params: Params, terms: readonly FilterTerm[]): Params {
  const others = withParams(params, { filter: '', receiver: '', silenced: '', inhibited: '', active: '' });
  return [...filterValues(terms).map((value) => ['filter', value] as const), ...others];
}

/** Returns whether a URL specifies a filter, even an invalid one. */
export function hasFilter({ terms, errors }: AddressFilter): boolean {
  return terms.length > 0 || errors.length > 0;
}

/** Returns the URL hash of a screen, filtered by these labels or `@` fields instead of the filter in `params`. */
export function formatFilterAddress(
  page: 'alerts' | 'explain' | 'history' | 'routing',
  values: TextMap,
  params: Params = [],
): string {
  const terms = Object.entries(values).map(([name, value]) => createEqualityTerm(name, value));
  return formatAddress([page], withFilterParams(params, terms));
}

/** Returns the values for `filter`. All matchers share one value, `{a="b",c="d"}`, as in Alertmanager's links. */
export function filterValues(terms: readonly FilterTerm[]): readonly string[] {
  const matchers = terms.flatMap((term) => (term.kind === 'matcher' ? [term.matcher] : []));
  const others = terms.filter(({ kind }) => kind !== 'matcher').map(formatTerm);
  return matchers.length === 0 ? others : [formatMatchers(matchers), ...others];
}
