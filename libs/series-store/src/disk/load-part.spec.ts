import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { MemorySeriesStore } from '../memory-series-store';
import { OUTCOME } from '../series-sink';
import { storedSamples } from '../testing/stored-samples';
import { SeriesTableCache, loadChunks } from './load-part';
import { LogWriter } from './log-writer';
import { packLog } from './pack-log';
import { LabelList } from './testing/label-list';
import { batchOf } from './testing/random-batches';

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2026, 0, 1);

/** A chunk file with a sample of one series. */
function chunkFile(timeMs: number): Buffer {
  const writer = new LogWriter(new LabelList([{ __name__: 'metric', series: 'a' }]));
  const log = writer.records(batchOf([{ series: 0, timeMs, value: 1 }]), [OUTCOME.stored], timeMs);
  const written: Buffer[] = [];
  runToCompletion(packLog(Buffer.from(log), (bytes) => written.push(Buffer.from(bytes))));
  return Buffer.concat(written);
}

describe('loadChunks', () => {
  it('creates series again that the store removed after the file before', () => {
    const store = new MemorySeriesStore();
    const tables = new SeriesTableCache();
    runToCompletion(loadChunks(chunkFile(START_MS), store, tables));
    runToCompletion(store.removeBefore(START_MS + HOUR_MS));
    expect(store.seriesCount).toBe(0);
    runToCompletion(loadChunks(chunkFile(START_MS + HOUR_MS), store, tables));
    expect(storedSamples(store)).toEqual({ a: { [START_MS + HOUR_MS]: 1 } });
  });
});
