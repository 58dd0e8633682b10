/** `alert` if there is one, else `alerts`. */
export function plural(count: number, singular: string): string {
  return count === 1 ? singular : `${singular}s`;
}

/** Sorts `node 9` before `node 10`. */
export const compareTexts: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true }).compare;
