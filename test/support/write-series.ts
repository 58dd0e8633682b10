import { compress } from '@tocsin/common/snappy/snappy';
import type { Labels } from '@tocsin/labels/label-set';
import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { encodeLabels } from '@tocsin/remote-write/write-request';

/** Series with all their samples. */
export interface WrittenSeries {
  readonly labels: Labels;
  readonly samples: SampleColumns;
}

/** Protobuf tags of `prometheus.WriteRequest` and its messages. */
const TIMESERIES = 0x0a;
const SAMPLE = 0x12;
const VALUE = 0x09;
const TIMESTAMP = 0x10;

/** Bytes of a sample: length, value, time. All times until 2109 need 6 bytes. */
const TIME_SIZE = 6;
const SAMPLE_SIZE = 1 + 8 + 1 + TIME_SIZE;

/** Sends series to a Prometheus that was started with `--web.enable-remote-write-receiver`, all in one request. */
export async function writeSeries(prometheusUrl: string, series: readonly WrittenSeries[]): Promise<void> {
  const body = compress(Buffer.concat(series.map(encodeSeries)));
  const headers = { 'Content-Type': 'application/x-protobuf', 'Content-Encoding': 'snappy' };
  const response = await fetch(`${prometheusUrl}/api/v1/write`, { method: 'POST', headers, body });
  if (!response.ok) throw new Error(`remote write: ${response.status} ${await response.text()}`);
}

function encodeSeries({ labels, samples }: WrittenSeries): Buffer {
  const encodedLabels = Buffer.from(encodeLabels(labels), 'latin1');
  const { buffer, byteOffset } = samples.values;
  const bits = new DataView(buffer, byteOffset);
  const encodedSamples = Buffer.alloc(samples.length * (2 + SAMPLE_SIZE));
  for (let sample = 0, at = 0; sample < samples.length; sample++) {
    at = encodedSamples.writeUInt8(SAMPLE, at);
    at = encodedSamples.writeUInt8(SAMPLE_SIZE, at);
    at = encodedSamples.writeUInt8(VALUE, at);
    // The bits of the stale marker must not change.
    at = encodedSamples.writeUInt32LE(bits.getUint32(sample * 8, true), at);
    at = encodedSamples.writeUInt32LE(bits.getUint32(sample * 8 + 4, true), at);
    at = encodedSamples.writeUInt8(TIMESTAMP, at);
    varint(samples.timesMs[sample]!).copy(encodedSamples, at);
    at += TIME_SIZE;
  }
  const length = varint(encodedLabels.length + encodedSamples.length);
  return Buffer.concat([Buffer.of(TIMESERIES), length, encodedLabels, encodedSamples]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}
