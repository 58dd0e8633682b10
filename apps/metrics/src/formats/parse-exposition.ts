import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import {
  type ExpectedKeys,
  type FormatRules,
  type MetadataSink,
  type ExpositionFormat,
  ExpositionParser,
} from './exposition-parser';
import { readValue } from './sample-value';
import {
  BLANK,
  BRACE_OPEN,
  HASH,
  LINE_FEED,
  findLineEnd,
  skipBlanks,
  startsWith,
  unescapeHelp,
  unescapeLabel,
  findWordEnd,
} from './tokens';

/**
 * Returns a parser for a scrape response. `keys` is an optional cache of the target's series, which speeds up parsing
 * by predicting each line's name and labels. The cache must already point at the same `bytes`.
 */
export function parseExposition(
  bytes: Uint8Array,
  format: ExpositionFormat,
  metadata?: MetadataSink,
  keys?: ExpectedKeys,
): ExpositionParser {
  if (format === 'text') return new TextReader(bytes, TEXT_RULES, metadata, keys);
  return new OpenMetricsReader(bytes, OPENMETRICS_RULES, metadata, keys);
}

const TEXT_RULES: FormatRules = {
  types: ['counter', 'gauge', 'histogram', 'summary', 'untyped'],
  metadataText: (field, text) => (field === 'help' ? unescapeHelp(text) : text === 'untyped' ? 'unknown' : text),
  isStrict: false,
};

/**
 * A parser for scrape responses in Prometheus's text format 0.0.4 and 1.0.0. Like Prometheus's scrape parser, it is
 * more lenient than the parser for pushed metrics.
 */
class TextReader extends ExpositionParser {
  next(): boolean {
    const { bytes } = this;
    while (this.error === null) {
      const start = skipBlanks(bytes, this.at);
      // Some exporters written in C also send their string's terminating NUL. Prometheus stops parsing there.
      if (start >= bytes.length || bytes[start] === 0) break;
      if (bytes[start] === LINE_FEED) this.at = start + 1;
      else if (bytes[start] === HASH) this.readComment(start);
      else return this.readSample(start);
    }
    this.passOnMetadata();
    return false;
  }

  private readComment(start: number): void {
    const { bytes } = this;
    const word = skipBlanks(bytes, start + 1);
    const name = skipBlanks(bytes, word + 4);
    const isSeparate = word > start + 1 && name > word + 4;
    if (isSeparate && startsWith(bytes, word, 'HELP')) this.readMetadata('help', start, name);
    else if (isSeparate && startsWith(bytes, word, 'TYPE')) this.readMetadata('type', start, name);
    else this.at = findLineEnd(bytes, start) + 1;
  }

  private readSample(start: number): boolean {
    const { bytes } = this;
    this.passOnMetadata();
    if (!this.readKey(start, skipBlanks)) return false;
    const valueStart = skipBlanks(bytes, this.keyEnd);
    const valueEnd = findWordEnd(bytes, valueStart);
    if (!this.readValue(valueStart, valueEnd)) return false;
    const next = skipBlanks(bytes, valueEnd);
    this.hasTime = next < bytes.length && bytes[next] !== LINE_FEED;
    const end = this.hasTime ? this.readTime(next) : next;
    if (end < bytes.length && bytes[end] !== LINE_FEED) return this.failExpecting('a time in ms', next);
    this.at = end + 1;
    return true;
  }

  /** Reads a timestamp, and returns the offset just past it and any trailing whitespace. */
  private readTime(start: number): number {
    let at = start;
    let timeMs = 0;
    for (let digit; (digit = (this.bytes[at] ?? 0) - 48) >= 0 && digit <= 9; at++) timeMs = timeMs * 10 + digit;
    this.timeMs = timeMs;
    return skipBlanks(this.bytes, at);
  }
}

const OPENMETRICS_RULES: FormatRules = {
  types: ['counter', 'gauge', 'histogram', 'summary', 'info', 'stateset', 'gaugehistogram', 'unknown'],
  metadataText: (field, text) => (field === 'help' ? unescapeLabel(text) : text),
  isStrict: true,
};

const FIELDS: readonly (readonly [string, keyof MetadataEntry])[] = [
  ['HELP ', 'help'],
  ['TYPE ', 'type'],
  ['UNIT ', 'unit'],
];

/** Reads OpenMetrics 0.0.1 and 1.0.0 as Prometheus does. Exemplars are skipped: the store has none. */
class OpenMetricsReader extends ExpositionParser {
  private hasEnded = false;

  next(): boolean {
    const { bytes } = this;
    while (this.error === null && !this.hasEnded) {
      const start = this.at;
      // Without `# EOF`, the response may have been truncated.
      if (start >= bytes.length) return this.fail(bytes.length, 'the response does not end with # EOF');
      if (bytes[start] !== HASH) return this.readSample(start);
      this.readComment(start);
    }
    return false;
  }

  private readComment(start: number): boolean {
    const { bytes } = this;
    if (startsWith(bytes, start, '# EOF')) return this.readEnd(start + 5);
    const [, field] = FIELDS.find(([word]) => bytes[start + 1] === BLANK && startsWith(bytes, start + 2, word)) ?? [];
    if (field === undefined) return this.fail(start, 'expected HELP, TYPE, UNIT or EOF after #');
    return this.readMetadata(field, start, start + 7);
  }

  private readEnd(at: number): boolean {
    const end = this.bytes[at] === LINE_FEED ? at + 1 : at;
    if (end < this.bytes.length) return this.fail(end, 'there is more after # EOF');
    this.hasEnded = true;
    this.passOnMetadata();
    return true;
  }

  private readSample(start: number): boolean {
    const { bytes } = this;
    this.passOnMetadata();
    if (!this.readKey(start, (_, at) => at)) return false;
    if (bytes[this.keyEnd] !== BLANK) return this.failExpecting('a blank and a value', this.keyEnd);
    const valueEnd = findWordEnd(bytes, this.keyEnd + 1);
    if (!this.readValue(this.keyEnd + 1, valueEnd)) return false;
    this.hasTime = bytes[valueEnd] === BLANK && bytes[valueEnd + 1] !== HASH;
    const end = this.hasTime ? this.readTime(valueEnd + 1) : valueEnd;
    if (end < 0) return false;
    const hasExemplar = bytes[end] === BLANK && bytes[end + 1] === HASH && bytes[end + 2] === BLANK;
    if (hasExemplar && bytes[end + 3] !== BRACE_OPEN) return this.failExpecting('an exemplar in braces', end + 3);
    const lineFeed = hasExemplar ? findLineEnd(bytes, end) : end;
    if (bytes[lineFeed] !== LINE_FEED) return this.failExpecting('the end of the line', lineFeed);
    this.at = lineFeed + 1;
    return true;
  }

  /** Reads a time in seconds. Returns its end, or -1 after an error. */
  private readTime(start: number): number {
    const end = findWordEnd(this.bytes, start);
    const seconds = readValue(this.bytes, start, end);
    if (seconds === null || !Number.isFinite(seconds)) {
      this.failExpecting('a time in seconds', start);
      return -1;
    }
    this.timeMs = Math.trunc(seconds * 1000);
    return end;
  }
}
