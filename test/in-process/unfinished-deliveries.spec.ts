import type { Health } from '@tocsin/api/health';
import { createLogger } from '@tocsin/common/log/logger';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpSender } from '@tocsin/notifier/receivers/sending/http.sender';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Started } from '../support/started';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

describe('a delivery that repeatedly does not finish', () => {
  it('is sent as the fallback message, and the log and the health check name its group', async () => {
    const send = vi.spyOn(HttpSender.prototype, 'send');
    onTestFinished(() => send.mockRestore());
    for (let attempt = 0; attempt < 3; attempt++) send.mockRejectedValueOnce(new Error('crash'));
    const sink = await started.add(WebhookSink.start());
    const lines: string[] = [];
    const log = createLogger({ level: 'warn', format: 'json', write: (line) => void lines.push(line) });
    const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), { log }));
    const route = { receiver: 'team', group_by: ['alertname'], group_wait: '0s' };
    await notifier.start(
      JSON.stringify({ route, receivers: [{ name: 'team', webhook_configs: [{ url: sink.url }] }] }),
    );
    const listProblems = async () => {
      const { problems } = (await notifier.request('GET', '/api/tocsin/v1/health')) as Health;
      return problems.filter(({ check }) => check === 'notifications').map(({ title }) => title);
    };

    await notifier.fire(['DiskFull']);
    await notifier.pass(30_000);
    expect(sink.accepted).toMatchObject([{ body: { plainMessage: expect.stringContaining('did not finish') } }]);
    expect(lines.filter((line) => line.includes('fallback'))).toEqual([
      expect.stringMatching(/DiskFull.*did not finish/),
    ]);
    expect(await listProblems()).toEqual([
      'Notifications for {}:{alertname="DiskFull"} did not finish in several attempts',
    ]);

    await notifier.pass(3_600_000);
    expect(await listProblems()).toEqual([]);
  });
});
