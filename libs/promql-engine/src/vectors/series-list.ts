import type { Sliced } from '@tocsin/common/time/slices';
import { type Budget, runInBatches, LABELS_COST } from '../budget';
import type { SeriesSource } from '../series-source';
import { SeriesLabels } from './series-labels';

/**
 * The label sets of a vector's series, indexed by row. Series that come straight from storage are kept as IDs until
 * their labels are needed as objects, because aggregating 100,000 series usually needs only a few of their labels.
 */
export class SeriesList {
  /** The storage IDs of the series. Used only while `labels` is null. */
  private readonly numbers: number[] = [];
  private hasMetadata = true;
  private labels: SeriesLabels[] | null;

  constructor(
    readonly budget: Budget,
    readonly source: SeriesSource | null = null,
  ) {
    this.labels = source === null ? [] : null;
  }

  get length(): number {
    return (this.labels ?? this.numbers).length;
  }

  add(labels: SeriesLabels): void {
    this.labels ??= this.numbers.map((series) => this.ofNumber(series));
    this.labels.push(labels);
  }

  /** Adds a series by its ID in the storage (`source`), without reading its labels. */
  addNumber(series: number): void {
    if (this.labels === null) this.numbers.push(series);
    else this.labels.push(SeriesLabels.ofSeries(this.source!, series));
  }

  /** Adds a series of another list. */
  addFrom(other: SeriesList, row: number): void {
    const isNumber = other.labels === null && other.hasMetadata && other.source === this.source;
    if (isNumber) this.addNumber(other.numbers[row]!);
    else this.add(other.get(row));
  }

  get(row: number): SeriesLabels {
    return this.labels === null ? this.ofNumber(this.numbers[row]!) : this.labels[row]!;
  }

  private ofNumber(series: number): SeriesLabels {
    const labels = SeriesLabels.ofSeries(this.source!, series);
    return this.hasMetadata ? labels : labels.withoutMetadata();
  }

  /** The value of a label of a series, '' if there is none. */
  label(row: number, name: string): string {
    if (this.labels === null && this.hasMetadata) return this.source!.label(this.numbers[row]!, name);
    return this.get(row).get(name);
  }

  /** Whether the metadata of a series will be removed at the end of the query. */
  losesMetadata(row: number): boolean {
    return this.labels !== null && this.labels[row]!.losesMetadata;
  }

  /** Returns whether any series is marked for delayed removal of its metric name and other metadata labels. */
  hasMarked(): boolean {
    return this.labels !== null && this.labels.some((labels) => labels.losesMetadata);
  }

  /** Returns all label sets, for callers that need them several times. */
  *toArray(): Sliced<readonly SeriesLabels[]> {
    if (this.labels === null) yield* this.change((labels) => labels);
    return this.labels!;
  }

  /** Replaces the labels of each series. */
  *change(change: (labels: SeriesLabels) => SeriesLabels): Sliced<void> {
    const changed: SeriesLabels[] = [];
    const changePart = (from: number, to: number): void => {
      for (let row = from; row < to; row++) changed.push(change(this.get(row)));
    };
    yield* runInBatches(this.budget, this.length, changePart, LABELS_COST);
    this.labels = changed;
  }

  /** Removes the metadata labels of all series. Use it with `yield*`. */
  dropMetadata(): Iterable<void> {
    if (this.labels !== null) return this.change((labels) => labels.withoutMetadata());
    this.hasMetadata = false;
    return [];
  }
}
