import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Health } from '@tocsin/api/health';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { SENDERS } from '@tocsin/notifier/ingest/senders/sender-store';
import { afterEach, describe, expect, it } from 'vitest';
import { startRedis } from '../support/redis';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { WebhookSink } from '../support/webhook-sink';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = `route:
  receiver: ops
  group_by: [alertname]
  routes: [{ receiver: pager, matchers: [severity = critical] }]
receivers: [{ name: ops }, { name: pager, webhook_configs: [{ url: 'http://pager.test/' }] }]
`;
const BROKEN_CONFIG = CONFIG.replace('receiver: ops', 'receiver: oops');

const configFor = (sink: WebhookSink) => `route: { receiver: ops, group_wait: 0s, group_interval: 1h }
receivers: [{ name: ops, webhook_configs: [{ url: '${sink.url}' }] }]`;

type Notifier = InProcessNotifier<MovableClock>;

async function readHealth({ url }: Notifier): Promise<Health> {
  return (await fetch(`${url}/api/tocsin/v1/health`)).json() as Promise<Health>;
}

async function listProblems(notifier: Notifier): Promise<string[]> {
  return (await readHealth(notifier)).problems.map(({ title }) => title);
}

async function send({ url }: Notifier, alertname: string, host: string): Promise<void> {
  const body = JSON.stringify([{ labels: { alertname }, generatorURL: `http://${host}/graph` }]);
  await fetch(`${url}/api/v2/alerts`, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
}

/** Sends three heartbeats from `prometheus-eu`, `intervalMs` apart. */
async function sendHeartbeats(notifier: Notifier, intervalMs: number): Promise<void> {
  for (const delayMs of [0, intervalMs, intervalMs]) {
    notifier.clock.move(delayMs);
    await send(notifier, 'Watchdog', 'prometheus-eu');
  }
}

describe('the health checks', () => {
  it('are pending on a new notifier, and make tocsin status fail after a broken reload', async () => {
    const notifier = await started.add(InProcessNotifier.start(CONFIG, new MovableClock()));
    const status = () => tocsin('status', `--notifier.url=${notifier.url}`);
    expect(await status()).toMatchObject({ code: 4, out: expect.stringMatching(/^senders +pending +None yet/m) });
    await send(notifier, 'BackupFailed', 'backup');
    expect(await status()).toMatchObject({ code: 0, out: expect.stringMatching(/^Monitoring is working\.\n\n/) });

    notifier.writeConfig(BROKEN_CONFIG);
    expect(await status()).toMatchObject({ code: 0, out: expect.stringMatching(/yml was edited at .*not reloaded/) });
    await notifier.reload();
    const { code, out } = await status();
    expect(code).toBe(1);
    expect(out).toContain('- The last reload failed. alertmanager.yml has an error in line 2.');
    expect(out).toMatch(/^configuration +FAILED +Reload failed/m);
    expect(out).toContain('"oops"');
    const { members, files } = await readHealth(notifier);
    expect(members[0]?.report?.reload.failure?.location?.excerpt).toContainEqual({ line: 2, text: '  receiver: oops' });
    expect(files).toMatchObject([{ summary: '2 routes, 2 receivers', hasError: true }]);

    notifier.writeConfig(CONFIG);
    await notifier.reload();
    expect((await status()).code).toBe(0);
  });

  it('report a silent sender across a restart, until it is forgotten', async () => {
    const notifier = await started.add(InProcessNotifier.start(CONFIG, new MovableClock()));
    await sendHeartbeats(notifier, 60_000);
    await send(notifier, 'BackupFailed', 'backup');
    expect(await listProblems(notifier)).toEqual([]);
    notifier.clock.move(100_000);
    expect(await listProblems(notifier)).toEqual(['prometheus-eu has stopped sending']);

    // Senders are saved with a delay, and not at shutdown.
    await expect.poll(() => notifier.readRow(SENDERS, 'prometheus-eu')).toMatch(/"intervalMs":\d/);
    await notifier.halt();
    await notifier.resume();
    expect((await readHealth(notifier)).status).toBe('pending');
    notifier.clock.move(100_000);
    expect(await listProblems(notifier)).toEqual(['prometheus-eu has stopped sending']);

    const forget = () => fetch(`${notifier.url}/api/tocsin/v1/senders/prometheus-eu`, { method: 'DELETE' });
    expect([(await forget()).status, (await forget()).status]).toEqual([200, 404]);
    expect(await listProblems(notifier)).toEqual([]);
  });

  it('accept a sender that continues under a new name, but report a replica that stops', async () => {
    const notifier = await started.add(InProcessNotifier.start(CONFIG, new MovableClock()));
    await sendHeartbeats(notifier, 60_000);
    const sendFrom = async (...hosts: string[]): Promise<void> => {
      for (let minute = 0; minute < 4; minute++) {
        notifier.clock.move(60_000);
        for (const host of hosts) await send(notifier, 'Watchdog', host);
      }
    };
    await sendFrom('proxy/a', 'proxy/b');
    expect(await listProblems(notifier)).toEqual([]);
    await sendFrom('proxy/a');
    expect(await listProblems(notifier)).toEqual(['proxy/b has stopped sending']);
    await fetch(`${notifier.url}/api/tocsin/v1/senders/proxy%2Fb`, { method: 'DELETE' });
    expect(await listProblems(notifier)).toEqual([]);
  });

  it('keep a regular sender in a flood of new names', async () => {
    const notifier = await started.add(InProcessNotifier.start(CONFIG, new MovableClock()));
    await sendHeartbeats(notifier, 3_600_000);
    for (let index = 0; index < 150; index++) {
      if (index % 50 === 0) notifier.clock.move(3_000);
      await send(notifier, 'Down', `host-${index}`);
    }
    notifier.clock.move(3_000);
    const listNames = async () => (await readHealth(notifier)).senders.map(({ name }) => name);
    await expect.poll(listNames).toContain('host-149');
    expect(await listNames()).toHaveLength(100);
    expect(await listNames()).toContain('prometheus-eu');
  });

  it.each([
    [503, 'disk'],
    [429, 'Redis'],
  ])('report a retry after a %i across a restart, with %s', async (status, storage) => {
    const sink = await started.add(WebhookSink.start());
    await sink.behave({ kind: 'status', status, retryAfter: 240 });
    const redis = storage === 'Redis' ? await started.add(startRedis()) : null;
    const notifier = await started.add(InProcessNotifier.start(configFor(sink), new MovableClock(), redis));
    const delayed = 'Notifications to ops/webhook/0 are delayed';
    await send(notifier, 'BackupFailed', 'backup');
    await expect.poll(() => listProblems(notifier)).toContain(delayed);

    await notifier.halt();
    await notifier.resume();
    await expect.poll(() => listProblems(notifier)).toContain(delayed);
    expect(sink.arrivals).toHaveLength(1);

    await sink.behave({ kind: 'accept' });
    notifier.clock.move(300_000);
    await notifier.waitForDeliveries();
    await expect.poll(() => listProblems(notifier)).toEqual([]);
  });

  it("report a history that can't be opened, and still report failed notifications", async () => {
    const sink = await started.add(WebhookSink.start());
    await sink.behave({ kind: 'status', status: 400 });
    const notifier = await started.add(InProcessNotifier.start(configFor(sink), new MovableClock()));
    await notifier.halt();
    // Missing permissions wouldn't stop a test that runs as root.
    mkdirSync(join(notifier.storagePath, 'history.sqlite'));
    await notifier.resume();
    await send(notifier, 'BackupFailed', 'backup');
    await expect.poll(() => listProblems(notifier)).toEqual(['1 notification failed', "The history can't be read"]);
  });

  it("show another notifier's failed reload and senders", async () => {
    const redis = await started.add(startRedis());
    const clock = new MovableClock();
    const first = await started.add(InProcessNotifier.start(CONFIG, clock, redis));
    const second = await started.add(InProcessNotifier.start(CONFIG, clock, redis));
    // A slow request makes such short gaps uneven, and then it takes more than three heartbeats.
    await waitFor('a regular sender', async () => {
      await sendHeartbeats(second, 1_000);
      return (await readHealth(second)).senders[0]?.state === 'on time';
    });
    second.writeConfig(BROKEN_CONFIG);
    await second.reload();
    clock.move(2_000);
    const listFailed = async () => (await readHealth(first)).members.filter(({ report }) => report?.reload.failure);
    await expect.poll(listFailed).toMatchObject([{ role: 'notifier', isSelf: false }]);
    clock.move(3_000);
    await expect.poll(() => listProblems(first)).toContain('prometheus-eu has stopped sending');
  });
});
