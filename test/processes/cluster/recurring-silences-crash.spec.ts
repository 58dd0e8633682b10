import type { Silence } from '@tocsin/api/silences';
import { afterEach, describe, expect, it } from 'vitest';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';

const CONFIG = 'route: { receiver: a }\nreceivers: [{ name: a }]';
/** Half a year from now, so that the next occurrence never overlaps the first. */
const YEARLY = `0 2 1 ${((new Date().getUTCMonth() + 6) % 12) + 1} *`;
const HOUR_MS = 3_600_000;
/** A notifier creates the next occurrence within a second after one begins. */
const HANDOFF_DELAY_MS = 1_200;

const started = new Started();
afterEach(() => started.stopAll());

async function listSilences({ url }: Tocsin): Promise<Silence[]> {
  return (await (await fetch(`${url}/api/v2/silences`)).json()) as Silence[];
}

/** Creates a yearly series whose first occurrence begins in two seconds. */
async function createSeries({ url }: Tocsin): Promise<void> {
  const startMs = Date.now() + 2_000;
  const silence = {
    matchers: [{ name: 'job', value: 'backup', isRegex: false }],
    startsAt: new Date(startMs).toISOString(),
    endsAt: new Date(startMs + HOUR_MS).toISOString(),
    createdBy: 'alice',
    comment: 'yearly',
    annotations: { tocsin_repeat: YEARLY },
  };
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body: JSON.stringify(silence) });
  expect(response.status).toBe(200);
}

describe('a recurring silence on two notifiers', () => {
  it('continues once if a notifier is killed while both are writing the next occurrence', async () => {
    const redis = await started.add(startOwnRedis());
    const start = () => started.add(startNotifier({ config: CONFIG, redis }));
    const [one, two] = await Promise.all([start(), start()]);
    await createSeries(one);
    await waitFor('the second notifier to have the series', async () => (await listSilences(two)).length > 0);

    // A stopped Redis keeps the writes of both notifiers in its sockets, and runs them when it continues.
    redis.process?.signal('SIGSTOP');
    await waitFor('the occurrence to begin', async () => (await listSilences(one))[0]?.status.state === 'active');
    await sleep(HANDOFF_DELAY_MS);
    await one.kill();
    redis.process?.signal('SIGCONT');

    await expect.poll(() => listSilences(two)).toHaveLength(2);
    await one.restart();
    const silences = await listSilences(one);
    expect(silences.map(({ status, annotations }) => [status.state, annotations ?? {}])).toEqual([
      ['active', {}],
      ['pending', { tocsin_repeat: YEARLY }],
    ]);
    expect(await listSilences(two)).toEqual(silences);
  });
});
