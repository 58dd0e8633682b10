import { parseMetricSelector } from '@tocsin/promql/parse-expression';
import type { RequestParameters } from '../requests/request-parameters';
import { type Answer, badData, badParameter, success } from './answer';
import { readOptionalInteger } from './parameter-values';
import type { QueryContext } from './query-context';

/** `targets`: what is scraped, and how the last scrapes went. */
export function targets(parameters: RequestParameters, { scraped, hostname }: QueryContext): Answer {
  const [state, scrapePool] = [parameters.text('state'), parameters.text('scrapePool')];
  return success(scraped.targets({ state, scrapePool, hostname }));
}

/** `scrape_pools`: the names of jobs. */
export function scrapePools(_: RequestParameters, { scraped }: QueryContext): Answer {
  return success(scraped.scrapePools());
}

/** `targets/metadata`: types and descriptions of the metrics of each target. */
export function targetMetadata(parameters: RequestParameters, { scraped, source }: QueryContext): Answer {
  const limit = readOptionalInteger(parameters.text('limit'), -1);
  if (limit === null) return badData('limit must be a number');
  const selector = parameters.text('match_target');
  const parsed = selector === '' ? ({ ok: true, matchers: [] } as const) : parseMetricSelector(selector);
  if (!parsed.ok) return badParameter('match_target', parsed.error);
  const query = { matchers: parsed.matchers, metric: parameters.text('metric') };
  return success(scraped.targetMetadata(source, { ...query, limit: limit < 0 ? Infinity : limit }));
}
