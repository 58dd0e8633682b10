import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { LabelPairs } from '../series-table';

/** Series with labels and nothing else. They are numbered from 0. */
export class LabelList implements LabelPairs {
  private readonly pairs: (readonly [name: string, value: string])[] = [];
  private readonly numbers = new Map<string, number>();

  constructor(private readonly series: readonly Labels[]) {}

  getPairs(series: number): number[] {
    const labels = this.series[series]!;
    return sortedNames(labels).map((name) => this.numberOf(name, labels[name]!));
  }

  pairName(pair: number): string {
    return this.pairs[pair]![0];
  }

  pairValue(pair: number): string {
    return this.pairs[pair]![1];
  }

  private numberOf(name: string, value: string): number {
    const key = JSON.stringify([name, value]);
    const known = this.numbers.get(key) ?? this.pairs.push([name, value]) - 1;
    this.numbers.set(key, known);
    return known;
  }
}
