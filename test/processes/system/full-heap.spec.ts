import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = 'route: {receiver: nobody, group_by: [alertname], group_wait: 1h}\nreceivers: [{name: nobody}]\n';
const BATCH_SIZE = 50;
/** These alerts have more than twice as much text as the heap can hold. */
const MAX_ALERTS = 30_000;

function post({ url }: Tocsin, alerts: readonly object[]): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  return fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(alerts) });
}

/** The summary isn't Latin-1, so the stored text needs two bytes per character while the description in memory needs one. */
function aLargeAlert(number: number): object {
  const annotations = { summary: '🔥', description: `${number} ${'x'.repeat(8_000)}` };
  return { labels: { alertname: 'Flood', pod: `p${number}` }, annotations };
}

async function countFiring({ url }: Tocsin, matcher: string): Promise<number> {
  const response = await fetch(`${url}/api/v2/alerts?filter=${encodeURIComponent(matcher)}`);
  return ((await response.json()) as unknown[]).length;
}

describe('a notifier whose heap is full', () => {
  it('rejects only new alerts, raises an alert, and starts again with the same limit', async () => {
    const env = { NODE_OPTIONS: '--max-old-space-size=100' };
    const notifier = await started.add(await startNotifier({ config: CONFIG, env, startLimitMs: 120_000 }));
    let accepted = 0;
    let response: Response;
    do {
      response = await post(
        notifier,
        Array.from({ length: BATCH_SIZE }, (_, at) => aLargeAlert(accepted + at)),
      );
      if (response.ok) accepted += BATCH_SIZE;
    } while (response.ok && accepted < MAX_ALERTS);
    expect([response.status, await response.json()]).toEqual([503, expect.stringContaining('low on memory')]);
    expect(Number(response.headers.get('tocsin-rejected-alerts'))).toBe(BATCH_SIZE);
    expect(await countFiring(notifier, 'alertname="TocsinMemoryFull"')).toBe(1);

    const resolved = { ...aLargeAlert(0), endsAt: new Date().toISOString() };
    await post(notifier, [aLargeAlert(MAX_ALERTS), resolved, { labels: { alertname: 'TocsinRuleFailing' } }]);
    expect(await countFiring(notifier, 'pod="p0"')).toBe(0);
    expect(await countFiring(notifier, 'alertname="TocsinRuleFailing"')).toBe(1);

    await notifier.process.stop(30_000);
    await notifier.restart();
    expect(await countFiring(notifier, `pod=~"p1|p${accepted - 1}"`)).toBe(2);
  }, 150_000);
});
