/**
 * The number of stream entries to keep when their age is unknown because the clock of Redis was set back. It is roughly
 * what an installation writes in a minute.
 */
const KEPT_ENTRIES = 1_000;

/**
 * Returns the `MINID` that trims a stream with time-based IDs to `keptMs`. `newest` is the ID of a recent entry.
 *
 * After the clock of Redis was set back, IDs keep the latest timestamp and only increment: `MS-1`, `MS-2`. The age of
 * the entries is then unknown, so their number is limited instead.
 */
export function getOldestKeptId(newest: string | null, keptMs: number): string {
  const [atMs = 0, count = 0] = (newest ?? '0-0').split('-').map(Number);
  return count > KEPT_ENTRIES ? `${atMs}-${count - KEPT_ENTRIES}` : `${Math.max(0, atMs - keptMs)}-0`;
}
