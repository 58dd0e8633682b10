import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { quote } from '@tocsin/go/text/quote';
import {
  compareFlattenedLabels,
  isValidLabelName,
  type Labels,
  flattenLabels,
  labelValue,
  sortedNames,
} from '@tocsin/labels/label-set';
import { EvaluationError } from '../query-result';
import type { SeriesSource } from '../series-source';

export const METRIC_NAME = '__name__';

/** The metadata labels, which functions such as `rate` drop. Source: Prometheus's `schema.IsMetadataLabel`. */
export const METADATA: readonly string[] = [METRIC_NAME, '__type__', '__unit__'];

/** The longest label value that a query may create. Otherwise, nested `label_join` calls could exhaust the memory. */
const MAX_VALUE_LENGTH = 65_536;

/** Whether a label set's metadata labels are kept, marked for removal at the end of the query, or already removed. */
type Metadata = 'kept' | 'removed at the end' | 'removed';

/** The immutable labels of one series, which are read from the source only when they are needed. */
export class SeriesLabels {
  private knownKey: string | null = null;

  private constructor(
    private readonly source: SeriesSource | null,
    private readonly series: number,
    /** Null until all labels are needed. */
    private labels: Labels | null,
    private readonly metadata: Metadata,
  ) {}

  static of(labels: Labels): SeriesLabels {
    return new SeriesLabels(null, -1, labels, 'kept');
  }

  static ofSeries(source: SeriesSource, series: number): SeriesLabels {
    return new SeriesLabels(source, series, null, 'kept');
  }

  /** The value of a label, '' if there is none. */
  get(name: string): string {
    if (this.metadata === 'removed' && METADATA.includes(name)) return '';
    if (this.source === null) return labelValue(this.labels!, name) ?? '';
    return this.source.label(this.series, name);
  }

  toLabels(): Labels {
    this.labels ??= this.readAll();
    return this.labels;
  }

  private readAll(): Labels {
    const all = this.source!.labels(this.series);
    return this.metadata === 'removed' ? omitMetadata(all) : all;
  }

  /** A string that is equal only for equal label sets. */
  get key(): string {
    this.knownKey ??= this.computeKey();
    return this.knownKey;
  }

  /**
   * Computes the key. If the metadata labels were removed, skips them while reading instead of copying the label set.
   */
  private computeKey(): string {
    if (this.labels !== null || this.metadata !== 'removed') return keyOfAll(this.toLabels(), []);
    return keyOfAll(this.source!.labels(this.series), METADATA);
  }

  /** Whether the metadata labels will be removed at the end of the query. */
  get losesMetadata(): boolean {
    return this.metadata === 'removed at the end';
  }

  withoutMetadata(): SeriesLabels {
    if (this.source === null) return SeriesLabels.of(omitMetadata(this.labels!));
    return new SeriesLabels(this.source, this.series, null, 'removed');
  }

  /**
   * Returns the same labels without the mark that would remove `__name__` and other metadata at the end of the query.
   */
  keepingMetadata(): SeriesLabels {
    return this.losesMetadata ? new SeriesLabels(this.source, this.series, this.labels, 'kept') : this;
  }

  /** Returns the same labels, marked so that `__name__` and other metadata are removed at the end of the query. */
  losingMetadata(): SeriesLabels {
    return new SeriesLabels(this.source, this.series, this.labels, 'removed at the end');
  }

  /**
   * Returns a copy with one label set, or removed if `value` is empty. Setting `__name__` cancels any delayed removal
   * of the metric name. Throws if the value is too long.
   */
  with(name: string, value: string): SeriesLabels {
    if (value.length > MAX_VALUE_LENGTH) {
      throw new EvaluationError(`the value of label ${name} would be longer than ${MAX_VALUE_LENGTH} characters`);
    }
    const others = omit(this.toLabels(), [name]);
    const labels = value === '' ? others : { ...others, [name]: value };
    return this.computed(labels, name !== METRIC_NAME && this.losesMetadata);
  }

  only(names: readonly string[]): SeriesLabels {
    const pairs = names.map((name) => [name, this.get(name)] as const);
    return this.computed(Object.fromEntries(pairs.filter(([, value]) => value !== '')), this.losesMetadata);
  }

  without(names: readonly string[]): SeriesLabels {
    return this.computed(omit(this.toLabels(), names), this.losesMetadata);
  }

  private computed(labels: Labels, losesMetadata: boolean): SeriesLabels {
    return new SeriesLabels(null, -1, labels, losesMetadata ? 'removed at the end' : 'kept');
  }
}

export const NO_SERIES_LABELS = SeriesLabels.of({});

/** Removes the metadata labels, several times as fast as `omit` would. */
function omitMetadata(labels: Labels): Labels {
  const { __name__: _name, __type__: _type, __unit__: _unit, ...others } = labels;
  return others;
}

function omit(labels: Labels, names: readonly string[]): Labels {
  if (!names.some((name) => labelValue(labels, name) !== undefined)) return labels;
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !names.includes(name)));
}

/** Returns a key for all labels except those in `omitted`. */
function keyOfAll(labels: Labels, omitted: readonly string[]): string {
  const parts: string[] = [];
  for (const name of sortedNames(labels)) if (!omitted.includes(name)) parts.push(name, labels[name]!);
  return keyOfTexts(parts);
}

/** Returns a key that is equal for series that differ only in these labels. */
export function keyWithout(series: SeriesLabels, names: readonly string[]): string {
  return keyOfAll(series.toLabels(), names);
}

/** Returns a key that is equal for series that have the same values for these labels. */
export function keyOfValues(series: SeriesLabels, names: readonly string[]): string {
  return names.length === 1 ? series.get(names[0]!) : keyOfTexts(names.map((name) => series.get(name)));
}

/** Joins strings as JSON, which is unambiguous and also the fastest way to get a flat string in V8. */
function keyOfTexts(texts: readonly string[]): string {
  return JSON.stringify(texts);
}

/** `{name="value", …}`; unusual names are quoted. Source: Prometheus `Labels.String`. */
export function formatSeriesLabels(series: SeriesLabels): string {
  const labels = series.toLabels();
  const pairs = sortedNames(labels).map((name) => {
    return `${isValidLabelName(name, 'classic') ? name : quote(name)}=${quote(labels[name]!)}`;
  });
  return `{${pairs.join(', ')}}`;
}

/** The number of series to process between yields. */
const SERIES = 500;

/** Sorts series by their labels, like `compareSeriesLabels`. For speed, it flattens each label set only once. */
export function* sortByLabels<T extends { readonly labels: Labels }>(series: readonly T[]): Sliced<T[]> {
  const entries: { readonly entry: T; readonly texts: readonly string[] }[] = [];
  for (const entry of series) if (entries.push({ entry, texts: flattenLabels(entry.labels) }) % SERIES === 0) yield;
  const sorted = yield* sortInSlices(entries, (a, b) => compareFlattenedLabels(a.texts, b.texts));
  return sorted.map(({ entry }) => entry);
}
