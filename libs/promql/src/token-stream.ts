import type { SourceRange } from './ast';
import type { Features } from './features';
import { ANY_LETTER, ASCII, Lexer } from './lexer';
import { ParseFailure } from './parse-error';
import { describeToken, type Token, type TokenKind } from './tokens';

/** Maximum depth of the syntax tree. Prevents a stack overflow while parsing and later. */
const MAX_DEPTH = 2_000;
/**
 * How much each bracket, sign, or right operand counts toward `MAX_DEPTH`. An operator in a flat chain such as `a+b+c`
 * counts only 1, because it uses less of the call stack.
 */
const NESTING = 5;

/** The suffix for an "unexpected token" error, such as ` in label matching, expected string`. */
export type ErrorContext = '' | ` in ${string}`;

/** The tokens of a text. Each is read only when needed. */
export class TokenStream {
  private readonly lexer: Lexer;
  private next: Token | null = null;
  private context: ErrorContext = '';
  private depth = 0;
  private lastEnd = 0;

  constructor(
    readonly text: string,
    readonly features: Features,
  ) {
    this.lexer = new Lexer(text, features.unquotedNames ? ANY_LETTER : ASCII);
  }

  peek(): Token {
    return (this.next ??= this.lexer.next());
  }

  take(): Token {
    const token = this.peek();
    this.next = null;
    this.lastEnd = token.end;
    return token;
  }

  /** The end of the last token taken. */
  get end(): number {
    return this.lastEnd;
  }

  takeIf(kind: TokenKind): Token | null {
    return this.peek().kind === kind ? this.take() : null;
  }

  expect(kind: TokenKind, context?: ErrorContext): Token {
    return this.peek().kind === kind ? this.take() : this.unexpected(context);
  }

  getText({ start, end }: SourceRange): string {
    return this.text.slice(start, end);
  }

  /** Runs `parse`, appending `context` to its "unexpected token" errors unless they have a more specific context. */
  within<T>(context: ErrorContext, parse: () => T): T {
    const outer = this.context;
    this.context = context;
    const parsed = parse();
    this.context = outer;
    return parsed;
  }

  /** Increases the nesting depth, and throws if it exceeds the limit. Returns the previous depth, for `ascendTo`. */
  descend(by = NESTING): number {
    const before = this.depth;
    this.depth += by;
    if (this.depth > MAX_DEPTH) this.fail(this.peek(), 'expression is nested too deeply');
    return before;
  }

  ascendTo(depth: number): void {
    this.depth = depth;
  }

  /** Fails because of the next token. */
  unexpected(context: ErrorContext = this.context): never {
    const token = this.peek();
    return this.fail(token, `unexpected ${describeToken(token.kind, this.getText(token))}${context}`);
  }

  fail({ start, end }: SourceRange, message: string): never {
    throw new ParseFailure(start, end, message);
  }
}
