import { useMemo } from 'react';
import { replaceParams, useAddress } from '../../browser/use-address';
import { parseFilterParams, withFilterParams, type AddressFilter } from './filter-params';
import { editAlertsFilter } from './own-filter';
import type { FilterTerm } from './term';

interface Filter extends AddressFilter {
  readonly setTerms: (terms: readonly FilterTerm[]) => void;
}

/** Returns the filter in the URL, and a function that replaces it without adding a history entry. */
export function useFilter(): Filter {
  const { path, params } = useAddress();
  const [screen = 'alerts'] = path;
  const filter = useMemo(() => parseFilterParams(params), [params]);
  if (screen === 'alerts') return { ...filter, setTerms: (terms) => editAlertsFilter(params, terms) };
  return { ...filter, setTerms: (terms) => replaceParams(withFilterParams(params, terms)) };
}
