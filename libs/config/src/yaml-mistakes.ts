import { didYouMean } from '@tocsin/common/errors/input-errors';
import { quote } from '@tocsin/go/text/quote';
import { isMap, isScalar, isSeq, type Scalar, type YAMLError } from 'yaml';
import { getSourceText, type YamlDocument, type YamlNode, type YamlLocation } from './yaml-document';

interface YamlSyntaxError {
  readonly offset: number;
  readonly message: string;
}

/** Returns each line's first syntax error, reworded for users. Later errors on a line are usually side effects. */
export function explainSyntaxErrors(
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
      indentedTooFar(text, offset, message) ?? { offset, message: rewordParserError(message) };
    const line = lineOf(explained.offset);
    if (lines.has(line)) return [];
    lines.add(line).add(lineOf(offset));
    return [explained];
  });
}

/**
 * Where a pattern is matched: at the start of the `line`, after the indentation and "- " (`entry`), or after the key
 * (`value`).
 */
type Part = 'line' | 'entry' | 'value';

/** Common mistakes that are easier to recognize from the line's text than from the parser's error. */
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

/**
 * Moves the error for a missing closing quote from the end of the file, where the parser reports it, to the opening
 * quote.
 */
function unclosedQuote(text: string, message: string): YamlSyntaxError | null {
  const [, mark] = /^Missing closing (.)quote$/.exec(message) ?? [];
  if (mark === undefined) return null;
  let offset = text.lastIndexOf(mark);
  // In single quotes, '' is a quote; in double quotes, \" is one.
  while (offset > 1 && text[offset - 1] === (mark === '"' ? '\\' : mark)) offset = text.lastIndexOf(mark, offset - 2);
  return { offset: Math.max(offset, 0), message: `missing closing ${mark} of the text that begins here` };
}

/** Moves the error for an over-indented key to that key. The parser reports it at the start of the previous value. */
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

/** The errors of the `yaml` package, each with the message that users see instead. */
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

function rewordParserError(message: string): string {
  const [pattern, meaning] = MEANINGS.find(([known]) => known.test(message)) ?? [];
  if (pattern !== undefined && meaning !== undefined) return message.replace(pattern, meaning);
  return `invalid YAML: ${message.charAt(0).toLowerCase()}${message.slice(1)}`;
}

/** Matches names that reveal an unrendered Helm template, such as `.Values` and `toYaml`. */
const HELM = /\.(?:Values|Release|Chart|Capabilities|Files)\b|\b(?:toYaml|n?indent|include|tpl|required)\b/;

/** Returns the advice for an unquoted `{{ … }}`, which YAML reads as a map. */
function quoteTemplate(text: string): string {
  if (HELM.test(text)) return UNRENDERED_HELM;
  const quoteMark = text.includes("'") ? '"' : "'";
  const isShort = text.length <= 80 && !text.includes(quoteMark) && !text.includes('\n');
  return `put a text that begins with {{ in quotes${isShort ? `: ${quoteMark}${text}${quoteMark}` : ''}`;
}

const UNRENDERED_HELM = 'this is a template for Helm: render it first, with "helm template"';
const UNRENDERED_JINJA = 'this is a template for Jinja: render it first, for example with Ansible';

/** An error lists the valid field names only if there are at most this many. */
const MAX_NAMES = 6;

/** Returns the message for an unknown field. `below` names the sibling fields under which the field would be valid. */
export function describeUnknownField(written: string, known: readonly string[], below: readonly string[]): string {
  const [parent] = below;
  if (parent !== undefined) return `${quote(written)} belongs below ${quote(parent)}: check the indentation`;
  const suggestion = didYouMean(written, known);
  const all = known.length > 0 && known.length <= MAX_NAMES ? `, expected ${known.join(', ')}` : '';
  return `unknown field ${quote(written)}${suggestion || all}`;
}

/** Returns whether a message was produced by `describeUnknownField`. */
export function isUnknownField(message: string): boolean {
  return /^unknown field |: check the indentation$/.test(message) && !message.startsWith('expected ');
}

/**
 * Returns the message for a value of the wrong type. `expected` is a phrase such as `a list`. If `isSecret` is true,
 * the message leaves out the value.
 */
export function describeWrongValue(
  place: YamlLocation,
  expected: string,
  document: YamlDocument,
  isSecret: boolean,
): string {
  const { node } = place;
  if (isMap(node)) {
    const written = document.writtenAt(place);
    if (written.startsWith('{{')) return isSecret ? quoteTemplate('') : quoteTemplate(written);
    return `expected ${expected}, got a map: ${expected === 'a list' ? 'write "- " in front of each entry' : 'check the indentation'}`;
  }
  if (isSeq(node)) return `expected ${expected}, got a list${expected === 'a map' ? ': remove the "- "' : ''}`;
  const got = isScalar(node) ? (isSecret ? 'another value' : formatScalar(node)) : 'nothing';
  return `expected ${expected}, got ${got}${adviceFor(node, expected)}`;
}

function adviceFor(node: YamlNode | null, expected: string): string {
  if (expected === 'a list') return ': write it in [ ]';
  const isText = isScalar(node) && typeof node.value === 'string';
  if (isText && expected === 'a map' && /^\w+:[^\s/]/.test(getSourceText(node))) return ': write a space after ":"';
  return isText && WITHOUT_QUOTES[expected]?.test(getSourceText(node)) ? ': remove the quotes' : '';
}

/** Matches strings that would have the expected type if they weren't quoted. */
const WITHOUT_QUOTES: Readonly<Record<string, RegExp>> = {
  'true or false': /^(?:true|false)$/,
  'a number': /^-?\d+(?:\.\d+)?$/,
  'a whole number': /^-?\d+$/,
  'a whole number from 0': /^\d+$/,
};

/**
 * Formats a value for an error message, truncated to ten characters. Strings are quoted to set `"5"` apart from `5`.
 */
function formatScalar(scalar: Scalar): string {
  const text = getSourceText(scalar);
  const short = text.length > 10 ? `${text.slice(0, 7)}...` : text;
  return typeof scalar.value === 'string' ? quote(short) : short;
}
