import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import type { Notification } from './integration';
import type { NotifiedAlert } from '../storage/notifications/notification-record';
import { buildEmail } from './integrations/email/email-message';
import { send as sendToPushover } from './integrations/pushover/pushover.integration';
import { getMessage } from './templates/compose-message';
import { createSampleAlert, createSampleNotification } from './templates/examples';
import { LAYOUTS } from './templates/handlebars/hbs-layouts';
import { NotificationFacts } from './templates/notification-facts';
import { buildTemplates } from './templates/open-templates.loader';
import { renderMessage } from './templates/rendering';
import type { TemplateLanguage, TemplateLibrary } from './templates/templates';
import { builtIntegration, builtWithSender, configOf } from './testing/built-integration';

const START_MS = Date.UTC(2027, 0, 5, 2, 2);
const END_MS = START_MS + 26 * 60_000;
const RUNBOOK = 'https://wiki.test/disk';
const links = { acknowledge: 'http://tocsin.test/a/ack', silence: 'http://tocsin.test/a/silence' };

function anAlert(labels: Labels, annotations: Labels = {}, fields: Partial<NotifiedAlert> = {}): NotifiedAlert {
  return createSampleAlert({ labels, annotations, startsAtMs: START_MS, ...fields });
}

function about(alerts: readonly NotifiedAlert[], fields: Partial<Notification> = {}): Notification {
  return createSampleNotification({ alerts, groupLabels: {}, sequence: END_MS, timeZone: 'Europe/Berlin', ...fields });
}

function following(known: readonly NotifiedAlert[], reason: Notification['reason'], more = {}): Partial<Notification> {
  const firing = known.map(({ fingerprint }) => fingerprint);
  return { reason, previous: { sequence: 1, atMs: START_MS, firing, resolved: [], ...more } };
}

const disk = anAlert(
  { alertname: 'DiskFull', severity: 'critical', instance: 'db1:9100', mountpoint: '/var', device: '/dev/vda' },
  { summary: 'Only 4% free', description: 'It is full in 40 minutes.', runbook_url: RUNBOOK, owner: 'dba' },
  { generatorURL: 'http://prometheus.test/graph' },
);
const aPod = (pod: string, fields: Partial<NotifiedAlert> = {}) =>
  anAlert(
    { alertname: 'PodCrashLooping', severity: 'warning', namespace: 'payments', pod },
    { summary: 'A container keeps crashing', description: `${pod} restarted 5 times.` },
    fields,
  );
const workers = Array.from({ length: 12 }, (_, at) => aPod(`worker-${at + 1}`));
const pair = workers.slice(0, 2);
const ended = aPod('worker-0', { endsAtMs: END_MS });
const lost = { annotations: { tocsin_no_data: 'target db1:9100 is down' } };
const acknowledgement = { by: 'alice', atMs: END_MS, note: 'deleting old backups', untilMs: null };
const page = { isForPerson: true, loudness: 'page', why: 'You are on call for db.', links } as const;

/** Returns an alert about a node, with the labels that kube-prometheus-stack adds. */
const aNode = (alertname: string, node: string, problem: string, cluster = 'prod-eu') =>
  anAlert(
    {
      alertname,
      node,
      cluster,
      severity: 'warning',
      job: 'kube-state-metrics',
      instance: '10.42.1.28:8080',
      namespace: 'monitoring',
      pod: 'kps-kube-state-metrics-6d9f7c5b8-x2x7q',
      service: 'kps-kube-state-metrics',
      container: 'kube-state-metrics',
      endpoint: 'http',
    },
    { summary: `Node is ${problem}.`, description: `${node} has been ${problem} for 15 minutes.` },
  );
const notReady = aNode('KubeNodeNotReady', 'worker-3', 'not ready');
const byNamespace = { groupLabels: { namespace: 'monitoring' } };

const SITUATIONS = {
  page: about([disk], page),
  changed: about([...workers, ended, aPod('api-1'), aPod('api-2')], following(workers, 'new alerts added')),
  reminder: about(pair, following(pair, 'repeat interval elapsed')),
  different: about([
    anAlert({ alertname: 'Slow', severity: 'warning', cluster: 'eu1', service: 'api' }, { message: 'p99 is 4 s' }),
    { ...disk, labels: { ...disk.labels, cluster: 'eu1' } },
  ]),
  'one target': about(['a', 'b'].map((queue) => anAlert({ alertname: 'Backlog', instance: 'mq1', queue }))),
  'no shared place': about(
    ['a', 'b'].map((host) => anAlert({ alertname: 'Down', host }, { summary: `${host} is down` })),
  ),
  'a dead node': about([notReady, aNode('KubeNodeUnreachable', 'worker-3', 'unreachable')], byNamespace),
  'two clusters': about([notReady, aNode('KubeNodeNotReady', 'worker-1', 'not ready', 'staging')], byNamespace),
  'only a name': about([anAlert({ alertname: 'BackupFailed' })]),
  'old, with an unknown severity': about([anAlert({ alertname: 'A', severity: 'resolved' }, {}, { startsAtMs: 1e12 })]),
  'after a silence': about([disk], { wasSilenced: 'Was silenced until 03:20 by bob' }),
  resolved: about([{ ...disk, endsAtMs: END_MS, resolution: { text: 'the value is now 0.31, threshold 0.1' } }]),
  acknowledged: about([{ ...disk, acknowledgedBy: 'alice' }], { reason: 'acknowledged', acknowledgement }),
  'partly acknowledged': about([aPod('api-1', { acknowledgedBy: 'alice' })], {
    reason: 'acknowledged',
    acknowledgement: { ...acknowledgement, unacknowledged: pair },
  }),
  'firing with no data': about([aPod('worker-1', lost), aPod('api-1')], following(pair, 'new alerts added')),
  'timed out': about([{ ...disk, ...lost, endsAtMs: END_MS }], { reason: 'no data' }),
  'timed out earlier': about([ended], following([ended], 'no data', { withoutData: { 1: 'PodCrashLooping api-1' } })),
  silenced: about([{ ...disk, endsAtMs: END_MS, muted: true }], {
    suppression: { kind: 'silenced', by: 'bob', comment: 'new disk', untilMs: END_MS },
  }),
};

async function compile(textsByName: Record<string, string>): Promise<TemplateLibrary> {
  const files = Object.entries(textsByName).map(([name, text]) => ({ name, text, path: name, at: 0 }));
  const opened = await buildTemplates(files, true);
  if (!opened.ok) throw new Error(JSON.stringify(opened.errors));
  return opened.templates;
}
const builtIn = await compile({});

interface Setup {
  readonly entry?: object;
  readonly language?: TemplateLanguage;
  readonly library?: TemplateLibrary;
  readonly usesAlertmanagerMessages?: boolean;
}

const WITH_FLAG: Setup = { language: 'go', usesAlertmanagerMessages: true };

const peer = peerForTests();
const hook = (url: string) => ({ webhook_url: url });
const ENTRIES = {
  slack: (url: string) => ({ api_url: url }),
  telegram: (url: string) => ({ api_url: url, bot_token: 'secret', chat_id: 1 }),
  ntfy: (url: string) => ({ api_url: url, topic: 'ops' }),
  pushover: () => ({ token: 'secret', user_key: 'secret' }),
  webex: (url: string) => ({ api_url: url, room_id: 'r', http_config: { authorization: { credentials: 'secret' } } }),
  wechat: (url: string) => ({ api_url: url, api_secret: 'secret', corp_id: 'c', message_type: 'markdown' }),
  rocketchat: (url: string) => ({ api_url: url, token: 'secret', token_id: 'secret' }),
  discord: hook,
  mattermost: hook,
  msteams: hook,
  msteamsv2: hook,
  dingtalk: hook,
  feishu: hook,
  wecom: hook,
  googlechat: hook,
};
type Service = keyof typeof ENTRIES;
const SERVICES = Object.keys(ENTRIES) as Service[];

/** Sends a notification, and returns the texts of the request by the name of their innermost field. */
async function send(kind: Service, notification: Notification, setup: Setup = {}) {
  const { language = 'handlebars', library = builtIn, usesAlertmanagerMessages = false } = setup;
  peer.answer = (_, response) => response.end('{"ok":true,"success":true,"errcode":0,"code":0,"access_token":"t"}');
  const entry = { ...ENTRIES[kind](peer.origin()), ...setup.entry };
  const context = {
    templates: library[language],
    library,
    global: { template_language: language },
    isForPerson: notification.isForPerson === true,
    usesAlertmanagerMessages,
  };
  const integration =
    kind === 'pushover'
      ? builtWithSender(kind, entry, (config, attempt) => sendToPushover(config, attempt, peer.origin()), context)
      : builtIntegration(kind, entry, context);
  expect(await integration.notify(notification, new AbortController().signal)).toMatchObject({ kind: 'delivered' });
  const { target, body } = peer.requests.at(-1)!;
  const fields = Object.fromEntries(new URL(target, 'http://a').searchParams);
  JSON.parse(body || '{}', (name, value: unknown) => {
    const key = kind === 'feishu' && name === 'content' && !('title' in fields) ? 'title' : name;
    if (typeof value === 'string' && value !== '') fields[key] = `${fields[key] ?? ''}\n${value}`.trim();
    return value;
  });
  const { title = '', text, message, description, markdown, content } = fields;
  return { fields, title, body: text ?? message ?? description ?? markdown ?? content ?? '' };
}

function email(notification: Notification, { entry, language = 'go', library = builtIn }: Setup = {}) {
  const config = configOf('email', { to: 'a@x.test', from: 'b@x.test', smarthost: 'x.test:25', ...entry });
  const facts = new NotificationFacts(notification, 'team', 'http://tocsin.test');
  const result = renderMessage(facts, library[language], (one) => buildEmail(config, one, END_MS), null, library);
  if (!result.ok || !result.message.ok) throw new Error(JSON.stringify(result));
  expect(result.fallbackReason).toBeNull();
  const [text = '', html = ''] = result.message.parts.map(({ body }) => body.toString());
  return { subject: new Map(result.message.headers).get('Subject'), text, html };
}

describe("Tocsin's message", () => {
  it('describes each situation', async () => {
    const texts: string[] = [];
    for (const [name, notification] of Object.entries(SITUATIONS)) {
      const { subject, text } = email({ ...notification, isForPerson: true });
      const chat = await send('slack', notification);
      const push = await send('ntfy', notification);
      texts.push(
        `======== ${name}`,
        `---- email\n${subject}\n${text}`,
        `---- chat (${chat.fields['color']})\n${chat.title}\n${chat.body}`,
        `---- lock screen\n${chat.fields['fallback']}`,
        `---- push [${push.fields['label']?.replaceAll('\n', ', ') ?? ''}]\n${push.title}\n${push.body}\n`,
      );
    }
    const withShortUrls = texts.join('\n').replace(/(?<=filter=)[^\s|]+/g, '…');
    await expect(withShortUrls).toMatchFileSnapshot('../../../../test/messages/situations.txt');
  });

  it.each(SERVICES)('pages a person in %s with the problem and the actions', async (kind) => {
    const { fields } = await send(kind, SITUATIONS.page, WITH_FLAG);
    for (const fact of ['Critical: DiskFull on db1 /var', 'Only 4% free', RUNBOOK, links.acknowledge, page.why]) {
      expect(JSON.stringify(fields)).toContain(fact);
    }
  });

  it.each(SERVICES)('reaches a plain %s receiver, whatever its template language', async (kind) => {
    const plain = await send(kind, about([disk]), { language: 'go' });
    expect(plain.body).toMatch(/Only 4% free.*Firing since/s);
    expect((await send(kind, about([disk]), { usesAlertmanagerMessages: true })).body).toBe(plain.body);
  });

  it.each(SERVICES)('yields to the flag in %s only if Alertmanager has a message for it', async (kind) => {
    const { body } = await send(kind, about([disk]), WITH_FLAG);
    expect(body.includes('Firing since')).toBe(['ntfy', 'dingtalk', 'feishu', 'wecom', 'googlechat'].includes(kind));
  });

  it("has Alertmanager's subject in a receiver's email, unless its headers ask for Tocsin's", () => {
    const { subject, html } = email(about([disk]));
    expect(subject).toMatch(/^\[FIRING:1\]/);
    expect(html).toMatch(/display:none[^>]*>Only 4% free.*\/dev\/vda.*dba.*Sent by Tocsin/s);
    const entry = { headers: { Subject: '{{message.subject}}' } };
    expect(email(about([disk]), { entry, language: 'handlebars' }).subject).toBe('[Critical] DiskFull: db1 /var');
  });

  it.each<[Service, amber: string, red: string]>([
    ['slack', '"color":"warning"', '"color":"danger"'],
    ['mattermost', '"color":"warning"', '"color":"danger"'],
    ['rocketchat', '"color":"orange"', '"color":"red"'],
    ['discord', `"color":${0xdaa038}`, `"color":${0x992d22}`],
    ['msteams', '"themeColor":"DAA038"', '"themeColor":"8C1A1A"'],
    ['msteamsv2', '"color":"Warning"', '"color":"Attention"'],
  ])("is amber for a warning in %s, where Alertmanager's message stays red", async (kind, amber, red) => {
    await send(kind, about(pair));
    expect(peer.requests.at(-1)?.body).toContain(amber);
    await send(kind, about(pair), WITH_FLAG);
    expect(peer.requests.at(-1)?.body).toContain(red);
  });

  it.each<Service>(['dingtalk', 'feishu', 'wecom', 'googlechat'])(
    'is amber for a warning in %s, unless the user has replaced both the title and the text',
    async (kind) => {
      const sendWith = async (entry: object) => JSON.stringify(await send(kind, about(pair), { entry }));
      expect(await sendWith({ title: 'Ours' })).toMatch(/🟠|"orange"/);
      expect(await sendWith({ message: 'Ours' })).toMatch(/🟠|"orange"/);
      expect(await sendWith({ title: 'Ours', message: 'Ours' })).toMatch(/🔴|"red"/);
    },
  );

  it.each(SERVICES)('never looks resolved in %s if the problem may persist', async (kind) => {
    for (const notification of [SITUATIONS.silenced, SITUATIONS['timed out']]) {
      const { fields } = await send(kind, notification);
      expect(JSON.stringify(fields)).not.toMatch(/resolved|green|good|🟢|check_mark/i);
    }
  });

  it.each<[Labels, Labels, string]>([
    [{ job: 'db' }, {}, 'Down on db'],
    [{ instance: 'db1', env: 'staging' }, {}, 'Down on db1 in staging'],
    [{ instance: 'db1', cluster: 'main', env: 'staging' }, {}, 'Down on db1 in main staging'],
    [{ namespace: 'shop', cluster: 'prod-eu', env: 'prod' }, {}, 'Down in shop prod-eu'],
    [{ long: '1h', short: '5m' }, { long: '1h', short: '5m' }, 'Down'],
    [{ job: 'db', instance: 'db1', id: '1767' }, { id: '1767' }, 'Down on db1'],
  ])('says where an alert with the labels %j is', async (labels, groupLabels, title) => {
    expect((await send('ntfy', about([anAlert({ alertname: 'Down', ...labels })], { groupLabels }))).title).toBe(title);
  });

  it.each(SERVICES)('keeps the descriptions of five new alerts in %s, but not of six', async (kind) => {
    expect((await send(kind, about(workers.slice(0, 5)))).body.match(/restarted 5 times/g)).toHaveLength(5);
    expect((await send(kind, about(workers.slice(0, 6)))).body).not.toContain('restarted');
  });

  it('counts the alerts that share only their cluster', async () => {
    const alerts = ['a', 'b'].map((host) => anAlert({ alertname: 'Down', host, cluster: 'prod' }));
    expect((await send('ntfy', about(alerts, { groupLabels: {} }))).title).toBe('Down (2 alerts) in prod');
  });

  it('names an alert in a push if its text has only a longer name', async () => {
    const alerts = ['db1', 'db2'].map((host) => anAlert({ alertname: 'Lag', host }, { summary: `Behind ${host}0` }));
    expect((await send('ntfy', about(alerts))).body).toContain('db1: Behind db10');
  });

  it.each([
    ['Full\n  LABELS = map[instance:[::1]:80 job:db]', 'Full'],
    ['map[a:b] is full, see x[5m]', 'is full, see x[5m]'],
    ['`run --labels=app=web --image=y`', '`run --labels=app=web --image=y`'],
    ['```\nls *\n```', '`ls *`'],
    ['```\nrm a\nls b\n```', "''' rm a ls b '''"],
  ])('shows the description %j in Slack, alone and in a group', async (description, expected) => {
    const alert = anAlert({ alertname: 'A', host: 'a' }, { summary: 'Try `grep "a  b"`', description });
    for (const alerts of [[alert], [alert, disk]]) {
      const { body } = await send('slack', about(alerts));
      expect(body.split(/\n| · | \(/)).toContain(expected);
      expect(body).toContain('`grep "a  b"`');
    }
  });

  it('shortens descriptions before it drops an alert', async () => {
    const alerts = ['a', 'b', 'c', 'd', 'e'].map((host) =>
      anAlert({ alertname: 'Down', host }, { summary: 'Down', description: `${host} failed. ${'Why? '.repeat(90)}` }),
    );
    expect((await send('pushover', about(alerts))).body.match(/failed/g)).toHaveLength(5);
  });

  it('is only text in an email whose html is empty', () => {
    expect(email(SITUATIONS.page, { entry: { html: '' } })).toEqual({ ...email(SITUATIONS.page), html: '' });
  });

  it('keeps the subject of a thread as alerts come and go', () => {
    const entry = { threading: { enabled: true, thread_by_date: 'none' } };
    const fields = { ...page, groupLabels: { alertname: 'PodCrashLooping' } };
    const subjects = [pair, [ended]].map((alerts) => email(about(alerts, fields), { entry }).subject);
    expect(subjects).toEqual(['[Warning] PodCrashLooping', '[Resolved] PodCrashLooping']);
  });
});

describe("the user's templates", () => {
  it.each<[Service, object]>([
    ['slack', { title: 'Ours' }],
    ['slack', { text: '' }],
    ['slack', { pretext: 'Ours' }],
    ['slack', { message_text: 'Ours' }],
    ['slack', { fields: [{ title: 'a', value: 'b' }] }],
    ['mattermost', { attachments: [{ text: 'Ours' }] }],
    ['rocketchat', { text: 'Ours' }],
    ['discord', { content: 'Ours' }],
    ['msteams', { title: 'Ours' }],
    ['msteamsv2', { text: 'Ours' }],
    ['pushover', { title: 'Ours' }],
  ])("keep all of Alertmanager's defaults in %s with %j", async (kind, entry) => {
    expect(await send(kind, about(pair), { language: 'go', entry })).toEqual(
      await send(kind, about(pair), { ...WITH_FLAG, entry }),
    );
  });

  it.each(['slack.default.title', 'slack.default.text', 'slack.default.pretext', '__subject'])(
    "keep all of Alertmanager's defaults if they redefine %s",
    async (name) => {
      const library = await compile({ 'a.tmpl': `{{ define "${name}" }}Ours{{ end }}` });
      expect(await send('slack', about(pair), { language: 'go', library })).toEqual(
        await send('slack', about(pair), { ...WITH_FLAG, library }),
      );
    },
  );

  it("win one by one if they aren't content", async () => {
    const library = await compile({
      'a.tmpl': '{{ define "slack.default.username" }}Ours{{ end }}{{ define "__alertmanagerURL" }}http://a{{ end }}',
    });
    const entry = { channel: '#{{ .CommonLabels.namespace }}', color: '#123456' };
    const { fields } = await send('slack', about(pair), { language: 'go', library, entry });
    expect(fields).toMatchObject({
      channel: '#payments',
      color: '#123456',
      username: 'Ours',
      title_link: 'http://a',
      fallback: expect.stringContaining('A container keeps crashing'),
      title: 'Warning: PodCrashLooping in payments',
    });
  });

  it('win if they call a built-in template by name', async () => {
    const { html, text } = email(SITUATIONS.page, { entry: { html: '{{ template "email.default.html" . }}' } });
    for (const part of [html, text]) expect(part).toContain('Sent by Alertmanager');
    const entry = { message: '{{ template "ntfy.default.message" . }}' };
    expect((await send('ntfy', SITUATIONS.page, { entry })).body).toContain('device=/dev/vda');
  });

  it.each<[Service, string, string]>([
    ['ntfy', 'a.tmpl', '{{ define "ntfy.default.message" }}Ours{{ end }}'],
    ['wecom', 'a.tmpl', '{{ define "__group_chat_message" }}Ours{{ end }}'],
    ['slack', 'slack.default.text.hbs', 'Ours'],
    ['slack', 'tocsin.chat.hbs', 'Ours'],
  ])('win in %s with the file %s', async (kind, name, text) => {
    expect((await send(kind, SITUATIONS.page, { library: await compile({ [name]: text }) })).body).toMatch(/Ours$/);
  });

  it('change only the title with __subject', async () => {
    const library = await compile({ 'a.tmpl': '{{ define "__subject" }}Ours{{ end }}' });
    expect((await send('telegram', SITUATIONS.page, { library })).body).toMatch(/^<b>Ours<\/b>\n<b>Only 4% free/);
    expect(email(SITUATIONS.page, { library })).toEqual({ ...email(SITUATIONS.page), subject: 'Ours' });
  });

  it('can be copies of the layouts', async () => {
    const library = await compile(Object.fromEntries(LAYOUTS.map(({ name, text }) => [`my-${name}.hbs`, text])));
    const entry = { html: '{{> my-tocsin.email}}', text: '{{> my-tocsin.text}}' };
    for (const notification of Object.values(SITUATIONS)) {
      expect(email(notification, { library, entry, language: 'handlebars' })).toEqual(email(notification));
      const chat = await send('slack', notification, { library, entry: { text: '{{> my-tocsin.chat}}' } });
      expect(chat).toEqual(await send('slack', notification));
    }
  });

  it('get a text part without the preheader', () => {
    const { text } = email(SITUATIONS.page, { entry: { html: '{{> tocsin.email}}' }, language: 'handlebars' });
    expect(text).toMatch(/^Critical · Firing since/);
  });

  it("can't call a timeout resolved by mixing message with their own idea of the state", async () => {
    const entry = { text: '{{#if firing}}Bad{{else}}Fixed{{/if}} {{message.headline}}' };
    expect((await send('slack', SITUATIONS['timed out'], { entry })).body).toMatch(/^Unknown/);
  });

  it.each([
    ['page', 'This is a fallback message'],
    ['acknowledged', 'Acknowledged by alice'],
  ] as const)("don't lose a notification (%s) with a broken layout", async (name, expected) => {
    const library = await compile({ 'tocsin.chat.hbs': '{{message.typo}}' });
    expect((await send('slack', SITUATIONS[name], { library })).body).toContain(expected);
  });
});

describe('an alert that contains markup', () => {
  const evil = '<evil> [a](evil) *evil* _evil_ x`evil` ~evil~ @evil\n# evil';
  const script = 'javascript:evil()';
  const alerts = ['1', '2'].map((id) =>
    anAlert(
      { alertname: evil + id, instance: evil, cluster: evil + id, severity: `<evil>${id}`, [evil]: evil },
      {
        summary: evil + id,
        description: id + evil,
        tocsin_no_data: evil + id,
        runbook: script,
        dashboard: 'http://a/"><evil>',
      },
      { generatorURL: script },
    ),
  );
  const notifications = [
    about(alerts, { ...page, why: evil }),
    about(alerts.slice(1), page),
    about(alerts, { reason: 'acknowledged', acknowledgement: { ...acknowledgement, by: evil, note: evil } }),
    about(
      alerts.map((alert) => ({ ...alert, annotations: {}, endsAtMs: END_MS, muted: true })),
      { groupLabels: { [evil]: evil }, suppression: { kind: 'silenced', by: evil, comment: evil, untilMs: null } },
    ),
  ];

  it.each(SERVICES)('adds no formatting, mention, or link in %s', async (kind) => {
    const isHtml = kind === 'telegram' || kind === 'pushover';
    for (const notification of notifications) {
      const { body, fields } = await send(kind, notification, {
        language: 'go',
        entry: kind === 'ntfy' ? { markdown: true } : {},
      });
      expect(body).toMatch(/evil/);
      expect(body.replace(/&filter=[^\s|)]+/g, '')).not.toMatch(isHtml ? /[<@]evil/ : /(?<!\\)[<@*_`~]evil|^# evil/m);
      if (!isHtml) expect(body).not.toMatch(/(?<!\\)\]\(evil/);
      expect(JSON.stringify(fields)).not.toContain(script);
    }
  });

  it.each([
    ['Run `rm ~/_old/*  && dig @ns1`.', 'Run `rm ~/_old/*  &amp;&amp; dig @ns1`.'],
    ['`a` *or*\n```b```', '`a` ∗or∗ `b`'],
    ['`<!channel> <javascript:x|y> @here`', '`&lt;!channel&gt; &lt;javascript:x|y&gt; @\u200bhere`'],
    ['`open *bold*', "'open ∗bold∗"],
    ['in` *a* `word', "in' ∗a∗ 'word"],
    ['`two\n*lines*`', "'two ∗lines∗'"],
  ])('keeps only the balanced code spans of %j in Slack', async (description, expected) => {
    const { body } = await send('slack', about([anAlert({ alertname: 'A' }, { summary: 'Down', description })]));
    expect(body.split('\n')[1]).toBe(expected);
  });

  it('mentions no one from a code span if Slack links names', async () => {
    const notification = about([anAlert({ alertname: 'A' }, { summary: 'Ask `@alice`' })]);
    expect((await send('slack', notification, { entry: { link_names: true } })).body).toContain('`@\u200balice`');
  });

  it.each(notifications)('adds no tag or link to an email', (notification) => {
    const { html } = email(notification);
    expect(html).toContain('&lt;evil&gt;');
    expect(html).not.toMatch(/<evil|href="(?!http)/);
  });
});

describe('a large group', () => {
  const aHost = (instance: string, text: string) =>
    anAlert(
      { alertname: 'Down', instance },
      { summary: `${instance} ${text}`, description: instance + text, runbook: RUNBOOK },
    );
  const hosts = Array.from({ length: 500 }, (_, at) => aHost(`build${at}`, '磁盘已满<&'.repeat(300)));
  const grown = about([...hosts, aHost('payments1', 'is down')], { ...page, ...following(hosts, 'new alerts added') });

  it.each(SERVICES)('keeps the news, the count, and the actions in %s', async (kind) => {
    expect((await send(kind, grown)).body).toMatch(/payments1.*build0.*and 494 more/s);
    const { body, fields } = await send(kind, about(hosts, page));
    const shown = new Set(body.match(/build\d+/g)).size;
    expect(shown).toBeGreaterThan(0);
    expect(body).toContain(`and ${500 - shown} more`);
    for (const url of [RUNBOOK, ...Object.values(links)]) expect(JSON.stringify(fields)).toContain(url);
  });

  it.each(SERVICES.filter((kind) => kind !== 'ntfy'))('links to the alerts that %s leaves out', async (kind) => {
    for (const notification of [grown, about(hosts, page)]) {
      expect((await send(kind, notification)).body).toMatch(/receiver=team(?:\||">)and \d+ more|more\]\(\S+=team\)/);
    }
  });

  it.each(SERVICES)('keeps the actions and the first alert in %s although other URLs are long', async (kind) => {
    const long = `http://grafana.test/${'x'.repeat(2_100)}`;
    const withCharts = { ...disk, generatorURL: long, annotations: { ...disk.annotations, dashboard: long } };
    const { fields } = await send(kind, about([withCharts], page));
    for (const url of [RUNBOOK, links.silence]) expect(JSON.stringify(fields)).toContain(url);
    const withRunbook = { ...disk, annotations: { ...disk.annotations, runbook_url: long + long } };
    expect((await send(kind, about([withRunbook, ...pair], page))).body).toContain('Only 4% free');
  });

  it('gets an email that stays below 100 kB when it is encoded', () => {
    const { html, text } = email(about(hosts, page));
    expect(
      Buffer.from(html + text)
        .toString('latin1')
        .replace(/[^ -~]|=/g, '=00').length,
    ).toBeLessThan(90_000);
    expect(html).toMatch(/Acknowledge.*build0.*and 4\d\d more.*<\/html>$/s);
  });

  it('gets a normal message with 100,000 alerts, of which only the first are formatted', async () => {
    const alerts = Array.from({ length: 100_000 }, (_, at) => aPod(`api-${at}`, { fingerprint: String(at) }));
    const notification = about(alerts, page);
    const { sections } = getMessage(new NotificationFacts(notification, 'team', 'http://tocsin.test'));
    expect(sections[0]?.alerts).toHaveLength(30);
    expect((await send('ntfy', notification)).body).toContain('api-9 and 99,990 more');
    expect(email(notification).html).toContain('and 99,970 more');
  });
});
