/** Returns a number with its noun, such as `1 target` or `2 targets`. */
export function formatCount(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}
