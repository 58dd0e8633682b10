import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import type { LabelMatcher } from '@tocsin/promql/ast';
import { runInBatches, LABELS_COST } from '../budget';
import { EvaluationError } from '../query-result';
import { compileSeriesMatcher } from '../series-source';
import { keyOfValues, formatSeriesLabels, METADATA, METRIC_NAME, type SeriesLabels } from '../vectors/series-labels';
import type { StepVector } from '../vectors/step-vector';
import { VectorBuilder } from '../vectors/vector-builder';

/** The labels on which `info()` joins a series to info series such as `target_info`. Source: `promql/info.go`. */
export const IDENTIFYING_LABELS: readonly string[] = ['instance', 'job'];

/** Returns the key on which an info series is joined to the series that it describes. */
export function identifyingKey(series: SeriesLabels): string {
  return keyOfValues(series, IDENTIFYING_LABELS);
}

/** The indexes of the info series at one time step, keyed by metric name and then by `identifyingKey`. */
type InfoRows = ReadonlyMap<string, ReadonlyMap<string, number>>;

/**
 * Implements `info()`: adds the labels of info series, such as `target_info`, that have the same `instance` and `job`.
 *
 * - `times` holds the info series, with each sample's timestamp as its value.
 * - `selected` names the labels to copy; all are copied if it is empty. If one of these matchers requires a label to be
 *   present, series without a matching info series are dropped.
 * - `isInfo` recognizes input series that are themselves info series. They are passed through unchanged.
 * - `identified` holds the join keys of the input series. Info series with any other key are ignored.
 */
export function* addInfoLabels(
  vector: StepVector,
  times: StepVector,
  selected: readonly LabelMatcher[],
  isInfo: (series: SeriesLabels) => boolean,
  identified: ReadonlyMap<string, unknown>,
): Sliced<StepVector> {
  const requiresLabel = selected.some((matcher) => !compileSeriesMatcher(matcher)(''));
  const names = new Set(selected.map(({ name }) => name));
  const { budget, steps, length } = vector;
  const builder = new VectorBuilder(budget, steps, length);
  const all = yield* vector.list.toArray();
  const infoSeries = yield* times.list.toArray();
  for (let step = 0; step < steps; step++) {
    const rows = yield* newestInfo(times, infoSeries, identified, step);
    const infoOf = (series: SeriesLabels): readonly SeriesLabels[] => {
      const key = identifyingKey(series);
      return [...rows.values()].flatMap((byKey) => infoSeries[byKey.get(key) ?? -1] ?? []);
    };
    const addPart = (from: number, to: number): void => {
      for (let row = from; row < to; row++) {
        if (!vector.has(row, step)) continue;
        const series = all[row]!;
        const labels = isInfo(series) ? series : withInfo(series, infoOf(series), names, requiresLabel);
        if (labels !== null) builder.set(builder.getOrAddRow(labels), step, vector.get(row, step));
      }
    };
    yield* runInBatches(budget, length, addPart, LABELS_COST);
  }
  return builder.vector;
}

/**
 * Indexes the info series of one step. Of several with the same identifying labels, the one with the newest sample
 * wins.
 */
function* newestInfo(
  times: StepVector,
  all: readonly SeriesLabels[],
  identified: ReadonlyMap<string, unknown>,
  step: number,
): Sliced<InfoRows> {
  const rows = new Map<string, Map<string, number>>();
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      if (!times.has(row, step)) continue;
      const series = all[row]!;
      const key = identifyingKey(series);
      if (!identified.has(key)) continue;
      const name = series.get(METRIC_NAME);
      const ofName = getOrAdd(rows, name, () => new Map<string, number>());
      const other = ofName.get(key);
      if (other !== undefined && times.get(other, step) > times.get(row, step)) continue;
      if (other !== undefined && times.get(other, step) === times.get(row, step))
        throw conflict(times, other, row, step);
      ofName.set(key, row);
    }
  };
  yield* runInBatches(times.budget, times.length, addPart, LABELS_COST);
  return rows;
}

function conflict(times: StepVector, existing: number, added: number, step: number): EvaluationError {
  const shown = (row: number): string => `${formatSeriesLabels(times.list.get(row))} @ ${times.get(row, step) * 1000}`;
  return new EvaluationError(
    `found duplicate series for info metric: existing ${shown(existing)}, new ${shown(added)}`,
  );
}

function withInfo(
  series: SeriesLabels,
  info: readonly SeriesLabels[],
  names: ReadonlySet<string>,
  requiresLabel: boolean,
): SeriesLabels | null {
  if (info.length === 0 && requiresLabel) return null;
  const added = new Map<string, string>();
  for (const [name, value] of info.flatMap((labels) => Object.entries(labels.toLabels()))) {
    if (METADATA.includes(name) || (names.size > 0 && !names.has(name))) continue;
    if ((added.get(name) ?? value) !== value) throw new EvaluationError(`conflicting label: ${name}`);
    if (series.get(name) === '') added.set(name, value);
  }
  return [...added].reduce((labels, [name, value]) => labels.with(name, value), series);
}
