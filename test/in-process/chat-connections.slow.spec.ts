import { connect } from 'node:net';
import type { Health } from '@tocsin/api/health';
import type { TimelinePage } from '@tocsin/api/timeline';
import { captureUnhandledRejections } from '@tocsin/common/testing/rejections';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { ShadowConfigSource } from '@tocsin/notifier/insights/shadow/shadow-config.loader';
import { LinkedActionsService } from '@tocsin/notifier/on-call/actions/linked-actions.service';
import { SlackPeer } from '@tocsin/notifier/receivers/integrations/slack/testing/slack-peer';
import { TelegramPeer } from '@tocsin/notifier/receivers/integrations/telegram/testing/telegram-peer';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Started } from '../support/started';
import { NOON_MS, NotifierRun } from './support/notifier-run';

// Slack's client is its official SDK. `test/processes/cluster/chat-buttons.spec.ts` has several notifiers.

const ROUTE = 'route: { receiver: team, group_by: [alertname], group_wait: 0s }';
const CAROL = { id: 'U9', name: 'carol' };
const DAVE = { id: 8, first_name: 'Dave' };

const started = new Started();
afterEach(() => started.stopAll());

async function startNotifier(config: string, options: Partial<NotifierOptions> = {}) {
  const { notifier } = await NotifierRun.start(started, () => config, options);
  const readGauges = async () => {
    const metrics = await (await fetch(`${notifier.url}/metrics`)).text();
    return metrics.match(/(?<=^tocsin_buttons_connected).*/gm) ?? [];
  };
  return {
    notifier,
    readGauges,
    waitUntilConnected: (chat: string) => expect.poll(readGauges).toEqual([`{chat="${chat}"} 1`]),
    readProblems: async () => {
      const { problems } = (await notifier.request('GET', '/api/tocsin/v1/health')) as Health;
      return problems
        .filter(({ check }) => check === 'buttons')
        .map(({ title, detail }) => `${title}. ${String(detail[0])}`);
    },
    readAcknowledgements: async () => {
      const page = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=acknowledgement')) as TimelinePage;
      return page.events.map(({ message }) => message);
    },
  };
}

describe("Slack's Socket Mode", () => {
  const writeConfig = (slack: SlackPeer, httpConfig = '{}') => `
global: { slack_app_token: xoxb-1, slack_app_url: ${slack.url}, http_config: ${httpConfig} }
${ROUTE}
receivers: [{ name: team, slack_configs: [{ channel: C1 }, { channel: C2 }] }]
buttons: { slack: { app_level_token: xapp-1 } }
`;
  const startSlack = (...tls: Parameters<typeof HttpPeer.start>[1][]) =>
    started.add(SlackPeer.start(() => NOON_MS, ...tls));

  it('acknowledges and replies over one connection, which ends with the notifier', async () => {
    const slack = await startSlack();
    const { notifier, waitUntilConnected, readAcknowledgements } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    await notifier.fire(['DiskFull']);
    const { shown } = await slack.press(slack.of('C1')[0]!, 'Acknowledge', CAROL);
    expect(shown).toMatch(/^Acknowledged by carol \(Slack\)/);
    expect(await readAcknowledgements()).toEqual(['acknowledged by carol (Slack)']);
    expect(slack.sockets).toHaveLength(1);
    await notifier.halt();
    await expect.poll(() => slack.sockets).toEqual([]);
  });

  it('asks for another press if storing the first one fails', async () => {
    const slack = await startSlack();
    const { notifier, waitUntilConnected } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    await notifier.fire(['DiskFull']);
    const act = vi.spyOn(LinkedActionsService.prototype, 'act').mockRejectedValueOnce(new Error('Redis timed out'));
    onTestFinished(() => act.mockRestore());
    const { shown } = await slack.press(slack.of('C1')[0]!, 'Acknowledge', CAROL);
    expect(shown).toContain('Press the button again');
  });

  it('accepts no press over HTTP, not even one that is signed with an empty secret', async () => {
    const slack = await startSlack();
    const { notifier } = await startNotifier(writeConfig(slack));
    await notifier.fire(['DiskFull']);
    slack.requestUrl = `${notifier.url}/a/slack`;
    const pressed = await slack.press(slack.of('C1')[0]!, 'Acknowledge', CAROL, { signingSecret: '' });
    expect(pressed).toEqual({ status: 404, shown: null });
  });

  it('reconnects when Slack asks for it, without reporting a problem', async () => {
    const slack = await startSlack();
    const { notifier, waitUntilConnected, readGauges, readProblems } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    slack.sockets[0]?.send({ type: 'disconnect', reason: 'refresh_requested' });
    await expect.poll(readGauges).toEqual(['{chat="slack"} 0']);
    expect(await readProblems()).toEqual([]);
    await notifier.pass(1_000);
    await waitUntilConnected('slack');
  });

  it('reports connections that keep closing immediately, and backs off', async () => {
    const slack = await startSlack();
    const { notifier, waitUntilConnected, readGauges, readProblems } = await startNotifier(writeConfig(slack));
    for (let count = 0; count < 6; count++) {
      await notifier.pass(1_000);
      await waitUntilConnected('slack');
      slack.sockets.at(-1)?.send({ type: 'disconnect', reason: 'link_disabled' });
      await expect.poll(readGauges).toEqual(['{chat="slack"} 0']);
    }
    await notifier.pass(1_999);
    expect(await readProblems()).toEqual([expect.stringContaining('Slack closes each connection immediately')]);
    await notifier.pass(1);
    await waitUntilConnected('slack');
  });

  it('ignores malformed messages, and closes the connection at an oversized one', async () => {
    const rejections = captureUnhandledRejections();
    const slack = await startSlack();
    const { waitUntilConnected, readGauges } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    for (const message of [null, { type: 'ws_message' }, { type: 'interactive' }]) slack.sockets[0]?.send(message);
    // This is the head of a text frame of 16 MiB.
    slack.sockets[0]?.socket.write(Buffer.from([0x81, 127, 0, 0, 0, 0, 1, 0, 0, 0]));
    await expect.poll(readGauges).toEqual(['{chat="slack"} 0']);
    expect(rejections).toEqual([]);
  });

  it('opens few connections for replies that hang, and still performs every press', async () => {
    const slack = await startSlack();
    const hanging = await started.add(HttpPeer.start(() => {}));
    const { notifier, waitUntilConnected, readAcknowledgements } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    await notifier.fire(['DiskFull']);
    for (const value of [...Array<string>(40).fill('forged'), slack.of('C1')[0]?.buttons[0]?.value]) {
      const payload = { type: 'block_actions', user: CAROL, actions: [{ value }], response_url: hanging.origin() };
      slack.sockets[0]?.send({ type: 'interactive', payload });
    }
    await expect.poll(readAcknowledgements).toEqual(['acknowledged by carol (Slack)']);
    await expect.poll(() => hanging.requests).toHaveLength(16);
  });

  it("doesn't show a password from the URL of the API", async () => {
    const slack = await startSlack();
    slack.http.answer = (_, response) => void response.writeHead(502).end('pa55word');
    const { readProblems } = await startNotifier(writeConfig(slack).replace('//', '//me:pa55word@'));
    await expect.poll(readProblems).toEqual([expect.stringMatching(/status code 502.*: <redacted>$/)]);
  });

  it('reports a revoked token, keeps notifying, and backs off until the token works again', async () => {
    const slack = await startSlack();
    const { notifier, waitUntilConnected, readGauges, readProblems } = await startNotifier(writeConfig(slack));
    await waitUntilConnected('slack');
    slack.connectionError = 'token_revoked xapp-1';
    slack.sockets[0]?.socket.destroy();
    await expect.poll(readGauges).toEqual(['{chat="slack"} 0']);
    await notifier.pass(1_000);
    await expect.poll(readProblems).toEqual([expect.stringMatching(/^Buttons in Slack .* token_revoked <\w+>$/)]);
    await notifier.fire(['DiskFull']);
    expect(slack.of('C1')).toHaveLength(1);

    slack.connectionError = null;
    await notifier.pass(1_999);
    expect(await readGauges()).toEqual(['{chat="slack"} 0']);
    expect(slack.http.requests.filter(({ target }) => target.endsWith('.open'))).toHaveLength(2);
    await notifier.pass(1);
    await waitUntilConnected('slack');
    expect(await readProblems()).toEqual([]);
  });

  it('gives up on a connection on which Slack never says hello', async () => {
    const slack = await startSlack();
    slack.saysHello = false;
    const { notifier, readProblems } = await startNotifier(writeConfig(slack));
    await expect.poll(() => slack.sockets).toHaveLength(1);
    await notifier.pass(15_000);
    await expect.poll(readProblems).toEqual([expect.stringContaining('did not accept the WebSocket connection')]);
    await expect.poll(() => slack.sockets).toEqual([]);
  });

  it.each([
    ['the API', '127.0.0.1'],
    ['the WebSocket', 'localhost'],
  ])('obeys --receiver.allowed-hosts for %s', async (_, blocked) => {
    const slack = await startSlack();
    const egress = { refusal: (host: string) => (host === blocked ? `${host} is not an allowed host` : null) };
    const { readProblems } = await startNotifier(writeConfig(slack), { egress });
    await expect.poll(readProblems).toEqual([expect.stringContaining(`${blocked} is not an allowed host`)]);
    expect(slack.sockets).toEqual([]);
  });

  it('sends everything through the proxy, with the TLS settings of the integration', async () => {
    const authority = new TestAuthority();
    onTestFinished(() => authority.remove());
    const { cert, key } = authority.issue('slack', 'DNS:localhost,IP:127.0.0.1');
    const slack = await startSlack({ cert, key });
    const proxy = await started.add(HttpPeer.start());
    const tunnels: string[] = [];
    proxy.onConnect(({ url = '' }, client) => {
      tunnels.push(url.replace(/:\d+$/, ''));
      const server = connect(slack.http.port, '127.0.0.1').on('error', () => client.destroy());
      client.on('error', () => server.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      client.pipe(server).pipe(client);
    });
    const httpConfig = `{ proxy_url: ${proxy.origin()}, tls_config: { ca_file: ${authority.caFile} } }`;
    const { notifier, waitUntilConnected } = await startNotifier(writeConfig(slack, httpConfig));
    await waitUntilConnected('slack');
    expect(tunnels).toEqual(['127.0.0.1', 'localhost']);
    await notifier.fire(['DiskFull']);
    tunnels.length = 0;
    expect((await slack.press(slack.of('C1')[0]!, 'Silence 1 h', CAROL)).shown).toMatch(/^Silenced/);
    expect(tunnels).toEqual(['127.0.0.1']);
  });

  it('follows reloads, and keeps the connection if its settings are unchanged', async () => {
    const slack = await startSlack();
    const config = writeConfig(slack);
    const withoutButtons = config.replace(/^buttons.*/m, '');
    const { notifier, waitUntilConnected, readGauges, readProblems } = await startNotifier(withoutButtons);
    await notifier.reload(config);
    await waitUntilConnected('slack');
    await notifier.reload(config.replace('0s', '1s'));
    await waitUntilConnected('slack');
    expect(slack.http.requests).toHaveLength(1);
    await notifier.reload(config.replace('xapp-1', 'xapp-2'));
    await expect.poll(readProblems).toEqual([expect.stringContaining('invalid_auth')]);
    await expect.poll(() => slack.sockets).toEqual([]);
    await notifier.reload(withoutButtons);
    expect([await readGauges(), await readProblems()]).toEqual([[], []]);
  });
});

describe("Telegram's long polling", () => {
  const writeConfig = (telegram: TelegramPeer, secondBot = '1:x') => `
global: { telegram_api_url: ${telegram.url}, telegram_bot_token: '1:x' }
${ROUTE}
receivers: [{ name: team, telegram_configs: [{ chat_id: -5 }, { chat_id: -6, bot_token: '${secondBot}' }] }]
buttons: { telegram: { polling: true } }
`;

  it('performs each press once, and replies', async () => {
    const telegram = await started.add(TelegramPeer.start());
    const { notifier, waitUntilConnected, readAcknowledgements } = await startNotifier(writeConfig(telegram));
    await waitUntilConnected('telegram');
    await notifier.fire(['DiskFull']);
    const press = async () => (await telegram.press(telegram.of(-5)[0]!, 'Acknowledge', DAVE)).shown;
    expect(await press()).toMatch(/^Acknowledged by Dave \(Telegram\)/);
    expect(await press()).toMatch(/^Already acknowledged/);
    expect(await readAcknowledgements()).toEqual(['acknowledged by Dave (Telegram)']);
    await expect.poll(() => telegram.isPolled).toBe(true);
    expect(telegram.countCalls('answerCallbackQuery')).toBe(2);
    await notifier.halt();
    await expect.poll(() => telegram.isPolled).toBe(false);
  });

  it('polls every bot, and reports one that fails without its token', async () => {
    const telegram = await started.add(TelegramPeer.start());
    const { readGauges, readProblems } = await startNotifier(writeConfig(telegram, '2:revoked'));
    await expect.poll(() => telegram.isPolled).toBe(true);
    await expect.poll(readProblems).toEqual([expect.stringMatching(/^Buttons in Telegram (?!.*revoked).*Not Found/)]);
    expect(await readGauges()).toEqual(['{chat="telegram"} 0']);
  });

  it('reports a webhook, and leaves it in place', async () => {
    const telegram = await started.add(TelegramPeer.start());
    await telegram.callApi('setWebhook', { url: 'https://other.test' });
    const { readProblems } = await startNotifier(writeConfig(telegram));
    await expect.poll(readProblems).toEqual([expect.stringContaining('while webhook is active')]);
    expect(telegram.countCalls('deleteWebhook')).toBe(0);
  });

  it('reports another program that polls the bot, and tries again after 30 seconds', async () => {
    const telegram = await started.add(TelegramPeer.start());
    const { notifier, readProblems } = await startNotifier(writeConfig(telegram));
    await expect.poll(() => telegram.isPolled).toBe(true);
    await telegram.callApi('getUpdates', {});
    await expect.poll(readProblems).toEqual([expect.stringContaining('terminated by other getUpdates request')]);
    await notifier.fire(['DiskFull']);
    const pressed = telegram.press(telegram.of(-5)[0]!, 'Acknowledge', DAVE);
    await notifier.pass(30_000);
    expect((await pressed).shown).toMatch(/^Acknowledged/);
    expect(await readProblems()).toEqual([]);
  });
});

describe('a shadow', () => {
  it('connects to no chat service', async () => {
    const chat = await started.add(HttpPeer.start());
    const config = `
global: { slack_app_token: x, slack_app_url: ${chat.origin()}, telegram_api_url: ${chat.origin()}, telegram_bot_token: '1:x' }
${ROUTE}
receivers: [{ name: team, slack_configs: [{ channel: C1 }], telegram_configs: [{ chat_id: 1 }] }]
buttons: { slack: { app_level_token: xapp-1 }, telegram: { polling: true } }
`;
    const configSource = new ShadowConfigSource(config, null, { matcherMode: 'fallback' });
    const { readGauges } = await startNotifier('', { configSource });
    expect([configSource.rejection, await readGauges(), chat.requests]).toEqual([null, [], []]);
  });
});
