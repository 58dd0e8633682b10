/** Appends an "s" to the word unless `count` is 1. */
export function plural(count: number, singular: string): string {
  return count === 1 ? singular : `${singular}s`;
}

/** Makes the first letter uppercase. */
export function capitalize(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** Turns a clause, such as an error message, into a sentence with one final period. */
export function toSentence(clause: string): string {
  return `${capitalize(clause).replace(/\.$/, '')}.`;
}

/** Sorts `node 9` before `node 10`. */
export const compareTexts: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true }).compare;

/** Returns a number with thousands separators and its noun, such as `1,200 rules`. */
export function formatLargeCount(count: number, singular: string): string {
  return `${count.toLocaleString('en')} ${plural(count, singular)}`;
}

/** Converts labels by value to the options of a select or a segmented control. */
export function toOptions<Value extends string>(
  labels: Readonly<Record<Value, string>>,
): { value: Value; label: string }[] {
  return Object.entries<string>(labels).map(([value, label]) => ({ value: value as Value, label }));
}
