import { quote } from '@tocsin/go/text/quote';
import type { Labels } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import { readValue } from './sample-value';
import { readSeriesName } from './series-name';
import {
  BLANK,
  BRACE_CLOSE,
  BRACE_OPEN,
  isText,
  LINE_FEED,
  lineEnd,
  metricNameEnd,
  QUOTE,
  quotedEnd,
  startsWith,
  textOf,
  unescapeLabel,
  wordEnd,
} from './tokens';

/** `text`: versions 0.0.4 and 1.0.0. `openmetrics`: 0.0.1 and 1.0.0. */
export type ExpositionFormat = 'text' | 'openmetrics';

/** Takes what a page says about its metrics. */
export interface MetadataSink {
  /** Whether these bytes were asked for before. Then what they say is not read again. */
  isKnown(bytes: Uint8Array, start: number, end: number): boolean;
  add(name: string, entry: MetadataEntry): void;
}

/** Knows which key probably comes next, so that a reader need not look for its end. */
export interface ExpectedKeys {
  /** The end of the expected key if it starts here; -1 if it does not. More of another key may follow. */
  endOfExpected(start: number): number;
}

/** How the formats differ. */
export interface FormatRules {
  /** What TYPE may say. */
  readonly types: readonly string[];
  /** The text of a line about a metric, without what the format needs. */
  readonly metadataText: (field: keyof MetadataEntry, text: string) => string;
  /** See `SeriesNameOptions`. */
  readonly isStrict: boolean;
}

/** Longest part of a page in an error. */
const MAX_EXCERPT = 80;
/** For the name and labels of a sample, and for a help text: they are read without a pause. */
const MAX_BYTES = 1024 * 1024;

/**
 * Reads a page of metrics from sample to sample. The bytes from `keyStart` to `keyEnd` (exclusive) are the key
 * of a sample's series: they name it in this page, as `up{job="x"}` does. Ask for its `labels` only if they are not known.
 *
 *     while (reader.next()) { … }
 *     if (reader.error !== null) { … }
 *
 * The protected methods are what both formats have in common. They return false after an error.
 */
export abstract class ExpositionParser {
  /** Why the page cannot be read, with the line; null if it can. Then none of its samples count. */
  error: string | null = null;
  keyStart = 0;
  keyEnd = 0;
  value = 0;
  /** Whether the page contains the time of the sample: `timeMs`. */
  hasTime = false;
  timeMs = 0;
  /** What is not read yet starts here. */
  protected at = 0;
  /** The last `TYPE`. As in Prometheus, it applies to all samples until the next one, also to other metrics. */
  private type = 'unknown';
  /** Those since the last sample. */
  private readonly metadataLines: MetadataLine[] = [];

  constructor(
    protected readonly bytes: Uint8Array,
    private readonly rules: FormatRules,
    private readonly metadata: MetadataSink | undefined,
    private readonly keys: ExpectedKeys | undefined,
  ) {}

  /** Goes to the next sample. False at the end, and at a line that cannot be read. */
  abstract next(): boolean;

  /** With `__name__`, and with `le` and `quantile` as floats. Null if they are not valid: see `error`. */
  labels(): Labels | null {
    const { isStrict } = this.rules;
    const read = readSeriesName(this.bytes, this.keyStart, this.keyEnd, { isStrict, type: this.type });
    if (read.ok) return read.labels;
    this.fail(this.keyStart, read.reason);
    return null;
  }

  protected fail(at: number, reason: string): false {
    let line = 1;
    for (let place = 0; place < at; place++) if (this.bytes[place] === LINE_FEED) line++;
    this.error = `line ${line}: ${reason}`;
    return false;
  }

  protected failExpecting(what: string, at: number): false {
    const end = Math.min(wordEnd(this.bytes, at), at + MAX_EXCERPT);
    const found = end === at ? 'the end of the line' : quote(Buffer.from(this.bytes.subarray(at, end)).toString());
    return this.fail(at, `expected ${what}, got ${found}`);
  }

  /** Finds the key that starts here. Its labels are checked when they are asked for. */
  protected readKey(start: number, skip: (bytes: Uint8Array, at: number) => number): boolean {
    const { bytes } = this;
    this.keyStart = start;
    this.keyEnd = this.keys?.endOfExpected(start) ?? -1;
    // Without a value behind it, the key may go on.
    if (this.keyEnd > 0 && bytes[this.keyEnd] === BLANK && isValueStart(bytes[this.keyEnd + 1])) return true;
    const metricEnd = metricNameEnd(bytes, start);
    const braces = skip(bytes, metricEnd);
    if (metricEnd === start && bytes[braces] !== BRACE_OPEN) return this.failExpecting('the name of a metric', start);
    const end = bytes[braces] === BRACE_OPEN ? bracesEnd(bytes, braces) : metricEnd;
    if (end < 0) return this.fail(start, 'the labels have no closing }');
    if (end - start > MAX_BYTES) return this.fail(start, 'the name and labels have more than 1 MiB: shorten them');
    this.keyEnd = end;
    return true;
  }

  protected readValue(start: number, end: number): boolean {
    const value = readValue(this.bytes, start, end);
    if (value === null) return this.failExpecting('a number', start);
    this.value = value;
    return true;
  }

  /** Reads a line about a metric from its name on. */
  protected readMetadata(field: keyof MetadataEntry, start: number, nameStart: number): boolean {
    const { bytes } = this;
    const nameEnd = bytes[nameStart] === QUOTE ? quotedEnd(bytes, nameStart) : metricNameEnd(bytes, nameStart);
    if (nameEnd <= nameStart) return this.failExpecting('the name of a metric', nameStart);
    if (this.rules.isStrict && bytes[nameEnd] !== BLANK) return this.failExpecting('a blank after the name', nameEnd);
    const end = lineEnd(bytes, nameEnd);
    const textStart = Math.min(nameEnd + 1, end);
    const isUtf8 = isText(bytes, nameStart, nameEnd) && isText(bytes, textStart, end);
    if (!isUtf8) return this.fail(start, 'the text is not UTF-8');
    const line = { field, start, nameStart, nameEnd, textStart, end };
    if (field === 'type' && !this.readType(line)) return false;
    if (field === 'unit' && !this.checkUnit(line)) return false;
    if (end - start <= MAX_BYTES) this.metadataLines.push(line);
    this.at = end + 1;
    return true;
  }

  /** Passes on what was read about metrics. */
  protected passOnMetadata(): void {
    const lines = this.metadataLines;
    if (lines.length === 0) return;
    if (this.metadata !== undefined) passOn(lines, this.bytes, this.rules.metadataText, this.metadata);
    lines.length = 0;
  }

  private checkUnit({ nameStart, nameEnd, textStart, end }: MetadataLine): boolean {
    const name = textOf(this.bytes, nameStart, nameEnd)!.replaceAll('"', '');
    const unit = textOf(this.bytes, textStart, end)!;
    return unit === '' || name.endsWith(`_${unit}`) || this.failExpecting(`a name that ends with _${unit}`, nameStart);
  }

  private readType({ textStart, end }: MetadataLine): boolean {
    const type = this.rules.types.find(
      (name) => name.length === end - textStart && startsWith(this.bytes, textStart, name),
    );
    if (type === undefined) return this.failExpecting(`one of ${this.rules.types.join(', ')}`, textStart);
    this.type = type;
    return true;
  }
}

/** Whether a value starts with this byte, rather than braces or further blanks. */
function isValueStart(byte: number | undefined): boolean {
  return byte !== undefined && byte > BLANK && byte !== BRACE_OPEN;
}

/** The place behind the closing brace; -1 if there is none. */
function bracesEnd(bytes: Uint8Array, open: number): number {
  for (let at = open + 1; at < bytes.length; at++) {
    if (bytes[at] === BRACE_CLOSE) return at + 1;
    if (bytes[at] !== QUOTE) continue;
    at = quotedEnd(bytes, at) - 1;
    if (at < 0) return -1;
  }
  return -1;
}

/** A TYPE, HELP or UNIT line: places in the page. */
interface MetadataLine {
  readonly field: keyof MetadataEntry;
  readonly start: number;
  readonly nameStart: number;
  readonly nameEnd: number;
  readonly textStart: number;
  readonly end: number;
}

/** Passes on what some lines say about metrics, unless they were passed on before. */
function passOn(
  lines: readonly MetadataLine[],
  bytes: Uint8Array,
  read: (field: keyof MetadataEntry, text: string) => string,
  sink: MetadataSink,
): void {
  const [first] = lines;
  if (first === undefined || sink.isKnown(bytes, first.start, lines.at(-1)!.end)) return;
  const byName = new Map<string, MetadataEntry>();
  for (const line of lines) {
    const name = nameOf(line, bytes);
    const entry = byName.get(name) ?? { type: 'unknown', help: '', unit: '' };
    byName.set(name, { ...entry, [line.field]: read(line.field, textOf(bytes, line.textStart, line.end) ?? '') });
  }
  for (const [name, entry] of byName) sink.add(name, entry);
}

function nameOf({ nameStart, nameEnd }: MetadataLine, bytes: Uint8Array): string {
  if (bytes[nameStart] !== QUOTE) return textOf(bytes, nameStart, nameEnd) ?? '';
  return unescapeLabel(textOf(bytes, nameStart + 1, nameEnd - 1) ?? '');
}
