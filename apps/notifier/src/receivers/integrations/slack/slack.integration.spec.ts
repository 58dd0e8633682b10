import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { Secret } from '@tocsin/config/secret';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, builtWithSender, configOf, rendered } from '../../testing/built-integration';
import { previousMessages, buildSlackMessage, send } from './slack.integration';

const json =
  (body: string, type = 'application/json; charset=utf-8'): PeerHandler =>
  (_, response) =>
    response.writeHead(200, { 'content-type': type }).end(body);

const text: PeerHandler = (_, response) => response.end('ok');

const refusals = [
  ['an error text', (_, response) => response.end('invalid_token'), 'rejected'],
  ['JSON with ok false', json('{"ok":false,"error":"channel_not_found"}'), 'rejected'],
  ['JSON with success false', json('{"success":false,"error":"no such room"}', 'text/plain'), 'rejected'],
  ['JSON with only an error', json('{"error":"no such room"}'), 'rejected'],
  ['JSON with a temporary error', json('{"ok":false,"error":"ratelimited"}'), 'retryable'],
] as const satisfies readonly (readonly [string, PeerHandler, 'retryable' | 'rejected'])[];

httpIntegrationContract({
  kind: 'slack',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'slack',
      {
        api_url: `${address}/${secret}?key=${secret}`,
        title: '{{ huge }}',
        text: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: text,
  retried: [429, 500, 503],
  rejected: [400, 403, 404],
  refusals,
});

describe('sending to slack', () => {
  const peer = peerForTests(text);
  const signal = new AbortController().signal;

  it('reports errors with the channel', async () => {
    peer.answer = json('{"ok":false,"error":"channel_not_found"}');
    const integration = builtIntegration('slack', { api_url: peer.origin(), channel: '#ops' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: 'channel "#ops": error response from Slack: channel_not_found',
    });
  });

  it('posts as an app with a token, also from a file', async () => {
    peer.answer = json('{"ok":true,"ts":"1","channel":"C"}');
    const file = join(testDirectory(), 'token');
    writeFileSync(file, 'from-file\n');
    for (const token of [{ app_token: 'xoxb-1' }, { app_token_file: file }]) {
      const integration = builtIntegration('slack', { ...token, app_url: `${peer.origin()}/app`, channel: 'c' });
      // The message is only stored with `update_message` or `post_updates_to_thread`.
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target, headers }) => [target, headers.authorization])).toEqual([
      ['/app', 'Bearer xoxb-1'],
      ['/app', 'Bearer from-file'],
    ]);
  });

  it('reads the URL file for each notification', async () => {
    const file = join(testDirectory(), 'url');
    const integration = builtIntegration('slack', { api_url_file: file });
    for (const path of ['/old', '/new']) {
      writeFileSync(file, `${peer.origin()}${path}\n`);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/old', '/new']);
  });

  it('accepts a response that contains a long message', async () => {
    peer.answer = json(`{"message":"${'x'.repeat(500_000)}","ok":true}`);
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
  });

  it.each([
    ['text/html', 'ok', 'delivered'],
    ['text/plain', 'ok\n', 'delivered'],
    ['application/json', '{"ok":true}', 'delivered'],
    ['application/json', '{"success":true}', 'delivered'],
    ['application/json', '{"ok":false,"success":true}', 'rejected'],
    ['application/json', '{"id":"17","error":null}', 'rejected'],
    ['application/json', '{}', 'rejected'],
    ['application/json', '{"ok":true', 'retryable'],
    ['application/json', '', 'retryable'],
    ['text/plain', '', 'rejected'],
    ['text/plain', 'Please sign in', 'rejected'],
    ['text/html', '<html><body>OK</body></html>', 'rejected'],
  ])('counts a %s response %j as %s', async (type, body, kind) => {
    peer.answer = json(body, type);
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind });
  });

  it('waits as long as Slack asks for in a response with status 200', async () => {
    peer.answer = (_, response) => response.writeHead(200, { 'retry-after': '7' }).end('rate_limited');
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      kind: 'retryable',
      reason: 'rateLimited',
      retryAfterMs: 7_000,
    });
  });

  it('updates the previous message', async () => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', update_message: true, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config, attempt) => {
      return send({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) }, attempt);
    });
    peer.answer = json('{"ok":true,"ts":"1700.5","channel":"C1"}');
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered', receiverData });
    // The response does not identify a message, so the stored one is kept.
    peer.answer = json('{"ok":true}');
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({ kind: 'delivered' });
    const requests = peer.requests.map(({ target, body }) => [target, JSON.parse(body)]);
    expect(requests).toEqual([
      ['/api/chat.postMessage', expect.objectContaining({ channel: '#ops' })],
      ['/api/chat.update', expect.objectContaining({ channel: 'C1', ts: '1700.5' })],
    ]);
  });

  it.each([
    ['post_updates_to_thread', 'thread_not_found', '/api/chat.postMessage', { thread_ts: '1700.5' }],
    ['update_message', 'message_not_found', '/api/chat.update', { ts: '1700.5' }],
    ['update_message', 'edit_window_closed', '/api/chat.update', { ts: '1700.5' }],
    ['update_message', 'is_inactive', '/api/chat.update', { ts: '1700.5' }],
  ])('with %s posts a new message after the error %s', async (key, error, path, named) => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', [key]: true, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config, attempt) => {
      return send({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) }, attempt);
    });
    peer.answer = (request, response) => {
      const isGone = JSON.parse(request.body).channel === 'C1';
      const body = isGone ? `{"ok":false,"error":"${error}"}` : '{"ok":true,"ts":"1800.5","channel":"C2"}';
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    };
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({
      kind: 'delivered',
      receiverData: { threadTs: '1800.5', channelId: 'C2' },
    });
    const requests = peer.requests.map(({ target, body }) => [target, JSON.parse(body)]);
    expect(requests).toEqual([
      [path, expect.objectContaining({ channel: 'C1', ...named })],
      ['/api/chat.postMessage', expect.objectContaining({ channel: '#ops' })],
    ]);
  });

  it.each([
    [{ post_updates_to_thread: true }, [['/api/chat.postMessage', { thread_ts: '1700.5' }]]],
    [{ thread: true }, [['/api/chat.postMessage', { thread_ts: '1700.5' }]]],
    [
      { post_updates_to_thread: true, update_message: true },
      [
        ['/api/chat.update', { ts: '1700.5' }],
        ['/api/chat.postMessage', { thread_ts: '1700.5' }],
      ],
    ],
  ])('with %j refers to the first message', async (own, expected) => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', ...own, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config, attempt) => {
      return send({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) }, attempt);
    });
    peer.answer = json('{"ok":true,"ts":"1900.5","channel":"C1"}');
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({ kind: 'delivered' });
    expect(peer.requests.map(({ target, body }) => [target, JSON.parse(body)])).toEqual(
      expected.map(([target, named]) => [target, expect.objectContaining({ channel: 'C1', ...(named as object) })]),
    );
  });
});

const entry = { api_url: 'http://slack.test/' };
type Rest = [notification?: Partial<Notification>, templates?: Parameters<typeof rendered>[2]];
const renderMessageText = (own: object, ...rest: Rest): string =>
  rendered(
    (rendering) => encodeJson(buildSlackMessage(configOf('slack', { ...entry, ...own }), rendering, null)),
    ...rest,
  );

const ATTACHMENT =
  '"title":"slack.default.title","title_link":"slack.default.titlelink","pretext":"slack.default.pretext",' +
  '"text":"slack.default.text","fallback":"slack.default.fallback","callback_id":"slack.default.callbackid",';
const END = '"footer":"slack.default.footer","color":"slack.default.color"';
const TOP =
  '"username":"slack.default.username","icon_emoji":"slack.default.iconemoji","icon_url":"slack.default.iconurl"';
const MARKUP = '"mrkdwn_in":["fallback","pretext","text"]';

describe('buildSlackMessage', () => {
  it('has one attachment by default', () => {
    expect(renderMessageText({})).toBe(`{${TOP},"attachments":[{${ATTACHMENT}${END},${MARKUP}}]}\n`);
  });

  it('contains all settings', () => {
    const own = {
      channel: '#ops',
      link_names: true,
      message_text: '{{ words }}',
      image_url: 'i',
      thumb_url: 't',
      short_fields: true,
      mrkdwn_in: ['title'],
      fields: [
        { title: 'a', value: '{{ words }}' },
        { title: 'b', value: 'c', short: false },
      ],
      actions: [
        { type: 'button', text: '{{ words }}', url: 'http://x.test', style: 'danger', name: 'left out' },
        { type: 'button', text: 'x', name: 'n', value: 'v', confirm: { text: 'sure?', title: 't', ok_text: 'y' } },
        { type: 'button', text: 'x', name: 'n', confirm: { text: 's', dismiss_text: 'n' } },
      ],
    };
    expect(renderMessageText(own, {}, fakeTemplates({ words: 'two words' }))).toBe(
      `{"channel":"#ops",${TOP},"link_names":true,"text":"two words","attachments":[{${ATTACHMENT}` +
        '"fields":[{"title":"a","value":"two words","short":true},{"title":"b","value":"c","short":false}],' +
        '"actions":[{"type":"button","text":"two words","url":"http://x.test","style":"danger"},' +
        '{"type":"button","text":"x","name":"n","value":"v","confirm":{"text":"sure?","title":"t","ok_text":"y"}},' +
        '{"type":"button","text":"x","name":"n","confirm":{"text":"s","dismiss_text":"n"}}],' +
        `"image_url":"i","thumb_url":"t",${END},"mrkdwn_in":["title"]}]}\n`,
    );
  });

  it('omits empty members, except those that Alertmanager always sends', () => {
    const names = 'username color title title_link pretext text footer fallback callback_id icon_emoji icon_url';
    const own = Object.fromEntries(names.split(' ').map((name) => [name, '']));
    expect(renderMessageText(own)).toBe(
      `{"attachments":[{"text":"","fallback":"","callback_id":"","footer":"",${MARKUP}}]}\n`,
    );
  });

  it('has Block Kit buttons below the configured actions, even in a fallback message', () => {
    const buttons = { acknowledge: 'a', silence: 's' };
    const actions = Array.from({ length: 5 }, () => ({ type: 'button', text: 'x', url: 'http://x.test' }));
    const label = (text: string) => ({ type: 'plain_text', text });
    const elements = [
      { type: 'button', action_id: 'acknowledge', text: label('Acknowledge'), value: 'a', style: 'primary' },
      { type: 'button', action_id: 'silence', text: label('Silence 1 h'), value: 's' },
    ];
    const ours = { blocks: [{ type: 'actions', elements }] };
    expect(JSON.parse(renderMessageText({ actions }, { buttons })).attachments).toMatchObject([{ actions }, ours]);
    const fallback = JSON.parse(renderMessageText({ actions, text: '{{ broken }}' }, { buttons }));
    expect(fallback.attachments[1]).toEqual(ours);
  });

  const acknowledgement = { by: 'bob', atMs: 0, note: '', untilMs: null };
  const partly = { ...acknowledgement, unacknowledged: [aNotifiedAlert()] };
  it.each<[string, Partial<Notification>, pretext: string | undefined, color: string]>([
    ['a page', { loudness: 'page' }, '<!channel>', 'danger'],
    ['quiet news', { loudness: 'quiet' }, '<!channel>', 'danger'],
    ['an acknowledgement', { loudness: 'quiet', acknowledgement }, undefined, '#439fe0'],
    ['an acknowledgement of some alerts', { loudness: 'quiet', acknowledgement: partly }, undefined, 'danger'],
    ['an acknowledgement without an escalation policy', { acknowledgement }, undefined, '#439fe0'],
  ])('has for %s its own pretext and color', (_, notification, pretext, color) => {
    const message = JSON.parse(renderMessageText({ pretext: '<!channel>', color: 'danger' }, notification));
    const [attachment] = message.attachments;
    expect([attachment.pretext, attachment.color]).toEqual([pretext, color]);
  });

  it('truncates the title', () => {
    const message = renderMessageText({ title: '{{ huge }}' }, {}, fakeTemplates({ huge: '😀'.repeat(2_000) }));
    expect(JSON.parse(message)).toMatchObject({ attachments: [{ title: `${'😀'.repeat(1_023)}…` }] });
  });

  it('keeps all texts within the limits of Slack', () => {
    const texts = 'username title title_link pretext text footer fallback callback_id message_text color'.split(' ');
    const own = {
      ...Object.fromEntries(texts.map((name) => [name, '{{ huge }}'])),
      fields: [{ title: '{{ huge }}', value: '{{ huge }}' }],
      actions: Array.from({ length: 9 }, () => ({ type: 'button', text: '{{ huge }}', url: 'http://x.test' })),
    };
    const message = JSON.parse(renderMessageText(own, {}, fakeTemplates({ huge: '😀'.repeat(150_000) })));
    const lengths = Object.values({ ...message, ...message.attachments[0] }).filter(
      (value) => typeof value === 'string',
    );
    expect(Math.max(...lengths.map((text) => [...text].length))).toBe(40_000);
    expect(message.attachments[0].actions).toHaveLength(5);
    expect([...message.attachments[0].fields[0].value]).toHaveLength(40_000);
    expect([...message.attachments[0].footer]).toHaveLength(300);
    expect([...message.attachments[0].callback_id]).toHaveLength(255);
  });

  it('does not cut links to long queries', () => {
    const url = `http://prometheus.test/graph?g0.expr=${'%7B'.repeat(2_000)}`;
    const message = JSON.parse(renderMessageText({ title_link: '{{ url }}' }, {}, fakeTemplates({ url })));
    expect(message.attachments[0].title_link).toBe(url);
  });

  it('is plain text if a template fails', () => {
    const alerts = [aNotifiedAlert({ annotations: { summary: 'db1 <97%> full & <!channel>' } })];
    const message = JSON.parse(renderMessageText({ text: '{{ broken }}', link_names: true }, { alerts }));
    expect(message).not.toHaveProperty('link_names');
    expect(message.attachments[0].text).toContain('summary: db1 &lt;97%&gt; full &amp; &lt;!channel&gt;');
    expect(message.attachments[0].mrkdwn_in).toEqual([]);
  });

  it.each([
    ['updates', 'update', 'ts'],
    ['replies to', 'reply', 'thread_ts'],
  ] as const)('%s the previous message in its channel', (_, action, member) => {
    const previous = { action, posted: { ts: '1700.5', channel: 'C1' } };
    const message = rendered((rendering) =>
      buildSlackMessage(configOf('slack', { ...entry, channel: '#ops' }), rendering, previous),
    );
    expect(encodeJson(message).startsWith(`{"channel":"C1","${member}":"1700.5",${TOP},`)).toBe(true);
  });

  it('is a fallback message if a template fails', () => {
    const own = {
      channel: '#ops',
      pretext: '{{ broken }}',
      message_text: 'm',
      fields: [{ title: 't', value: 'v' }],
      actions: [{ type: 'button', text: 'x', url: 'http://x.test' }],
    };
    const message = renderMessageText(own);
    expect(message).not.toMatch(/"(fields|actions)"/);
    expect(JSON.parse(message)).toMatchObject({
      channel: '#ops',
      text: '[FIRING:1] DiskFull',
      attachments: [
        {
          title: '[FIRING:1] DiskFull',
          text: expect.stringMatching(/DiskFull.*it is broken/s),
          fallback: '[FIRING:1] DiskFull',
          color: 'slack.default.color',
        },
      ],
    });
  });

  it('uses the default channel of the webhook if the template of the channel fails', () => {
    expect(JSON.parse(renderMessageText({ channel: '{{ broken }}' }))).not.toHaveProperty('channel');
  });

  it('renders the channel even if several attempts did not finish', () => {
    const message = renderMessageText(
      { channel: '#{{ team }}' },
      { useFallback: true },
      fakeTemplates({ team: 'ops' }),
    );
    expect(JSON.parse(message)).toMatchObject({ channel: '#ops', attachments: [{ title: '[FIRING:1] DiskFull' }] });
  });
});

describe('previousMessages', () => {
  const api = { api_url: 'https://slack.com/api/chat.postMessage' };
  const receiverData = { threadTs: '1700.5', channelId: 'C1' };

  it.each<[name: string, own: object, data: Notification['receiverData'], actions: string[]]>([
    ['the message to update', { update_message: true }, receiverData, ['update']],
    ['the message to reply to', { post_updates_to_thread: true }, receiverData, ['reply']],
    ['both', { update_message: true, post_updates_to_thread: true }, receiverData, ['update', 'reply']],
    ['none without these options', {}, receiverData, []],
    ['none for the first notification', { update_message: true }, {}, []],
    ['none without a stored channel', { update_message: true }, { ...receiverData, channelId: '' }, []],
    ['none without a stored timestamp', { post_updates_to_thread: true }, { channelId: 'C1' }, []],
  ])('returns %s', (_, own, data, actions) => {
    const found = previousMessages(configOf('slack', { ...api, ...own }), aNotification({ receiverData: data }));
    expect(found).toEqual(actions.map((action) => ({ action, posted: { ts: '1700.5', channel: 'C1' } })));
  });
});

describe('slack_configs', () => {
  it.each(['update_message', 'post_updates_to_thread', 'thread'])('needs an app for %s', (option) => {
    const own = { [option]: true };
    expect(() => configOf('slack', { ...entry, ...own })).toThrow(`${option} can only be used with bot tokens`);
    expect(() => configOf('slack', own, { slack_api_url_file: 'f' })).toThrow(`${option} can only be used with bot`);
    configOf('slack', own, { slack_api_url: 'https://slack.com/api/chat.postMessage' });
    configOf('slack', { ...own, app_token: 'x' }, { slack_api_url_file: 'f' });
  });
});
