import type { Sliced } from '@tocsin/common/time/slices';
import {
  COLLECTION_STYLE,
  type Event,
  EVENT_ID,
  getScalarValue,
  type MappingEvent,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  type SequenceEvent,
  YAMLException,
} from 'js-yaml';
import {
  Document,
  type DocumentOptions,
  Pair,
  type ParseOptions,
  Scalar,
  type Schema,
  type SchemaOptions,
  YAMLMap,
  YAMLSeq,
} from 'yaml';

export type YamlOptions = ParseOptions & DocumentOptions & SchemaOptions;

/**
 * Syntax that `js-yaml` and `yaml` read differently: tabs, unusual line breaks, directives, document markers, `?` keys.
 */
const UNUSUAL = /[\t\r\u0085\u2028\u2029\ufeff]|^(?:%|---|\.\.\.|[ -]*\?)/m;

/** How many parser events to process before yielding to the event loop. */
const SLICE_EVENTS = 1_000;

const MAX_DEPTH = 50;

// cspell:ignore yntfo
/** Matches unquoted scalars that may be a number, a boolean, or null. All others are strings. */
const MAYBE_TYPED = /^(?:$|[-+.\d~=<]|[yntfo].{0,4}$|e[-+\d])/i;

const SCALAR_TYPES = {
  [SCALAR_STYLE.PLAIN]: 'PLAIN',
  [SCALAR_STYLE.SINGLE_QUOTED]: 'QUOTE_SINGLE',
  [SCALAR_STYLE.DOUBLE_QUOTED]: 'QUOTE_DOUBLE',
  [SCALAR_STYLE.LITERAL_BLOCK]: 'BLOCK_LITERAL',
  [SCALAR_STYLE.FOLDED_BLOCK]: 'BLOCK_FOLDED',
} as const;

type Node = Scalar | YAMLMap | YAMLSeq;

/**
 * Parses a simple YAML file with the `js-yaml` package, which is several times as fast as the `yaml` package. The
 * result is built from the `yaml` package's node classes, so callers can't tell which parser ran.
 *
 * Returns null if the text has errors, anchors, tags, or several documents. The caller then uses the `yaml` package.
 */
export function* readPlainYaml(text: string, options: YamlOptions): Sliced<Node | null> {
  const events = UNUSUAL.test(text.replace(/^---\n/, '')) ? [] : tryParseEvents(text);
  const builder = new NodeBuilder(text, options);
  for (const [at, event] of events.entries()) {
    if (at % SLICE_EVENTS === 0) yield;
    if (!builder.take(event)) return null;
  }
  return builder.root;
}

/** Returns the parser events, or an empty list if the text has a syntax error. */
function tryParseEvents(text: string): Event[] {
  try {
    return parseEvents(text, { maxDepth: MAX_DEPTH });
  } catch (error) {
    if (error instanceof YAMLException) return [];
    throw error;
  }
}

class NodeBuilder {
  root: Node | null = null;
  private readonly schema: Schema;
  /** The lists and maps that have begun and not ended, the innermost last. */
  private readonly open: (YAMLMap | YAMLSeq)[] = [];
  /** The key whose value comes next. */
  private key: Scalar | null = null;
  /** The offset just past the last token that was read. */
  private end = 0;

  constructor(
    private readonly text: string,
    private readonly options: YamlOptions,
  ) {
    this.schema = new Document(undefined, options).schema;
  }

  /** Adds an event to the tree. Returns false if the text needs the `yaml` package after all. */
  take(event: Event): boolean {
    if (event.type === EVENT_ID.DOCUMENT) return this.root === null;
    if (event.type === EVENT_ID.POP) {
      this.close();
      return true;
    }
    if (event.type === EVENT_ID.ALIAS || event.anchorStart !== -1 || event.tagStart !== -1) return false;
    const node = event.type === EVENT_ID.SCALAR ? this.scalar(event) : this.collection(event);
    if (node === null || !this.add(node)) return false;
    this.end = node.range![1];
    if (!(node instanceof Scalar)) this.open.push(node);
    return true;
  }

  private add(node: Node): boolean {
    const parent = this.open.at(-1);
    if (parent === undefined) {
      if (node instanceof Scalar) return false;
      this.root = node;
    } else if (parent instanceof YAMLSeq) {
      parent.items.push(node);
    } else if (this.key !== null) {
      parent.items.push(new Pair(this.key, node));
      this.key = null;
    } else {
      if (!(node instanceof Scalar) || node.source === '<<') return false;
      // `js-yaml` wrongly accepts a key that follows a list item, as in `- "a" b: c`.
      if (!parent.flow && parent.items.length > 0 && !this.beginsLine(node.range![0])) return false;
      this.key = node;
    }
    return true;
  }

  private collection({ type, start, style }: MappingEvent | SequenceEvent): YAMLMap | YAMLSeq | null {
    const node = type === EVENT_ID.MAPPING ? new YAMLMap(this.schema) : new YAMLSeq(this.schema);
    const isFlow = style === COLLECTION_STYLE.FLOW;
    // The map in `[a: b]` has no brackets.
    if (isFlow && this.text[start] !== (node instanceof YAMLMap ? '{' : '[')) return null;
    if (isFlow) node.flow = true;
    node.range = [start, isFlow ? start + 1 : start, start];
    return node;
  }

  /** Ends the innermost collection. Events don't give its end, which is its closing bracket or its last line. */
  private close(): void {
    const node = this.open.pop();
    if (node === undefined) return;
    if (node.flow) this.end = this.nextToken() + 1;
    else if (this.text[this.end - 1] !== '\n') this.end = this.nextLine(this.end);
    node.range = [node.range![0], this.end, this.end];
  }

  private scalar(event: ScalarEvent): Scalar | null {
    const type = SCALAR_TYPES[event.style];
    const isEmpty = event.valueStart === -1;
    // `js-yaml` gives no position for an empty value. Handle the common `key:` case, and leave others to `yaml`.
    if (isEmpty && (this.key === null || this.open.at(-1)?.flow)) return null;
    const source = getScalarValue(this.text, event);
    const scalar = type === 'PLAIN' ? this.typed(source) : new Scalar(source);
    const quote = type.startsWith('QUOTE') ? 1 : 0;
    const end = isEmpty ? this.end : event.valueEnd + quote;
    const start = isEmpty ? end : type.startsWith('BLOCK') ? this.nextToken() : event.valueStart - quote;
    scalar.range = [start, end, end];
    scalar.source = source;
    scalar.type = type;
    return scalar;
  }

  private typed(source: string): Scalar {
    const tag = MAYBE_TYPED.test(source)
      ? this.schema.tags.find((tag) => tag.default === true && 'test' in tag && tag.test?.test(source))
      : undefined;
    const value = typeof tag?.resolve === 'function' ? tag.resolve(source as never, () => {}, this.options) : source;
    return value instanceof Scalar ? value : new Scalar(value);
  }

  /** The offset of the next closing bracket, `|` or `>`. */
  private nextToken(): number {
    let at = this.end;
    while (at < this.text.length && !']}|>'.includes(this.text.charAt(at))) {
      at = this.text[at] === '#' ? this.nextLine(at) : at + 1;
    }
    return at;
  }

  private beginsLine(at: number): boolean {
    return this.text.slice(this.text.lastIndexOf('\n', at) + 1, at).trim() === '';
  }

  private nextLine(from: number): number {
    return this.text.indexOf('\n', from) + 1 || this.text.length;
  }
}
