import type { Sliced } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { MatrixResult, QueryValue, VectorResult } from '@tocsin/promql-engine/query-result';
import { TextWriter } from './text-writer';
import { floatText, jsonText } from './value-text';

/** Samples between two pauses: less than a millisecond. */
const SAMPLES = 1000;

/** The `data` of a query's answer. Source: Prometheus, `web/api/v1/json_codec.go`. */
export function* resultJson(value: QueryValue): Sliced<readonly Uint8Array[]> {
  const json = new TextWriter();
  json.write(`{"resultType":"${value.type}","result":`);
  switch (value.type) {
    case 'scalar':
      json.write(`[${value.timeMs / 1000},"${formatFloat(value.value, 'f')}"]`);
      break;
    case 'string':
      json.write(`[${value.timeMs / 1000},${jsonText(value.value)}]`);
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

/** A list of anything. */
export function* listJson(items: readonly unknown[]): Sliced<readonly Uint8Array[]> {
  const json = new TextWriter();
  json.write('[');
  for (const [at, item] of items.entries()) {
    if (at % SAMPLES === SAMPLES - 1) yield;
    json.write(`${at === 0 ? '' : ','}${jsonText(item)}`);
  }
  json.write(']');
  return json.end();
}

function* writeVector({ timeMs, labels, values }: VectorResult, json: TextWriter): Sliced<void> {
  const time = `"value":[${timeMs / 1000},"`;
  json.write('[');
  for (let at = 0; at < labels.length; at++) {
    if (at % SAMPLES === SAMPLES - 1) yield;
    json.write(`${at === 0 ? '' : ','}{"metric":${jsonText(labels[at])},${time}${floatText(values[at]!)}"]}`);
  }
  json.write(']');
}

function* writeMatrix({ series }: MatrixResult, json: TextWriter): Sliced<void> {
  json.write('[');
  for (const [row, { labels, timesMs, values }] of series.entries()) {
    json.write(`${row === 0 ? '' : ','}{"metric":${jsonText(labels)},"values":[`);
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
