import { getOrAdd } from '@tocsin/common/collections';
import { escapeJson, encodeStringMap } from '@tocsin/go/encoding/json';
import type { Labels } from '@tocsin/labels/label-set';

/** Label sets are immutable, so their JSON is cached. */
const labelsJsonCache = new WeakMap<Labels, string>();

/** Labels or annotations as Go's `json.Marshal` writes them: sorted, and safe inside HTML. */
export function labelsJson(labels: Labels): string {
  return getOrAdd(labelsJsonCache, labels, () => escapeJson(encodeStringMap(labels)));
}

export function htmlSafeJson(value: unknown): string {
  return escapeJson(JSON.stringify(value));
}

/** A list, item by item. `jsonOf` returns the text of an item, or its pieces. */
export function* listJson<Item>(
  found: Iterable<Item | void>,
  jsonOf: (item: Item) => string | Generator<string>,
): Generator<string> {
  let separator = '[';
  for (const item of found) {
    if (item === undefined) {
      yield '';
      continue;
    }
    const json = jsonOf(item);
    if (typeof json === 'string') yield separator + json;
    else {
      yield separator;
      yield* json;
    }
    separator = ',';
  }
  yield separator === '[' ? '[]' : ']';
}
