import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

/** The alerts have 8 MB of text. A copy for each webhook's record and request would not fit in the heap. */
const ALERTS = 500;
const DESCRIPTION = 'x'.repeat(16_000);
const WEBHOOKS = 8;

function buildConfig(floodUrl: string, bystanderUrl: string): string {
  const webhooks = Array.from({ length: WEBHOOKS }, (_, index) => ({ url: `${floodUrl}/${index}` }));
  return JSON.stringify({
    route: {
      receiver: 'bystander',
      group_wait: '0s',
      routes: [{ matchers: ['alertname="Flood"'], receiver: 'flood', group_interval: '2s' }],
    },
    receivers: [
      { name: 'flood', webhook_configs: webhooks },
      { name: 'bystander', webhook_configs: [{ url: bystanderUrl }] },
    ],
  });
}

async function whileFloodIsSilenced(url: string, work: () => Promise<void>): Promise<void> {
  const response = await fetch(`${url}/api/v2/silences`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      matchers: [{ name: 'alertname', value: 'Flood', isRegex: false }],
      startsAt: new Date(),
      endsAt: new Date(Date.now() + 3_600_000),
      createdBy: 'test',
      comment: 'Wait for the whole group.',
    }),
  });
  const { silenceID } = (await response.json()) as { silenceID: string };
  await work();
  expect((await fetch(`${url}/api/v2/silence/${silenceID}`, { method: 'DELETE' })).status).toBe(200);
}

describe.each(['on disk', 'in Redis'])('a large group with many integrations and its state %s', (where) => {
  it('fits in a small heap, lets other alerts through, and is sent in full after kill -9', async () => {
    const flood = await started.add(WebhookSink.start());
    const bystander = await started.add(WebhookSink.start());
    await flood.behave({ kind: 'hang' });
    const notifier = await started.add(
      startNotifier({
        config: buildConfig(flood.url, bystander.url),
        env: { NODE_OPTIONS: '--max-old-space-size=128' },
        ...(where === 'in Redis' && { redis: await started.add(startRedis()) }),
      }),
    );
    const alerts = Array.from({ length: ALERTS }, (_, pod) => ({
      ...anAlert({ alertname: 'Flood', pod: `${pod}` }),
      annotations: { description: `${pod} ${DESCRIPTION}` },
    }));
    const limit = { limitMs: 60_000 };
    // A large request is stored in several steps, and a notification in between would have only some of its alerts.
    await whileFloodIsSilenced(notifier.url, () => postAlerts(notifier.url, alerts));
    await waitFor('a request to each webhook', () => flood.arrivals.length >= WEBHOOKS, limit);
    await postAlerts(notifier.url, [anAlert({ alertname: 'DatabaseDown' })]);
    await waitFor("the other team's notification", () => bystander.accepted.length > 0, limit);

    await notifier.kill();
    await flood.behave({ kind: 'accept' });
    await notifier.restart();
    await waitFor('all deliveries', () => new Set(flood.accepted.map(({ path }) => path)).size === WEBHOOKS, limit);
    expect(new Set(flood.accepted.map(({ body }) => body.alerts.length))).toEqual(new Set([ALERTS]));
  }, 240_000);
});
