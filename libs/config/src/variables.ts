import { appendTo } from '@tocsin/common/collections';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { isScalar, parse, type Scalar, visit } from 'yaml';
import { YAML_OPTIONS } from './parse-yaml';
import { isInQuotes, describeQuotedValue } from './variable-values';
import { type Position, getSourceText, type YamlDocument, type YamlFinding } from './yaml-document';

/** Values of environment variables by name. */
export type Variables = Readonly<Record<string, string | undefined>>;

/** The end of the message about a `${NAME}` in a file where variables are not expanded. */
export const VARIABLE_NOT_REPLACED = 'variables are not replaced in this file';

/** Matches `${NAME}` and `%{NAME}`. Doubling the `$` or `%` escapes the reference. */
const REFERENCE = /([$%])(\1?)\{([^{}\n]*)\}/g;

/**
 * Unicode private-use characters that replace `$`, `%`, `{`, and `}` in variable references while the YAML is parsed.
 * The parser would otherwise treat the braces of an unquoted `${NAME}` as YAML syntax.
 */
const MASKS: TextMap = { $: '\ue000', '%': '\ue001', '{': '\ue002', '}': '\ue003' };

const EMPTY_ADVICE = 'give it a value. Docker Compose passes on variables that are not set as empty ones';

/** Hides the punctuation of `${NAME}` references from the YAML parser, without changing any text positions. */
export function maskReferences(text: string): string {
  return text.replace(REFERENCE, (reference) =>
    reference.replace(/[$%{}]/g, (character) => MASKS[character] ?? character),
  );
}

/** Undoes `maskReferences`, for example in an error message that quotes the document. */
export function unmaskReferences(text: string): string {
  return text.replace(/[\ue000-\ue003]/g, (mask) => '$%{}'.charAt(mask.charCodeAt(0) - 0xe000));
}

/** A problem with a variable reference. */
interface VariableFinding extends YamlFinding {
  /** True if the variable is not set, and false if it has a value that is probably a mistake. */
  readonly isMissing: boolean;
  /**
   * Whether to report this finding instead of other errors about the same value, because it probably caused them.
   * False if an empty variable is only part of a longer text, which may be intended.
   */
  readonly isCause: boolean;
}

/**
 * Replaces the references in all values of a document. Finds variables that are not set, are empty, or are in quotes.
 */
export function replaceVariables(document: YamlDocument, variables: Variables): VariableFinding[] {
  const findings: VariableFinding[] = [];
  const replaceIn = (scalar: Scalar): void => {
    const masked = getSourceText(scalar);
    if (!masked.includes(MASKS['{']!)) return;
    const written = unmaskReferences(masked);
    const text = expandReferences(written, variables, (name, reference, value) => {
      const report = (message: string, isCause = true): void =>
        void findings.push({
          ...document.position(scalar.range?.[0] ?? 0),
          path: [],
          message,
          isMissing: value === undefined,
          isCause,
        });
      if (value === undefined) report(missingMessage(name, reference, variables));
      else if (isInQuotes(value)) report(describeQuotedValue(name));
      else if (value === '') report(`environment variable ${name} is empty: ${EMPTY_ADVICE}`, written === reference);
    });
    scalar.source = text;
    scalar.value = scalar.type === 'PLAIN' && /^[\w.+-]+$/.test(text) ? parse(text, YAML_OPTIONS) : text;
  };
  const { node } = document.root;
  if (isScalar(node)) replaceIn(node);
  else if (node !== null) visit(node, { Scalar: (_, scalar) => replaceIn(scalar) });
  return findings;
}

/** A YAML value, or one word of it. */
const WORD = /[^\s,[]+/g;
const BARE_REFERENCE = /^["']?\$[A-Z][A-Z\d_]+["'\]}]*$/;

/**
 * Appends "variables are not replaced in this file" to each error that points at `${NAME}`, `%{NAME}`, or `$NAME`.
 *
 * It looks for the variable in the file's `text`, because error messages may shorten or omit the value. If variable
 * expansion is on, pass the result of `maskReferences`, so that only the unsupported `$NAME` form gets the hint.
 * `inFile` maps a position in `text` to the position that errors report.
 */
export function addUnexpandedVariableHints(
  errors: readonly YamlFinding[],
  text: string,
  inFile: (at: Position) => Position = (at) => at,
): YamlFinding[] {
  const columnsByLine = new Map<string, { from: number; to: number }[]>();
  const toKey = ({ file, line }: Position): string => `${line} ${file ?? ''}`;
  for (const [index, line] of text.split('\n').entries()) {
    if (!/[$%]/.test(line)) continue;
    for (const { 0: word, index: offset } of line.matchAll(WORD)) {
      if (!/[$%]\{[A-Za-z_]\w*\}/.test(word) && !BARE_REFERENCE.test(word)) continue;
      const start = inFile({ line: index + 1, column: offset + 1 });
      appendTo(columnsByLine, toKey(start), { from: start.column, to: start.column + word.length });
    }
  }
  return errors.map((error) => {
    const columns = columnsByLine.get(toKey(error)) ?? [];
    const isAtVariable = columns.some(({ from, to }) => error.column >= from && error.column < to);
    if (!isAtVariable || error.message.endsWith(VARIABLE_NOT_REPLACED)) return error;
    return { ...error, message: `${error.message}: ${VARIABLE_NOT_REPLACED}` };
  });
}

function missingMessage(name: string, reference: string, variables: Variables): string {
  const asText = `${reference.slice(0, 1)}${reference} for the text itself`;
  if (!/^\w+$/.test(name)) return `${quote(name)} is not the name of a variable: write \${NAME}, or ${asText}`;
  const suggestion = didYouMean(name, Object.keys(variables));
  return `environment variable ${name} is not set${suggestion || `: set it, or write ${asText}`}`;
}

/** Replaces references with the values of variables. A reference to an unset variable is left as it is. */
export function expandReferences(
  text: string,
  variables: Variables,
  onReference: (name: string, reference: string, value: string | undefined) => void = () => undefined,
): string {
  return text.replace(REFERENCE, (reference, _sign: string, escape: string, name: string) => {
    if (escape !== '') return reference.slice(1);
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    onReference(name, reference, value);
    return value ?? reference;
  });
}
