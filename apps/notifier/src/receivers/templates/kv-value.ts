import { sumBy } from '@tocsin/common/collections';
import {
  listType,
  mapType,
  method,
  signature,
  STRING,
  STRING_MAP,
  STRINGS,
  structType,
} from '@tocsin/go-template/basic-types';
import {
  GoList,
  type GoMap,
  GoStruct,
  type ListType,
  type MapType,
  RecordMap,
  getString,
  type Value,
} from '@tocsin/go-template/value';
import { compareBytes } from '@tocsin/go/text/strings';
import { type Labels, createLabels } from '@tocsin/labels/label-set';

interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** Source: Alertmanager, `template.Strings`. */
const STRINGS_TYPE: ListType = listType(STRING, 'template.Strings', {
  Join: method(signature([STRING], STRING), (self, [separator], budget) => {
    const texts = self.items.map(getString);
    budget.allowLength(sumBy(texts, (text) => text.length + getString(separator).length));
    return texts.join(getString(separator));
  }),
});

/** Source: Alertmanager, `template.Pair`. */
const PAIR = structType<NamedValue>('template.Pair', {
  Name: { type: STRING, get: ({ name }) => name },
  Value: { type: STRING, get: ({ value }) => value },
});

/** Source: Alertmanager, `template.Pairs`. */
const PAIRS: ListType = listType(PAIR, 'template.Pairs', {
  Names: method(signature([], STRINGS_TYPE), (self) => strings(pairsIn(self).map(({ name }) => name))),
  Values: method(signature([], STRINGS_TYPE), (self) => strings(pairsIn(self).map(({ value }) => value))),
  String: method(signature([], STRING), (self) => pairsText(pairsIn(self))),
});

/** Source: Alertmanager, `template.KV`. */
export const KV: MapType = mapType(STRING, 'template.KV', {
  SortedPairs: method(
    signature([], PAIRS),
    (self) =>
      new GoList(
        PAIRS,
        listPairs(self).map((pair) => new GoStruct(PAIR, pair)),
      ),
  ),
  Names: method(signature([], STRINGS_TYPE), (self) => strings(sortedNames(self))),
  Values: method(signature([], STRINGS_TYPE), (self) => strings(listPairs(self).map(({ value }) => value))),
  Remove: method(signature([STRINGS], STRING_MAP), (self, [names]) => without(self, names)),
  String: method(signature([], STRING), (self) => pairsText(listPairs(self))),
});

/** Wraps labels or annotations as Alertmanager's `template.KV`, without copying them. */
export function kvValue(labels: Labels): GoMap {
  return new RecordMap(KV, labels);
}

/** Orders label names with `alertname` first and the rest by their bytes. */
function compareNames(a: string, b: string): number {
  if (a === 'alertname' || b === 'alertname') return a === b ? 0 : a === 'alertname' ? -1 : 1;
  return compareBytes(a, b);
}

function sortedNames(map: GoMap): string[] {
  return Array.from(map.keys(), String).sort(compareNames);
}

function listPairs(map: GoMap): NamedValue[] {
  return sortedNames(map).map((name) => ({ name, value: getString(map.get(name)) }));
}

function without(map: GoMap, names: Value | undefined): GoMap {
  const removed = new Set(names instanceof GoList ? names.items.map(getString) : []);
  const kept = [...map.keys()].map(String).filter((name) => !removed.has(name));
  return kvValue(createLabels(kept.map((name) => [name, getString(map.get(name))])));
}

function strings(texts: readonly string[]): GoList {
  return new GoList(STRINGS_TYPE, texts);
}

function pairsIn(list: GoList): readonly NamedValue[] {
  return list.items.flatMap((item) =>
    item instanceof GoStruct && item.type === PAIR ? [item.self as NamedValue] : [],
  );
}

function pairsText(pairs: readonly NamedValue[]): string {
  return pairs.map(({ name, value }) => `${name}=${value}`).join(', ');
}
