import { appendTo } from '@tocsin/common/collections';
import { type Labels, labelValue, sortedNames } from '@tocsin/labels/label-set';
import type { LabelMatcher } from '@tocsin/promql/ast';
import { SampleColumns } from './sample-columns';
import { compileSeriesMatcher, type SeriesSource } from './series-source';
import { METRIC_NAME } from './vectors/series-labels';

/** A simple in-memory series store for rule tests. Series get IDs counting from 0, which never change. */
export class MemorySeries implements SeriesSource {
  private readonly labelSets: Labels[] = [];
  private readonly samples: SampleColumns[] = [];
  private readonly numbers = new Map<string, number>();
  /** Series IDs by metric name. */
  private readonly byName = new Map<string, number[]>();

  /**
   * Returns a series' samples, creating the series if needed. Append to them in time order. Empty labels are ignored.
   */
  getOrCreateSamples(labels: Labels): SampleColumns {
    const names = sortedNames(labels).filter((name) => labels[name] !== '');
    const key = JSON.stringify(names.map((name) => [name, labels[name]]));
    const known = this.numbers.get(key);
    if (known !== undefined) return this.samples[known]!;
    const samples = new SampleColumns(16);
    this.add(Object.fromEntries(names.map((name) => [name, labels[name]!])), samples, key);
    return samples;
  }

  select(matchers: readonly LabelMatcher[]): number[] {
    const byName = matchers.find(({ name, operator }) => name === METRIC_NAME && operator === '=');
    const candidates = byName === undefined ? this.labelSets.keys() : (this.byName.get(byName.value) ?? []);
    const tests = matchers
      .filter((matcher) => matcher !== byName)
      .map((matcher) => ({ name: matcher.name, matches: compileSeriesMatcher(matcher) }));
    return [...candidates].filter((series) => tests.every(({ name, matches }) => matches(this.label(series, name))));
  }

  read(series: number, fromMs: number, toMs: number, into: SampleColumns): void {
    const samples = this.samples[series]!;
    const from = firstAfter(samples, fromMs - 1);
    into.appendFrom(samples, from, Math.max(from, firstAfter(samples, toMs)));
  }

  label(series: number, name: string): string {
    return labelValue(this.labelSets[series]!, name) ?? '';
  }

  labels(series: number): Labels {
    return this.labelSets[series]!;
  }

  private add(labels: Labels, samples: SampleColumns, key: string): void {
    const number = this.labelSets.length;
    this.labelSets.push(labels);
    this.samples.push(samples);
    this.numbers.set(key, number);
    const metric = labelValue(labels, METRIC_NAME) ?? '';
    appendTo(this.byName, metric, number);
  }
}

/** The index of the first sample after a time (epoch ms, whole). */
function firstAfter({ timesMs, length }: SampleColumns, timeMs: number): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timesMs[middle]! > timeMs) high = middle;
    else low = middle + 1;
  }
  return low;
}
