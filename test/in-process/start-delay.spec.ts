import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { NotifierRun } from './support/notifier-run';

const MINUTE_MS = 60_000;

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s, repeat_interval: 24h }
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]
`;

describe('--dispatch.start-delay', () => {
  it('holds back notifications, so that there is time to import silences', async () => {
    const run = await NotifierRun.start(started, config, { dispatchStartDelayMs: 2 * MINUTE_MS });
    const { notifier } = run;
    await notifier.fire(['Silenced', 'Other'], {}, 60 * MINUTE_MS);
    await notifier.pass(1.5 * MINUTE_MS);
    await notifier.silence({ alertname: 'Silenced' });
    await notifier.pass(5 * MINUTE_MS);
    expect(run.notifications).toEqual(['120s firing Other']);
  });

  it('counts from the start of the process', async () => {
    const options = { dispatchStartDelayMs: 2 * MINUTE_MS, getUptimeMs: () => 45_000 };
    const run = await NotifierRun.start(started, config, options);
    await run.notifier.fire(['Other']);
    await run.notifier.pass(2 * MINUTE_MS);
    expect(run.notifications).toEqual(['75s firing Other']);
  });
});
