import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = 'route: {receiver: nobody, group_by: [alertname], group_wait: 1h}\nreceivers: [{name: nobody}]\n';
/** The test gives up after this many batches, which together are more than twice as large as the heap. */
const MAX_BATCHES = 600;

function post({ url }: Tocsin, alerts: readonly object[]): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  return fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(alerts) });
}

/** The summary isn't Latin-1, so the stored text needs two bytes per character while the description in memory needs one. */
function aLargeAlert(number: number): object {
  const annotations = { summary: '🔥', description: `${number} ${'x'.repeat(8_000)}` };
  return { labels: { alertname: 'Flood', pod: `p${number}` }, annotations };
}

/** What the notifier keeps about this alert, such as its entries in indexes, is larger than the alert's own text. */
function aSmallAlert(number: number): object {
  return { labels: { alertname: 'Flood', pod: `p${number}` }, annotations: { summary: `Pod ${number} is down` } };
}

async function countFiring({ url }: Tocsin, matcher: string): Promise<number> {
  const response = await fetch(`${url}/api/v2/alerts?filter=${encodeURIComponent(matcher)}`);
  return ((await response.json()) as unknown[]).length;
}

describe.each([
  { size: 'large', anAlert: aLargeAlert, batchSize: 50 },
  { size: 'small', anAlert: aSmallAlert, batchSize: 1_000 },
])('a notifier whose heap is full of $size alerts', ({ anAlert, batchSize }) => {
  const aBatch = (number: number) => Array.from({ length: batchSize }, (_, at) => anAlert(number * batchSize + at));

  it('rejects only new alerts, raises an alert, and starts again with the same limit', async () => {
    const env = { NODE_OPTIONS: '--max-old-space-size=100' };
    const notifier = await started.add(await startNotifier({ config: CONFIG, env, startLimitMs: 120_000 }));
    let batches = 0;
    let response: Response;
    do {
      response = await post(notifier, aBatch(batches));
    } while (response.ok && ++batches < MAX_BATCHES);
    expect([response.status, await response.json()]).toEqual([503, expect.stringContaining('low on memory')]);
    expect(Number(response.headers.get('tocsin-rejected-alerts'))).toBe(batchSize);
    expect(await countFiring(notifier, 'alertname="TocsinMemoryFull"')).toBe(1);

    // Send every alert again, as Prometheus does each minute.
    for (let number = 0; number < batches; number++) expect((await post(notifier, aBatch(number))).status).toBe(200);
    const accepted = batches * batchSize;
    const resolved = { ...anAlert(0), endsAt: new Date().toISOString() };
    await post(notifier, [anAlert(accepted), resolved, { labels: { alertname: 'TocsinRuleFailing' } }]);
    expect(await countFiring(notifier, 'pod="p0"')).toBe(0);
    expect(await countFiring(notifier, 'alertname="TocsinRuleFailing"')).toBe(1);

    await notifier.process.stop(30_000);
    await notifier.restart();
    expect(await countFiring(notifier, `pod=~"p1|p${accepted - 1}"`)).toBe(2);
  }, 240_000);
});
