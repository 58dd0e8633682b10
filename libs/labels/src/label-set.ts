/// <reference lib="es2024.string" />
import { filterEntries } from '@tocsin/common/records';
import type { TextMap } from '@tocsin/go/maps';
import { compareBytes } from '@tocsin/go/text/strings';
import { quote } from '@tocsin/go/text/quote';

/**
 * Names and values of labels or annotations. Names such as `__proto__` are valid: read values with `labelValue`, and
 * create label sets with `createLabels`, spread or `JSON.parse`, never by assigning to a key.
 */
export type Labels = TextMap;

/** Which label names are valid: ASCII letters, digits, and `_` for `classic`, or any non-empty string for `utf8`. */
export type LabelNameMode = 'utf8' | 'classic';

export const NO_LABELS: Labels = Object.freeze({});

/** Creates a label set. If a name is repeated, the last value wins. */
export function createLabels(pairs: Iterable<readonly [name: string, value: string]>): Labels {
  return Object.fromEntries(pairs);
}

/** Returns a label's value, or undefined if it is missing. Safe for names such as `constructor` and `__proto__`. */
export function labelValue(labels: Labels, name: string): string | undefined {
  // Inherited properties are never strings. This check is three times as fast as `Object.hasOwn`.
  const value: unknown = labels[name];
  return typeof value === 'string' ? value : undefined;
}

/** Returns a map key for the values of these labels. As in Prometheus, a missing label equals an empty one. */
export function toValuesKey(labels: Labels, names: readonly string[]): string {
  return JSON.stringify(names.map((name) => labelValue(labels, name) ?? ''));
}

/** Returns the value of the label `alertname`, or '' if there is none. */
export function readAlertName(labels: Labels): string {
  return labelValue(labels, 'alertname') ?? '';
}

/** Returns the labels without those that have an empty value, which Prometheus treats as missing. */
export function withoutEmpty(labels: Labels): Labels {
  for (const name in labels) {
    if (labels[name] === '') return filterEntries(labels, (_, value) => value !== '');
  }
  return labels;
}

/** Returns the label names in UTF-8 byte order, as Go sorts them. */
export function sortedNames(labels: Labels): string[] {
  const names = Object.keys(labels);
  // Most label sets are small and already sorted, so insertion sort is faster.
  if (names.length > 32) return names.sort(compareBytes);
  for (let at = 1; at < names.length; at++) {
    const name = names[at]!;
    let to = at;
    while (to > 0 && compareBytes(names[to - 1]!, name) > 0) {
      names[to] = names[to - 1]!;
      to--;
    }
    names[to] = name;
  }
  return names;
}

/**
 * Compares the labels of alerts or groups for sorting. The set with fewer labels comes first. Sets of equal size are
 * compared label by label in name order, and the set that lacks a label or has the smaller value comes first.
 * Source: Prometheus's `model.LabelSet.Before`.
 */
export function compareLabelSets(a: Labels, b: Labels): number {
  return compareFlattenedLabelSets(flattenLabels(a), flattenLabels(b));
}

/** Compares two results of `flattenLabels`, in the same order as `compareLabelSets`. */
export function compareFlattenedLabelSets(a: readonly string[], b: readonly string[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let at = 0; at < a.length; at++) {
    const order = a[at] === b[at] ? 0 : compareBytes(a[at]!, b[at]!);
    // If the names differ, the set with the later name lacks the other one's label.
    const isName = at % 2 === 0;
    if (order !== 0) return isName ? -order : order;
  }
  return 0;
}

/** Orders series by the names and values of their labels. Source: Prometheus `labels.Compare`. */
export function compareSeriesLabels(a: Labels, b: Labels): number {
  return compareFlattenedLabels(flattenLabels(a), flattenLabels(b));
}

/** Returns `[name, value, name, value, …]` sorted by name, for callers that compare the same label sets many times. */
export function flattenLabels(labels: Labels): readonly string[] {
  const flattened: string[] = [];
  for (const name of sortedNames(labels)) flattened.push(name, labels[name]!);
  return flattened;
}

/** Compares two results of `flattenLabels`, in the same order as `compareSeriesLabels`. */
export function compareFlattenedLabels(a: readonly string[], b: readonly string[]): number {
  const common = Math.min(a.length, b.length);
  for (let at = 0; at < common; at++) {
    const order = a[at] === b[at] ? 0 : compareBytes(a[at]!, b[at]!);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** Returns whether two label sets have the same names and values, in any order. */
export function labelSetsEqual(a: Labels, b: Labels): boolean {
  if (a === b) return true;
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => labelValue(b, name) === a[name]);
}

/** Formats labels as `{name="value", …}`, sorted by name. Source: Prometheus's `LabelSet.String`. */
export function formatLabelSet(labels: Labels): string {
  return `{${sortedNames(labels)
    .map((name) => `${name}=${quote(labels[name]!)}`)
    .join(', ')}}`;
}

/** Returns the labels with these names, skipping any that are missing. */
export function pickLabels(labels: Labels, names: Iterable<string>): Labels {
  const picked: [string, string][] = [];
  for (const name of names) {
    const value = labelValue(labels, name);
    if (value !== undefined) picked.push([name, value]);
  }
  return createLabels(picked);
}

const classicName = /^[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Returns whether a label name is valid under Prometheus's classic or UTF-8 naming rules. */
export function isValidLabelName(name: string, mode: LabelNameMode): boolean {
  return mode === 'classic' ? classicName.test(name) : name !== '' && name.isWellFormed();
}

const classicMetricName = /^[a-zA-Z_:][a-zA-Z0-9_:]*$/;

/** Returns whether a metric name is valid. Unlike label names, classic metric names may contain colons. */
export function isValidMetricName(name: string, mode: LabelNameMode): boolean {
  return mode === 'classic' ? classicMetricName.test(name) : name.isWellFormed();
}

/** Returns the total length of all names and values, in UTF-16 units. */
export function measureLabels(labels: Labels): number {
  let length = 0;
  for (const name in labels) length += name.length + labels[name]!.length;
  return length;
}
