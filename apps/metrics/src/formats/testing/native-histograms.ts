import type { WireField } from '@tocsin/common/protobuf/testing/wire-bytes';

/** A `sint` of protobuf. */
export function signed(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

/** A packed list. */
export function doubles(...values: number[]): Uint8Array {
  return new Uint8Array(Float64Array.from(values).buffer);
}

/** Encodes the buckets on one side of zero, with one span each. `field` is the field number of the spans. */
export function side(field: number, ...buckets: (readonly [index: number, count: number])[]): WireField[] {
  return buckets.flatMap(([index, count], at): WireField[] => {
    const [lastIndex, lastCount] = buckets[at - 1] ?? [-1, 0];
    return [
      [field, [[1, signed(index - lastIndex - 1)], [2, 1]]], // prettier-ignore
      [field + 1, signed(count - lastCount)],
    ];
  });
}
