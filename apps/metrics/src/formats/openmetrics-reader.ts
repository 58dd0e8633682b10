import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import { type FormatRules, PageReader } from './page-reader';
import { readValue } from './sample-value';
import { BLANK, BRACE_OPEN, HASH, LINE_FEED, lineEnd, startsWith, unescapeLabel, wordEnd } from './tokens';

export const OPENMETRICS_RULES: FormatRules = {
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
export class OpenMetricsReader extends PageReader {
  private hasEnded = false;

  next(): boolean {
    const { bytes } = this;
    while (this.error === null && !this.hasEnded) {
      const start = this.at;
      // Without it, the rest of the page may be missing.
      if (start >= bytes.length) return this.fail(bytes.length, 'the page does not end with # EOF');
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
    const valueEnd = wordEnd(bytes, this.keyEnd + 1);
    if (!this.readValue(this.keyEnd + 1, valueEnd)) return false;
    this.hasTime = bytes[valueEnd] === BLANK && bytes[valueEnd + 1] !== HASH;
    const end = this.hasTime ? this.readTime(valueEnd + 1) : valueEnd;
    if (end < 0) return false;
    const hasExemplar = bytes[end] === BLANK && bytes[end + 1] === HASH && bytes[end + 2] === BLANK;
    if (hasExemplar && bytes[end + 3] !== BRACE_OPEN) return this.failExpecting('an exemplar in braces', end + 3);
    const lineFeed = hasExemplar ? lineEnd(bytes, end) : end;
    if (bytes[lineFeed] !== LINE_FEED) return this.failExpecting('the end of the line', lineFeed);
    this.at = lineFeed + 1;
    return true;
  }

  /** Reads a time in seconds. Returns its end, or -1 after an error. */
  private readTime(start: number): number {
    const end = wordEnd(this.bytes, start);
    const seconds = readValue(this.bytes, start, end);
    if (seconds === null || !Number.isFinite(seconds)) {
      this.failExpecting('a time in seconds', start);
      return -1;
    }
    this.timeMs = Math.trunc(seconds * 1000);
    return end;
  }
}
