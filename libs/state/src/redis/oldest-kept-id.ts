/** Entries that are kept while the clock of Redis is behind the newest one. About as many as an installation writes in a minute. */
const KEPT_ENTRIES = 1_000;

/**
 * The ID before which the entries of a stream are removed, if `XADD` numbers them by time. `newest`: ID of a new entry.
 *
 * After the clock of Redis was set back, IDs keep the latest time and only count on: `MS-1`, `MS-2`. Then the number of entries is
 * limited, because their age is unknown.
 */
export function oldestKeptId(newest: string | null, keptMs: number): string {
  const [atMs = 0, count = 0] = (newest ?? '0-0').split('-').map(Number);
  return count > KEPT_ENTRIES ? `${atMs}-${count - KEPT_ENTRIES}` : `${Math.max(0, atMs - keptMs)}-0`;
}
