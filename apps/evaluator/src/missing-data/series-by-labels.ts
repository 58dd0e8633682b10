import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { Sample } from '../datasource/datasource';

/** Finds samples by some of their labels. */
export class SeriesByLabels {
  private readonly indexes = new Map<string, ReadonlyMap<string, readonly Sample[]>>();

  constructor(readonly samples: readonly Sample[]) {}

  /** The samples that have all these labels. An empty value stands for a missing label. */
  find(labels: Labels): readonly Sample[] {
    if (this.samples.length === 0) return [];
    const names = Object.keys(labels);
    const indexKey = JSON.stringify(names);
    let index = this.indexes.get(indexKey);
    if (index === undefined) {
      index = Map.groupBy(this.samples, ({ labels: own }) => valuesOf(own, names));
      this.indexes.set(indexKey, index);
    }
    return index.get(valuesOf(labels, names)) ?? [];
  }

  has(labels: Labels): boolean {
    return this.find(labels).length > 0;
  }
}

export const NO_SAMPLES = new SeriesByLabels([]);

function valuesOf(labels: Labels, names: readonly string[]): string {
  return JSON.stringify(names.map((name) => labelValue(labels, name) ?? ''));
}
