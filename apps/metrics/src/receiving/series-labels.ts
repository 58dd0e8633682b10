import { bytesTag, WireCursor } from '@tocsin/common/protobuf/wire-cursor';
import { quote } from '@tocsin/go/text/quote';
import { isValidUtf8, type Labels, labelsOf } from '@tocsin/labels/label-set';
import { textOf } from '../formats/tokens';

/** Tags of a label in a series, and of its parts. */
export const LABEL = bytesTag(1);
export const LABEL_NAME = bytesTag(1);
export const LABEL_VALUE = bytesTag(2);

/** Stands for a text that is not UTF-8: half of a character, which no valid text contains. */
const INVALID = '\ud800';

export interface SeriesLabels {
  /** With `__name__`. */
  readonly labels: Labels;
  /** Why they are not valid; null if they are. */
  readonly error: string | null;
}

/** Reads the labels of a series in remote write 1.0. Other fields among them are skipped. */
export function readLabels(bytes: Uint8Array, start: number, end: number): SeriesLabels {
  const cursor = new WireCursor(bytes);
  const pairs: (readonly [name: string, value: string])[] = [];
  for (cursor.at = start; cursor.at < end;) {
    const tag = cursor.varint();
    if (tag === LABEL) pairs.push(readLabel(cursor, cursor.block(end)));
    else cursor.skip(tag, end);
  }
  return { labels: labelsOf(pairs), error: findError(pairs) };
}

function readLabel(cursor: WireCursor, end: number): readonly [name: string, value: string] {
  let name = '';
  let value = '';
  while (cursor.at < end) {
    const tag = cursor.varint();
    if (tag === LABEL_NAME) name = readText(cursor, end);
    else if (tag === LABEL_VALUE) value = readText(cursor, end);
    else cursor.skip(tag, end);
  }
  return [name, value];
}

function readText(cursor: WireCursor, limit: number): string {
  const end = cursor.block(limit);
  const text = textOf(cursor.bytes, cursor.at, end) ?? INVALID;
  cursor.at = end;
  return text;
}

function findError(pairs: readonly (readonly [name: string, value: string])[]): string | null {
  const names = new Set<string>();
  let hasMetric = false;
  for (const [name, value] of pairs) {
    if (!isValidUtf8(name) || !isValidUtf8(value)) return 'a label is not UTF-8';
    if (name === '') return 'a label has no name';
    if (names.has(name)) return `two labels are called ${quote(name)}`;
    names.add(name);
    if (name === '__name__' && value !== '') hasMetric = true;
  }
  return hasMetric ? null : 'the metric has no name';
}
