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
  findLineEnd,
  findMetricNameEnd,
  QUOTE,
  findQuotedEnd,
  startsWith,
  decodeUtf8,
  unescapeLabel,
  findWordEnd,
} from './tokens';

/** A text-based scrape format: Prometheus text (0.0.4 and 1.0.0) or OpenMetrics (0.0.1 and 1.0.0). */
export type ExpositionFormat = 'text' | 'openmetrics';

/** A consumer of the `TYPE`, `HELP`, and `UNIT` metadata of scraped or received metrics. */
export interface MetadataSink {
  /** Returns whether these raw bytes have been seen before, in which case the parser skips decoding them. */
  isKnown(bytes: Uint8Array, start: number, end: number): boolean;
  add(name: string, entry: MetadataEntry): void;
}

/** A predictor of the next series key, which saves the parser from scanning for the key's end. */
export interface ExpectedKeys {
  /** Returns the end of the predicted key if it starts at `start`, or -1. The actual key may still be longer. */
  endOfExpected(start: number): number;
}

/** The parsing rules in which the Prometheus text format and OpenMetrics differ. */
export interface FormatRules {
  /** The values that a `TYPE` line may have. */
  readonly types: readonly string[];
  /** Decodes the text of a metadata line, removing the format's escapes. */
  readonly metadataText: (field: keyof MetadataEntry, text: string) => string;
  /** Whether to apply OpenMetrics's stricter rules for whitespace and commas. */
  readonly isStrict: boolean;
}

/** The most bytes of the response to quote in an error. */
const MAX_EXCERPT = 80;
/** The size limit for a series key or a help text, each of which is parsed without yielding. */
const MAX_BYTES = 1024 * 1024;

/**
 * A cursor over the samples of a scrape response. Call `next` until it returns false, then check `error`.
 *
 * The bytes from `keyStart` to `keyEnd` (exclusive) are the current sample's series key, such as `up{job="x"}`. Call
 * `labels` only for a key that you haven't seen before.
 *
 * The protected methods are shared by both formats, and return false after an error.
 */
export abstract class ExpositionParser {
  /** The parse error with its line number, or null. After an error, all samples of the response must be discarded. */
  error: string | null = null;
  keyStart = 0;
  keyEnd = 0;
  value = 0;
  /** Whether the sample has its own timestamp, which is then in `timeMs`. */
  hasTime = false;
  timeMs = 0;
  /** The offset of the first unread byte. */
  protected at = 0;
  /** The type from the last `TYPE` line. As in Prometheus, it applies to all later samples, even of other metrics. */
  private type = 'unknown';
  /** The metadata lines since the last sample. */
  private readonly metadataLines: MetadataLine[] = [];

  constructor(
    protected readonly bytes: Uint8Array,
    private readonly rules: FormatRules,
    private readonly metadata: MetadataSink | undefined,
    private readonly keys: ExpectedKeys | undefined,
  ) {}

  /** Advances to the next sample. Returns false at the end of the input or at a malformed line. */
  abstract next(): boolean;

  /**
   * Returns the sample's labels with `__name__`, and with `le` and `quantile` normalized. Null if they are invalid;
   * `error` then says why.
   */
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
    const end = Math.min(findWordEnd(this.bytes, at), at + MAX_EXCERPT);
    const found = end === at ? 'the end of the line' : quote(Buffer.from(this.bytes.subarray(at, end)).toString());
    return this.fail(at, `expected ${what}, got ${found}`);
  }

  /** Finds the end of the key that starts at `start`. Its labels are validated later, by `labels`. */
  protected readKey(start: number, skip: (bytes: Uint8Array, at: number) => number): boolean {
    const { bytes } = this;
    this.keyStart = start;
    this.keyEnd = this.keys?.endOfExpected(start) ?? -1;
    // Unless a value follows, the predicted key may only be a prefix of the actual one.
    if (this.keyEnd > 0 && bytes[this.keyEnd] === BLANK && isValueStart(bytes[this.keyEnd + 1])) return true;
    const metricEnd = findMetricNameEnd(bytes, start);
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

  /** Reads a metadata line, starting at the metric name. */
  protected readMetadata(field: keyof MetadataEntry, start: number, nameStart: number): boolean {
    const { bytes } = this;
    const nameEnd = bytes[nameStart] === QUOTE ? findQuotedEnd(bytes, nameStart) : findMetricNameEnd(bytes, nameStart);
    if (nameEnd <= nameStart) return this.failExpecting('the name of a metric', nameStart);
    if (this.rules.isStrict && bytes[nameEnd] !== BLANK) return this.failExpecting('a blank after the name', nameEnd);
    const end = findLineEnd(bytes, nameEnd);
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

  /** Hands the collected metadata lines to the sink. */
  protected passOnMetadata(): void {
    const lines = this.metadataLines;
    if (lines.length === 0) return;
    if (this.metadata !== undefined) passOn(lines, this.bytes, this.rules.metadataText, this.metadata);
    lines.length = 0;
  }

  private checkUnit({ nameStart, nameEnd, textStart, end }: MetadataLine): boolean {
    const name = decodeUtf8(this.bytes, nameStart, nameEnd)!.replaceAll('"', '');
    const unit = decodeUtf8(this.bytes, textStart, end)!;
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

/** Returns whether this byte can start a value, as opposed to a label set or more whitespace. */
function isValueStart(byte: number | undefined): boolean {
  return byte !== undefined && byte > BLANK && byte !== BRACE_OPEN;
}

/** Returns the offset just past the closing brace, or -1 if there is none. */
function bracesEnd(bytes: Uint8Array, open: number): number {
  for (let at = open + 1; at < bytes.length; at++) {
    if (bytes[at] === BRACE_CLOSE) return at + 1;
    if (bytes[at] !== QUOTE) continue;
    at = findQuotedEnd(bytes, at) - 1;
    if (at < 0) return -1;
  }
  return -1;
}

/** The offsets of the parts of a `TYPE`, `HELP`, or `UNIT` line. */
interface MetadataLine {
  readonly field: keyof MetadataEntry;
  readonly start: number;
  readonly nameStart: number;
  readonly nameEnd: number;
  readonly textStart: number;
  readonly end: number;
}

/** Decodes metadata lines and adds them to the sink, unless the sink has seen them before. */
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
    const name = readMetricName(line, bytes);
    const entry = byName.get(name) ?? { type: 'unknown', help: '', unit: '' };
    byName.set(name, { ...entry, [line.field]: read(line.field, decodeUtf8(bytes, line.textStart, line.end) ?? '') });
  }
  for (const [name, entry] of byName) sink.add(name, entry);
}

function readMetricName({ nameStart, nameEnd }: MetadataLine, bytes: Uint8Array): string {
  if (bytes[nameStart] !== QUOTE) return decodeUtf8(bytes, nameStart, nameEnd) ?? '';
  return unescapeLabel(decodeUtf8(bytes, nameStart + 1, nameEnd - 1) ?? '');
}
