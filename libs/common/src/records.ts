// These functions use `Object.fromEntries`, which treats `__proto__` like any other name.

/** Returns a record with the same names and converted values. */
export function mapValues<Value, Converted>(
  record: Readonly<Record<string, Value>>,
  convert: (value: Value, name: string) => Converted,
): Record<string, Converted> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value, name)]));
}

/** Returns a record with only the entries that pass the test. */
export function filterEntries<Value>(
  record: Readonly<Record<string, Value>>,
  test: (name: string, value: Value) => boolean,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(record).filter(([name, value]) => test(name, value)));
}

/** Returns whether a record has at least one entry of its own. */
export function hasEntries(record: object): boolean {
  return Object.keys(record).length > 0;
}
