/** Returns a number with its noun, such as `1 target` or `2 targets`. */
export function formatCount(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}

/** Joins the texts that are shown of `total` in all, as in `A, B, C and 2 more`. */
export function joinShown(shown: readonly string[], total: number): string {
  return shown.join(', ') + (total > shown.length ? ` and ${total - shown.length} more` : '');
}
