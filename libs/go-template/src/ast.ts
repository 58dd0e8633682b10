import { quote } from '@tocsin/go/text/quote';

// The syntax tree of a template. It is immutable: the escaper for HTML makes changed copies.

/** The text of a template. Positions of nodes are UTF-16 offsets in it. */
export interface Source {
  /** Name of the file or template, for errors. */
  readonly name: string;
  readonly text: string;
}

/** The syntax tree of one named template. */
export interface Tree {
  readonly name: string;
  readonly source: Source;
  readonly root: ListNode;
  /** How deeply `if`, `range`, and `with` are nested in the template. Checked at run time to avoid a stack overflow. */
  readonly height: number;
}

interface BaseNode {
  /** Where the node starts in its `Source`. */
  readonly pos: number;
}

interface NodeWithLine extends BaseNode {
  readonly line: number;
}

export interface ListNode extends BaseNode {
  readonly kind: 'list';
  readonly nodes: readonly Node[];
}

export interface TextNode extends BaseNode {
  readonly kind: 'text';
  readonly text: string;
}

/** `{{pipeline}}`. Prints the value unless it declares or assigns variables. */
export interface ActionNode extends NodeWithLine {
  readonly kind: 'action';
  readonly pipe: PipeNode;
}

/** An `{{if}}`, `{{range}}`, or `{{with}}` block. `{{else if}}` is stored as an `if` node inside `elseList`. */
export interface BranchNode extends NodeWithLine {
  readonly kind: 'if' | 'range' | 'with';
  readonly pipe: PipeNode;
  readonly list: ListNode;
  readonly elseList: ListNode | null;
}

/** `{{template "name" pipeline}}`, or the call of a `{{block}}`. */
export interface TemplateNode extends NodeWithLine {
  readonly kind: 'template';
  readonly name: string;
  readonly pipe: PipeNode | null;
}

export interface BreakNode extends NodeWithLine {
  readonly kind: 'break' | 'continue';
}

/** An element of a list. Comments are removed by the parser. */
export type Node = TextNode | ActionNode | BranchNode | TemplateNode | BreakNode;

/** `$x := command | command`. */
export interface PipeNode extends NodeWithLine {
  readonly kind: 'pipe';
  /** Whether variables are assigned (`=`) instead of declared (`:=`). */
  readonly isAssign: boolean;
  readonly decl: readonly VariableNode[];
  readonly cmds: readonly CommandNode[];
}

/** One command of a pipeline, such as `printf "%d" .Count`. It has at least one operand. */
export interface CommandNode extends BaseNode {
  readonly kind: 'command';
  readonly args: readonly Operand[];
}

/** The name of a function. */
interface IdentifierNode extends BaseNode {
  readonly kind: 'identifier';
  readonly name: string;
}

/** `$x.a.b`: the name with its dollar sign, then the fields. */
export interface VariableNode extends BaseNode {
  readonly kind: 'variable';
  readonly ident: readonly [string, ...string[]];
}

/** A chain of field accesses on dot, such as `.Labels.job`. `ident` holds the names without the dots. */
interface FieldNode extends BaseNode {
  readonly kind: 'field';
  readonly ident: readonly [string, ...string[]];
}

/** `(pipeline).a.b` or `function.a.b`. */
interface ChainNode extends BaseNode {
  readonly kind: 'chain';
  readonly node: Operand;
  readonly fields: readonly [string, ...string[]];
}

interface DotNode extends BaseNode {
  readonly kind: 'dot';
}

interface NilNode extends BaseNode {
  readonly kind: 'nil';
}

export interface BoolNode extends BaseNode {
  readonly kind: 'bool';
  readonly value: boolean;
}

/** A number literal. `int` and `float` hold its value as each Go type, or null if that type can't represent it. */
export interface NumberNode extends BaseNode {
  readonly kind: 'number';
  /** Source text. */
  readonly text: string;
  readonly int: bigint | null;
  readonly float: number | null;
}

export interface StringNode extends BaseNode {
  readonly kind: 'string';
  /** Source text with quotes. */
  readonly quoted: string;
  readonly text: string;
}

export type Operand =
  | IdentifierNode
  | VariableNode
  | FieldNode
  | ChainNode
  | DotNode
  | NilNode
  | BoolNode
  | NumberNode
  | StringNode
  | PipeNode;

/** Any node that can appear in errors. */
export type AnyNode = ListNode | Node | CommandNode | Operand;

/** The source of a node with normalized spaces, as in Go's errors. */
export function printNode(node: AnyNode): string {
  switch (node.kind) {
    case 'list':
      return node.nodes.map(printNode).join('');
    case 'text':
      return node.text;
    case 'action':
      return `{{${pipeText(node.pipe)}}}`;
    case 'break':
    case 'continue':
      return `{{${node.kind}}}`;
    case 'template':
      return `{{template ${quote(node.name)}${node.pipe === null ? '' : ` ${pipeText(node.pipe)}`}}}`;
    case 'if':
    case 'range':
    case 'with': {
      const elseText = node.elseList === null ? '' : `{{else}}${printNode(node.elseList)}`;
      return `{{${node.kind} ${pipeText(node.pipe)}}}${printNode(node.list)}${elseText}{{end}}`;
    }
    case 'command':
      return commandText(node);
    default:
      return operandText(node);
  }
}

function pipeText({ decl, isAssign, cmds }: PipeNode): string {
  const variables = decl.map(operandText).join(', ');
  return `${decl.length === 0 ? '' : `${variables} ${isAssign ? '=' : ':='} `}${cmds.map(commandText).join(' | ')}`;
}

function commandText({ args }: CommandNode): string {
  return args.map(innerText).join(' ');
}

function innerText(operand: Operand): string {
  return operand.kind === 'pipe' ? `(${pipeText(operand)})` : operandText(operand);
}

function operandText(operand: Operand): string {
  switch (operand.kind) {
    case 'identifier':
      return operand.name;
    case 'variable':
      return operand.ident.join('.');
    case 'field':
      return `.${operand.ident.join('.')}`;
    case 'chain':
      return `${innerText(operand.node)}.${operand.fields.join('.')}`;
    case 'dot':
      return '.';
    case 'nil':
      return 'nil';
    case 'bool':
      return String(operand.value);
    case 'number':
      return operand.text;
    case 'string':
      return operand.quoted;
    case 'pipe':
      return pipeText(operand);
  }
}
