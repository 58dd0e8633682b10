/** Appends an "s" to the word unless `count` is 1. */
export function plural(count: number, singular: string): string {
  return count === 1 ? singular : `${singular}s`;
}

/** Sorts `node 9` before `node 10`. */
export const compareTexts: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true }).compare;
