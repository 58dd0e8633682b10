import type { ValueMap } from '@tocsin/go/maps';
import Handlebars from 'handlebars';
import { type Helper, OPTIONS } from './hbs-helpers';
import { findTestedNames, isMisspelled, suggestName } from './hbs-names';
import { HbsLimitError, hasName, HbsHtml, isEmpty, MAX_LENGTH, toText } from './hbs-values';

/** An error in a Handlebars template. Its message starts with the position. */
class HbsTemplateError extends Error {
  /** `place` is `LINE:COLUMN`, or `NAME:LINE:COLUMN` in a partial. */
  constructor(place: string, reason: string, options?: ErrorOptions) {
    super(`handlebars:${place}: ${reason}`, options);
  }
}

/** The state of the current rendering, which compiled templates and helpers share. */
export class HbsExecution {
  budget = new HbsBudget();
  /** The last value that the template wrote to its output, before conversion to a string. */
  written: unknown;
  /** The last result of the `json` helper. Other strings can come from alerts, so they must not be parsed as JSON. */
  json: unknown;
  /** The output of the last partial. It is template text, so writing it doesn't change `written`. */
  partialOutput: unknown;
  /** The positions at which a partial tests a name, which may be a parameter that its caller leaves out. */
  private readonly testedPlaces = new Set<string>();
  /** Those of `testedPlaces` at which this rendering has found such a parameter. */
  private readonly omittedPlaces = new Set<string>();

  /** Lets the partial in this file have optional parameters. */
  addPartial(file: string, text: string): void {
    for (const position of findTestedNames(text)) this.testedPlaces.add(`${file}:${position}`);
  }

  start(): void {
    this.omittedPlaces.clear();
    this.budget = new HbsBudget();
    this.written = undefined;
    this.json = undefined;
    this.partialOutput = undefined;
  }

  /** Looks up `name` in `owner`. Returns undefined if `owner` is absent, and throws if the name is unknown. */
  find(owner: unknown, name: string, place: string): unknown {
    if (owner == null) return undefined;
    if (Object.hasOwn(owner, name)) return (owner as Record<string, unknown>)[name];
    if (Array.isArray(owner) ? /^\d+$/.test(name) : typeof owner === 'object' && hasName(owner, name)) return undefined;
    if (this.omittedPlaces.has(place)) return undefined;
    const known = Object.keys(owner);
    const isOmitted = this.testedPlaces.has(place) && !isMisspelled(name, known);
    if (!isOmitted) throw new HbsTemplateError(place, unknownName('', name, known));
    this.omittedPlaces.add(place);
    return undefined;
  }

  write(value: unknown): string {
    if (value === undefined || value !== this.partialOutput) this.written = value;
    const text = toText(value);
    if (typeof value !== 'string') this.budget.countCharacters(text.length);
    return text;
  }

  /** As `write`, for a value that Handlebars is going to escape. */
  writeEscaped(value: unknown): string | HbsHtml {
    const text = this.write(value);
    return value instanceof HbsHtml ? value : text;
  }
}

/** Builds the error message for an unknown name, suggesting a similar one from `known`. */
function unknownName(kind: '' | 'helper ' | 'option ', name: string, known: readonly string[]): string {
  const similar = suggestName(name, known);
  return `there is no ${kind}"${name}"${similar === null ? '' : `; did you mean "${similar}"?`}`;
}

/** The maximum number of `each` iterations and partial calls in one rendering. */
const MAX_ITERATIONS = 100_000;
/** The maximum number of helper calls in one rendering. */
const MAX_CALLS = 1_000_000;
/** The maximum total number of characters that helpers, loops, and partials may process in one rendering. */
const MAX_PROCESSED = 8 * MAX_LENGTH;

/** Limits the run time of a template. Methods throw when a limit is exceeded. */
class HbsBudget {
  private iterations = 0;
  private calls = 0;
  private processed = 0;

  /** Counts an iteration of a loop or a call of a partial. */
  countIteration(): void {
    if (++this.iterations > MAX_ITERATIONS) throw new HbsLimitError(`exceeded ${MAX_ITERATIONS} iterations of each`);
  }

  countCall(): void {
    if (++this.calls > MAX_CALLS) throw new HbsLimitError(`exceeded ${MAX_CALLS} calls of helpers`);
  }

  /** Charges characters to the budget. Where possible, call it before building the string. */
  countCharacters(characters: number): void {
    this.processed += characters;
    if (this.processed > MAX_PROCESSED) throw new HbsLimitError(`exceeded ${MAX_LENGTH} characters`);
  }
}

/** Limits on the constructs for which the Handlebars parser needs quadratic time. */
const SYNTAX_LIMITS: readonly (readonly [name: string, pattern: RegExp, max: number])[] = [
  ['blocks', /\{\{~?(?:[#^]|\s*else\b)/g, 1_000],
  ['parentheses', /\(/g, 1_000],
  ['expressions', /\{\{/g, 5_000],
];

/** Checks a template from an API client before it is parsed. Returns an error, or null if it is within the limits. */
export function syntaxLimitError(source: string): string | null {
  for (const [name, pattern, max] of SYNTAX_LIMITS) {
    if ((source.match(pattern)?.length ?? 0) > max) return `handlebars: exceeded ${max} ${name}`;
  }
  return null;
}

/** The maximum length of the result, for helpers whose result can be much longer than their arguments. */
const RESULT_LENGTHS: Readonly<Record<string, (values: readonly unknown[]) => number>> = {
  replace: ([text, from, to]) => {
    if (typeof text !== 'string' || typeof to !== 'string') return 0;
    const count = typeof from === 'string' && from !== '' ? text.split(from).length - 1 : text.length + 1;
    return count * to.length;
  },
  join: ([list, separator]) =>
    Array.isArray(list) && typeof separator === 'string' ? list.length * separator.length : 0,
};

/** The last argument of every function that Handlebars calls. */
interface CallOptions {
  readonly hash: ValueMap;
  readonly loc: SourceLocation;
  /** Render the content of a block and what follows `else`. Undefined if it is not a block. */
  fn?(context: unknown, options?: object): string;
  inverse?(context: unknown): string;
}

/** Wraps a helper so that its work counts toward the budget and its errors include the position in the template. */
export function wrapHelper(name: string, helper: Helper, execution: HbsExecution): Handlebars.HelperDelegate {
  return function (this: object, ...args: unknown[]) {
    const { hash, loc, fn, inverse } = args.pop() as CallOptions;
    const hasContentOnly = args.length === 0 && fn !== undefined;
    // Without arguments, the name refers to a data field instead of the helper. For example, `{{duration}}` is the
    // alert's duration.
    if (args.length === 0 && !hasContentOnly) return execution.find(this, name, formatPosition(loc));
    // Used as a block without arguments, as in `{{#trim}}…{{/trim}}`, the helper gets the block's content.
    const values = hasContentOnly ? [fn(this)] : args;
    const { budget } = execution;
    budget.countCall();
    for (const value of values) if (typeof value === 'string') budget.countCharacters(value.length);
    budget.countCharacters(RESULT_LENGTHS[name]?.(values) ?? 0);
    const result = applyHelper(name, helper, values, hash, formatPosition(loc));
    if (name === 'json') execution.json = result;
    if (typeof result === 'string' || result instanceof HbsHtml) budget.countCharacters(String(result).length);
    if (fn === undefined || hasContentOnly) return result;
    return isEmpty(result) ? inverse?.(this) : fn(this);
  };
}

/**
 * Wraps a helper so that `{{#name}}…{{/name}}` stays a section wherever the data has that name, as a set of annotations
 * or a partial's parameters can. Templates that are older than the helper rely on that.
 */
export function preferSection(
  name: string,
  helper: Handlebars.HelperDelegate,
  engine: typeof Handlebars,
): Handlebars.HelperDelegate {
  return function (this: ValueMap, ...args: Parameters<Handlebars.HelperDelegate>): unknown {
    const isBareBlock = args.length === 1 && (args[0] as CallOptions).fn !== undefined;
    if (!isBareBlock || typeof this !== 'object' || !hasName(this, name)) return helper.apply(this, args);
    return engine.helpers['blockHelperMissing']?.call(this, this[name], args[0]);
  };
}

function applyHelper(
  name: string,
  helper: Helper,
  values: unknown[],
  hash: CallOptions['hash'],
  place: string,
): unknown {
  const unknown = Object.keys(hash).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw new HbsTemplateError(place, unknownName('option ', unknown, OPTIONS));
  if (values.length < helper.length) throw new HbsTemplateError(place, `${name} needs ${helper.length} values`);
  try {
    return helper.apply(hash, values);
  } catch (error) {
    throw new HbsTemplateError(place, error instanceof Error ? error.message : String(error), { cause: error });
  }
}

/** Makes `each` iterations count toward the execution budget, and makes `{{#name}}…{{/name}}` treat '' as false. */
export function limitBlocks(engine: typeof Handlebars, execution: HbsExecution): void {
  const { each, blockHelperMissing } = engine.helpers;
  engine.registerHelper('each', function (this: unknown, list: unknown, options: CallOptions) {
    const fn: CallOptions['fn'] = (...item) => {
      execution.budget.countIteration();
      const text = options.fn?.(...item) ?? '';
      execution.budget.countCharacters(text.length);
      return text;
    };
    return each?.call(this, list, { ...options, fn }) as unknown;
  });
  engine.registerHelper('blockHelperMissing', function (this: unknown, value: unknown, options: CallOptions) {
    return isEmpty(value) ? options.inverse?.(this) : (blockHelperMissing?.call(this, value, options) as unknown);
  });
}

/** The parts of Handlebars' code generator that are replaced. Source: Handlebars, customizing the compiler. */
interface CodeGenerator {
  readonly source: { readonly currentLocation?: SourceLocation };
  nameLookup(parent: Code, name: string, type: string): Code;
  popStack(): Code;
  push(code: Code): void;
  append(): void;
  appendEscaped(): void;
}
type Code = string | object;

interface SourceLocation {
  /** Name of the partial. */
  readonly source?: string;
  readonly start: { readonly line: number; readonly column: number };
}

/** Formats a position as `LINE:COLUMN`, or as `NAME:LINE:COLUMN` in a partial. */
function formatPosition({ source, start }: SourceLocation): string {
  return [source, start.line, start.column].filter((part) => part !== undefined).join(':');
}

const { JavaScriptCompiler } = Handlebars as unknown as { JavaScriptCompiler: new () => CodeGenerator };

/** Name under which templates find the current `HbsExecution`. It cannot be written in a template. */
const EXECUTION = 'helpers[" execution"]';

/**
 * A Handlebars compiler that sends every name lookup through `HbsExecution`, which rejects unknown names. Handlebars'
 * own `strict` mode isn't enough, because it misses typos in arguments, as in `{{#if nme}}` and `{{upper nme}}`.
 */
class HbsCompiler extends JavaScriptCompiler {
  override nameLookup(parent: Code, name: string, type: string): Code {
    if (type !== 'context' && type !== 'data') return super.nameLookup(parent, name, type);
    const { currentLocation } = this.source;
    const place = currentLocation === undefined ? '' : formatPosition(currentLocation);
    // `../` can go above the root context, which gives undefined.
    const owner = String(parent).startsWith('depths[') ? [parent, ' ?? {}'] : parent;
    return [`${EXECUTION}.find(`, owner, `, ${JSON.stringify(name)}, ${JSON.stringify(place)})`];
  }

  override append(): void {
    this.push([`${EXECUTION}.write(`, this.popStack(), ')']);
    super.append();
  }

  override appendEscaped(): void {
    this.push([`${EXECUTION}.writeEscaped(`, this.popStack(), ')']);
    super.appendEscaped();
  }
}
// Handlebars uses this property to create the code generators of nested blocks.
Object.assign(HbsCompiler.prototype, { compiler: HbsCompiler });

/** Makes `engine` compile with `HbsCompiler`. */
export function useHbsCompiler(engine: typeof Handlebars, execution: HbsExecution): void {
  Object.assign(engine.helpers, { ' execution': execution });
  Object.assign(engine, { JavaScriptCompiler: HbsCompiler });
}

interface HandlebarsError extends Error {
  readonly lineNumber?: number;
  readonly column?: number;
}

/** Formats a Handlebars error as one line in the style of Go's template errors: `handlebars:NAME:LINE:COLUMN: …`. */
export function hbsErrorText(error: unknown, name: string, source: string, helpers: readonly string[]): string {
  if (error instanceof HbsTemplateError) return error.message;
  const { message, lineNumber, column } = error as HandlebarsError;
  const line = /^(?:Parse|Lexical) error on line (\d+)/.exec(message)?.[1];
  const place = line ?? (lineNumber === undefined ? '' : `${lineNumber}:${column ?? 0}`);
  const reason = line === undefined ? reasonIn(message, helpers) : syntaxReason(source, Number(line));
  return [['handlebars', name, place].filter(Boolean).join(':'), reason].join(': ');
}

function reasonIn(message: string, helpers: readonly string[]): string {
  const helper = /unknown helper (.*) - \d+:\d+$/.exec(message)?.[1];
  if (helper !== undefined) return unknownName('helper ', helper, helpers);
  return /call stack/i.test(message) ? 'a template calls itself without end' : message.replace(/ - \d+:\d+$/, '');
}

function syntaxReason(source: string, line: number): string {
  const near = source.split('\n')[line - 1]?.trim().slice(0, 80) ?? '';
  const isGo = /\{\{-?\s*(?:\.[A-Z]|\$|(?:range|template|define|end)\b)/.test(source);
  const reason = isGo
    ? 'this is a Go template, but the receiver uses Handlebars, as in {{commonLabels.alertname}}'
    : 'a tag or block is invalid or not closed';
  return `${reason}, near ${near}`;
}
