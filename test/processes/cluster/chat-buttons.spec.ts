import type { Health } from '@tocsin/api/health';
import { SlackPeer } from '@tocsin/notifier/receivers/integrations/slack/testing/slack-peer';
import { TelegramPeer } from '@tocsin/notifier/receivers/integrations/telegram/testing/telegram-peer';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const BUTTONS = 'buttons: { slack: { app_level_token: xapp-1 }, telegram: { polling: true } }';

const started = new Started();
afterAll(() => started.stopAll());

describe('two notifiers without a public address', () => {
  it('both receive button presses, and one receives all of them after the other is killed', async () => {
    const slack = await started.add(SlackPeer.start(Date.now));
    const telegram = await started.add(TelegramPeer.start());
    const redis = await started.add(startRedis());
    const config = `
global: { slack_app_token: xoxb-1, slack_app_url: ${slack.url}, telegram_api_url: ${telegram.url}, telegram_bot_token: '1:x' }
route: { receiver: team, group_by: [alertname], group_wait: 1s }
receivers: [{ name: team, slack_configs: [{ channel: C1 }], telegram_configs: [{ chat_id: -5 }] }]
`;
    const onCallFile = (await started.add(new TempDirectory())).write('oncall.yml', BUTTONS);
    const options = { config, redis, flags: [`--oncall.file=${onCallFile}`] };
    const one = await started.add(startNotifier(options));
    await waitFor('the first poll', () => telegram.isPolled);
    const two = await started.add(startNotifier(options));
    await waitFor('both notifiers to connect', () => slack.sockets.length === 2 && telegram.conflicts > 0);

    await postAlerts(
      one.url,
      ['A', 'B', 'C', 'D'].map((alertname) => anAlert({ alertname })),
    );
    await waitFor('the notifications', () => slack.messages.length === 4 && telegram.messages.length === 4);
    const pressInSlack = async (alertname: string) => {
      const message = slack.messages.find(({ attachments }) => attachments[0]?.title.split(' ').includes(alertname));
      return (await slack.press(message!, 'Acknowledge', { id: 'U9', name: 'carol' })).shown;
    };
    for (const alertname of ['A', 'B']) expect(await pressInSlack(alertname)).toMatch(/^Acknowledged by carol/);
    const { problems } = (await (await fetch(`${one.url}/api/tocsin/v1/health`)).json()) as Health;
    expect(problems.filter(({ check }) => check === 'buttons')).toEqual([]);

    await two.kill();
    await waitFor('the end of its connection', () => slack.sockets.length === 1);
    expect(await pressInSlack('C')).toMatch(/^Acknowledged by carol/);
    const message = telegram.messages.find(({ text }) => /\bD\b/.test(text));
    const { shown } = await telegram.press(message!, 'Acknowledge', { id: 8, first_name: 'Dave' });
    expect(shown).toMatch(/^Acknowledged by Dave/);
  });
});
