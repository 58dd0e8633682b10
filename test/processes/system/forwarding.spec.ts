import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { afterAll, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { startStandalone } from '../../support/tocsin';
import { VictoriaMetrics } from '../../support/victoria-metrics';
import { waitFor } from '../../support/wait-for';
import { writeSeries } from '../../support/write-series';

const started = new Started();
afterAll(() => started.stopAll());

const SAMPLES = 90;

describe('forwarding', () => {
  it('sends VictoriaMetrics every sample once, even if both are restarted', async () => {
    const store = await started.add(VictoriaMetrics.start());
    const tocsin = await started.add(
      startStandalone({
        config: 'route: { receiver: none }\nreceivers: [{ name: none }]\n',
        flags: [`--remote-write.url=${store.url}/api/v1/write`],
      }),
    );
    const startMs = Math.floor(Date.now() / 1000) * 1000 - SAMPLES * 1000;
    const write = async (from: number, to: number): Promise<void> => {
      for (let value = from; value < to; value++) {
        const samples = new SampleColumns(1);
        samples.append(startMs + value * 1000, value);
        await writeSeries(tocsin.evaluatorUrl, [{ labels: { __name__: 'written' }, samples }]);
      }
    };
    const stored = async (): Promise<string[]> => {
      const query = new URLSearchParams({ query: 'written[10m]', time: `${startMs / 1000 + SAMPLES}` });
      const response = await fetch(`${store.url}/api/v1/query?${query.toString()}`);
      const { data } = (await response.json()) as { data: { result: { values: [number, string][] }[] } };
      return data.result.flatMap(({ values }) => values.map(([at, value]) => `${value}@${at - startMs / 1000}`));
    };

    await write(0, 30);
    await waitFor('the first samples to arrive', async () => (await stored()).length > 0, { limitMs: 30_000 });
    await write(30, 40);
    await tocsin.kill();
    await tocsin.restart();
    await write(40, 60);
    await store.end();
    await write(60, 80);
    await tocsin.kill();
    await tocsin.restart();
    await store.startProcess();
    await write(80, SAMPLES);
    const last = `${SAMPLES - 1}@${SAMPLES - 1}`;
    await waitFor('the last sample to arrive', async () => (await stored()).at(-1) === last, { limitMs: 60_000 });
    expect(await stored()).toEqual(Array.from({ length: SAMPLES }, (_, value) => `${value}@${value}`));
  });
});
