/** The settings of an exponential backoff. */
export interface Backoff {
  /** The delay after the first failure. */
  readonly firstMs: number;
  readonly maxMs: number;
  /** The factor by which each further failure multiplies the delay. Defaults to 2. */
  readonly factor?: number;
}

/** Returns the delay after a number of consecutive failures: 0 after none, then from `firstMs` up to `maxMs`. */
export function getBackoffMs(failures: number, { firstMs, maxMs, factor = 2 }: Backoff): number {
  if (failures === 0) return 0;
  return Math.min(firstMs * factor ** (failures - 1), maxMs);
}
