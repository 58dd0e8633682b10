import { quote, quoteRune } from '@tocsin/go/text/quote';
import { ParseFailure } from './parse-error';
import { scanNumber, scanString } from './scan-literals';
import { KEYWORDS, type Token, type TokenKind } from './tokens';

const spaces = /[ \t\r\n]*/y;
const spacesAndComments = /(?:[ \t\r\n]+|#[^\r\n]*)*/y;
const letters = /[a-zA-Z_]*/y;

/** The characters allowed in unquoted metric and label names: at the start, outside braces, and inside braces. */
interface UnquotedNames {
  readonly start: RegExp;
  readonly inExpression: RegExp;
  readonly inBraces: RegExp;
}

export const ASCII: UnquotedNames = {
  start: /[a-zA-Z_]/y,
  inExpression: /[0-9a-zA-Z_:]*/y,
  inBraces: /[0-9a-zA-Z_]*/y,
};

export const ANY_LETTER: UnquotedNames = {
  start: /[\p{L}_]/uy,
  inExpression: /[0-9\p{L}_:.]*/uy,
  inBraces: /[0-9\p{L}_.]*/uy,
};

/**
 * Splits a text into tokens on demand, so that an error is reported only if the text before it is valid. The meaning of
 * a character depends on the brackets around it. Source: Prometheus `promql/parser/lex.go`.
 */
export class Lexer {
  private at = 0;
  private openParentheses = 0;
  private isInBraces = false;
  private isInBrackets = false;
  /** Whether the lexer is between a `[` and the first number after it, where only a duration expression is allowed. */
  private isBeforeNumber = false;
  private hasColon = false;
  /** Whether the current brackets have a duration. */
  private hasDuration = false;

  constructor(
    readonly text: string,
    readonly names: UnquotedNames,
  ) {}

  next(): Token {
    // Most tokens follow directly after the previous one.
    if (startsGap(this.text.charAt(this.at))) this.skip(this.isBeforeNumber ? spaces : spacesAndComments);
    const char = this.text.charAt(this.at);
    if (this.isBeforeNumber) return this.inDuration(char);
    if (this.isInBraces) return this.inBraces(char);
    return this.inExpression(char);
  }

  private inExpression(char: string): Token {
    switch (char) {
      case '':
        if (this.openParentheses > 0) this.fail('unclosed left parenthesis');
        if (this.isInBrackets) this.fail('unclosed left bracket');
        return this.token('eof', 0);
      case ',':
      case '*':
      case '/':
      case '%':
      case '+':
      case '-':
      case '^':
      case '@':
        return this.token(char, 1);
      case '=':
        return this.equals();
      case '!':
        if (this.charAt(1) === '=') return this.token('!=', 2);
        return this.fail(`unexpected character after '!': ${this.quoted(1)}`);
      case '<':
        return this.comparison('<', '<=', '</');
      case '>':
        return this.comparison('>', '>=', '>/');
      case '"':
      case "'":
      case '`':
        return this.string();
      case '(':
      case ')':
        return this.parenthesis(char);
      case '{':
        this.isInBraces = true;
        return this.token('{', 1);
      case '[':
        return this.openBracket();
      case ']':
        if (!this.isInBrackets) return this.fail("unexpected right bracket ']'");
        return this.closeBracket();
    }
    if (this.startsNumber(char)) return this.number();
    if (!this.startsName() && char !== ':') return this.fail(`unexpected character: ${this.quoted()}`);
    return this.isInBrackets ? this.wordInBrackets(char) : this.word();
  }

  private equals(): Token {
    const next = this.charAt(1);
    if (next === '~') this.fail("unexpected character after '=': '~'");
    return next === '=' ? this.token('==', 2) : this.token('=', 1);
  }

  private comparison(bare: '<' | '>', withEquals: '<=' | '>=', withSlash: '</' | '>/'): Token {
    const next = this.charAt(1);
    if (next === '=') return this.token(withEquals, 2);
    return next === '/' ? this.token(withSlash, 2) : this.token(bare, 1);
  }

  /** Reads a name or keyword. */
  private word(): Token {
    const start = this.at;
    this.skip(this.names.inExpression);
    const written = this.text.slice(start, this.at);
    const kind = this.kindOfWord(written);
    return { kind, start, end: this.at };
  }

  private kindOfWord(written: string): TokenKind {
    const keyword = KEYWORDS.get(written) ?? KEYWORDS.get(written.toLowerCase());
    if (keyword === undefined) return written.includes(':') ? 'metricIdentifier' : 'identifier';
    // The `fill` keywords are new in PromQL, so existing metrics may use these names. They are keywords only before
    // `(`.
    const isFill = keyword === 'fill' || keyword === 'fill_left' || keyword === 'fill_right';
    return isFill && !this.isBeforeParenthesis() ? 'identifier' : keyword;
  }

  private isBeforeParenthesis(): boolean {
    spaces.lastIndex = this.at;
    spaces.test(this.text);
    return this.text.charAt(spaces.lastIndex) === '(';
  }

  private wordInBrackets(char: string): Token {
    if (char === ':') {
      if (this.hasColon) return this.fail("unexpected colon ':'");
      this.hasColon = true;
      return this.token(':', 1);
    }
    return this.durationWord(char) ?? this.fail(`unexpected character: ${this.quoted()}, expected ':'`);
  }

  private inDuration(char: string): Token {
    switch (char) {
      case '':
        return this.fail('unexpected end of input in duration expression');
      case ']':
        return this.closeBracket();
      case ':':
        return this.colon();
      case '(':
      case ')':
        return this.parenthesis(char);
      case '+':
      case '-':
      case '*':
      case '/':
      case '%':
      case '^':
      case ',':
        return this.token(char, 1);
    }
    if (this.startsNumber(char)) {
      this.isBeforeNumber = false;
      this.hasDuration = true;
      return this.number();
    }
    const keyword = this.durationWord(char);
    if (keyword === null) return this.fail(`unexpected character in duration expression: ${this.quoted()}`);
    this.hasDuration = true;
    return keyword;
  }

  /** Reads a subquery's colon. The colon is consumed before it is checked, so errors point to the position after it. */
  private colon(): Token {
    const colon = this.token(':', 1);
    if (!this.hasDuration) this.fail('unexpected colon before duration in duration expression');
    if (this.hasColon) this.fail('unexpected repeated colon in duration expression');
    this.hasColon = true;
    return colon;
  }

  /** Reads `step`, `range`, `max_of` or `min_of`; null for other words. */
  private durationWord(char: string): Token | null {
    if (!/^[mrs]/i.test(char)) return null;
    letters.lastIndex = this.at;
    letters.test(this.text);
    const kind = this.text.slice(this.at, letters.lastIndex).toLowerCase();
    const isKnown = kind === 'step' || kind === 'range' || kind === 'max_of' || kind === 'min_of';
    return isKnown ? this.token(kind, kind.length) : null;
  }

  private inBraces(char: string): Token {
    switch (char) {
      case '':
        return this.fail('unexpected end of input inside braces');
      case ',':
        return this.token(',', 1);
      case '"':
      case "'":
      case '`':
        return this.string();
      case '=':
        return this.charAt(1) === '~' ? this.token('=~', 2) : this.token('=', 1);
      case '!': {
        const next = this.charAt(1);
        if (next === '~') return this.token('!~', 2);
        if (next === '=') return this.token('!=', 2);
        return this.fail(`unexpected character after '!' inside braces: ${this.quoted(1)}`);
      }
      case '{':
        return this.fail("unexpected left brace '{'");
      case '}':
        this.isInBraces = false;
        return this.token('}', 1);
    }
    if (!this.startsName()) return this.fail(`unexpected character inside braces: ${this.quoted()}`);
    const start = this.at;
    this.skip(this.names.inBraces);
    return { kind: 'identifier', start, end: this.at };
  }

  private parenthesis(kind: '(' | ')'): Token {
    const token = this.token(kind, 1);
    this.openParentheses += kind === '(' ? 1 : -1;
    if (this.openParentheses < 0) this.fail("unexpected right parenthesis ')'");
    return token;
  }

  private openBracket(): Token {
    if (this.isInBrackets) return this.fail("unexpected left bracket '['");
    this.isInBrackets = true;
    this.isBeforeNumber = true;
    this.hasColon = false;
    this.hasDuration = false;
    return this.token('[', 1);
  }

  private closeBracket(): Token {
    this.isInBrackets = false;
    this.isBeforeNumber = false;
    return this.token(']', 1);
  }

  private startsName(): boolean {
    const { start } = this.names;
    start.lastIndex = this.at;
    return start.test(this.text);
  }

  private startsNumber(char: string): boolean {
    return isDigit(char) || (char === '.' && isDigit(this.charAt(1)));
  }

  private number(): Token {
    const start = this.at;
    const { kind, end } = scanNumber(this.text, start);
    if (kind === null) return this.fail(`bad number or duration syntax: ${quote(this.text.slice(start, end))}`);
    this.at = end;
    return { kind, start, end };
  }

  private string(): Token {
    return this.token('string', scanString(this.text, this.at) - this.at);
  }

  private token(kind: TokenKind, length: number): Token {
    const start = this.at;
    this.at += length;
    return { kind, start, end: this.at };
  }

  private skip(what: RegExp): void {
    what.lastIndex = this.at;
    what.test(this.text);
    this.at = what.lastIndex;
  }

  private charAt(distance: number): string {
    return this.text.charAt(this.at + distance);
  }

  private quoted(distance = 0): string {
    return quoteRune(this.text.codePointAt(this.at + distance) ?? -1);
  }

  private fail(message: string): never {
    throw new ParseFailure(this.at, this.text.length, message);
  }
}

function startsGap(char: string): boolean {
  return char === ' ' || char === '\n' || char === '\t' || char === '\r' || char === '#';
}

function isDigit(char: string): boolean {
  return char >= '0' && char <= '9';
}
