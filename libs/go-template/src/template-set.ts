import { toWellFormed } from '@tocsin/go/text/strings';
import type { Tree } from './ast';
import { Budget, type Limits } from './budget';
import { BUILTINS } from './builtins';
import type { Escaped, Escaper, Lookup } from './escaper';
import { Execution, type MissingKey } from './execution';
import { runTree } from './run-tree';
import { isEmptyTree, parse } from './parser';
import type { TemplateError } from './template-error';
import type { GoFunc, Value } from './value';

/** Default limits: more than any notification needs, but small enough to not block the process. */
export const DEFAULT_LIMITS: Limits = { maxSteps: 5_000_000, maxDepth: 200, maxLength: 4_000_000 };

/** Options that apply to all templates of a `TemplateSet`. */
export interface TemplateSetOptions {
  /** By name. They override built-in functions. */
  readonly functions?: Readonly<Record<string, GoFunc>>;
  /** Go's option `missingkey`. */
  readonly missingKey?: MissingKey;
  readonly limits?: Partial<Limits>;
  /** Pass `htmlEscaper` to get the automatic escaping of Go's html/template. Without it, nothing is escaped. */
  readonly escaper?: Escaper;
}

/** The output of a template, or why executing it failed. */
export type ExecutionResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly error: TemplateError };

/** A compiled template, or its syntax error. */
export type CompileResult =
  | { readonly ok: true; readonly template: Template }
  | { readonly ok: false; readonly error: TemplateError };

/** A set of Go templates that can call each other by name. */
export class TemplateSet {
  private readonly functions: ReadonlyMap<string, GoFunc>;
  private readonly missingKey: MissingKey;
  private readonly limits: Limits;
  private readonly escaper: Escaper | null;
  /** The templates by name. `add` replaces the map instead of changing it, because compiled templates still use it. */
  private trees: ReadonlyMap<string, Tree> = new Map();

  constructor({ functions = {}, missingKey = 'default', limits, escaper }: TemplateSetOptions = {}) {
    this.functions = new Map([...(escaper?.functions ?? []), ...Object.entries(functions)]);
    this.missingKey = missingKey;
    this.limits = { ...DEFAULT_LIMITS, ...limits };
    this.escaper = escaper ?? null;
  }

  /**
   * Adds the templates that a file defines, replacing any with the same names. The file itself becomes a template
   * called `name`. Returns null on success. On a syntax error, adds nothing and returns the error.
   */
  add(name: string, text: string): TemplateError | null {
    const parsed = this.parse(name, text);
    if (!parsed.ok) return parsed.error;
    this.trees = merged(this.trees, parsed.trees);
    return null;
  }

  /** Compiles a template that can call those of the set. Its own definitions are not added to the set. */
  compile(text: string, name = ''): CompileResult {
    const parsed = this.parse(name, text);
    if (!parsed.ok) return parsed;
    const entry = parsed.trees.get(name);
    if (entry === undefined) throw new Error('a text without a tree');
    const base = this.trees;
    const lookup: Lookup = (wanted) => {
      const own = parsed.trees.get(wanted);
      const known = base.get(wanted);
      return own === undefined || (known !== undefined && isEmptyTree(own)) ? known : own;
    };
    return { ok: true, template: new Template(entry, lookup, this) };
  }

  tree(name: string): Tree | undefined {
    return this.trees.get(name);
  }

  names(): string[] {
    return [...this.trees.keys()];
  }

  /** The result of the escaper; null if there is none. */
  escape(entry: Tree, lookup: Lookup): Escaped | null {
    return this.escaper?.escape(entry, lookup) ?? null;
  }

  execute(entry: Tree, lookup: Lookup, data: Value, budget = new Budget(this.limits)): ExecutionResult {
    const execution = new Execution(budget, { functions: this.functions, missingKey: this.missingKey, lookup }, entry);
    try {
      runTree(execution, entry, data);
      return { ok: true, text: toWellFormed(execution.outputParts.join('')) };
    } catch (thrown) {
      return { ok: false, error: execution.toError(thrown) };
    }
  }

  private parse(name: string, text: string): ReturnType<typeof parse> {
    return parse(name, text, (wanted) => this.functions.has(wanted) || BUILTINS.has(wanted));
  }
}

/**
 * Returns the names of the templates that a file defines, or the file's own name if it is a single template. Empty
 * templates are left out, because they replace nothing. A file with a syntax error defines none.
 */
export function listDefinedNames(fileName: string, text: string): string[] {
  const parsed = parse(fileName, text, () => true);
  if (!parsed.ok) return [];
  const names = [...parsed.trees].filter(([, tree]) => !isEmptyTree(tree)).map(([name]) => name);
  return names.length > 1 ? names.filter((name) => name !== fileName) : names;
}

/** A template compiled for a set. */
export class Template {
  private escaped: Escaped | null | undefined;

  constructor(
    readonly entry: Tree,
    readonly lookup: Lookup,
    readonly set: TemplateSet,
  ) {}

  /** Renders the template, and never throws for an execution error. `budget` replaces the set's limits. */
  execute(data: Value, budget?: Budget): ExecutionResult {
    this.escaped ??= this.set.escape(this.entry, this.lookup);
    const escaped = this.escaped;
    if (escaped === null) return this.set.execute(this.entry, this.lookup, data, budget);
    return escaped.ok ? this.set.execute(escaped.entry, (name) => escaped.called.get(name), data, budget) : escaped;
  }
}

/**
 * Merges two sets of templates. A newer template overrides an older one of the same name, unless the newer is empty.
 */
function merged(older: ReadonlyMap<string, Tree>, newer: ReadonlyMap<string, Tree>): ReadonlyMap<string, Tree> {
  const trees = new Map(older);
  for (const [name, tree] of newer) if (!trees.has(name) || !isEmptyTree(tree)) trees.set(name, tree);
  return trees;
}
