import type { Sliced } from '@tocsin/common/time/slices';
import { sortedInSlices } from '@tocsin/common/time/sorted-in-slices';
import { byteLength } from '@tocsin/go/text/strings';
import type { RequestParameters } from '../requests/request-parameters';
import { type Answer, badData, type Failure, type Job, success } from './answer';
import { MAX_TIME_MS, MIN_TIME_MS, readOptionalInteger } from './parameter-values';
import type { QueryContext } from './query-context';

const MAX_LIMIT = 10_000;

/** Series between two pauses. */
const SERIES = 200;

/** `status/tsdb`: the metrics, labels and values with the most series. */
export function storeStatus(parameters: RequestParameters, context: QueryContext): Job | Failure {
  const limit = readOptionalInteger(parameters.text('limit'), 10);
  if (limit === null || limit < 1) return badData('limit must be a positive number');
  if (limit > MAX_LIMIT) return badData(`limit must not exceed ${MAX_LIMIT}`);
  return { ok: true, kind: 'search', work: countAll(context, limit) };
}

function* countAll({ source }: QueryContext, limit: number): Sliced<Answer> {
  const byMetric = new Counts();
  const byPair = new Counts();
  const valuesByName = new Counts();
  const bytesByName = new Counts();
  const found = source.select([], MIN_TIME_MS, MAX_TIME_MS);
  for (let at = 0; at < found.length; at++) {
    for (const [name, value] of Object.entries(source.labels(found[at]!))) {
      if (name === '__name__') byMetric.add(value, 1);
      if (byPair.add(`${name}=${value}`, 1) === 1) valuesByName.add(name, 1);
      bytesByName.add(name, byteLength(name) + byteLength(value));
    }
    if (at % SERIES === 0) yield;
  }
  return success({
    headStats: { numSeries: found.length, numLabelPairs: byPair.counts.size },
    seriesCountByMetricName: yield* byMetric.highest(limit),
    labelValueCountByLabelName: yield* valuesByName.highest(limit),
    memoryInBytesByLabelName: yield* bytesByName.highest(limit),
    seriesCountByLabelValuePair: yield* byPair.highest(limit),
  });
}

class Counts {
  readonly counts = new Map<string, number>();

  /** Returns the new count. */
  add(name: string, count: number): number {
    const next = (this.counts.get(name) ?? 0) + count;
    this.counts.set(name, next);
    return next;
  }

  *highest(limit: number): Sliced<readonly object[]> {
    const names = yield* sortedInSlices([...this.counts.keys()], (a, b) => this.counts.get(b)! - this.counts.get(a)!);
    return names.slice(0, limit).map((name) => ({ name, value: this.counts.get(name) }));
  }
}
