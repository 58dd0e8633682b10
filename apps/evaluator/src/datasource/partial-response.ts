import type { QueryExtras } from './datasource';

/** The parameter that tells Thanos Query whether it may respond while a store is unavailable. */
const PARAMETER = 'partial_response';

const VALUES_BY_STRATEGY = new Map([
  ['abort', 'false'],
  ['warn', 'true'],
]);

/** Returns whether a text is a valid `partial_response_strategy`. As in Thanos Ruler, case doesn't matter. */
export function isPartialResponseStrategy(text: string): boolean {
  return VALUES_BY_STRATEGY.has(text.toLowerCase());
}

/** Adds the parameter for a `partial_response_strategy`, unless the strategy is invalid or the parameter is set. */
export function withPartialResponseStrategy(extras: QueryExtras, strategy: string): QueryExtras {
  const value = VALUES_BY_STRATEGY.get(strategy.toLowerCase());
  if (value === undefined || extras.params.some(([name]) => name === PARAMETER)) return extras;
  return { ...extras, params: [...extras.params, [PARAMETER, value]] };
}

/**
 * Returns whether queries with these extras fail while a store of Thanos or VictoriaMetrics is unavailable. The extras
 * override `urlParams`, the parameters of the datasource's URL.
 */
export function abortsOnPartialResponse({ params }: QueryExtras, urlParams: QueryExtras['params'] = []): boolean {
  const values = new Map([...urlParams, ...params]);
  return values.get(PARAMETER) === 'false' || ['1', 'true'].includes(values.get('deny_partial_response') ?? '');
}
