import { afterAll, describe, expect, it } from 'vitest';
import { webhookConfig } from '../../support/configs';
import { crashRun } from '../../support/crash-run';
import { FakeQueryApi } from '../../support/fake-query-api';
import { expectForIsKept, expectResolvedIsSent, FOR_RULES } from '../../support/for-across-crash';
import { killUnderLoad } from '../../support/kills-under-load';
import { seededRandom } from '../../support/random';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';
import { SIGNING_SECRET, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const LONG = process.env['TOCSIN_LONG'] === '1';
const KILLS = Number(process.env['TOCSIN_TEST_KILLS'] ?? (LONG ? 300 : 6));

describe('kill -9 of a standalone process', () => {
  it.concurrent(
    'loses no notification, repeats only those in flight, keeps group timers, and uses no message ID for two bodies',
    { timeout: 600_000 },
    async () => {
      const timers = { groupWaitMs: 3_000, groupIntervalMs: 3_000, repeatIntervalMs: 4_000 };
      const sink = await started.add(WebhookSink.start());
      const config = `${webhookConfig(sink.url, timers)}        signing: { secrets: [${SIGNING_SECRET}] }\n`;
      const tocsin = await started.add(startStandalone({ config }));
      const random = seededRandom('crashes of standalone');
      const wrong = await crashRun({
        random,
        sink,
        timers,
        urls: [tocsin.url],
        victims: [tocsin],
        crashes: LONG ? 50 : 6,
      });
      expect(wrong.slice(0, 3), `${wrong.length} groups went wrong`).toEqual([]);
      const ids = new Set(sink.arrivals.map(({ verifiedId }) => verifiedId));
      const messages = new Set(sink.arrivals.map(({ verifiedId, body }) => JSON.stringify([verifiedId, body])));
      expect(ids).not.toContain(undefined);
      expect(messages.size).toBe(ids.size);
    },
  );

  it.concurrent('keeps `for` and does not lose an alert that has just resolved', async () => {
    const sink = await started.add(WebhookSink.start());
    const datasource = await started.add(FakeQueryApi.start());
    const config = webhookConfig(sink.url, { groupWaitMs: 100, groupIntervalMs: 1_000 });
    const tocsin = await started.add(startStandalone({ config, rules: FOR_RULES, datasourceUrl: datasource.url }));
    const random = seededRandom('crashes during for');
    const crash = async () => {
      await tocsin.kill();
      await tocsin.restart();
    };
    await expectForIsKept({ sink, datasource, random, crash });
    await expectResolvedIsSent({ sink, datasource, random, crash });
  });

  it.concurrent(
    'under load loses no accepted alert, silence or push, also just after the start and on a full disk',
    { timeout: 480_000 + KILLS * 20_000 },
    async () => {
      const directory = await started.add(new TempDirectory());
      const { accepted, rejected, lost, problems } = await killUnderLoad(
        directory,
        seededRandom('kills under load'),
        KILLS,
      );
      console.log(`${KILLS} kills: accepted ${JSON.stringify(accepted)}, rejected ${rejected}`);
      expect({ lost, problems }).toEqual({ lost: [], problems: [] });
    },
  );
});
