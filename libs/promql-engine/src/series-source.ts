import type { Labels } from '@tocsin/labels/label-set';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { SampleColumns } from './sample-columns';

/** Where the engine reads series from. All methods are synchronous. If an evaluation pauses, series may get samples
 *  meanwhile, and old ones may be removed: they have no samples and no labels then. */
export interface SeriesSource {
  /** The numbers of the series that match all matchers, each once. Series without samples in the time range (both ends
   *  included) may be left out. Regexes match the whole value, and `.` matches a line break. */
  select(matchers: readonly LabelMatcher[], fromMs: number, toMs: number): ArrayLike<number>;

  /** Appends the samples of a series in the time range, both ends included, ordered by time. Stale markers are samples,
   *  too. */
  read(series: number, fromMs: number, toMs: number, into: SampleColumns): void;

  /** The value of a label, '' if the series does not have it. */
  label(series: number, name: string): string;

  /** All labels including `__name__`. Only called for series that are part of a result. */
  labels(series: number): Labels;
}
