import { nullLog } from '@tocsin/common/log/log';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { startNotifier } from '@tocsin/notifier/main';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { FaultyDisk } from '@tocsin/state/testing/faulty-disk';
import { afterEach, describe, expect, it } from 'vitest';
import { getAlerts, metric, postAlerts, postBody } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { waitFor } from '../support/wait-for';
import { gist, WebhookSink } from '../support/webhook-sink';
import { MovableClock } from './support/movable-clock';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string): string =>
  `route: { receiver: a, group_by: [alertname], group_wait: 0s }\nreceivers: [{ name: a, webhook_configs: [{ url: "${url}" }] }]\n`;

const FULL = 'the disk of --storage.path is full';

describe('notifier with a disk that does not respond', () => {
  it('continues to notify', async () => {
    const sink = await started.add(WebhookSink.start());
    const directory = await started.add(new TempDirectory());
    const disk = new FaultyDisk();
    const store = await DiskStore.open(directory.file('data'), nullLog, disk);
    directory.write('alertmanager.yml', config(sink.url));
    const { url, stop } = await startNotifier({
      ...DEFAULT_OPTIONS,
      configFile: directory.file('alertmanager.yml'),
      instance: 'one',
      backend: { kind: 'embedded', clock: new MovableClock(), store, close: () => store.close() },
    });
    const goOn = disk.hang();
    await started.add({
      stop: async () => {
        goOn();
        await stop();
        await store.close();
      },
    });
    const response = await postBody(url, JSON.stringify([anAlert({ alertname: 'meanwhile' })]));
    expect(response.status).toBe(503);
    await waitFor('the notification', () => sink.accepted.length > 0);
    expect(sink.accepted.map((arrival) => gist(arrival))).toEqual(['firing meanwhile']);
  });
});

describe('notifier with a full disk', () => {
  it('keeps new alerts in memory, returns 503, and reports the problem', async () => {
    const sink = await started.add(WebhookSink.start());
    const directory = await started.add(new TempDirectory());
    const disk = new FaultyDisk();
    const store = await DiskStore.open(directory.file('data'), nullLog, disk);
    const clock = new MovableClock();
    directory.write('alertmanager.yml', config(sink.url));
    const { url, stop } = await startNotifier({
      ...DEFAULT_OPTIONS,
      configFile: directory.file('alertmanager.yml'),
      instance: 'one',
      backend: { kind: 'embedded', clock, store, close: () => store.close() },
    });
    await started.add({ stop: () => stop().then(() => store.close()) });
    const post = (alertname: string) => postBody(url, JSON.stringify([anAlert({ alertname })]));
    const ready = async () => {
      const response = await fetch(`${url}/-/ready`);
      return `${response.status} ${await response.text()}`;
    };
    expect((await post('before')).status).toBe(200);
    expect(await ready()).toBe('200 OK');
    expect(await metric(url, 'tocsin_state_available')).toBe(1);

    disk.isFull = true;
    const rejected = await post('meanwhile');
    expect([rejected.status, await rejected.json()]).toEqual([
      503,
      `${FULL}; the request took effect, but is kept in memory only, repeat it until it succeeds`,
    ]);
    expect((await getAlerts(url)).map(({ labels }) => labels['alertname']).sort()).toEqual(['before', 'meanwhile']);
    await waitFor('the notification', () => sink.accepted.some((arrival) => gist(arrival).includes('meanwhile')));
    expect(await ready()).toBe(`200 OK: ${FULL}; the notifier works, but keeps new state in memory only`);
    expect(await metric(url, 'tocsin_state_available')).toBe(0);

    disk.isFull = false;
    await waitFor('free space', async () => (await post('meanwhile')).ok);
    expect(await ready()).toBe('200 OK');
    expect(await metric(url, 'tocsin_state_available')).toBe(1);
  });

  it('notifies groups with a silenced alert, whose next flush is at the end of the silence', async () => {
    const sink = await started.add(WebhookSink.start());
    const directory = await started.add(new TempDirectory());
    const store = await DiskStore.open(directory.file('data'), nullLog, new FaultyDisk({ isFull: true }));
    directory.write('alertmanager.yml', config(sink.url).replace('[alertname]', '[]'));
    const { url, stop } = await startNotifier({
      ...DEFAULT_OPTIONS,
      configFile: directory.file('alertmanager.yml'),
      instance: 'one',
      backend: { kind: 'embedded', clock: new MovableClock(), store, close: () => store.close() },
    });
    await started.add({ stop: () => stop().then(() => store.close()) });
    const silence = {
      matchers: [{ name: 'alertname', value: 'silenced', isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 60_000).toISOString(),
      createdBy: 'x',
      comment: 'x',
    };
    const headers = { 'content-type': 'application/json' };
    await fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body: JSON.stringify(silence) });
    await postBody(url, JSON.stringify([anAlert({ alertname: 'silenced' }), anAlert({ alertname: 'other' })]));
    await waitFor('the notification', () => sink.accepted.length > 0);
    expect(sink.accepted.map((arrival) => gist(arrival))).toEqual(['firing other']);
  });

  it('creates a silence once, although its request is repeated until it succeeds', async () => {
    const directory = await started.add(new TempDirectory());
    const disk = new FaultyDisk({ isFull: true });
    const store = await DiskStore.open(directory.file('data'), nullLog, disk);
    directory.write('alertmanager.yml', config('http://127.0.0.1:9'));
    const clock = new MovableClock();
    const { url, stop } = await startNotifier({
      ...DEFAULT_OPTIONS,
      configFile: directory.file('alertmanager.yml'),
      instance: 'one',
      backend: { kind: 'embedded', clock, store, close: () => store.close() },
    });
    await started.add({ stop: () => stop().then(() => store.close()) });
    const headers = { 'content-type': 'application/json' };
    const add = (comment: string) => {
      clock.move(2_000);
      const silence = {
        matchers: [{ name: 'alertname', value: 'X', isRegex: false }],
        startsAt: new Date(clock.nowMs()).toISOString(),
        endsAt: new Date(clock.nowMs() + 60_000).toISOString(),
        createdBy: 'jane',
        comment,
      };
      return fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body: JSON.stringify(silence) });
    };
    const idsOf = async (comment: string) => {
      const all = (await (await fetch(`${url}/api/v2/silences`)).json()) as { id: string; comment: string }[];
      return all.flatMap((silence) => (silence.comment === comment ? silence.id : []));
    };
    const comment = 'x';
    expect((await add(comment)).status).toBe(503);
    expect((await add(comment)).status).toBe(503);
    const ids = await idsOf(comment);
    expect(ids).toHaveLength(1);
    disk.isFull = false;
    let answer: unknown;
    await waitFor('free space', async () => {
      const response = await add(comment);
      answer = await response.json();
      return response.ok;
    });
    expect([answer, await idsOf(comment)]).toEqual([{ silenceID: ids[0] }, ids]);
    // From now on, an equal silence is a second one, as in Alertmanager.
    expect((await add(comment)).status).toBe(200);
    expect(await idsOf(comment)).toHaveLength(2);
  });

  it('starts after an outage and sends notifications', async () => {
    const sink = await started.add(WebhookSink.start());
    const directory = await started.add(new TempDirectory());
    directory.write('alertmanager.yml', config(sink.url));
    const clock = new MovableClock();
    const start = async (isFull: boolean) => {
      const store = await DiskStore.open(directory.file('data'), nullLog, new FaultyDisk({ isFull }));
      const notifier = await startNotifier({
        ...DEFAULT_OPTIONS,
        configFile: directory.file('alertmanager.yml'),
        instance: 'one',
        backend: { kind: 'embedded', clock, store, close: () => store.close() },
      });
      return { url: notifier.url, stop: () => notifier.stop().then(() => store.close()) };
    };
    const before = await start(false);
    await postAlerts(before.url, [anAlert({ alertname: 'before' })]);
    await waitFor('the first notification', () => sink.accepted.length === 1);
    await before.stop();
    clock.move(60_000);

    const after = await started.add(start(true));
    expect((await postBody(after.url, JSON.stringify([anAlert({ alertname: 'meanwhile' })]))).status).toBe(503);
    await waitFor('the notification', () => sink.accepted.length > 1);
    expect(sink.accepted.map((arrival) => gist(arrival))).toEqual(['firing before', 'firing meanwhile']);
  });
});
