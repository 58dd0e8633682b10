/** The value of a key. If there is none, `make` makes it and it is added. As `Map.getOrInsertComputed`, which Node.js 24 lacks. */
export function getOrAdd<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  make: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}

/** Remembers the results of `make`. Forgets all of them when there are `max`. */
export function cached<Input, Result>(max: number, make: (input: Input) => Result): (input: Input) => Result {
  const results = new Map<Input, Result>();
  return (input) => {
    let result = results.get(input);
    if (result !== undefined) return result;
    if (results.size >= max) results.clear();
    results.set(input, (result = make(input)));
    return result;
  };
}

/** Sets an entry, and removes the one that was set longest ago if there are more than `max`. */
export function setNewest<Value>(entries: Map<string, Value>, max: number, key: string, value: Value): void {
  entries.delete(key);
  entries.set(key, value);
  if (entries.size > max) entries.delete(entries.keys().next().value!);
}
