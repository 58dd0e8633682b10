import { isMap, isScalar, isSeq } from 'yaml';
import { type Position, getSourceText, type YamlDocument, type YamlLocation } from './yaml-document';

/** A YAML value in which every part remembers its offset in the source file. */
export type YamlValueWithOffsets =
  | { readonly offset: number; readonly scalar: string | number | boolean | null }
  | { readonly offset: number; readonly items: readonly YamlValueWithOffsets[] }
  | { readonly offset: number; readonly entries: readonly PlacedEntry[] };

/** An entry of a map, with the offset of its key in the source text for error messages. */
export interface PlacedEntry {
  readonly key: string;
  readonly keyOffset: number;
  readonly value: YamlValueWithOffsets;
}

/** Converts a plain value into a `YamlValueWithOffsets` whose parts all have the same offset. */
export function toPlacedValue(value: unknown, offset: number): YamlValueWithOffsets {
  if (Array.isArray(value)) return { offset, items: value.map((item) => toPlacedValue(item, offset)) };
  if (typeof value !== 'object' || value === null) return { offset, scalar: value as string | number | boolean | null };
  const entries = Object.entries(value).map(([key, of]) => ({
    key,
    keyOffset: offset,
    value: toPlacedValue(of, offset),
  }));
  return { offset, entries };
}

/** Converts a value of a document into a `YamlValueWithOffsets`, resolving aliases and merge keys. */
export function readPlacedValue(document: YamlDocument, { node, offset, path }: YamlLocation): YamlValueWithOffsets {
  if (isSeq(node)) return { offset, items: document.items(node, path).map((item) => readPlacedValue(document, item)) };
  if (isMap(node)) {
    const entries = document.entries(node, path).map(({ key, keyOffset, value }) => {
      return { key: key ?? '', keyOffset, value: readPlacedValue(document, value) };
    });
    return { offset, entries };
  }
  if (!isScalar(node)) return { offset, scalar: null };
  return { offset, scalar: typeof node.value === 'string' ? getSourceText(node) : (node.value as number | boolean) };
}

/** Returns the entries of a map. Empty if the value is not a map. */
export function getPlacedEntries(value: YamlValueWithOffsets): readonly PlacedEntry[] {
  return 'entries' in value ? value.entries : [];
}

/** Returns the items of a list. Empty if the value is not a list. */
export function getPlacedItems(value: YamlValueWithOffsets | undefined): readonly YamlValueWithOffsets[] {
  return value !== undefined && 'items' in value ? value.items : [];
}

/** Returns a copy of a map with these entries added, replacing any that have the same key. */
export function withEntries(
  map: YamlValueWithOffsets,
  values: Readonly<Record<string, YamlValueWithOffsets>>,
): YamlValueWithOffsets {
  const others = getPlacedEntries(map).filter(({ key }) => !Object.hasOwn(values, key));
  const added = Object.entries(values).map(([key, value]) => ({ key, keyOffset: value.offset, value }));
  return { offset: map.offset, entries: [...others, ...added] };
}

/** A YAML value printed as JSON text, with a way to map error positions in that text back to the source file. */
interface PrintedValue {
  readonly text: string;
  /** Maps a position in the printed text to the source offset of the key or value there. */
  readonly offsetAt: (at: Position) => number;
}

/** Prints a value as JSON with one entry per line, so that a line number identifies the entry's source offset. */
export function printJsonWithOffsets(value: YamlValueWithOffsets): PrintedValue {
  const lines: { readonly text: string; readonly keyOffset: number; readonly offset: number }[] = [];
  const print = (value: YamlValueWithOffsets, key = '', keyOffset = value.offset): void => {
    const add = (text: string): void => void lines.push({ text, keyOffset, offset: value.offset });
    const start = key === '' ? '' : `${JSON.stringify(key)}: `;
    if ('scalar' in value) return add(`${start}${JSON.stringify(value.scalar)},`);
    add(start + ('items' in value ? '[' : '{'));
    if ('items' in value) for (const item of value.items) print(item);
    else for (const entry of value.entries) print(entry.value, entry.key, entry.keyOffset);
    add('items' in value ? '],' : '},');
  };
  print(value);
  const text = lines.map((line) => line.text).join('\n');
  const offsetAt = ({ line, column }: Position): number => {
    const { keyOffset, offset } = lines[line - 1] ?? { keyOffset: value.offset, offset: value.offset };
    return column === 1 ? keyOffset : offset;
  };
  // Remove the trailing comma after the outermost value.
  return { text: text.slice(0, -1), offsetAt };
}
