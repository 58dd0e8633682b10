/** Text, followed by an element. The last part has no element. */
export interface LayoutPart {
  readonly prefix: string;
  /** Such as `2006` for the year; '' in the last part. */
  readonly element: string;
}

// In the order of Go. `Janus` and `Month` do not contain `Jan` and `Mon`.
const elements =
  /January|Jan(?![a-z])|Monday|Mon(?![a-z])|MST|0[1-6]|002|15|1|2006|2|_(?=2006)|_2|__2|3|4|5|PM|pm|[-Z]070000|[-Z]07:00:00|[-Z]0700|[-Z]07:00|[-Z]07|[.,](?:0+|9+)(?![0-9])/g;

/** Splits a layout. Source: Go `time.Time.Format`. */
export function layoutParts(layout: string): readonly LayoutPart[] {
  const known = parsed.get(layout);
  if (known !== undefined) return known;
  const parts = split(layout);
  if (parsed.size >= maxParsed) parsed.clear();
  parsed.set(layout, parts);
  return parts;
}

const maxParsed = 100;
const parsed = new Map<string, readonly LayoutPart[]>();

function split(layout: string): LayoutPart[] {
  const parts: LayoutPart[] = [];
  let start = 0;
  for (const { 0: text, index } of layout.matchAll(elements)) {
    // In `_2006`, the underscore is text.
    if (text === '_') continue;
    parts.push({ prefix: layout.slice(start, index), element: text });
    start = index + text.length;
  }
  parts.push({ prefix: layout.slice(start), element: '' });
  return parts;
}

/** Whether an element is a fraction of a second: `.000` has this number of digits, `.999` has no trailing zeros. */
export function isFraction(element: string): boolean {
  return element.startsWith('.') || element.startsWith(',');
}
