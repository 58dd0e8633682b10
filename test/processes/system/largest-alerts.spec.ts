import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { integrationKinds } from '@tocsin/notifier/receivers/integration-kinds';
import { afterAll, describe, expect, it } from 'vitest';
import { everyKind } from '../../in-process/support/every-kind';
import { FakeServices } from '../../in-process/support/fake-services';
import { postBody } from '../../support/alertmanager-api';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

const flags = ['--log.level=debug'];
const env = { NODE_OPTIONS: '--max-old-space-size=128' };

/** Almost the 1 MiB that an alert may have. Most formats escape `<`, and the `€` doubles the text's size in the heap. */
const LONG_TEXT = `€${'<'.repeat(1_040_000)}`;

function toConfig(receiver: object): string {
  return JSON.stringify({
    route: {
      receiver: 'team',
      group_by: ['alertname'],
      group_wait: '0s',
      group_interval: '1s',
      routes: [{ matchers: ['alertname=TocsinMemoryFull'], receiver: 'no one' }],
    },
    global: { delivery: { timeout: '2m', retry_for: '5m' } },
    receivers: [receiver, { name: 'no one' }],
  });
}

/** Waits until each integration of the receiver has delivered a notification. Fails if the notifier crashes. */
async function expectDeliveries(notifier: Tocsin, receiver: object): Promise<void> {
  const count = Object.values(receiver).filter(Array.isArray).flat().length;
  const listDelivered = () => new Set(notifier.process.output.match(/(?<=Notify success.{1,30})team\/\w+\/\d/g));
  const hasFailed = () => /out of memory|Notify attempt failed/.test(notifier.process.output);
  await waitFor('all deliveries', () => hasFailed() || listDelivered().size === count, {
    limitMs: 150_000,
    everyMs: 200,
  });
  expect(listDelivered().size, notifier.process.output.replace(/(.{300}).+/g, '$1')).toBe(count);
}

describe.concurrent('a notifier with a small heap', () => {
  it('sends the largest alerts that it accepts through every integration', async () => {
    const receiver = everyKind('team', await started.add(FakeServices.start()));
    expect(Object.keys(receiver)).toEqual(expect.arrayContaining(integrationKinds.map((kind) => `${kind}_configs`)));
    // Alerts for many integrations count several times, so fill the budget before adding the integrations.
    const notifier = await started.add(await startNotifier({ config: toConfig({ name: 'team' }), env, flags }));
    const alerts = Array.from({ length: 13 }, (_, at) => ({
      labels: { alertname: 'Long', instance: at % 2 === 0 ? `${at}` : at + LONG_TEXT },
      annotations: { summary: at % 2 === 0 ? at + LONG_TEXT : '' },
    }));
    expect((await postBody(notifier.url, JSON.stringify(alerts))).status).toBe(200);
    expect((await postBody(notifier.url, JSON.stringify([{ labels: { alertname: 'Long', LONG_TEXT } }]))).status).toBe(
      503,
    );
    notifier.writeConfig(toConfig(receiver));
    await notifier.reload();
    await expectDeliveries(notifier, receiver);
  });

  it('keeps many long requests open to a receiver that never responds', async ({ onTestFinished }) => {
    let requests = 0;
    const server = createServer((request) => request.resume().on('end', () => requests++)).listen(0, '127.0.0.1');
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const payload = { text: '{{ .CommonAnnotations.summary }}' };
    const config = toConfig({ name: 'team', webhook_configs: [{ url, payload }] });
    const notifier = await started.add(await startNotifier({ config, env }));
    const alerts = Array.from({ length: 100 }, (_, at) => ({
      labels: { alertname: `Long${at}` },
      annotations: { summary: LONG_TEXT.slice(0, 120_000) },
    }));
    expect((await postBody(notifier.url, JSON.stringify(alerts))).status).toBe(200);
    const hasCrashed = () => notifier.process.output.includes('out of memory');
    await waitFor('all requests', () => hasCrashed() || requests >= alerts.length, { limitMs: 150_000 });
    expect(hasCrashed()).toBe(false);
  });

  it('accepts a request whose unknown fields would fill the heap', async () => {
    const notifier = await started.add(await startNotifier({ config: toConfig({ name: 'team' }), env }));
    const alert = JSON.stringify({ labels: { alertname: 'A' }, unknown: Array(90_000).fill({}) });
    expect((await postBody(notifier.url, `[${Array(30).fill(alert).join()}]`)).status).toBe(200);
  });

  it.each([
    ['annotation', (summary: string) => ({ labels: { alertname: 'Long' }, annotations: { summary } })],
    ['group label', (alertname: string) => ({ labels: { alertname } })],
  ])('sends the longest accepted %s through every integration', async (_, toAlert) => {
    const receiver = everyKind('team', await started.add(FakeServices.start()));
    const notifier = await started.add(await startNotifier({ config: toConfig(receiver), env, flags }));
    let length = 900_000;
    while (!(await postBody(notifier.url, JSON.stringify([toAlert(LONG_TEXT.slice(0, length))]))).ok) {
      length = Math.floor(length * 0.8);
      expect(length).toBeGreaterThan(10_000);
    }
    await expectDeliveries(notifier, receiver);
  });
});
