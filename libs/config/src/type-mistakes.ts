import { didYouMean } from '@tocsin/common/errors/input-errors';
import { quote } from '@tocsin/go/text/quote';
import { isMap, isScalar, isSeq, type Scalar } from 'yaml';
import { quoteTemplate } from './unquoted-template';
import { sourceText, type YamlDocument, type YamlNode, type YamlPlace } from './yaml-document';

/** Longer lists of names help nobody. */
const MAX_NAMES = 6;

/** `below`: names of other fields that have such a field. */
export function unknownField(written: string, known: readonly string[], below: readonly string[]): string {
  const [parent] = below;
  if (parent !== undefined) return `${quote(written)} belongs below ${quote(parent)}: check the indentation`;
  const suggestion = didYouMean(written, known);
  const all = known.length > 0 && known.length <= MAX_NAMES ? `, expected ${known.join(', ')}` : '';
  return `unknown field ${quote(written)}${suggestion || all}`;
}

/** Whether a message is that of `unknownField`. */
export function isUnknownField(message: string): boolean {
  return /^unknown field |: check the indentation$/.test(message) && !message.startsWith('expected ');
}

/** The values that a Go type stands for. Types of sections are maps. */
function valuesOf(typeName: string): string {
  if (typeName.startsWith('[]')) return 'a list';
  if (/^u?int/.test(typeName)) return typeName.startsWith('u') ? 'a whole number from 0' : 'a whole number';
  return VALUES[typeName] ?? 'a map';
}

const VALUES: Readonly<Record<string, string>> = {
  string: 'a text',
  bool: 'true or false',
  float64: 'a number',
  'time.Duration': 'a duration such as 1m30s',
};

/** A value of another type than its field. `isSecret`: the message must not contain it. */
export function wrongValue(place: YamlPlace, typeName: string, document: YamlDocument, isSecret: boolean): string {
  const { node } = place;
  const expected = valuesOf(typeName);
  if (isMap(node)) {
    const written = document.writtenAt(place);
    if (written.startsWith('{{')) return isSecret ? quoteTemplate('') : quoteTemplate(written);
    return `expected ${expected}, got a map: ${expected === 'a list' ? 'write "- " in front of each entry' : 'check the indentation'}`;
  }
  if (isSeq(node)) return `expected ${expected}, got a list${expected === 'a map' ? ': remove the "- "' : ''}`;
  const got = isScalar(node) ? (isSecret ? 'another value' : shown(node)) : 'nothing';
  return `expected ${expected}, got ${got}${adviceFor(node, expected)}`;
}

function adviceFor(node: YamlNode | null, expected: string): string {
  if (expected === 'a list') return ': write it in [ ]';
  const isText = isScalar(node) && typeof node.value === 'string';
  if (isText && expected === 'a map' && /^\w+:[^\s/]/.test(sourceText(node))) return ': write a space after ":"';
  return isText && WITHOUT_QUOTES[expected]?.test(sourceText(node)) ? ': remove the quotes' : '';
}

/** Texts that have the expected type without quotes. */
const WITHOUT_QUOTES: Readonly<Record<string, RegExp>> = {
  'true or false': /^(?:true|false)$/,
  'a number': /^-?\d+(?:\.\d+)?$/,
  'a whole number': /^-?\d+$/,
  'a whole number from 0': /^\d+$/,
};

/** The first ten characters. Texts have quotes, as in `"5"` for a number. */
function shown(scalar: Scalar): string {
  const text = sourceText(scalar);
  const short = text.length > 10 ? `${text.slice(0, 7)}...` : text;
  return typeof scalar.value === 'string' ? quote(short) : short;
}
