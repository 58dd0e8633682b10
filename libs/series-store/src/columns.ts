type Column = Float64Array | Uint32Array | Uint8Array;

/** Returns the typed array if it has at least `length` elements, or else a larger copy padded with `empty`. */
export function ensureLength<T extends Column>(column: T, length: number, empty = 0): T {
  if (length <= column.length) return column;
  const create = column.constructor as new (length: number) => T;
  const longer = new create(Math.max(length, 2 * column.length));
  longer.set(column);
  if (empty !== 0) longer.fill(empty, column.length);
  return longer;
}
