import type { Sliced } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { MatrixResult, QueryValue, VectorResult } from '@tocsin/promql-engine/query-result';

/** The number of samples to serialize between yields, which takes less than a millisecond. */
const SAMPLES = 1000;

/** Serializes the `data` of a query response. Source: Prometheus's `web/api/v1/json_codec.go`. */
export function* serializeResult(value: QueryValue): Sliced<readonly Uint8Array[]> {
  const json = new TextWriter();
  json.write(`{"resultType":"${value.type}","result":`);
  switch (value.type) {
    case 'scalar':
      json.write(`[${value.timeMs / 1000},"${formatFloat(value.value, 'f')}"]`);
      break;
    case 'string':
      json.write(`[${value.timeMs / 1000},${toJson(value.value)}]`);
      break;
    case 'vector':
      yield* writeVector(value, json);
      break;
    case 'matrix':
      yield* writeMatrix(value, json);
  }
  json.write('}');
  return json.end();
}

/** Serializes a list as JSON, yielding regularly. */
export function* serializeList(items: readonly unknown[]): Sliced<readonly Uint8Array[]> {
  const json = new TextWriter();
  json.write('[');
  for (const [at, item] of items.entries()) {
    if (at % SAMPLES === SAMPLES - 1) yield;
    json.write(`${at === 0 ? '' : ','}${toJson(item)}`);
  }
  json.write(']');
  return json.end();
}

function* writeVector({ timeMs, labels, values }: VectorResult, json: TextWriter): Sliced<void> {
  const time = `"value":[${timeMs / 1000},"`;
  json.write('[');
  for (let at = 0; at < labels.length; at++) {
    if (at % SAMPLES === SAMPLES - 1) yield;
    json.write(`${at === 0 ? '' : ','}{"metric":${toJson(labels[at])},${time}${floatText(values[at]!)}"]}`);
  }
  json.write(']');
}

function* writeMatrix({ series }: MatrixResult, json: TextWriter): Sliced<void> {
  json.write('[');
  for (const [row, { labels, timesMs, values }] of series.entries()) {
    json.write(`${row === 0 ? '' : ','}{"metric":${toJson(labels)},"values":[`);
    for (let from = 0; from < values.length; from += SAMPLES) {
      json.write(samplesJson(timesMs, values, from, Math.min(from + SAMPLES, values.length)));
      yield;
    }
    json.write(']}');
  }
  json.write(']');
}

function samplesJson(timesMs: Float64Array, values: Float64Array, from: number, to: number): string {
  let text = '';
  for (let at = from; at < to; at++)
    text += `${at === 0 ? '' : ','}[${timesMs[at]! / 1000},"${floatText(values[at]!)}"]`;
  return text;
}

/** A float in the JSON of instant vectors and matrices, where it is a string. Source: Prometheus, `MarshalFloat`. */
function floatText(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e-6 && size < 1e21) return `${value}`;
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  if (Number.isFinite(value)) return withLongExponent(`${value}`);
  return formatFloat(value);
}

/** Pads the exponent to two digits, as Go does. */
function withLongExponent(text: string): string {
  return text.replace(/(?<=e[-+])(?=\d$)/, '0');
}

/**
 * Serializes a value as JSON. Invalid UTF-8, which we hold as lone surrogates, becomes U+FFFD as in Go; strict parsers
 * would otherwise reject the whole response.
 */
export function toJson(value: unknown): string {
  const json = JSON.stringify(value);
  return json.includes('\\ud') ? JSON.stringify(value, wellFormed) : json;
}

function wellFormed(_: string, value: unknown): unknown {
  return typeof value === 'string' ? value.toWellFormed() : value;
}

/** Output is converted to bytes in pieces of about this many characters, because V8 limits the length of a string. */
const PART_LENGTH = 1 << 20;

/** Collects a long text as bytes. */
export class TextWriter {
  private text = '';
  private readonly parts: Uint8Array[] = [];

  write(text: string): void {
    this.text += text;
    if (this.text.length >= PART_LENGTH) this.encode();
  }

  end(): readonly Uint8Array[] {
    this.encode();
    return this.parts;
  }

  private encode(): void {
    this.parts.push(Buffer.from(this.text));
    this.text = '';
  }
}
