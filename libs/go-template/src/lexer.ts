// Splits a template into tokens. Source: Go `text/template/parse`.
import { clamp } from '@tocsin/common/order';
import { quote } from '@tocsin/go/text/quote';
import { byteLength, firstRunes } from '@tocsin/go/text/strings';
import { formatUnicode, PLAIN } from './fmt/format-verbs';

const KEYWORDS = [
  'block',
  'break',
  'continue',
  'define',
  'else',
  'end',
  'if',
  'range',
  'nil',
  'template',
  'with',
] as const;

type Keyword = (typeof KEYWORDS)[number];

/** Each keyword has its own kind. */
export type TokenKind =
  | 'error'
  | 'bool'
  | 'char'
  | 'charConstant'
  | 'complex'
  | 'assign'
  | 'declare'
  | 'eof'
  | 'field'
  | 'identifier'
  | 'leftDelim'
  | 'leftParen'
  | 'number'
  | 'pipe'
  | 'rawString'
  | 'rightDelim'
  | 'rightParen'
  | 'space'
  | 'string'
  | 'text'
  | 'variable'
  | '.'
  | Keyword;

export interface Token {
  readonly kind: TokenKind;
  /** Source text; for errors, the message. */
  readonly text: string;
  /** UTF-16 offset in the source. */
  readonly pos: number;
  readonly line: number;
}

const keywords: ReadonlyMap<string, Keyword> = new Map(KEYWORDS.map((word) => [word, word]));

/** Characters of names. */
const WORD = String.raw`[\p{L}\p{Nd}_]`;
const word = new RegExp(`${WORD}*`, 'uy');
const wordChar = new RegExp(WORD, 'u');
const spaces = /[ \t\r\n]*/y;
const rightDelim = /(?:[ \t\r\n]-)?\}\}/y;
const quoted = /"(?:[^"\\\n]|\\[^\n])*"/y;
const charConstant = /'(?:[^'\\\n]|\\[^\n])*'/y;
const rawQuoted = /`[^`]*`/y;
const digits = String.raw`(?:0[xX][\da-fA-F_]*(?:\.[\da-fA-F_]*)?(?:[pP][+-]?[\d_]*)?|0[oO][0-7_]*(?:\.[0-7_]*)?|0[bB][01_]*(?:\.[01_]*)?|[\d_]*(?:\.[\d_]*)?(?:[eE][+-]?[\d_]*)?)`;
const number = new RegExp(`[+-]?${digits}i?`, 'y');

/** The tokens of a template. The last one is `eof` or `error`. */
export function lex(source: string): Token[] {
  return new Lexer(source).all();
}

class Lexer {
  private readonly tokens: Token[] = [];
  private at = 0;
  private start = 0;
  private line = 1;
  private nextNewline: number;

  constructor(readonly source: string) {
    this.nextNewline = this.newlineFrom(0);
  }

  all(): Token[] {
    while (this.text()) if (!this.action()) break;
    return this.tokens;
  }

  /** Reads text up to the next action. False at the end. */
  private text(): boolean {
    const open = this.source.indexOf('{{', this.start);
    const end = open < 0 ? this.source.length : this.hasMarker(open) ? this.trimmedEnd(open) : open;
    this.at = end;
    if (end > this.start) this.emit('text');
    if (open < 0) {
      this.emit('eof');
      return false;
    }
    this.at = open;
    this.ignore();
    return true;
  }

  /** Returns whether the `{{` at `open` has a trim marker (`{{- `), which removes the white space before it. */
  private hasMarker(open: number): boolean {
    return this.source.charAt(open + 2) === '-' && isSpace(this.source.charAt(open + 3));
  }

  private trimmedEnd(open: number): number {
    let end = open;
    while (end > this.start && isSpace(this.source.charAt(end - 1))) end--;
    return end;
  }

  /** Reads an action including its delimiters. False after an error. */
  private action(): boolean {
    const marker = this.hasMarker(this.at) ? 2 : 0;
    if (this.source.startsWith('/*', this.at + 2 + marker)) return this.comment(this.at + 2 + marker);
    this.at += 2;
    this.emit('leftDelim');
    this.at += marker;
    this.ignore();
    for (let parens = 0; ;) {
      const close = this.match(rightDelim);
      if (close !== null) {
        if (parens > 0) return this.error('unclosed left paren');
        return this.rightDelim(close);
      }
      const kind = this.inside();
      if (kind === 'error') return false;
      if (kind === 'leftParen') parens++;
      if (kind === 'rightParen' && --parens < 0) return this.error('unexpected right paren');
      this.emit(kind);
    }
  }

  private rightDelim(close: string): boolean {
    const isTrimmed = close.length > 2;
    if (isTrimmed) {
      this.at += 2;
      this.ignore();
    }
    this.at += 2;
    this.emit('rightDelim');
    if (isTrimmed) {
      this.at += this.match(spaces)?.length ?? 0;
      this.ignore();
    }
    return true;
  }

  private comment(start: number): boolean {
    this.at = start;
    this.ignore();
    const close = this.source.indexOf('*/', start + 2);
    if (close < 0) return this.error('unclosed comment');
    this.at = close + 2;
    const delim = this.match(rightDelim);
    if (delim === null) return this.error('comment ends before closing delimiter');
    this.at += delim.length;
    if (delim.length > 2) this.at += this.match(spaces)?.length ?? 0;
    this.ignore();
    return true;
  }

  /** Reads one token and returns its kind. */
  private inside(): TokenKind {
    const char = this.source.charAt(this.at);
    if (char === '') return this.fail('unclosed action');
    if (isSpace(char)) return this.space();
    switch (char) {
      case '=':
        return this.take(1, 'assign');
      case ':':
        if (this.source.charAt(this.at + 1) !== '=') return this.fail('expected :=');
        return this.take(2, 'declare');
      case '|':
        return this.take(1, 'pipe');
      case '(':
        return this.take(1, 'leftParen');
      case ')':
        return this.take(1, 'rightParen');
      case '"':
        return this.matched(quoted, 'string') ?? this.fail('unterminated quoted string');
      case '`':
        return this.matched(rawQuoted, 'rawString') ?? this.fail('unterminated raw quoted string');
      case "'":
        return this.matched(charConstant, 'charConstant') ?? this.fail('unterminated character constant');
      case '$':
        return this.name('variable');
      case '.':
        // Go also treats a dot at the end of the text as a number.
        return /^[0-9]?$/.test(this.source.charAt(this.at + 1)) ? this.number() : this.name('field');
    }
    if (/[-+0-9]/.test(char)) return this.number();
    const rune = String.fromCodePoint(this.source.codePointAt(this.at) ?? 0);
    if (wordChar.test(rune)) return this.identifier();
    if (/[ -~]/.test(rune)) return this.take(1, 'char');
    return this.fail(`unrecognized character in action: ${described(rune)}`);
  }

  private space(): TokenKind {
    this.at += this.match(spaces)?.length ?? 0;
    // In ` -}}`, the last space is part of the trim marker, so leave it for the closing delimiter.
    if (this.source.startsWith('-}}', this.at)) this.at--;
    return 'space';
  }

  private name(kind: 'variable' | 'field'): TokenKind {
    this.at++;
    const name = this.match(word) ?? '';
    return this.endName(name, kind === 'field' && name === '' ? '.' : kind);
  }

  private identifier(): TokenKind {
    const name = this.match(word) ?? '';
    return this.endName(name, keywords.get(name) ?? (name === 'true' || name === 'false' ? 'bool' : 'identifier'));
  }

  /** Moves past a name and returns `kind`. Fails if the next character can't follow a name. */
  private endName(name: string, kind: TokenKind): TokenKind {
    this.at += name.length;
    const code = this.source.codePointAt(this.at);
    if (code === undefined) return kind;
    const rune = String.fromCodePoint(code);
    if (isSpace(rune) || '.,|:)('.includes(rune) || this.source.startsWith('}}', this.at)) return kind;
    return this.fail(`bad character ${described(rune)}`);
  }

  private number(): TokenKind {
    if (!this.scanNumber()) return this.badNumber();
    const next = this.source.charAt(this.at);
    if (next !== '+' && next !== '-') return 'number';
    if (!this.scanNumber() || this.source.charAt(this.at - 1) !== 'i') return this.badNumber();
    return 'complex';
  }

  private scanNumber(): boolean {
    this.at += this.match(number)?.length ?? 0;
    const code = this.source.codePointAt(this.at);
    const rune = code === undefined ? '' : String.fromCodePoint(code);
    if (!wordChar.test(rune)) return true;
    this.at += rune.length;
    return false;
  }

  private badNumber(): 'error' {
    return this.fail(`bad number syntax: ${quote(this.source.slice(this.start, this.at))}`);
  }

  private matched(pattern: RegExp, kind: TokenKind): TokenKind | null {
    const text = this.match(pattern);
    if (text === null) return null;
    this.at += text.length;
    return kind;
  }

  private match(pattern: RegExp): string | null {
    pattern.lastIndex = this.at;
    return pattern.exec(this.source)?.[0] ?? null;
  }

  private take(length: number, kind: TokenKind): TokenKind {
    this.at += length;
    return kind;
  }

  private emit(kind: TokenKind): void {
    const text = this.source.slice(this.start, this.at);
    this.tokens.push({ kind, text, pos: this.start, line: this.line });
    this.ignore();
  }

  /** Moves the start of the next token to the current position, and updates the line number. */
  private ignore(): void {
    for (; this.nextNewline < this.at; this.nextNewline = this.newlineFrom(this.nextNewline + 1)) this.line++;
    this.start = this.at;
  }

  private newlineFrom(place: number): number {
    const at = this.source.indexOf('\n', place);
    return at < 0 ? Infinity : at;
  }

  private fail(message: string): 'error' {
    this.tokens.push({ kind: 'error', text: message, pos: this.start, line: this.line });
    return 'error';
  }

  private error(message: string): false {
    this.fail(message);
    return false;
  }
}

function isSpace(char: string): boolean {
  return char === ' ' || char === '\t' || char === '\r' || char === '\n';
}

/** Formats a character like `%#U`. */
function described(rune: string): string {
  const code = /[\ud800-\udfff]/u.test(rune) ? 0xfffd : (rune.codePointAt(0) ?? 0);
  return formatUnicode(BigInt(code), { ...PLAIN, sharp: true });
}

const END: Token = { kind: 'eof', text: 'EOF', pos: 0, line: 1 };

/** The tokens of a text. */
export class TokenStream {
  private position = 0;
  private furthest = 0;

  /** Reading past the end of `tokens` keeps returning the last token. */
  constructor(readonly tokens: readonly Token[]) {}

  next(): Token {
    const token = this.token(this.position++);
    this.furthest = Math.max(this.furthest, this.position);
    return token;
  }

  backup(): void {
    this.position--;
  }

  peek(): Token {
    const token = this.next();
    this.backup();
    return token;
  }

  nextNonSpace(): Token {
    for (;;) {
      const token = this.next();
      if (token.kind !== 'space') return token;
    }
  }

  /** Skips any spaces, and returns the next token without consuming it. */
  peekNonSpace(): Token {
    const token = this.nextNonSpace();
    this.backup();
    return token;
  }

  /** The current position, for `reset`. */
  mark(): number {
    return this.position;
  }

  reset(mark: number): void {
    this.position = mark;
  }

  /** The line of the last token that was read, for errors. */
  get line(): number {
    return this.token(this.furthest - 1).line;
  }

  private token(place: number): Token {
    return this.tokens[clamp(place, 0, this.tokens.length - 1)] ?? END;
  }
}

/** The name of a token in errors. */
export function tokenText({ kind, text }: Token): string {
  if (kind === 'eof') return 'EOF';
  if (kind === 'error') return text;
  if (kind === '.' || keywords.has(kind)) return `<${text}>`;
  return byteLength(text) > 10 ? `${quote(firstRunes(text, 10))}...` : quote(text);
}
