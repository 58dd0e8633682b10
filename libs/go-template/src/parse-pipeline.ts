// Parses pipelines, commands and operands. Source: Go `text/template/parse`.
import { parseIntegerLiteral, parseFloat64 } from '@tocsin/go/number/parse-number';
import { quote, unquote, unquoteRune } from '@tocsin/go/text/quote';
import { type CommandNode, printNode, type NumberNode, type Operand, type PipeNode, type VariableNode } from './ast';
import { type Token, type TokenStream, tokenText } from './lexer';
import { ParseFailure } from './template-error';

/** Maximum nesting depth of parentheses and of control actions. Limits the use of the stack. */
export const MAX_NESTING = 500;

const STARTS_OPERAND: ReadonlySet<string> = new Set([
  'bool',
  'charConstant',
  'complex',
  '.',
  'field',
  'identifier',
  'number',
  'nil',
  'rawString',
  'string',
  'variable',
  'leftParen',
]);

/** Parses the pipelines inside `{{…}}`. Each named template gets its own instance, because it has its own variables. */
export class PipelineParser {
  /** Variables in scope, innermost last. */
  readonly variables: string[] = ['$'];
  /** Line of the current action; 0 between actions. */
  actionLine = 0;
  private parens = 0;

  constructor(
    readonly stream: TokenStream,
    readonly sourceName: string,
    readonly hasFunction: (name: string) => boolean,
  ) {}

  fail(reason: string): never {
    throw new ParseFailure(reason, this.stream.line);
  }

  unexpected(token: Token, context: string): never {
    if (token.kind !== 'error') this.fail(`unexpected ${tokenText(token)} in ${context}`);
    if (this.actionLine === 0 || this.actionLine === token.line) this.fail(token.text);
    const started = `started at ${this.sourceName}:${this.actionLine}`;
    this.fail(`${token.text} ${token.text.endsWith(' action') ? '' : 'in action '}${started}`);
  }

  pipeline(context: string, end: 'rightDelim' | 'rightParen'): PipeNode {
    const { pos, line } = this.stream.peekNonSpace();
    const { decl, isAssign } = this.declarations(context);
    const cmds: CommandNode[] = [];
    for (;;) {
      const token = this.stream.nextNonSpace();
      if (token.kind === end) break;
      if (!STARTS_OPERAND.has(token.kind)) this.unexpected(token, context);
      this.stream.backup();
      cmds.push(this.command());
    }
    this.check(cmds, context);
    return { kind: 'pipe', pos, line, isAssign, decl, cmds };
  }

  /** The text of a string token. */
  unquoted(token: Token): string {
    return unquote(token.text) ?? this.fail('invalid syntax');
  }

  private declarations(context: string): Pick<PipeNode, 'decl' | 'isAssign'> {
    const decl: VariableNode[] = [];
    for (;;) {
      const variable = this.stream.peekNonSpace();
      if (variable.kind !== 'variable') return { decl, isAssign: false };
      const mark = this.stream.mark();
      this.stream.next();
      const next = this.stream.peekNonSpace();
      const isLast = next.kind === 'assign' || next.kind === 'declare';
      if (!isLast && !(next.kind === 'char' && next.text === ',')) {
        this.stream.reset(mark);
        return { decl, isAssign: false };
      }
      this.stream.nextNonSpace();
      decl.push({ kind: 'variable', pos: variable.pos, ident: [variable.text] });
      this.variables.push(variable.text);
      if (isLast) return { decl, isAssign: next.kind === 'assign' };
      this.checkSecondVariable(context, decl.length);
    }
  }

  private checkSecondVariable(context: string, count: number): void {
    if (context !== 'range' || count > 1) this.fail(`too many declarations in ${context}`);
    const { kind } = this.stream.peekNonSpace();
    const isGood = kind === 'variable' || kind === 'rightDelim' || kind === 'rightParen';
    if (!isGood) this.fail('range can only initialize variables');
  }

  private check(cmds: readonly CommandNode[], context: string): void {
    if (cmds.length === 0) this.fail(`missing value for ${context}`);
    const stage = cmds.slice(1).findIndex(({ args }) => isConstant(args[0]));
    if (stage >= 0) this.fail(`non executable command in pipeline stage ${stage + 2}`);
  }

  private command(): CommandNode {
    const { pos } = this.stream.peekNonSpace();
    const args: Operand[] = [];
    for (;;) {
      this.stream.peekNonSpace();
      const operand = this.operand();
      if (operand !== null) args.push(operand);
      const token = this.stream.next();
      if (token.kind === 'space') continue;
      if (token.kind === 'rightDelim' || token.kind === 'rightParen') this.stream.backup();
      else if (token.kind !== 'pipe') this.unexpected(token, 'operand');
      break;
    }
    if (args.length === 0) this.fail('empty command');
    return { kind: 'command', pos, args };
  }

  private operand(): Operand | null {
    const node = this.term();
    const { kind, pos } = this.stream.peek();
    if (node === null || kind !== 'field') return node;
    const fields: [string, ...string[]] = [this.stream.next().text.slice(1)];
    while (this.stream.peek().kind === 'field') fields.push(this.stream.next().text.slice(1));
    if (node.kind === 'field' || node.kind === 'variable') {
      return { kind: node.kind, pos, ident: [...node.ident, ...fields] };
    }
    if (isConstant(node)) this.fail(`unexpected . after term ${quote(printNode(node))}`);
    return { kind: 'chain', pos, node, fields };
  }

  private term(): Operand | null {
    const token = this.stream.nextNonSpace();
    const { kind, pos, text } = token;
    switch (kind) {
      case 'identifier':
        if (!this.hasFunction(text)) this.fail(`function ${quote(text)} not defined`);
        return { kind, pos, name: text };
      case '.':
        return { kind: 'dot', pos };
      case 'nil':
        return { kind, pos };
      case 'variable':
        if (!this.variables.includes(text)) this.fail(`undefined variable ${quote(text)}`);
        return { kind, pos, ident: [text] };
      case 'field':
        return { kind, pos, ident: [text.slice(1)] };
      case 'bool':
        return { kind, pos, value: text === 'true' };
      case 'charConstant':
      case 'complex':
      case 'number':
        return this.number(token);
      case 'leftParen':
        return this.parenthesized();
      case 'string':
      case 'rawString':
        return { kind: 'string', pos, quoted: text, text: this.unquoted(token) };
      default:
        this.stream.backup();
        return null;
    }
  }

  private number({ kind, pos, text }: Token): NumberNode {
    const result = kind === 'charConstant' ? parseCharConstant(text) : parseNumber(text);
    if (!result.ok) this.fail(result.message);
    return { kind: 'number', pos, text, ...result.number };
  }

  private parenthesized(): PipeNode {
    if (this.parens >= MAX_NESTING) this.fail('max expression depth exceeded');
    this.parens++;
    const pipe = this.pipeline('parenthesized pipeline', 'rightParen');
    this.parens--;
    return pipe;
  }
}

/** Whether an operand can neither be called nor have fields. */
function isConstant(operand: Operand | undefined): boolean {
  return operand !== undefined && /^(?:bool|dot|nil|number|string)$/.test(operand.kind);
}

// Parses numbers in templates. Source: Go `text/template/parse`.

/** A number literal's value as a Go `int` and as a `float64`. Each is null if that type can't represent the value. */
interface ParsedNumber {
  readonly int: bigint | null;
  readonly float: number | null;
}

type NumberResult = { ok: true; number: ParsedNumber } | { ok: false; message: string };

const MAX_INT = 2n ** 63n - 1n;
const MAX_UINT = 2n ** 64n - 1n;

function parseNumber(text: string): NumberResult {
  if (/i$/.test(text)) return wrong(`complex numbers are not supported: ${quote(text)}`);
  const whole = parseIntegerLiteral(text);
  if (whole !== null) {
    const isSigned = /^[-+]/.test(text);
    const int = whole <= MAX_INT && whole >= -MAX_INT - 1n ? whole : null;
    // `strconv.ParseUint` does not accept signs.
    if (int !== null || (whole <= MAX_UINT && !isSigned)) return { ok: true, number: { int, float: Number(whole) } };
  }
  const read = parseFloat64(text);
  if (!read.ok) return wrong(`illegal number syntax: ${quote(text)}`);
  const float = read.value;
  if (!/[.eEpP]/.test(text)) return wrong(`integer overflow: ${quote(text)}`);
  const exact = Number.isInteger(float) ? BigInt(float) : null;
  const int = exact !== null && exact <= MAX_INT && exact >= -MAX_INT - 1n ? exact : null;
  return { ok: true, number: { int, float } };
}

/** Parses a character in single quotes, which is also a number. */
function parseCharConstant(text: string): NumberResult {
  const code = unquoteRune(text);
  if (code !== null) return { ok: true, number: { int: BigInt(code), float: code } };
  const first = firstChar.exec(text)?.[1];
  const isLonger = first !== undefined && unquoteRune(`'${first}'`) !== null;
  return wrong(isLonger ? `malformed character constant: ${text}` : 'invalid syntax');
}

const firstChar = /^'(\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[0-7]{3}|[^xuU0-7])|[^'\\])/u;

function wrong(message: string): NumberResult {
  return { ok: false, message };
}
