import { sumBy } from '@tocsin/common/collections';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { NativeHistogram } from '@tocsin/promql/native-histogram';
import { encodeHistogram } from './histogram-message';

/** NaN values for stale markers and for regular samples. Source: Prometheus `value.StaleNaN`, `value.NormalNaN`. */
const STALE_NAN = [0x7ff00000, 0x00000002] as const;
const NORMAL_NAN = [0x7ff80000, 0x00000001] as const;

/** Protobuf tags (field number and wire type) of `prometheus.WriteRequest` and its messages. */
const TIMESERIES = 0x0a;
const LABEL = 0x0a;
const SAMPLE = 0x12;
const HISTOGRAM = 0x22;
const NAME = 0x0a;
const TEXT = 0x12;
const VALUE = 0x09;
const TIMESTAMP = 0x10;

/** A value to send. `stale` is a stale marker. */
export type SampleValue = number | NativeHistogram | 'stale';

/**
 * A series's labels encoded as protobuf, in a string with one character per byte. The encoded labels of every series
 * are cached, and a string takes 200 bytes less than a `Uint8Array`.
 */
export type EncodedLabels = string;

/** A sample whose labels are already encoded as protobuf for a remote write request. */
export interface EncodedSample {
  readonly labels: EncodedLabels;
  readonly value: SampleValue;
}

/** Encodes labels. The result is the same for every sample of a series, and can be cached. */
export function encodeLabels(labels: Labels): EncodedLabels {
  // Receivers accept only sorted labels.
  const texts = sortedNames(labels).map((name) => [Buffer.from(name), Buffer.from(labels[name]!)] as const);
  const sizes = texts.map(([name, text]) => fieldSize(name.length) + fieldSize(text.length));
  const bytes = Buffer.allocUnsafe(sumBy(sizes, fieldSize));
  let at = 0;
  texts.forEach(([name, text], index) => {
    at = writeTag(bytes, at, LABEL, sizes[index]!);
    at = writeTag(bytes, at, NAME, name.length);
    bytes.set(name, at);
    at = writeTag(bytes, at + name.length, TEXT, text.length);
    bytes.set(text, at);
    at += text.length;
  });
  return bytes.toString('latin1');
}

/**
 * Encodes an uncompressed remote write 1.0 request whose samples all have the timestamp `atMs`. Concatenating requests
 * yields a valid request.
 */
export function encodeWriteRequest(samples: readonly EncodedSample[], atMs: number): Uint8Array {
  const time = new Uint8Array(varintSize(atMs));
  writeVarint(time, 0, atMs);
  const sampleSize = 1 + 8 + 1 + time.length;
  const histograms = samples.map(({ value }) => (typeof value === 'object' ? encodeHistogram(value, atMs) : null));
  const sizes = samples.map(({ labels }, n) => labels.length + fieldSize(histograms[n]?.length ?? sampleSize));
  const bytes = new Uint8Array(sumBy(sizes, fieldSize));
  const view = new DataView(bytes.buffer);
  const buffer = Buffer.from(bytes.buffer);
  let at = 0;
  for (let n = 0; n < samples.length; n++) {
    const { labels, value } = samples[n]!;
    at = writeTag(bytes, at, TIMESERIES, sizes[n]!);
    at += buffer.write(labels, at, 'latin1');
    if (typeof value === 'object') {
      const histogram = histograms[n]!;
      at = writeTag(bytes, at, HISTOGRAM, histogram.length);
      bytes.set(histogram, at);
      at += histogram.length;
      continue;
    }
    at = writeTag(bytes, at, SAMPLE, sampleSize);
    bytes[at] = VALUE;
    writeValue(view, at + 1, value);
    bytes[at + 9] = TIMESTAMP;
    bytes.set(time, at + 10);
    at += sampleSize;
  }
  return bytes;
}

/** Splits a request into its series. */
export function splitSeries(request: Uint8Array): Uint8Array[] {
  const series: Uint8Array[] = [];
  for (let at = 0; at < request.length;) {
    const start = at++;
    let length = 0;
    for (let unit = 1; ; unit *= 0x80) {
      const byte = request[at++] ?? 0;
      length += (byte & 0x7f) * unit;
      if (byte < 0x80) break;
    }
    at += length;
    series.push(request.subarray(start, at));
  }
  return series;
}

function writeValue(view: DataView, at: number, value: number | 'stale'): void {
  if (value !== 'stale' && !Number.isNaN(value)) return view.setFloat64(at, value, true);
  const [high, low] = value === 'stale' ? STALE_NAN : NORMAL_NAN;
  view.setUint32(at, low, true);
  view.setUint32(at + 4, high, true);
}

/** Returns the encoded size of a length-delimited field with a one-byte tag and `length` bytes of content. */
export function fieldSize(length: number): number {
  return 1 + varintSize(length) + length;
}

/** Writes the one-byte tag and the length of a length-delimited field, and returns the offset after them. */
export function writeTag(bytes: Uint8Array, at: number, tag: number, length: number): number {
  bytes[at] = tag;
  return writeVarint(bytes, at + 1, length);
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) size++;
  return size;
}

function writeVarint(bytes: Uint8Array, from: number, value: number): number {
  let at = from;
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest % 0x80) | 0x80;
  bytes[at++] = rest;
  return at;
}
