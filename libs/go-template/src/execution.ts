import { quote } from '@tocsin/go/text/quote';
import { toWellFormed } from '@tocsin/go/text/strings';
import { type AnyNode, printNode, type Tree } from './ast';
import { type Budget, LimitExceeded } from './budget';
import { getPosition, type TemplateError } from './template-error';
import type { GoFunc, Slot } from './value';

/** Thrown to abort rendering with a template error. `TemplateSet.execute` catches it and returns the error. */
export class ExecutionFailure extends Error {
  constructor(readonly error: TemplateError) {
    super(error.message);
  }
}

/** What a missing key of a map returns: no value, or the zero value of its elements. */
export type MissingKey = 'default' | 'zero';

interface ExecutionOptions {
  /** The functions that templates can call, in addition to the built-in ones. */
  readonly functions: ReadonlyMap<string, GoFunc>;
  readonly missingKey: MissingKey;
  readonly lookup: (name: string) => Tree | undefined;
}

/** The state of one template rendering: the output so far, the variables in scope, and the current node. */
export class Execution {
  /** The output, joined only at the end. With `+=`, V8 would keep a tree of all the pieces, using much more memory. */
  readonly outputParts: string[] = [];
  private outputLength = 0;
  /** The current node, for errors. */
  node: AnyNode | null = null;
  /** The variable stack, innermost last. Entries from `top` on are unused. */
  private readonly names: string[] = [];
  private readonly values: Slot[] = [];
  private top = 0;
  /** Where the current template's variables start on the stack. Those below belong to its callers, and are hidden. */
  private base = 0;
  private depth = 0;
  private height = 0;

  constructor(
    readonly budget: Budget,
    readonly options: ExecutionOptions,
    /** The template that is running. */
    private tree: Tree,
  ) {}

  /** Fails if calling this template would exceed the depth limits. */
  checkDepth(tree: Tree): void {
    const { maxDepth } = this.budget.limits;
    if (this.depth > maxDepth) this.fail(`exceeded maximum template depth (${maxDepth})`);
    if (this.height + tree.height > MAX_HEIGHT) this.fail(`exceeded maximum nesting depth (${MAX_HEIGHT})`);
  }

  /** Runs a template, with variables of its own. */
  within(tree: Tree, dot: Slot, run: () => void): void {
    const { tree: caller, base } = this;
    [this.tree, this.base] = [tree, this.top];
    this.depth++;
    this.height += tree.height;
    this.push('$', dot);
    run();
    this.pop(this.base);
    this.height -= tree.height;
    this.depth--;
    [this.tree, this.base] = [caller, base];
  }

  write(text: string): void {
    this.outputParts.push(text);
    this.outputLength += text.length;
    this.budget.checkLength(this.outputLength);
    this.budget.spend(text.length >> 6);
  }

  mark(): number {
    return this.top;
  }

  /** Removes variables declared since `mark` was called. */
  pop(mark: number): void {
    this.top = mark;
  }

  push(name: string, value: Slot): void {
    this.names[this.top] = name;
    this.values[this.top++] = value;
  }

  /** Sets a variable by its position from the top of the variable stack, where 1 is the most recently declared. */
  setTop(place: number, value: Slot): void {
    this.values[this.top - place] = value;
  }

  /** Sets the innermost variable with a name. */
  set(name: string, value: Slot): void {
    this.values[this.findVariable(name)] = value;
  }

  get(name: string): Slot {
    return this.values[this.findVariable(name)] ?? null;
  }

  private findVariable(name: string): number {
    for (let place = this.top - 1; place >= this.base; place--) {
      if (this.names[place] !== name) continue;
      this.budget.spend((this.top - place) >> 6);
      return place;
    }
    return this.fail(`undefined variable: ${name}`);
  }

  fail(reason: string, thrown?: unknown): never {
    throw new ExecutionFailure(this.errorAt(reason, thrown));
  }

  /** Creates an error at the current node. `thrown` is the exception behind it, if there is one. */
  errorAt(reason: string, thrown?: unknown): TemplateError {
    const { name, source } = this.tree;
    const { line, column } = getPosition(source, this.node?.pos ?? 0);
    const context = this.node === null ? '' : printNode(this.node);
    const place = `${source.name}:${line}:${column}`;
    const message = `template: ${place}: executing ${quote(name)} at <${context}>: ${reason}`;
    const error = { message: toWellFormed(message), reason: toWellFormed(reason), name: source.name, line, column };
    // A template itself can cause a `RangeError`, for example with too long a text.
    return thrown instanceof TypeError ? { ...error, bug: thrown } : error;
  }

  /**
   * Converts any exception to a template error, even one caused by a bug, so that a template can never stop an alert or
   * a rule.
   */
  toError(thrown: unknown): TemplateError {
    if (thrown instanceof ExecutionFailure) return thrown.error;
    if (thrown instanceof LimitExceeded) return this.errorAt(thrown.message);
    if (thrown instanceof RangeError) return this.errorAt(`exceeded what the program can hold: ${thrown.message}`);
    return this.errorAt(thrown instanceof Error ? thrown.message : String(thrown), thrown);
  }
}

/** Nesting depth of statements in all called templates. Prevents a stack overflow. */
const MAX_HEIGHT = 2000;
