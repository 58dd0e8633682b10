/** The maximum size of a tool's result. A larger one would crowd out everything else that an agent knows. */
export const MAX_RESULT_BYTES = 20_000;

/** The result of a tool. `leftOut` has a phrase for each part that is missing, such as `alerts after the first 20`. */
export interface ToolResult {
  readonly leftOut?: readonly string[];
  readonly [field: string]: unknown;
}

/** How much of each list, object, and string a result keeps. */
interface Limits {
  readonly items: number;
  readonly fields: number;
  readonly characters: number;
}

/** The list lengths to try, in order. With empty lists, only a few short strings remain, which always fit. */
const LIST_LENGTHS = [0, 1, 2, 3, 4, 6, 8, 10, 12, 16, 20, 25, 32, 40, 50, 64, 80, 100];

/** Encodes a result as JSON of at most `MAX_RESULT_BYTES`. Each part that is cut is named in `leftOut`. */
export function encodeResult({ leftOut = [], ...result }: ToolResult): string {
  let fitting = '';
  // Start small, because encoding a hundred huge alerts would block notifications for seconds.
  for (const items of LIST_LENGTHS) {
    const notes = new Set(leftOut);
    const limits = { items, fields: 10 + 4 * items, characters: 100 + 40 * items };
    const shortened = shorten(result, 'the result', limits, notes) as object;
    const text = JSON.stringify(notes.size === 0 ? shortened : { leftOut: [...notes], ...shortened });
    if (items > 0 && Buffer.byteLength(text) > MAX_RESULT_BYTES) break;
    fitting = text;
  }
  return fitting;
}

/** Returns a copy of the value within the limits, and adds what it cuts to `notes`. `name` is the value's field. */
function shorten(value: unknown, name: string, limits: Limits, notes: Set<string>): unknown {
  const { items, fields, characters } = limits;
  if (typeof value === 'string' && value.length > characters) {
    notes.add(`the rest of each text that ends with "…", after ${characters} characters`);
    return `${value.slice(0, characters).toWellFormed()}…`;
  }
  if (Array.isArray(value)) {
    if (value.length > items) notes.add(`${name} after the first ${items}`);
    return value.slice(0, items).map((item) => shorten(item, name, limits, notes));
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  if (entries.length > fields) notes.add(`${name} after the first ${fields}`);
  const shortenEntry = ([key, inner]: [string, unknown]) => [
    shorten(key, name, limits, notes),
    shorten(inner, key, limits, notes),
  ];
  return Object.fromEntries(entries.slice(0, fields).map(shortenEntry));
}

/** Returns the entry of `leftOut` for a list that was cut, or no entry if the list is complete. */
export function describeRest(name: string, listed: number, total: number): string[] {
  return listed === total ? [] : [`${name} after the first ${listed} of ${total}; use a filter to see others`];
}
