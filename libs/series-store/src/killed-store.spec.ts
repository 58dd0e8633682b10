import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { useProgram } from '@tocsin/common/testing/child-program';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import { describe, expect, it } from 'vitest';
import { openSeriesStore } from './series.store';
import { storedSamples } from './testing/stored-samples';

/** Stores a sample of 300 series again and again. Prints its time and value once it is acknowledged, or the reason. */
const run = useProgram(`
  import { writeSync } from 'node:fs';
  import { nullLog } from '@tocsin/common/log/log';
  import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
  import { machineClock } from '@tocsin/common/time/clock';
  import { openSeriesStore } from '@tocsin/series-store/series.store';
  import { SampleBatch } from '@tocsin/series-store/series-sink';
  const [, , folder, rounds] = process.argv;
  const options = { directory: folder, windowMs: 3_600_000, limits: {}, clock: machineClock, log: nullLog };
  const store = await openSeriesStore({ ...options, metrics: new MetricsRegistry(false) });
  const series = Array.from({ length: 300 }, (_, at) => store.getOrCreateSeries({ __name__: 'metric', series: String(at) }));
  const batch = new SampleBatch();
  let timeMs = 0;
  for (let round = 0; round < Number(rounds); round++) {
    while (machineClock.nowMs() <= timeMs) await new Promise((resolve) => setImmediate(resolve));
    timeMs = machineClock.nowMs();
    batch.clear();
    for (const number of series) batch.add(number, timeMs, round * 0.5);
    const result = store.append(batch);
    writeSync(1, (result.ok ? timeMs + ' ' + round * 0.5 : result.reason) + '\\n');
  }
  await store.close();
`);

async function samplesIn(directory: string): Promise<Record<string, Record<number, unknown>>> {
  const options = { directory, windowMs: 3_600_000, limits: {}, clock: machineClock, log: nullLog };
  const store = await openSeriesStore({ ...options, metrics: new MetricsRegistry(false) });
  const samples = storedSamples(store.source);
  await store.close();
  return samples;
}

const acknowledged = (lines: readonly string[]): Record<number, number> =>
  Object.fromEntries(lines.flatMap((line) => (/^\d/.test(line) ? [line.split(' ').map(Number)] : [])));

describe('a store of series in a process', () => {
  it('has everything that it acknowledged before it was killed', async () => {
    const directory = testDirectory();
    const expected: Record<number, number> = {};
    for (let kill = 0; kill < randomRuns(20); kill++) {
      const program = run([directory, '1e9']);
      const enough = 1 + ((kill * 37) % 200);
      while (program.lines.length < enough) await new Promise((resolve) => setTimeout(resolve, 1));
      await program.kill();
      Object.assign(expected, acknowledged(program.lines));
      const found = await samplesIn(directory);
      expect(Object.keys(found)).toHaveLength(300);
      // `toMatchObject` would take minutes for the millions of samples that the full suite compares.
      const times = Object.keys(expected).map(Number);
      for (const samples of Object.values(found)) {
        expect(times.filter((timeMs) => samples[timeMs] !== expected[timeMs])).toEqual([]);
      }
    }
  });

  it('rejects samples when a file cannot grow, keeps the others, and goes on with the next file', async () => {
    const directory = testDirectory();
    // A block has 512 bytes. Writing more fails in the middle of a record.
    const program = run([directory, '400'], 'ulimit -f 16; exec "$@"');
    await program.ended();
    const reasons = new Set(program.lines.filter((line) => !/^\d/.test(line)));
    expect([...reasons]).toEqual(['writing to --storage.path failed: EFBIG: file too large, write']);
    const found = await samplesIn(directory);
    for (const samples of Object.values(found)) expect(samples).toEqual(acknowledged(program.lines));
    expect(program.lines.slice(-50).some((line) => /^\d/.test(line))).toBe(true);
  });
});
