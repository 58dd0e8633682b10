import { freePort } from '@tocsin/common/testing/free-port';
import { NtfyPeer } from '@tocsin/notifier/receivers/integrations/ntfy/testing/ntfy-peer';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { type RedisEndpoint, startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const STEP_MS = 6_000;

const started = new Started();
afterAll(() => started.stopAll());

/** A group with two people on call, who get their notifications from a fake ntfy server. */
async function startNight(redis?: RedisEndpoint, secondStep = `${STEP_MS / 1000}s`) {
  const ntfy = await started.add(NtfyPeer.start());
  const config = `
global: { ntfy_api_url: "${ntfy.url}" }
route: { receiver: db-oncall, group_by: [alertname], group_wait: 0s, group_interval: 1s, repeat_interval: 8s }
receivers: [{ name: db-oncall }, { name: alice, ntfy_configs: [{ topic: alice }] }, { name: bob, ntfy_configs: [{ topic: bob }] }]
escalation_policies:
  db-oncall: { steps: [{ notify: [receiver: alice] }, { after: ${secondStep}, notify: [receiver: bob] }] }
`;
  /** The address that phones use. It can be that of another notifier. */
  const start = async (port: number, linksTo = port): Promise<Tocsin> => {
    const flags = [`--web.listen-address=127.0.0.1:${port}`, `--web.external-url=http://127.0.0.1:${linksTo}`];
    return started.add(startNotifier({ config, flags, ...(redis && { redis }) }));
  };
  const titles = (topic: string) => ntfy.of(topic).map(({ title }) => title.replace(/ .*/, ''));
  return { ntfy, start, titles, alert: anAlert({ alertname: 'DiskFull', instance: 'db1' }) };
}

type Night = Awaited<ReturnType<typeof startNight>>;

const ACKNOWLEDGED = 'Acknowledged:';
const RESOLVED = 'Resolved:';

/** Bob presses the button. No one is notified again until the alert resolves, and then both are. */
async function bobAcknowledges({ ntfy, titles, alert }: Night, notifiers: readonly Tocsin[]): Promise<void> {
  expect(await ntfy.press(ntfy.of('bob')[0]!, 'Acknowledge')).toBe(200);
  expect(ntfy.of('bob')[0]?.isCleared).toBe(true);
  const knows = (topic: string) => titles(topic).includes(ACKNOWLEDGED);
  await waitFor('both to learn who acknowledged', () => knows('alice') && knows('bob'));
  for (const topic of ['alice', 'bob']) {
    expect(ntfy.of(topic).at(-1)).toMatchObject({
      message: expect.stringContaining('Acknowledged by bob'),
      actions: [],
    });
  }
  // Longer than `repeat_interval`, so that a repeat would be seen.
  const counts = () => [titles('alice').length, titles('bob').length];
  const before = counts();
  await flushes(notifiers, 10);
  expect(counts()).toEqual(before);

  await postAlerts(notifiers[0]!.url, toResolved([alert]));
  await waitFor('both to learn that it resolved', () =>
    ['alice', 'bob'].every((topic) => titles(topic).at(-1) === RESOLVED),
  );
  expect(counts()).toEqual(before.map((count) => count + 1));
}

/** Waits for this many regular flushes of the group, one each second. */
async function flushes(notifiers: readonly Tocsin[], count: number): Promise<void> {
  const total = async () => {
    const pages = notifiers.map(async ({ url }) => (await fetch(`${url}/metrics`)).text());
    const numbers = (await Promise.all(pages)).map(
      (text) => /^tocsin_flush_lateness_seconds_count (\d+)/m.exec(text)?.[1],
    );
    return numbers.reduce((sum, text) => sum + Number(text), 0);
  };
  const endAt = (await total()) + count;
  await waitFor(`${count} flushes`, async () => (await total()) >= endAt);
}

async function secondIsNotified({ ntfy }: Night): Promise<void> {
  await waitFor('bob to be notified', () => ntfy.of('bob').length > 0);
  expect(ntfy.of('bob')).toHaveLength(1);
  expect(ntfy.of('bob')[0]?.actions.map(({ label }) => label)).toEqual(['Acknowledge', 'Silence 1 h']);
}

describe.concurrent('a night on call', () => {
  it('wakes the second person once and in time, even if the notifier is killed between the steps', async () => {
    const night = await startNight();
    const notifier = await night.start(await freePort());
    const firedAtMs = performance.now();
    await postAlerts(notifier.url, [night.alert]);
    await waitFor('alice to be notified', () => night.ntfy.of('alice').length > 0);
    await notifier.kill();
    await notifier.restart();
    await secondIsNotified(night);
    expect(performance.now() - firedAtMs).toBeGreaterThanOrEqual(STEP_MS);
    await bobAcknowledges(night, [notifier]);
  });

  it('pages the second person immediately if the first phone is unreachable', async () => {
    const night = await startNight(undefined, '1h');
    night.ntfy.deletedTopics.add('alice');
    const notifier = await night.start(await freePort());
    await postAlerts(notifier.url, [night.alert]);
    await secondIsNotified(night);
    const [page] = night.ntfy.of('bob');
    expect(page?.message).toMatch(/Alice is unreachable \(ntfy: .*404/);
    expect(await night.ntfy.press(page!, 'Acknowledge')).toBe(200);
    await waitFor('bob to learn that it is acknowledged', () => night.titles('bob').includes(ACKNOWLEDGED));
  });

  it('accepts the links of one notifier at another one on the same Redis', async () => {
    const night = await startNight(await started.add(startRedis()));
    const [one, two] = [await freePort(), await freePort()];
    // Both notifiers can send the notification. Its button leads to the other notifier.
    const notifiers = [await night.start(one, two), await night.start(two, one)];
    await Promise.all(notifiers.map(({ url }) => postAlerts(url, [night.alert])));
    await secondIsNotified(night);
    await bobAcknowledges(night, notifiers);
  });
});
