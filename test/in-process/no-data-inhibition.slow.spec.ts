import { NO_DATA } from '@tocsin/labels/alert';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { gist } from '../support/webhook-sink';
import { NotifierRun } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const MINUTE_MS = 60_000;

/** The `group_interval` is so long that only an early flush can notify within the tests. */
const CONFIG = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 10s, group_interval: 30m }
inhibit_rules: [{ source_matchers: [severity="critical"], target_matchers: [severity="warning"], equal: [instance] }]
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]`;

function toLabels(alertname: string): Record<string, string> {
  return { alertname, instance: 'a', severity: alertname === 'MemoryFull' ? 'critical' : 'warning' };
}

/** Starts a notifier in which MemoryFull inhibits MemoryHigh and TargetDown. */
async function start() {
  const { notifier, sink } = await NotifierRun.start(started, CONFIG);
  const send = async (state: 'data' | 'no data', ...names: string[]): Promise<void> => {
    const annotations = state === 'data' ? {} : { [NO_DATA]: 'target a is down' };
    const endsAt = new Date(notifier.clock.nowMs() + 60 * MINUTE_MS).toISOString();
    await notifier.request(
      'POST',
      '/api/v2/alerts',
      names.map((name) => ({ labels: toLabels(name), annotations, endsAt })),
    );
  };
  await send('data', 'MemoryFull', 'MemoryHigh', 'TargetDown');
  await notifier.pass(MINUTE_MS);
  return { notifier, send, listNotifications: () => sink.accepted.map((arrival) => gist(arrival)) };
}

describe('an alert without data', () => {
  it.each(['keeps running', 'restarts'])(
    'stops inhibiting alerts with data, which are notified early if the notifier %s',
    async (what) => {
      const { notifier, send, listNotifications } = await start();
      await send('no data', 'MemoryFull', 'MemoryHigh');
      await notifier.pass(5_000);
      await send('no data', 'MemoryFull', 'MemoryHigh');
      if (what === 'restarts') {
        await notifier.halt();
        await notifier.start();
      }
      await notifier.pass(3 * MINUTE_MS);
      expect(listNotifications()).toEqual(['firing MemoryFull', 'firing TargetDown']);
    },
  );

  it('stops inhibiting an alert that gets its data back, which is notified early', async () => {
    const { notifier, send, listNotifications } = await start();
    await send('no data', 'MemoryFull', 'MemoryHigh');
    await notifier.pass(5 * MINUTE_MS);
    await send('data', 'MemoryHigh');
    await notifier.pass(3 * MINUTE_MS);
    expect(listNotifications()).toEqual(['firing MemoryFull', 'firing TargetDown', 'firing MemoryHigh']);
  });

  it('inhibits again as soon as its data is back', async () => {
    const { notifier, send, listNotifications } = await start();
    await send('no data', 'MemoryFull');
    await notifier.pass(5_000);
    await send('data', 'MemoryFull');
    await notifier.pass(40 * MINUTE_MS);
    expect(listNotifications()).toEqual(['firing MemoryFull']);
  });

  it('inhibits only alerts without data in the API and in explanations', async () => {
    const { notifier, send } = await start();
    await send('no data', 'MemoryFull', 'MemoryHigh');
    const active = (await notifier.request('GET', '/api/v2/alerts?inhibited=false')) as {
      labels: { alertname: string };
    }[];
    expect(active.map(({ labels }) => labels.alertname).sort()).toEqual(['MemoryFull', 'TargetDown']);
    const explain = async (name: string) =>
      JSON.stringify(await notifier.request('POST', '/api/tocsin/v1/explain', { labels: toLabels(name) }));
    expect(await explain('MemoryHigh')).toMatch('inhibited while MemoryFull fires');
    expect(await explain('TargetDown')).not.toMatch('inhibited while');
  });
});
