import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DiskStore } from '@tocsin/state/disk/disk-store.client';
import { startWriterThread } from '@tocsin/state/disk/writer.client';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempFolder } from '../support/temp-folder';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

describe('a notifier whose thread for the disk has ended', () => {
  it('fails its health check, so that it is restarted', async () => {
    const folder = await started.add(new TempFolder());
    const store = await DiskStore.open(folder.file('data'));
    await started.add({ stop: () => store.close() });
    const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), {}, store));
    await notifier.start('{route: {receiver: a}, receivers: [{name: a}]}');
    const health = (method = 'GET') => fetch(`${notifier.url}/-/healthy`, { method });
    expect((await health()).status).toBe(200);
    await startWriterThread().terminate();
    await expect(notifier.request('POST', '/api/v2/alerts', [{ labels: { a: 'b' } }])).rejects.toThrow('503');
    expect([(await health()).status, (await health('HEAD')).status]).toEqual([503, 503]);
    expect(await (await health()).text()).toContain('until a restart');
  });
});
