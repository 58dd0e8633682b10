import { memoize } from '@tocsin/common/collections';
import { InvalidQueryError } from '@tocsin/common/errors/app-error';
import { StepBudget } from '@tocsin/common/time/slices';
import { compileStepLimitedRegex } from '@tocsin/go/text/limited-regex';
import { compileRegex } from '@tocsin/go/text/regex';

/** What is known about every value that a regex matches. Indexes use it to narrow down candidates. */
export interface RegexShape {
  /** Every matching value if the pattern is a list of literal alternatives, and null otherwise. */
  readonly literals: ReadonlySet<string> | null;
  /** A prefix of every matching value. May be empty. */
  readonly prefix: string;
  /** A suffix of every matching value. May be empty. */
  readonly suffix: string;
}

/** An anchored regex with RE2 semantics. */
export interface LabelRegex extends RegexShape {
  /**
   * Returns whether the whole value matches. If matching takes too long, a silence's regex returns `otherwise` (false
   * by default), and a query's regex throws a `InvalidQueryError`.
   */
  test(value: string, otherwise?: boolean): boolean;
}

interface CompileError {
  ok: false;
  error: string;
}

type CompiledLabelRegex = { ok: true; regex: LabelRegex } | CompileError;

/**
 * Where a pattern comes from. Patterns from silences and queries are untrusted: call `checkMatcherSize` on them first.
 */
export type PatternSource = 'file' | 'silence' | 'query';

/**
 * Compiles `^(?:pattern)$`. In silences, `.` also matches a line break. Errors read as in Go: `error parsing regexp:
 * …`.
 */
export function compileLabelRegex(pattern: string, source: PatternSource = 'file'): CompiledLabelRegex {
  const shape = analyzeRegexLiterals(pattern);
  const { literals, prefix, suffix } = shape;
  if (literals !== null) return { ok: true, regex: { ...shape, test: (value) => literals.has(value) } };
  const native = source === 'silence' ? nativeOfSilence(pattern) : compileNativePattern(pattern);
  const parts = pattern.split('.*');
  const texts = parts.every((part) => PLAIN_TEXTS.test(part) && !part.includes('|')) ? parts.map(unescapeText) : null;
  let re2 = native === null ? compileWithRe2(pattern, source) : null;
  if (re2?.ok === false) return re2;
  const maxNative = source === 'file' ? MAX_NATIVE : Math.min(MAX_NATIVE, MAX_NATIVE_STEPS / pattern.length);
  const test = (value: string, otherwise = false): boolean => {
    // Reject most values with cheap string checks. V8 compiles a regex on first use, so this often avoids compiling.
    if (!value.startsWith(prefix) || !value.endsWith(suffix)) return false;
    if (native !== null && value.length <= maxNative) return native.test(value);
    if (texts !== null && (source === 'silence' || !value.includes('\n'))) return hasTexts(value, texts);
    re2 ??= compileWithRe2(pattern, source);
    const isMatch = re2.ok && re2.test(value);
    if (isMatch === null && source === 'query') throw new InvalidQueryError(TOO_SLOW);
    return isMatch ?? otherwise;
  };
  return { ok: true, regex: { ...shape, test } };
}

/** Returns whether a value consists of these texts (at least two) in order, with anything in between. */
function hasTexts(value: string, [first = '', ...others]: readonly string[]): boolean {
  const last = others.pop() ?? '';
  let end = first.length;
  const isNext = (text: string): boolean => (end = value.indexOf(text, end) + text.length) >= text.length;
  return value.startsWith(first) && value.endsWith(last) && others.every(isNext) && end + last.length <= value.length;
}

/**
 * The limits on the work that slow regex matches may do. Queries and silences have separate budgets, so that expensive
 * queries can't stop silences from matching.
 */
const RESERVES = { silence: new StepBudget(), query: new StepBudget() };

function compileWithRe2(
  pattern: string,
  source: PatternSource,
): { ok: true; test(value: string): boolean | null } | CompileError {
  const anchored = `^(?${source === 'silence' ? 's' : ''}:${pattern})$`;
  const compiled = (source === 'file' ? compileRegex : compileStepLimitedRegex)(anchored);
  if (!compiled.ok) return compiled;
  return {
    ok: true,
    test: (value) => compiled.regex.test(value, source === 'file' ? undefined : RESERVES[source].refilled()),
  };
}

/** Patterns and values longer than this are matched with RE2, because JavaScript's engine can take cubic time. */
const MAX_NATIVE = 256;
/** Silences and queries also use RE2 if the pattern's length times the value's length is above this. */
const MAX_NATIVE_STEPS = 4_096;

const TOO_SLOW =
  'a regular expression takes too long to compare with the labels: make it simpler, or add other matchers before it';

/** The result of `checkPattern`. `findsEmpty` is true if the pattern matches the empty string. */
export type CheckedPattern = { ok: true; findsEmpty: boolean } | CompileError;

/** Checks that a silence's regex compiles without anchors, and reports whether it matches the empty string. */
export function checkPattern(pattern: string): CheckedPattern {
  const { literals, prefix, suffix } = analyzeRegexLiterals(pattern);
  if (literals !== null) return { ok: true, findsEmpty: literals.has('') };
  const native = nativeOfSilence(pattern);
  if (native !== null) return { ok: true, findsEmpty: prefix + suffix === '' && native.test('') };
  const compiled = compileStepLimitedRegex(pattern);
  return compiled.ok ? { ok: true, findsEmpty: compiled.regex.test('') === true } : compiled;
}

/** The limit on the estimated cost of a silence's or query's matchers. At this cost, compiling takes about 100 ms. */
const MAX_SIZE = 16 * 1_024;
const TOO_LARGE =
  'the matchers are too many or their regular expressions too large: use fewer, or lists of plain texts such as a|b\\.c, which may be much longer';

/** Returns an error message if the matchers of a silence or query are too expensive to compile or run, or else null. */
export function checkMatcherSize(matchers: readonly { readonly op: string; readonly value: string }[]): string | null {
  let size = 0;
  for (const { op, value } of matchers) {
    size += Math.max(64, op.endsWith('~') ? estimatePatternCost(value) : value.length / 128);
    if (size > MAX_SIZE) return TOO_LARGE;
  }
  return null;
}

function estimatePatternCost(pattern: string): number {
  const ofList = pattern.length / 32;
  if (ofList > MAX_SIZE || analyzeRegexLiterals(pattern).literals !== null) return ofList;
  // Classes with thousands of characters, such as `\pL`.
  const largeClasses = pattern.match(/\\[pP]|-(?:[^\0-~]|\\x\{)/g)?.length ?? 0;
  let size = pattern.length / 4 + (pattern.match(/[.|*+?([\\]/g)?.length ?? 0);
  let ofGroups = 1;
  for (const [, group, from, to] of pattern.matchAll(/(\)?)\{(\d+)(?:,(\d*))?\}/g)) {
    const times = Math.max(1, Number(from), Number(to ?? 0));
    if (group === '') size += times;
    else ofGroups *= times;
  }
  // Even a small regex may have to scan all of a long label value.
  return Math.max(512, size * ofGroups + largeClasses * 1_000);
}

/**
 * Returns the literal alternatives, or else the fixed prefix and suffix, of a valid regex without compiling it. The
 * result is cached, because creating a silence analyzes each pattern four times.
 */
export const analyzeRegexLiterals = memoize(8, findShape);

function findShape(pattern: string): RegexShape {
  // Anchors at the ends change nothing.
  const whole = pattern.replace(/^\^(?![*+?{])/, '').replace(/(?<!\\)\$$/, '');
  const [, inner = whole] = /^\((?:\?:)?([^()]*)\)$/.exec(whole) ?? [];
  if (PLAIN_TEXTS.test(inner)) {
    const texts = `|${inner}`.match(/\|(?:\\.|[^|\\])*/gs) ?? [];
    return { ...NO_SHAPE, literals: new Set(texts.map((text) => unescapeText(text.slice(1)))) };
  }
  if (whole.length > 4_096 || UNUSUAL.test(whole)) return NO_SHAPE;
  const tokens = whole.match(/\\[^]|\[[^[\]]*\]|[^]/gu) ?? [];
  let depth = 0;
  for (const token of tokens) {
    depth += token === '(' ? 1 : token === ')' ? -1 : 0;
    if (depth < 0 || (token === '|' && depth === 0)) return NO_SHAPE;
  }
  const isOperator = (token: string): boolean => !PLAIN_TEXTS.test(token);
  const first = tokens.findIndex(isOperator);
  const isRepeated = /^[*+?{]/.test(tokens[first] ?? '');
  return {
    literals: null,
    prefix: unescapeText(tokens.slice(0, isRepeated ? first - 1 : first).join('')),
    suffix: unescapeText(tokens.slice(tokens.findLastIndex(isOperator) + 1).join('')),
  };
}

const NO_SHAPE: RegexShape = Object.freeze({ literals: null, prefix: '', suffix: '' });

/** Texts without operators, apart from `|`. Only punctuation can be escaped. */
const PLAIN_TEXTS = /^(?:[^\\.+*?()[\]{}^$]|\\[!-/:-@[-`{-~ ])*$/;

/** Matches syntax that `findShape` doesn't analyze: flags, escapes such as `\n`, and nested or escaped classes. */
const UNUSUAL = /\(\?(?!:|P?<)|\\[^\WdDsSwW]|\[(?:\^?\]|[^[\]]*[[\\])/;

function unescapeText(literal: string): string {
  return literal.replace(/\\(.)/g, '$1');
}

/**
 * Compiles patterns such as `(db|web)-[0-9]+\.example` and `.*text.*` with JavaScript's regex engine, which is ten to a
 * hundred times as fast as RE2, for compiling and for matching.
 *
 * Only supports syntax that has the same meaning in both, and at most two repetitions or choices, which limits
 * backtracking. Null for other patterns and for invalid ones.
 */
export function compileNativePattern(pattern: string, isDotAll = false): RegExp | null {
  if (pattern.length > MAX_NATIVE) return null;
  let source = '';
  let repetitions = 0;
  for (let at = 0; at < pattern.length; at = atom.lastIndex) {
    atom.lastIndex = at;
    const [, words, literal, dot, members, repeat = ''] = atom.exec(pattern) ?? [];
    if (words !== undefined) source += `(?:${words})`;
    else if (literal !== undefined) source += escaped(literal.replace(/^\\/, ''));
    else if (dot !== undefined) source += isDotAll ? '[^]' : '[^\\n]';
    else if (members !== undefined && !hasBadRange(members)) source += members;
    else return null;
    source += repeat;
    repetitions += words === undefined ? repeat.length : 1;
    if (repetitions > 2) return null;
  }
  return new RegExp(`^${source}$`, 'u');
}

const nativeOfSilence = memoize(8, (pattern: string) => compileNativePattern(pattern, true));

/**
 * Matches one element of a regex that `compileNativePattern` supports: either word alternatives such as `(db|web)`, or
 * a literal character, `.`, or character class followed by at most one quantifier.
 */
const atom =
  /\(([\w-]*\|[\w|-]*)\)|(?:([^\\.+*?()|[\]{}^$]|\\[!-/:-@[-`{-~ ])|(\.)|(\[\^?(?:[A-Za-z0-9]-[A-Za-z0-9]|[A-Za-z0-9_ ,./:@])+\]))([*+?](?![*+?]))?/uy;

function escaped(char: string): string {
  return /[\\^$.*+?()[\]{}|/]/.test(char) ? `\\${char}` : char;
}

/** Returns whether a character class has a reversed range such as `[z-a]`. RE2 then compiles it and reports that. */
function hasBadRange(members: string): boolean {
  return [...members.matchAll(/([^[\]])-([^[\]])/g)].some(([, from = '', to = '']) => from > to);
}
