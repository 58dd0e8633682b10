import { machineClock } from '@tocsin/common/time/clock';
import { startWriterThread } from '@tocsin/state/disk/writer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { InProcessNotifier } from './support/in-process-notifier';

describe('a notifier whose thread for the disk has ended', () => {
  it('fails its health check, so that it is restarted', async () => {
    const notifier = await InProcessNotifier.start('{route: {receiver: a}, receivers: [{name: a}]}', machineClock);
    onTestFinished(() => notifier.stop());
    const health = (method = 'GET') => fetch(`${notifier.url}/-/healthy`, { method });
    const post = (a: string) =>
      fetch(`${notifier.url}/api/v2/alerts`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify([{ labels: { a } }]),
      });
    expect([(await post('before')).status, (await health()).status]).toEqual([200, 200]);
    await startWriterThread().terminate();
    expect((await post('after')).status).toBe(503);
    expect([(await health()).status, (await health('HEAD')).status]).toEqual([503, 503]);
    expect(await (await health()).text()).toContain('until a restart');
    await notifier.halt();
    await notifier.resume();
    expect([(await post('again')).status, (await health()).status]).toEqual([200, 200]);
  });
});
