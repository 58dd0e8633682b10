import { describe, expect, it } from 'vitest';
import { type AlertWrite } from './alert-store';
import { batchWrites, MAX_BATCH_BYTES, MAX_BATCH_WRITES } from './batch-writes';
import { anAlert } from '../testing/an-alert';

function aStore(index: number, textLength: number): AlertWrite {
  const alert = anAlert(`f${index}`, {
    labels: { alertname: 'A' },
    annotations: { summary: 'x'.repeat(textLength) },
    startsAtMs: 0,
    endsAtMs: 0,
    updatedAtMs: 0,
    generatorURL: '',
  });
  return { kind: 'store', expected: null, alert };
}

function aTouch(index: number): AlertWrite {
  return { kind: 'touch', fingerprint: `f${index}`, expected: null, endsAtMs: 0, updatedAtMs: 0 };
}

const many = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

describe('batchWrites', () => {
  it.each<[string, AlertWrite[], number[]]>([
    ['no writes into no batches', [], []],
    ['as many as fit into one batch', many(256, aTouch), [256]],
    ['small writes by number', many(600, aTouch), [256, 256, 88]],
    ['ordinary alerts by number', many(300, (index) => aStore(index, 700)), [256, 44]],
    ['large alerts by size', many(10, (index) => aStore(index, 100_000)), [2, 2, 2, 2, 2]],
    [
      'an alert that exceeds the limit into its own batch',
      [aTouch(0), aStore(1, 2 * MAX_BATCH_BYTES), aTouch(2)],
      [1, 1, 1],
    ],
  ])('puts %s', (_, writes, sizes) => {
    const batches = batchWrites(writes);
    expect(batches.map(({ length }) => length)).toEqual(sizes);
    expect(batches.flat()).toEqual(writes);
  });

  it('keeps the size of each batch within the limit', () => {
    const writes = many(MAX_BATCH_WRITES * 4, (index) => aStore(index, (index * 37) % 4_000));
    for (const batch of batchWrites(writes)) expect(JSON.stringify(batch).length).toBeLessThanOrEqual(MAX_BATCH_BYTES);
  });
});
