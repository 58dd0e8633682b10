import { toFailure } from '@tocsin/go/failure';
import { unquote } from '@tocsin/go/text/quote';
import type { ParsedList } from './classic-parser';
import { createMatcher, goSpace, type Matcher, type MatcherSource, type MatchOp, reservedChar } from './matcher';

/**
 * Parses a list in the UTF-8 grammar. Columns in errors count characters. Returns a failure for a syntax error, and
 * throws only unexpected errors. Source: Alertmanager `matcher/parse.Matchers`.
 */
export function parseUtf8Matchers(text: string, source?: MatcherSource): ParsedList {
  try {
    return { ok: true, matchers: new Parser(scan(text), source).parse() };
  } catch (error) {
    if (error instanceof MatcherSyntaxError) return toFailure(error.message);
    throw error;
  }
}

/** Thrown within this file only. */
class MatcherSyntaxError extends Error {}

type Token =
  | { kind: '{' | '}' | ',' | 'op' | 'quoted' | 'unquoted'; text: string; start: number; end: number }
  | { kind: 'end' }
  | { kind: 'error'; message: string };

type Word = Exclude<Token, { kind: 'end' } | { kind: 'error' }>;

/** All tokens up to the end or the first error. */
function scan(text: string): Token[] {
  const chars = [...text];
  const tokens: Token[] = [];
  let at = 0;
  for (;;) {
    while (at < chars.length && goSpace.test(chars[at]!)) at++;
    const token = scanToken(chars, at);
    tokens.push(token);
    if (token.kind === 'end' || token.kind === 'error') return tokens;
    at = token.end;
  }
}

function scanToken(chars: readonly string[], start: number): Token {
  const char = chars[start];
  const word = (kind: Word['kind'], end: number): Word => ({
    kind,
    text: chars.slice(start, end).join(''),
    start,
    end,
  });
  const fail = (end: number, problem: string): Token => ({
    kind: 'error',
    message: `${start}:${end}: ${chars.slice(start, end).join('')}: ${problem}`,
  });
  if (char === undefined) return { kind: 'end' };
  if (char === '{' || char === '}' || char === ',') return word(char, start + 1);
  if (char === '"') {
    const end = endOfQuoted(chars, start);
    return end === null ? fail(chars.length, 'missing end "') : word('quoted', end);
  }
  if (char === '=') return word('op', chars[start + 1] === '~' ? start + 2 : start + 1);
  if (char === '!') {
    const next = chars[start + 1];
    if (next === '=' || next === '~') return word('op', start + 2);
    if (next !== undefined) return fail(start + 1, "expected one of '=~'");
    return { kind: 'error', message: `${start}:${start + 1}: unexpected end of input, expected one of '=~'` };
  }
  let end = start;
  while (end < chars.length && !reservedChar.test(chars[end]!)) end++;
  return end === start ? fail(start + 1, 'invalid input') : word('unquoted', end);
}

/** Index after the closing quote; null if there is none. */
function endOfQuoted(chars: readonly string[], start: number): number | null {
  for (let at = start + 1; at < chars.length; at++) {
    if (chars[at] === '\\') at++;
    else if (chars[at] === '"') return at + 1;
  }
  return null;
}

class Parser {
  private next = 0;

  constructor(
    private readonly tokens: readonly Token[],
    private readonly source?: MatcherSource,
  ) {}

  parse(): Matcher[] {
    const matchers: Matcher[] = [];
    const opened = this.peekWord()?.kind === '{';
    if (opened) this.next++;
    // The list may end (with `}` or the end of input) after the opening brace, after a matcher, or after a comma.
    while (this.peekWord() !== null && this.peekWord()?.kind !== '}') {
      matchers.push(this.matcher());
      if (this.peekWord('expected a comma or close brace') === null) break;
      if (this.expect([',', '}'], 'expected a comma or close brace', false).kind === '}') break;
      this.next++;
      if (this.peekWord('expected a matcher or close brace after comma') === null) break;
      this.expect(['}', 'quoted', 'unquoted'], 'expected a matcher or close brace after comma', false);
    }
    this.closeBrace(opened);
    const rest = this.peekWord('expected end of input');
    if (rest !== null) throw new MatcherSyntaxError(`${at(rest)}: ${rest.text}: expected end of input`);
    return matchers;
  }

  private matcher(): Matcher {
    const name = unescapeText(this.expect(['quoted', 'unquoted'], 'expected label name'));
    const op = this.expect(['op'], "expected an operator such as '=', '!=', '=~' or '!~'").text;
    const value = unescapeText(this.expect(['quoted', 'unquoted'], 'expected label value'));
    const created = createMatcher(name, op as MatchOp, value, this.source);
    if (!created.ok) throw new MatcherSyntaxError(`failed to create matcher: ${created.error}`);
    return created.matcher;
  }

  private closeBrace(opened: boolean): void {
    const word = this.peekWord();
    if (opened && word === null) {
      throw new MatcherSyntaxError(`0:${this.lastColumn()}: end of input: expected close brace`);
    }
    if (!opened && word !== null) throw new MatcherSyntaxError(`0:${word.end}: }: expected opening brace`);
    if (opened) this.next++;
  }

  private lastColumn(): number {
    const last = this.tokens[this.next - 1];
    return last !== undefined && 'end' in last ? last.end : 0;
  }

  /** Returns the next token without consuming it, or null at the end. `wanted` is appended to a scan error. */
  private peekWord(wanted?: string): Word | null {
    const token = this.tokens[this.next] ?? { kind: 'end' };
    if (token.kind === 'error') throw new MatcherSyntaxError(wanted ? `${token.message}: ${wanted}` : token.message);
    return token.kind === 'end' ? null : token;
  }

  private expect(kinds: readonly Word['kind'][], wanted: string, consume = true): Word {
    const word = this.peekWord(wanted);
    if (word === null) throw new MatcherSyntaxError(`end of input: ${wanted}`);
    if (!kinds.includes(word.kind)) throw new MatcherSyntaxError(`${at(word)}: unexpected ${word.text}: ${wanted}`);
    if (consume) this.next++;
    return word;
  }
}

function at(word: Word): string {
  return `${word.start}:${word.end}`;
}

function unescapeText(word: Word): string {
  if (word.kind !== 'quoted') return word.text;
  const text = unquote(word.text);
  if (!text?.isWellFormed()) throw new MatcherSyntaxError(`${at(word)}: ${word.text}: invalid input`);
  return text;
}
