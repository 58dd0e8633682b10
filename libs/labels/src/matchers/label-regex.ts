import { compileRegex, type LimitedTest, limitedTest } from '@tocsin/go/text/regex';

/** Properties of all values that a regex matches, for indexes. */
export interface RegexShape {
  /** All values, if the pattern consists of literal alternatives; otherwise null. */
  readonly literals: ReadonlySet<string> | null;
  /** All values start with it. */
  readonly prefix: string;
  /** All values end with it. */
  readonly suffix: string;
}

/** An anchored regex with RE2 semantics. */
export interface LabelRegex extends RegexShape {
  /** `otherwise`: the result if the pattern of a silence or query takes too long. Default false. */
  test(value: string, otherwise?: boolean): boolean;
}

interface CompileError {
  ok: false;
  error: string;
}

export type CompiledLabelRegex = { ok: true; regex: LabelRegex } | CompileError;

/** Where a pattern comes from. Those of silences and queries must not block everything else. */
export type PatternSource = 'file' | 'silence' | 'query';

/** Compiles `^(?:pattern)$`. In silences, `.` also matches a line break. Errors read as in Go: `error parsing regexp: …`. */
export function compileLabelRegex(pattern: string, source: PatternSource = 'file'): CompiledLabelRegex {
  const shape = regexShape(pattern);
  const { literals } = shape;
  if (literals !== null) return { ok: true, regex: { ...shape, test: (value) => literals.has(value) } };
  const tooLarge = source === 'query' ? whyTooLarge(pattern) : null;
  if (tooLarge !== null) return { ok: false, error: tooLarge };
  const native = pattern.length > MAX_NATIVE ? null : nativePattern(pattern, source === 'silence');
  let re2 = native === null ? compileWithRe2(pattern, source) : null;
  if (re2?.ok === false) return re2;
  const test = (value: string, otherwise = false): boolean => {
    if (native !== null && value.length <= MAX_NATIVE) return native.test(value);
    re2 ??= compileWithRe2(pattern, source);
    return re2.ok && re2.test(value, otherwise);
  };
  return { ok: true, regex: { ...shape, test } };
}

function compileWithRe2(pattern: string, source: PatternSource): { ok: true; test: LimitedTest } | CompileError {
  const compiled = compileRegex(`^(?${source === 'silence' ? 's' : ''}:${pattern})$`);
  if (!compiled.ok) return compiled;
  const { regex } = compiled;
  return { ok: true, test: source === 'file' ? (value) => regex.test(value) : limitedTest(regex) };
}

/** RE2 gets longer patterns and values: the time of JavaScript's engine can grow with the cube of their length. */
const MAX_NATIVE = 256;

export type CheckedPattern = { ok: true; findsEmpty: boolean } | CompileError;

/** Compiles a pattern without anchors. `findsEmpty`: whether the empty string contains a match. */
export function checkPattern(pattern: string): CheckedPattern {
  const { literals } = regexShape(pattern);
  if (literals !== null) return { ok: true, findsEmpty: literals.has('') };
  const native = pattern.length > MAX_NATIVE ? null : nativePattern(pattern);
  if (native !== null) return { ok: true, findsEmpty: native.test('') };
  const compiled = compileRegex(pattern);
  return compiled.ok ? { ok: true, findsEmpty: compiled.regex.test('') } : compiled;
}

const MAX_SIZE = 16 * 1_024;
const TOO_LARGE = `a regular expression can have at most ${MAX_SIZE} characters, unless it is a list of texts such as a|b; a{100} counts as a hundred`;

/** The error for a pattern of a silence or query that takes longer than about half a second to compile; null for others. */
export function whyTooLarge(pattern: string): string | null {
  if (regexShape(pattern).literals !== null) return null;
  let ofChars = 1;
  let ofGroups = 1;
  for (const [, group, from, to] of pattern.matchAll(/(\)?)\{(\d+)(?:,(\d*))?\}/g)) {
    const times = Math.max(1, Number(from), Number(to ?? 0));
    if (group === '') ofChars = Math.max(ofChars, times);
    else ofGroups *= times;
  }
  // Classes with thousands of characters, such as `\pL`.
  const largeClasses = pattern.match(/\\[pP]|-(?:[^\0-~]|\\x\{)/g)?.length ?? 0;
  return pattern.length * ofChars * ofGroups + largeClasses * 1_000 > MAX_SIZE ? TOO_LARGE : null;
}

/** The shape of a valid regex without compiling it, which is slow. */
export function regexShape(pattern: string): RegexShape {
  // Anchors at the ends change nothing.
  const whole = pattern.replace(/^\^(?![*+?{])/, '').replace(/(?<!\\)\$$/, '');
  const [, inner = whole] = /^\((?:\?:)?([^()]*)\)$/.exec(whole) ?? [];
  if (PLAIN_TEXTS.test(inner)) {
    const texts = `|${inner}`.match(/\|(?:\\.|[^|\\])*/gs) ?? [];
    return { ...NO_SHAPE, literals: new Set(texts.map((text) => textOf(text.slice(1)))) };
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
    prefix: textOf(tokens.slice(0, isRepeated ? first - 1 : first).join('')),
    suffix: textOf(tokens.slice(tokens.findLastIndex(isOperator) + 1).join('')),
  };
}

const NO_SHAPE: RegexShape = Object.freeze({ literals: null, prefix: '', suffix: '' });

/** Texts without operators, apart from `|`. Only punctuation can be escaped. */
const PLAIN_TEXTS = /^(?:[^\\.+*?()[\]{}^$]|\\[!-/:-@[-`{-~ ])*$/;

/** Flags, escapes that stand for other characters, and classes with brackets or escapes. */
const UNUSUAL = /\(\?(?!:|P?<)|\\[^\WdDsSwW]|\[(?:\^?\]|[^[\]]*[[\\])/;

function textOf(literal: string): string {
  return literal.replace(/\\(.)/g, '$1');
}

/**
 * Compiles patterns such as `node-[0-9]+\.example` and `.*text.*` with JavaScript's regex engine, which is ten to a hundred times as fast
 * as RE2, for compiling and for matching.
 *
 * Only supports syntax that has the same meaning in both, and at most two repetitions, which limits backtracking. Null for other patterns
 * and for invalid ones.
 */
export function nativePattern(pattern: string, isDotAll = false): RegExp | null {
  let source = '';
  let repetitions = 0;
  for (let at = 0; at < pattern.length; at = atom.lastIndex) {
    atom.lastIndex = at;
    const [, literal, dot, members, repeat = ''] = atom.exec(pattern) ?? [];
    if (literal !== undefined) source += escaped(literal.replace(/^\\/, ''));
    else if (dot !== undefined) source += isDotAll ? '[^]' : '[^\\n]';
    else if (members !== undefined && !hasBadRange(members)) source += members;
    else return null;
    source += repeat;
    repetitions += repeat.length;
    if (repetitions > 2) return null;
  }
  return new RegExp(`^${source}$`, 'u');
}

/** A literal character, `.` or a class, with an optional quantifier that is not followed by another one. */
const atom =
  /(?:([^\\.+*?()|[\]{}^$]|\\[!-/:-@[-`{-~ ])|(\.)|(\[\^?(?:[A-Za-z0-9]-[A-Za-z0-9]|[A-Za-z0-9_ ,./:@])+\]))([*+?](?![*+?]))?/uy;

function escaped(char: string): string {
  return /[\\^$.*+?()[\]{}|/]/.test(char) ? `\\${char}` : char;
}

/** Such as `[z-a]`. RE2 reports the error. */
function hasBadRange(members: string): boolean {
  return [...members.matchAll(/([^[\]])-([^[\]])/g)].some(([, from = '', to = '']) => from > to);
}
