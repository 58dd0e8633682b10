// Parses a template to syntax trees. Source: Go `text/template/parse`.
import { quote } from '@tocsin/go/text/quote';
import { toWellFormed } from '@tocsin/go/text/strings';
import type { BranchNode, BreakNode, ListNode, Node, PipeNode, Source, TemplateNode, Tree } from './ast';
import { lex, type Token, type TokenKind, TokenStream } from './lexer';
import { MAX_NESTING, PipelineParser } from './parse-pipeline';
import { ParseFailure, type TemplateError } from './template-error';

/** The syntax trees of all templates in a file by name, including those from `{{define}}`, or the syntax error. */
type ParseResult =
  | { readonly ok: true; readonly trees: ReadonlyMap<string, Tree> }
  | { readonly ok: false; readonly error: TemplateError };

/**
 * Parses a template. Unknown functions are errors. Returns a failure for a syntax error, and throws only unexpected
 * errors.
 */
export function parse(name: string, text: string, hasFunction: (name: string) => boolean): ParseResult {
  const trees = new Map<string, Tree>();
  const stream = new TokenStream(lex(text));
  try {
    new TreeParser({ name, text }, stream, hasFunction, trees).main(name);
    return { ok: true, trees };
  } catch (error) {
    if (!(error instanceof ParseFailure)) throw error;
    const { line } = error;
    const reason = toWellFormed(error.reason);
    return { ok: false, error: { message: `template: ${name}:${line}: ${reason}`, reason, name, line, column: null } };
  }
}

/** Returns whether a template contains only white space. As in Go, it then doesn't override one with the same name. */
export function isEmptyTree({ root }: Tree): boolean {
  return root.nodes.every((node) => node.kind === 'text' && /^\p{White_Space}*$/u.test(node.text));
}

/** `{{end}}` or `{{else}}`. */
interface Closing {
  readonly kind: 'end' | 'else';
  readonly pos: number;
}

class TreeParser {
  private readonly inside: PipelineParser;
  private ranges = 0;

  constructor(
    readonly source: Source,
    readonly stream: TokenStream,
    readonly hasFunction: (name: string) => boolean,
    readonly trees: Map<string, Tree>,
    public nesting = 0,
  ) {
    this.inside = new PipelineParser(stream, source.name, hasFunction);
  }

  main(name: string): void {
    const { pos } = this.stream.peek();
    const nodes: Node[] = [];
    while (this.stream.peek().kind !== 'eof') {
      if (this.takesDefine()) {
        this.nested().definition();
        continue;
      }
      const node = this.textOrAction();
      if (isClosing(node)) this.inside.fail(`unexpected {{${node.kind}}}`);
      nodes.push(node);
    }
    this.add(name, { kind: 'list', pos, nodes });
  }

  private takesDefine(): boolean {
    if (this.stream.peek().kind !== 'leftDelim') return false;
    const mark = this.stream.mark();
    this.stream.next();
    if (this.stream.nextNonSpace().kind === 'define') return true;
    this.stream.reset(mark);
    return false;
  }

  private nested(): TreeParser {
    return new TreeParser(this.source, this.stream, this.hasFunction, this.trees, this.nesting + 1);
  }

  private definition(): void {
    const context = 'define clause';
    const token = this.stream.nextNonSpace();
    const name = this.templateName(token, context);
    this.expect('rightDelim', context);
    const { list, next } = this.itemList();
    if (next.kind !== 'end') this.inside.fail(`unexpected {{${next.kind}}} in ${context}`);
    this.add(name, list);
  }

  private add(name: string, root: ListNode): void {
    const tree: Tree = { name, source: this.source, root, height: measureHeight(root) };
    const known = this.trees.get(name);
    if (known === undefined || isEmptyTree(known)) this.trees.set(name, tree);
    else if (!isEmptyTree(tree)) this.inside.fail(`template: multiple definition of template ${quote(name)}`);
  }

  private itemList(): { list: ListNode; next: Closing } {
    if (this.nesting >= MAX_NESTING) this.inside.fail('max nesting depth exceeded');
    this.nesting++;
    const { pos } = this.stream.peekNonSpace();
    const nodes: Node[] = [];
    while (this.stream.peekNonSpace().kind !== 'eof') {
      const node = this.textOrAction();
      if (isClosing(node)) {
        this.nesting--;
        return { list: { kind: 'list', pos, nodes }, next: node };
      }
      nodes.push(node);
    }
    return this.inside.fail('unexpected EOF');
  }

  private textOrAction(): Node | Closing {
    const token = this.stream.nextNonSpace();
    if (token.kind === 'text') return { kind: 'text', pos: token.pos, text: token.text };
    if (token.kind !== 'leftDelim') this.inside.unexpected(token, 'input');
    this.inside.actionLine = token.line;
    const action = this.action();
    this.inside.actionLine = 0;
    return action;
  }

  private action(): Node | Closing {
    const token = this.stream.nextNonSpace();
    switch (token.kind) {
      case 'block':
        return this.block();
      case 'break':
      case 'continue':
        return this.break(token.kind, token);
      case 'else':
        return this.else();
      case 'end':
        return { kind: 'end', pos: this.expect('rightDelim', 'end').pos };
      case 'if':
      case 'range':
      case 'with':
        return this.control(token.kind);
      case 'template':
        return this.template();
      default: {
        this.stream.backup();
        const { pos, line } = this.stream.peek();
        return { kind: 'action', pos, line, pipe: this.inside.pipeline('command', 'rightDelim') };
      }
    }
  }

  private break(kind: BreakNode['kind'], { pos, line }: Token): BreakNode {
    this.expect('rightDelim', `{{${kind}}}`);
    if (this.ranges === 0) this.inside.fail(`{{${kind}}} outside {{range}}`);
    return { kind, pos, line };
  }

  private else(): Closing {
    const next = this.stream.peekNonSpace();
    if (next.kind === 'if' || next.kind === 'with') return { kind: 'else', pos: next.pos };
    return { kind: 'else', pos: this.expect('rightDelim', 'else').pos };
  }

  private control(kind: BranchNode['kind']): BranchNode {
    const { variables } = this.inside;
    const inScope = variables.length;
    const pipe = this.inside.pipeline(kind, 'rightDelim');
    if (kind === 'range') this.ranges++;
    const { list, next } = this.itemList();
    if (kind === 'range') this.ranges--;
    const elseList = next.kind === 'else' ? this.elseList(kind, next.pos) : null;
    variables.length = inScope;
    return { kind, pos: pipe.pos, line: pipe.line, pipe, list, elseList };
  }

  private elseList(kind: BranchNode['kind'], pos: number): ListNode {
    if (kind !== 'range' && this.stream.peek().kind === kind) {
      this.stream.next();
      // `{{else if}}` has no `{{end}}` of its own.
      this.nesting++;
      const inner = this.control(kind);
      this.nesting--;
      return { kind: 'list', pos, nodes: [inner] };
    }
    const { list, next } = this.itemList();
    if (next.kind !== 'end') this.inside.fail(`expected end; found {{${next.kind}}}`);
    return list;
  }

  /** A block defines a template and calls it. */
  private block(): TemplateNode {
    const context = 'block clause';
    const token = this.stream.nextNonSpace();
    const name = this.templateName(token, context);
    const pipe = this.inside.pipeline(context, 'rightDelim');
    const { line } = this.stream;
    const inner = this.nested();
    const { list, next } = inner.itemList();
    if (next.kind !== 'end') throw new ParseFailure(`unexpected {{${next.kind}}} in ${context}`, line);
    inner.add(name, list);
    return { kind: 'template', pos: token.pos, line: token.line, name, pipe };
  }

  private template(): TemplateNode {
    const context = 'template clause';
    const token = this.stream.nextNonSpace();
    const name = this.templateName(token, context);
    let pipe: PipeNode | null = null;
    if (this.stream.nextNonSpace().kind !== 'rightDelim') {
      this.stream.backup();
      pipe = this.inside.pipeline(context, 'rightDelim');
    }
    return { kind: 'template', pos: token.pos, line: token.line, name, pipe };
  }

  private templateName(token: Token, context: string): string {
    if (token.kind !== 'string' && token.kind !== 'rawString') this.inside.unexpected(token, context);
    return this.inside.unquoted(token);
  }

  private expect(kind: TokenKind, context: string): Token {
    const token = this.stream.nextNonSpace();
    return token.kind === kind ? token : this.inside.unexpected(token, context);
  }
}

function isClosing(node: Node | Closing): node is Closing {
  return node.kind === 'end' || node.kind === 'else';
}

function measureHeight({ nodes }: ListNode): number {
  let height = 0;
  for (const node of nodes) {
    if ('list' in node)
      height = Math.max(height, measureHeight(node.list), node.elseList ? measureHeight(node.elseList) : 0);
  }
  return height + 1;
}
