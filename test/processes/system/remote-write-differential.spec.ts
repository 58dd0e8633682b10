import { compress } from '@tocsin/common/snappy/snappy';
import { proto } from '@tocsin/metrics/receiving/testing/proto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Prometheus } from '../../support/prometheus';
import { RemoteWriteReceiver } from '../../support/remote-write-receiver';
import { Started } from '../../support/started';

const started = new Started();
let ours: RemoteWriteReceiver;
let theirs: Prometheus;

beforeAll(async () => {
  ours = await started.add(RemoteWriteReceiver.start());
  theirs = await started.add(Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] }));
});
afterAll(() => started.stopAll());

const MINUTE_MS = 60_000;
const nowMs = Date.now();

/** A series with samples some ms from now. */
function series(
  labels: readonly (readonly [string, string | Uint8Array])[],
  samples: readonly (readonly [number, number])[],
) {
  return proto([
    1,
    proto(
      ...labels.map(([name, value]) => [1, proto([1, name], [2, value])] as const),
      ...samples.map(([atMs, value]) => [2, proto([1, { double: value }], [2, nowMs + atMs])] as const),
    ),
  ]);
}

const named = (name: string, ...samples: readonly (readonly [number, number])[]) =>
  series([['__name__', name]], samples);

const withField = (field: number, value: Buffer) => {
  return proto([1, proto([1, proto([1, '__name__'], [2, 'h'])], [field, value])]);
};
const exemplar = withField(3, proto([2, { double: 5 }], [3, nowMs]));
const histogram = withField(4, proto([1, 5], [6, 5], [15, nowMs]));

async function post(url: string, request: Request): Promise<number> {
  const headers = { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' };
  const { body, method = 'POST' } = request;
  const response = await fetch(url, { method, headers, body: method === 'GET' ? null : Buffer.from(body) });
  await response.text();
  return response.status;
}

interface Request {
  readonly body: Uint8Array;
  readonly method?: string;
}

const message = (...parts: readonly Buffer[]): Request => ({ body: compress(Buffer.concat(parts)) });

describe('remote write receiver', () => {
  it.each<[string, number, Request]>([
    ['a sample', 204, message(named('a', [0, 1]))],
    ['the same again', 204, message(named('a', [0, 1]))],
    ['another value for the same time', 400, message(named('a', [0, 2]))],
    ['an older sample', 400, message(named('a', [-1, 1]))],
    ['newer samples', 204, message(named('a', [1, 1], [2, 1]))],
    ['a sample that is hours old', 400, message(named('b', [-150 * MINUTE_MS, 1]))],
    ['a sample in the near future', 204, message(named('c', [9 * MINUTE_MS, 1]))],
    [
      'unsorted labels and an empty value',
      204,
      message(
        series(
          [
            ['b', 'x'],
            ['__name__', 'e'],
            ['a', 'c'],
          ],
          [[0, 1]],
        ),
      ),
    ],
    ['no series', 204, message()],
    ['metadata only', 204, message(proto([3, proto([1, 1], [2, 'a'], [4, 'Help.'])]))],
    ['a series without samples', 204, message(named('f'))],
    ['exemplars only', 204, message(exemplar)],
    ['an unknown field', 204, message(proto([9, 5]))],
    ['a known field of another type', 400, message(proto([1, 5]))],
    ['something else than protobuf', 400, message(Buffer.from('hello'))],
    ['a message that is cut', 400, message(named('a', [3, 1]).subarray(0, 15))],
    ['a message without compression', 400, { body: named('a', [3, 1]) }],
    ['a GET request', 405, { ...message(), method: 'GET' }],
  ])('responds to %s with %i, as Prometheus does', async (_, status, request) => {
    const statuses = await Promise.all([ours.url, `${theirs.url}/api/v1/write`].map((url) => post(url, request)));
    expect(statuses).toEqual([status, status]);
  });

  it.each<[string, number, number, string, Request]>([
    ['a native histogram', 204, 500, 'it has them turned off', message(histogram)],
    ['a series without name', 400, 204, 'the sender should know', message(series([['a', 'b']], [[0, 1]]))],
    [
      'a label that is not UTF-8',
      400,
      204,
      'the sender should know',
      message(
        series(
          [
            ['__name__', 'd'],
            ['a', Uint8Array.of(255)],
          ],
          [[0, 1]],
        ),
      ),
    ],
    [
      'an empty label name',
      400,
      204,
      'the sender should know',
      message(
        series(
          [
            ['__name__', 'd'],
            ['', 'b'],
          ],
          [[0, 1]],
        ),
      ),
    ],
    [
      'a label twice',
      400,
      500,
      'senders would repeat it for ever',
      message(
        series(
          [
            ['__name__', 'g'],
            ['a', 'c'],
            ['a', 'b'],
          ],
          [[0, 1]],
        ),
      ),
    ],
    ['an empty name', 400, 500, 'senders would repeat it for ever', message(series([['__name__', '']], [[0, 1]]))],
    ['a sample in 11 minutes', 400, 204, 'so does version 3', message(named('h', [11 * MINUTE_MS, 1]))],
    ['samples in the wrong order', 400, 204, 'one of them is lost', message(named('i', [1, 1], [0, 1]))],
  ])('responds to %s with %i, Prometheus 2.42 with %i: %s', async (_, status, other, _reason, request) => {
    expect(await post(ours.url, request)).toBe(status);
    expect(await post(`${theirs.url}/api/v1/write`, request)).toBe(other);
  });
});
