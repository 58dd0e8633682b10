import { type TimelinePage } from '@tocsin/api/timeline';
import { SlackPeer } from '@tocsin/notifier/receivers/integrations/slack/testing/slack-peer';
import { TelegramPeer } from '@tocsin/notifier/receivers/integrations/telegram/testing/telegram-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { NOON_MS, NotifierRun } from './support/notifier-run';

const MINUTE_MS = 60_000;
const TOKEN = 'secret_token-1';
const DONE = 'Everyone who was notified gets an update. No one else will be paged for these alerts.';

const started = new Started();
afterEach(() => started.stopAll());

/** Alice is on call in Telegram, and Bob in Slack. All can also press the buttons in a group and a channel. */
async function startOnCall(buttons: (secretFile: string) => string) {
  let nowMs = (): number => NOON_MS;
  const telegram = await started.add(TelegramPeer.start());
  const slack = await started.add(SlackPeer.start(() => nowMs()));
  const directory = await started.add(new TempDirectory());
  const onCallFile = directory.write(
    'oncall.yml',
    `
people:
  alice: { contacts: [{ telegram: 7 }] }
  bob: { contacts: [{ slack: U024BE7LH }] }
escalation_policies:
  db-oncall: { steps: [{ notify: [person: alice, person: bob] }] }
${buttons(directory.write('signing-secret', `${slack.signingSecret}\n`))}
`,
  );
  const config = `
global:
  telegram_api_url: ${telegram.url}
  telegram_bot_token: 1:x
  slack_app_token: xoxb-1
  slack_app_url: ${slack.url}
route: { receiver: db-oncall, group_by: [alertname], group_wait: 0s, group_interval: 5m, repeat_interval: 24h }
receivers: [{ name: db-oncall, telegram_configs: [{ chat_id: -5 }], slack_configs: [{ channel: C1 }] }]
`;
  const options = { onCallFile, externalUrl: 'http://tocsin.test' };
  const { notifier } = await NotifierRun.start(started, () => config, options);
  nowMs = () => notifier.clock.nowMs();
  slack.requestUrl = `${notifier.url}/a/slack`;
  const setWebhook = (secret_token: string) =>
    telegram.callApi('setWebhook', { url: `${notifier.url}/a/telegram`, secret_token });
  await setWebhook(TOKEN);
  const acknowledgements = async (): Promise<string[]> => {
    const { events } = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=acknowledgement')) as TimelinePage;
    return events.map(({ message }) => message);
  };
  await notifier.fire(['DiskFull'], { instance: 'db1' });
  return { config, notifier, telegram, slack, setWebhook, acknowledgements };
}

const withButtons = (file: string): string =>
  `buttons: { telegram: { secret: ${TOKEN} }, slack: { secret_file: ${file} } }`;

describe('the buttons of Telegram', () => {
  it('acknowledge in the name of the person with this contact', async () => {
    const { notifier, telegram, slack, acknowledgements } = await startOnCall(withButtons);
    const [message] = telegram.of(7);
    expect(message?.text).not.toContain('http://tocsin.test/a/');
    expect(message?.buttons.map(({ text }) => text)).toEqual(['Acknowledge', 'Silence 1 h']);
    const pressed = await telegram.press(message!, 'Acknowledge', { id: 7, first_name: 'Al' });
    expect(pressed).toEqual({ status: 200, shown: `Acknowledged by alice\n${DONE}` });
    expect(await acknowledgements()).toEqual(['acknowledged by alice']);
    await notifier.pass(1);
    expect(telegram.of(7).at(-1)).toMatchObject({
      text: expect.stringContaining('Acknowledged by alice'),
      buttons: [],
    });
    expect(slack.of('U024BE7LH').at(-1)).toMatchObject({
      attachments: [{ text: expect.stringContaining('Acknowledged by alice') }],
      buttons: [],
    });
  });

  it('acknowledge once if Telegram delivers the press several times', async () => {
    const { notifier, telegram, acknowledgements } = await startOnCall(withButtons);
    const user = { id: 8, first_name: 'Carol', last_name: 'Jones' };
    const { shown } = await telegram.press(telegram.of(-5)[0]!, 'Acknowledge', user, 3);
    expect(shown).toBe('Already acknowledged by Carol Jones (Telegram)\njust now');
    expect(await acknowledgements()).toEqual(['acknowledged by Carol Jones (Telegram)']);
    await notifier.pass(MINUTE_MS);
    expect(telegram.of(-5)).toHaveLength(2);
  });

  it('immediately tell everyone who has acknowledged which alerts, while a new alert waits for its notification', async () => {
    const { notifier, telegram, slack } = await startOnCall(withButtons);
    await notifier.pass(MINUTE_MS);
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    await telegram.press(telegram.of(7)[0]!, 'Acknowledge', { id: 7, first_name: 'Al' });
    await notifier.pass(1);
    const texts = () => slack.of('U024BE7LH').map(({ attachments }) => attachments[0]?.text);
    expect(texts()).toHaveLength(2);
    expect(texts()[1]).toContain('*Acknowledged*: db1\n*Not acknowledged*: db2\nAcknowledged by alice');
    await notifier.pass(5 * MINUTE_MS);
    expect(texts()).toHaveLength(3);
    expect(slack.of('U024BE7LH')[2]?.attachments[0]).toMatchObject({ text: expect.stringContaining('*New*') });
  });

  it('act only on the alerts of their own notification, even if others started earlier', async () => {
    const { notifier, telegram } = await startOnCall(withButtons);
    const press = async (at: number) =>
      (await telegram.press(telegram.of(-5)[at]!, 'Silence 1 h', { id: 7, first_name: 'Al' })).shown;
    for (const instance of ['db2', 'db3']) {
      const startsAt = new Date(NOON_MS - 60 * MINUTE_MS).toISOString();
      const endsAt = new Date(NOON_MS + 60 * MINUTE_MS).toISOString();
      await notifier.request('POST', '/api/v2/alerts', [
        { labels: { alertname: 'DiskFull', instance }, startsAt, endsAt },
      ]);
      await notifier.pass(5 * MINUTE_MS);
    }
    expect(telegram.of(-5)).toHaveLength(3);
    expect(await press(0)).toMatch(/\nDiskFull db1$/);
    const second = await press(1);
    expect(second).toContain('DiskFull db2');
    expect(second).not.toContain('db3');
  });

  it('stop working when the links are revoked, whereas those of later notifications work', async () => {
    const { notifier, telegram } = await startOnCall(withButtons);
    const press = async (at: number) =>
      (await telegram.press(telegram.of(-5)[at]!, 'Acknowledge', { id: 7, first_name: 'Al' })).shown;
    await notifier.request('POST', '/api/tocsin/v1/links/revoke');
    expect(await press(0)).toMatch(/^This button is not valid/);
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    await notifier.pass(5 * MINUTE_MS);
    expect(await press(1)).toMatch(/^Acknowledged by alice/);
  });

  it('still work if a reload has moved the alert to another group', async () => {
    const { config, notifier, telegram, acknowledgements } = await startOnCall(withButtons);
    expect(await notifier.reload(config.replace('[alertname]', '[alertname, instance]'))).toMatchObject({ ok: true });
    await notifier.pass(MINUTE_MS);
    const { shown } = await telegram.press(telegram.of(7)[0]!, 'Acknowledge', { id: 7, first_name: 'Al' });
    expect(shown).toMatch(/^Acknowledged by alice/);
    expect(await acknowledgements()).toHaveLength(1);
  });

  it('do nothing if the secret token is wrong or missing', async () => {
    const { telegram, setWebhook, acknowledgements } = await startOnCall(withButtons);
    for (const token of ['', 'secret_token-2']) {
      await setWebhook(token);
      const pressed = await telegram.press(telegram.of(7)[0]!, 'Acknowledge', { id: 7, first_name: 'Al' });
      expect(pressed).toEqual({ status: 403, shown: null });
    }
    expect(await acknowledgements()).toEqual([]);
  });
});

describe('the buttons of Slack', () => {
  const bob = { id: 'U024BE7LH', name: 'robert' };

  it('acknowledge in the name of the person with this contact, and keep the message', async () => {
    const { slack, acknowledgements } = await startOnCall(withButtons);
    const [message] = slack.of('C1');
    expect(JSON.stringify(message)).not.toContain('http://tocsin.test/a/');
    expect(await slack.press(message!, 'Acknowledge', bob)).toEqual({
      status: 200,
      shown: `Acknowledged by bob\n${DONE}`,
    });
    expect(message?.isReplaced).toBe(false);
    expect(await slack.press(message!, 'Acknowledge', { id: 'U9', name: 'carol' })).toEqual({
      status: 200,
      shown: 'Already acknowledged by bob\njust now',
    });
    expect(await acknowledgements()).toEqual(['acknowledged by bob']);
  });

  it('silence in the name of the user in Slack, and only what the receiver was notified of', async () => {
    const { notifier, slack } = await startOnCall(withButtons);
    const pressed = await slack.press(slack.of('C1')[0]!, 'Silence 1 h', { id: 'U9', name: 'carol' });
    expect(pressed.shown).toBe(
      'Silenced for 1 h\nBy carol (Slack), until 2026-01-05 13:00 UTC. Only these alerts:\nDiskFull db1',
    );
    expect(await notifier.request('GET', '/api/v2/silences')).toMatchObject([{ createdBy: 'carol (Slack)' }]);
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    await notifier.pass(5 * MINUTE_MS);
    expect(slack.of('C1').at(-1)?.attachments[0]).toMatchObject({ title: expect.stringContaining('db2') });
  });

  it('do not promise messages about silenced alerts, and none are sent', async () => {
    const { notifier, slack } = await startOnCall(withButtons);
    const [message] = slack.of('C1');
    await slack.press(message!, 'Silence 1 h', bob);
    const { shown } = await slack.press(message!, 'Acknowledge', bob);
    expect(shown).toBe(
      'Acknowledged by bob\nThe alerts are silenced, inhibited, or muted, so no one gets an update for now.',
    );
    await notifier.pass(5 * MINUTE_MS);
    expect(slack.of('C1')).toHaveLength(1);
  });

  it('do nothing if the request is old, or has another signature', async () => {
    const { slack, acknowledgements } = await startOnCall(withButtons);
    const [message] = slack.of('C1');
    for (const options of [{ ageMs: 301_000 }, { ageMs: -301_000 }, { signingSecret: 'another' }]) {
      expect(await slack.press(message!, 'Acknowledge', bob, options)).toEqual({ status: 403, shown: null });
    }
    expect(await acknowledgements()).toEqual([]);
    expect(await slack.press(message!, 'Acknowledge', bob, { ageMs: 299_000 })).toMatchObject({ status: 200 });
  });
});

describe('without secrets for buttons', () => {
  it('the messages have links, and presses are not accepted', async () => {
    const { telegram, slack } = await startOnCall(() => '');
    expect(telegram.of(7)[0]).toMatchObject({ text: expect.stringContaining('http://tocsin.test/a/'), buttons: [] });
    expect(slack.of('C1')[0]).toMatchObject({
      attachments: [{ text: expect.stringContaining('http://tocsin.test/a/') }],
      buttons: [],
    });
    for (const url of [slack.requestUrl, slack.requestUrl.replace('slack', 'telegram')]) {
      expect((await fetch(url, { method: 'POST', body: '{}' })).status).toBe(404);
    }
  });
});
