import { createMatcher, formatMatchers } from '@tocsin/labels/matchers/matcher';
import { formatAddress, param, type Params, withParams } from '../browser/address';
import { equalTerm, parseTerms, type Term, termText } from './term';

export interface AddressFilter {
  readonly terms: readonly Term[];
  /** What is wrong with parameters that could not be parsed. */
  readonly errors: readonly string[];
}

/** Parses the page's own parameter `filter`, and `receiver`, `silenced`, `inhibited` and `active` as in Alertmanager's links. */
export function parseFilterParams(params: Params): AddressFilter {
  const terms: Term[] = [];
  const errors: string[] = [];
  for (const [name, value] of params) {
    if (name !== 'filter') continue;
    const parsed = parseTerms(value);
    if (parsed.ok) terms.push(...parsed.terms);
    else errors.push(`${value}: ${parsed.error}`);
  }
  const receiver = param(params, 'receiver');
  if (receiver !== '') {
    // Alertmanager's links hold a regex.
    const created = createMatcher('@receiver', '=~', receiver);
    if (created.ok) terms.push({ kind: 'matcher', matcher: created.matcher });
    else errors.push(`receiver: ${created.error}`);
  }
  for (const state of ['silenced', 'inhibited']) {
    if (param(params, state) === 'false') terms.push(equalTerm('@state', state, '!='));
  }
  // To Alertmanager, acknowledged alerts are active.
  if (param(params, 'active') === 'false') terms.push(equalTerm('@state', 'suppressed'));
  return { terms, errors };
}

/** Replaces the filter and keeps all other parameters. */
export function withTerms(params: Params, terms: readonly Term[]): Params {
  const others = withParams(params, { filter: '', receiver: '', silenced: '', inhibited: '', active: '' });
  return [...filterValues(terms).map((value) => ['filter', value] as const), ...others];
}

/** The address of a page with a filter for these labels or fields. */
export function addressWith(page: 'alerts' | 'explain' | 'history', values: Readonly<Record<string, string>>): string {
  const terms = Object.entries(values).map(([name, value]) => equalTerm(name, value));
  return formatAddress([page], withTerms([], terms));
}

/** All matchers are one value, `{a="b",c="d"}`, as in Alertmanager's links. */
function filterValues(terms: readonly Term[]): readonly string[] {
  const matchers = terms.flatMap((term) => (term.kind === 'matcher' ? [term.matcher] : []));
  const others = terms.flatMap((term) => (term.kind === 'matcher' ? [] : [termText(term)]));
  return matchers.length === 0 ? others : [formatMatchers(matchers), ...others];
}
