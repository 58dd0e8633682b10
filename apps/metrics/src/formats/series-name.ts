import { quote } from '@tocsin/go/text/quote';
import { type Labels, createLabels } from '@tocsin/labels/label-set';
import { normalizeFloatLabel } from './sample-value';
import {
  BRACE_CLOSE,
  BRACE_OPEN,
  COMMA,
  EQUALS,
  findLabelNameEnd,
  LINE_FEED,
  findMetricNameEnd,
  QUOTE,
  findQuotedEnd,
  skipBlanks,
  decodeUtf8,
  unescapeLabel,
} from './tokens';

/** The labels parsed from a series such as `up{job="x"}`, or the reason why its syntax is invalid. */
type SeriesNameRead =
  | { readonly ok: true; /** With `__name__`. */ readonly labels: Labels }
  | { readonly ok: false; readonly reason: string };

interface SeriesNameOptions {
  /**
   * Whether to apply OpenMetrics's rules: labels need commas between them, and allow no whitespace or raw line feeds.
   */
  readonly isStrict: boolean;
  /** The declared metric type. It decides whether `le` (histograms) or `quantile` (summaries) is normalized. */
  readonly type: string;
}

/** Reads `name{label="value"}` or `{"name",label="value"}`, which may end before `end`. */
export function readSeriesName(
  bytes: Uint8Array,
  start: number,
  end: number,
  options: SeriesNameOptions,
): SeriesNameRead {
  // Copied, so that nothing reads beyond the end.
  const name = bytes.slice(start, end);
  if (decodeUtf8(name, 0, name.length) === null) return { ok: false, reason: 'a label is not UTF-8' };
  const reader = new SeriesNameReader(name, options);
  const reason = reader.read();
  return reason === null ? { ok: true, labels: createLabels(reader.labels) } : { ok: false, reason };
}

/** A parser for one series key. Its `read…` methods return an error message, or null on success. */
class SeriesNameReader {
  readonly labels = new Map<string, string>();
  private at = 0;

  constructor(
    private readonly bytes: Uint8Array,
    private readonly options: SeriesNameOptions,
  ) {}

  read(): string | null {
    const nameEnd = findMetricNameEnd(this.bytes, 0);
    if (nameEnd > 0) this.labels.set('__name__', this.text(0, nameEnd));
    this.goTo(nameEnd);
    if (this.next() === BRACE_OPEN) {
      this.goTo(this.at + 1);
      while (this.next() !== BRACE_CLOSE) {
        const reason = this.readPart();
        if (reason !== null) return reason;
      }
    }
    return this.labels.get('__name__') ? null : 'the metric has no name';
  }

  private next(): number | undefined {
    return this.bytes[this.at];
  }

  private goTo(at: number): void {
    this.at = this.options.isStrict ? at : skipBlanks(this.bytes, at);
  }

  /** Reads a label or a quoted metric name, and the comma after it. */
  private readPart(): string | null {
    const start = this.at;
    const isQuoted = this.next() === QUOTE;
    const end = isQuoted ? findQuotedEnd(this.bytes, start) : findLabelNameEnd(this.bytes, start);
    if (end <= start) return 'expected the name of a label';
    const name = isQuoted ? unescapeLabel(this.text(start + 1, end - 1)) : this.text(start, end);
    this.goTo(end);
    const isMetric = isQuoted && (this.next() === COMMA || this.next() === BRACE_CLOSE);
    const reason = isMetric ? this.add('__name__', name) : this.readValue(name);
    if (reason !== null) return reason;
    if (this.next() === COMMA) this.goTo(this.at + 1);
    else if (this.options.isStrict && this.next() !== BRACE_CLOSE) return 'expected , or } after a label';
    return null;
  }

  private readValue(name: string): string | null {
    if (name === '__name__') return '__name__ is not a label here';
    if (this.next() !== EQUALS) return `expected = after the label ${quote(name)}`;
    this.goTo(this.at + 1);
    const start = this.at;
    const end = this.next() === QUOTE ? findQuotedEnd(this.bytes, start) : -1;
    if (end < 0) return `expected a value in quotes for the label ${quote(name)}`;
    const value = unescapeLabel(this.text(start + 1, end - 1));
    this.goTo(end);
    const { type, isStrict } = this.options;
    if (isStrict && value.includes('\n') && this.bytes.subarray(start, end).includes(LINE_FEED)) {
      return `the value of the label ${quote(name)} has a line feed, which is written as \\n`;
    }
    const isFloat = (name === 'le' && type === 'histogram') || (name === 'quantile' && type === 'summary');
    return this.add(name, isFloat ? normalizeFloatLabel(value) : value);
  }

  private add(name: string, value: string): string | null {
    if (name === '') return 'the name of a label is empty';
    if (this.labels.has(name))
      return name === '__name__' ? 'there are two names' : `two labels are called ${quote(name)}`;
    this.labels.set(name, value);
    return null;
  }

  private text(start: number, end: number): string {
    return decodeUtf8(this.bytes, start, end) ?? '';
  }
}
