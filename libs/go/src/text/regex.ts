import { RE2JS, RE2JSException, RE2JSSyntaxException } from 're2js';
import { type Result, type TextResult, toFailure } from '../failure';
import { canBackquote, quote } from './quote';

/** The result of compiling a regular expression in Go's RE2 syntax, or the reason why it is invalid. */
export type CompiledRegex<Regex = RE2JS> = Result<{ regex: Regex }>;

/**
 * Compiles a pattern with RE2 semantics, unanchored. Errors read as in Go: `error parsing regexp: …`. Recent patterns
 * are cached. Source: Go `regexp.Compile`.
 */
export function compileRegex(pattern: string): CompiledRegex {
  const known = cache.get(pattern);
  if (known !== undefined) return known;
  const compiled = compileWith(pattern, (text) => RE2JS.compile(text));
  // Errors are not cached, because in the web UI even a valid pattern fails until RE2 has loaded.
  if (!compiled.ok) return compiled;
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(pattern, compiled);
  return compiled;
}

const MAX_CACHED = 200;
const cache = new Map<string, Extract<CompiledRegex, { ok: true }>>();

/**
 * Compiles a pattern with `compile`, converting RE2JS's exceptions into Go's error text. Allows duplicate group names.
 * Rethrows any other exception.
 */
export function compileWith<Regex>(pattern: string, compile: (pattern: string) => Regex): CompiledRegex<Regex> {
  try {
    return { ok: true, regex: compile(pattern) };
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    const hasTwins = error instanceof RE2JSSyntaxException && error.getDescription() === TWIN_GROUPS;
    return hasTwins ? compileWith(nameGroupsOnce(pattern), compile) : toFailure(describe(error, pattern));
  }
}

const TWIN_GROUPS = 'duplicate capture group name';

/**
 * Removes repeated capture group names, which Go allows but RE2JS rejects. Only the first such group keeps its name.
 */
function nameGroupsOnce(pattern: string): string {
  const names = new Set<string>();
  return pattern.replace(/\\.|\(\?P?<(\w+)>/gsu, (found, name?: string) => {
    if (name === undefined) return found;
    if (names.has(name)) return '(';
    names.add(name);
    return found;
  });
}

function describe(error: RE2JSException, pattern: string): string {
  if (!(error instanceof RE2JSSyntaxException)) return `error parsing regexp: ${error.message}`;
  const what = error.getDescription();
  // Errors without a position are about the whole pattern, except for a trailing backslash.
  const where = error.getPattern() ?? (what.startsWith('trailing backslash') ? '' : pattern);
  return `error parsing regexp: ${what}: \`${where}\``;
}

type MatchResult = Result<{ isMatch: boolean }>;

/** Whether a text contains a match of a pattern. Source: Go `regexp.MatchString`. */
export function matchString(pattern: string, text: string): MatchResult {
  const compiled = compileRegex(pattern);
  return compiled.ok ? { ok: true, isMatch: compiled.regex.matcher(text).find() } : compiled;
}

/**
 * Replaces all matches of a pattern; see `parseReplacement` for what `replacement` can contain. `checkLength` is called
 * with the length of the result as it grows, and may throw. Source: Go `regexp.MustCompile`, `Regexp.ReplaceAllString`.
 */
export function replaceAllString(
  pattern: string,
  replacement: string,
  text: string,
  checkLength: (length: number) => void,
): TextResult {
  const compiled = compileRegex(pattern);
  if (!compiled.ok) {
    const shown = canBackquote(pattern) ? `\`${pattern}\`` : quote(pattern);
    return toFailure(`regexp: Compile(${shown}): ${compiled.error}`);
  }
  const matcher = compiled.regex.matcher(text);
  const parsed = parseReplacement(replacement, compiled.regex);
  let replaced = '';
  let copied = 0;
  for (let from = 0; from <= text.length && matcher.find(from);) {
    const start = matcher.start();
    const end = matcher.end();
    replaced += text.slice(copied, start);
    // An empty match directly after another match does not count.
    if (end > copied || start === 0) replaced += expandReplacement(parsed, (group) => matcher.group(group));
    checkLength(replaced.length);
    copied = end;
    from = end > from ? end : from + charLength(text, from);
  }
  return { ok: true, text: replaced + text.slice(copied) };
}

function charLength(text: string, at: number): number {
  return (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
}

/** A parsed regex replacement such as `a$1`: literal strings, and the numbers of the capture groups to insert. */
export type Replacement = readonly (string | number)[];

/**
 * Parses a replacement: `$1`, `${1}` and `${name}` are the matches of groups, `$$` is a dollar sign. References to
 * unknown groups are removed. Source: Go `Regexp.Expand`.
 */
export function parseReplacement(text: string, regex: RE2JS): Replacement {
  const names = regex.namedGroups();
  const pieces: (string | number)[] = [];
  let textStart = 0;
  for (const { 0: reference, 1: braced, 2: bare, index } of text.matchAll(references)) {
    if (index > textStart) pieces.push(text.slice(textStart, index));
    textStart = index + reference.length;
    const name = braced ?? bare;
    if (name === undefined) {
      pieces.push('$');
      continue;
    }
    const group = groupNumber(name, names);
    if (group !== null && group <= regex.groupCount()) pieces.push(group);
  }
  if (textStart < text.length) pieces.push(text.slice(textStart));
  return pieces;
}

/** Builds the replacement text for one match. `group` returns a capture group's text, or null if it didn't match. */
export function expandReplacement(replacement: Replacement, group: (number: number) => string | null): string {
  let text = '';
  for (const piece of replacement) text += typeof piece === 'string' ? piece : (group(piece) ?? '');
  return text;
}

const references = /\$(?:\$|\{([\p{L}\p{Nd}_]+)\}|([\p{L}\p{Nd}_]+))/gu;

function groupNumber(name: string, names: Readonly<Record<string, number>>): number | null {
  if (/^\d+$/.test(name) && (name === '0' || !name.startsWith('0')) && name.length < 9) return Number(name);
  return Object.hasOwn(names, name) ? (names[name] ?? null) : null;
}
