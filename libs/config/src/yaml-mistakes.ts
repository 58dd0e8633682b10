import type { YAMLError } from 'yaml';
import { quoteTemplate, UNRENDERED_HELM, UNRENDERED_JINJA } from './unquoted-template';

export interface YamlSyntaxError {
  readonly offset: number;
  readonly message: string;
}

/** The first syntax error of each line, in words for users. Most others are consequences of it. */
export function syntaxErrors(
  errors: readonly Pick<YAMLError, 'pos' | 'message'>[],
  text: string,
  lineOf: (offset: number) => number,
): YamlSyntaxError[] {
  const lines = new Set<number>();
  return errors.flatMap(({ pos: [offset], message }, at) => {
    const isRest = at > 0 && message.includes(' token in YAML stream');
    if (isRest || lines.has(lineOf(offset))) return [];
    const explained = mistakeInLine(text, offset) ??
      unclosedQuote(text, message) ??
      indentedTooFar(text, offset, message) ?? { offset, message: meaningOf(message) };
    const line = lineOf(explained.offset);
    if (lines.has(line)) return [];
    lines.add(line).add(lineOf(offset));
    return [explained];
  });
}

/** Where in a line a mistake begins: `line`, `entry` behind the indentation and "- ", `value` behind the key. */
type Part = 'line' | 'entry' | 'value';

/** Mistakes that the text of a line shows better than the error of the library does. */
const MISTAKES: readonly (readonly [Part, RegExp, (found: string) => string])[] = [
  ['line', /^(?:<{7}|={7}|>{7})(?![<=>])/, () => 'left over from a merge with git: resolve the conflict'],
  ['line', /^\s*\{\{/, () => UNRENDERED_HELM],
  ['entry', /^\{%/, () => UNRENDERED_JINJA],
  ['value', /^\{%/, () => UNRENDERED_JINJA],
  ['value', /^\{\{.*/, (value) => quoteTemplate(value.trimEnd())],
  ['value', /^[“”„‘’]/, (found) => `replace ${found} by a straight quote: " or '`],
  ['line', /^ *\u00a0/, () => 'replace the no-break space by an ordinary one'],
  ['entry', /^\w+:\u00a0/, () => 'replace the no-break space behind the colon by an ordinary one'],
  ['entry', /^\w+:(?=[^\s:/])/, (key) => `write a space behind "${key}"`],
  ['value', /^"[^"\\]*" *[^\s#]/, () => `the text ends at the second ": put it in single quotes: '…'`],
  ['value', /^'[^']*' *[^\s#]/, () => `the text ends at the second ': put it in double quotes: "…"`],
];

function mistakeInLine(text: string, offset: number): YamlSyntaxError | null {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  const end = text.indexOf('\n', offset);
  const line = text.slice(start, end < 0 ? undefined : end);
  const entry = /^\s*(?:- +)*/.exec(line)?.[0].length ?? 0;
  const key = /^[^\s:"']+:[ \t]+/.exec(line.slice(entry))?.[0].length ?? 0;
  const begins: Readonly<Record<Part, number>> = { line: 0, entry, value: entry + key };
  for (const [part, pattern, explain] of MISTAKES) {
    const found = pattern.exec(line.slice(begins[part]));
    if (found !== null) return { offset: start + begins[part], message: explain(found[0]) };
  }
  return null;
}

/** The library reports a missing quote at the end of the file. */
function unclosedQuote(text: string, message: string): YamlSyntaxError | null {
  const [, mark] = /^Missing closing (.)quote$/.exec(message) ?? [];
  if (mark === undefined) return null;
  let offset = text.lastIndexOf(mark);
  // In single quotes, '' is a quote; in double quotes, \" is one.
  while (offset > 1 && text[offset - 1] === (mark === '"' ? '\\' : mark)) offset = text.lastIndexOf(mark, offset - 2);
  return { offset: Math.max(offset, 0), message: `missing closing ${mark} of the text that begins here` };
}

/** The library reports a key that is indented like the continuation of a text where the text begins. */
function indentedTooFar(text: string, offset: number, message: string): YamlSyntaxError | null {
  if (!message.startsWith('Nested mappings')) return null;
  const colon = /:(?=\s)/g;
  colon.lastIndex = offset;
  const found = colon.exec(text)?.index ?? offset;
  const line = text.lastIndexOf('\n', found) + 1;
  if (line <= offset) return null;
  const indent = /^ */.exec(text.slice(line, found))?.[0].length ?? 0;
  return { offset: line + indent, message: 'indented too far: all keys of a map begin in the same column' };
}

/** Errors of the library, and what to tell users. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [
    /^Unexpected block-seq-ind on same line with key$/,
    'begin a list in the line below its key, or write it in brackets: [a, b]',
  ],
  [/^A block sequence may not be used .*$/, 'unexpected "- ": remove it, or check the indentation'],
  [/^Unexpected \S+ at node end$/, 'unexpected text behind a value: put all of it in quotes, or check the indentation'],
  [/^Unexpected \S+ token in YAML stream: (.*)$/, 'unexpected $1'],
  [/^Nested mappings are .*$/, 'unexpected ": " in a value: put it in quotes, or check the indentation'],
  [/^Implicit keys of flow sequence .*$/, 'missing "," or "]" in a list'],
  [/^Implicit (?:map )?keys .*$/, 'missing ": " behind a key, or wrong indentation'],
  [/^Sequence item without .*$/, 'missing "- " in front of a list entry, or wrong indentation'],
  [/^All mapping items must .*$/, 'wrong indentation: all keys of a map begin in the same column'],
  [/^All sequence items must .*$/, 'wrong indentation: all entries of a list begin in the same column'],
  [/^Tabs are not allowed .*$/, 'indent with spaces: YAML does not allow tabs'],
  [
    /^Missing , or : between flow map .*$/,
    'missing "," or ":" between { and }: put a text that begins with { in quotes',
  ],
  [/^Missing , (?:or : )?between flow .*$/, 'missing ","'],
  [/^Block collections are not allowed within .*$/, 'missing "," between [ ] or { }, or a text that needs quotes'],
  [/^Flow .* end with a (.)$/, 'missing "$1"'],
  [/^Unexpected (\S) in flow .*$/, 'unexpected "$1"'],
  [/^Unexpected empty item in flow .*$/, 'unexpected ","'],
  [/^Invalid escape sequence (\\.).*$/s, '"$1" means nothing in double quotes: write "\\$1", or use single quotes'],
  [/^Plain value cannot start with .*(.)$/, 'put a text that begins with $1 in quotes'],
  [/^(?:Alias|Anchor) cannot be an empty string$/, 'put a text that begins with * or & in quotes'],
  [
    /^(?:Not a YAML token|Block scalar header includes extra characters): .*$/s,
    'put a text that begins with > or | in quotes, or begin it in the next line',
  ],
  [/^Comments must be separated .*$/, 'write a space in front of #, or put the text in quotes'],
];

function meaningOf(message: string): string {
  const [pattern, meaning] = MEANINGS.find(([known]) => known.test(message)) ?? [];
  if (pattern !== undefined && meaning !== undefined) return message.replace(pattern, meaning);
  return `invalid YAML: ${message.charAt(0).toLowerCase()}${message.slice(1)}`;
}
