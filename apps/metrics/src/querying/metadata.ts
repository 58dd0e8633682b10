import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { RequestParameters } from '../requests/request-parameters';
import { type Answer, badData, success } from './answer';
import { readOptionalInteger } from './parameter-values';
import type { QueryContext } from './query-context';

/** `metadata`: types and descriptions of metrics. */
export function metadata(parameters: RequestParameters, context: QueryContext): Answer {
  const limit = readOptionalInteger(parameters.text('limit'), -1);
  if (limit === null) return badData('limit must be a number');
  const limitPerMetric = readOptionalInteger(parameters.text('limit_per_metric'), -1);
  if (limitPerMetric === null) return badData('limit_per_metric must be a number');
  const { entries } = context.metadata;
  const metric = parameters.text('metric');
  const found: [string, readonly MetadataEntry[]][] = [];
  for (const [name, all] of metric === '' ? entries : [[metric, entries.get(metric) ?? []] as const]) {
    if (limit >= 0 && found.length >= limit) break;
    if (all.length > 0) found.push([name, limitPerMetric > 0 ? all.slice(0, limitPerMetric) : all]);
  }
  return success(Object.fromEntries(found));
}
