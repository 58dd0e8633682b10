import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { integrationKinds, type Kind } from '@tocsin/notifier/receivers/integration-kinds';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { tocsin } from '../testing/fake-server';

// Compile the command's code now, so that it doesn't count toward the first test's timeout.
await Promise.all([import('./template-preview'), import('@tocsin/notifier/config')]);

const SECRET = 'hunter2';
const SECRET_URL = `https://service.test/${SECRET}`;
const EMAIL = { to: 'team@example.org' };

/** For each kind, the settings that can also come from a file, and the other settings. */
const SETTINGS: Record<Kind, readonly [secrets: object, others?: object]> = {
  dingtalk: [{ webhook_url: SECRET_URL, secret: SECRET }],
  discord: [{ webhook_url: SECRET_URL }],
  email: [{ auth_password: SECRET }, { ...EMAIL, auth_username: 'tocsin' }],
  feishu: [{ webhook_url: SECRET_URL, secret: SECRET }],
  googlechat: [{ webhook_url: SECRET_URL }],
  incidentio: [{ url: SECRET_URL, alert_source_token: SECRET }],
  jira: [
    {},
    {
      api_url: 'https://jira.test',
      project: 'OPS',
      issue_type: 'Bug',
      resolve_transition: 'Done',
      reopen_transition: 'Open',
    },
  ],
  mattermost: [{ webhook_url: SECRET_URL }],
  msteams: [{ webhook_url: SECRET_URL }],
  msteamsv2: [{ webhook_url: SECRET_URL }],
  ntfy: [
    { token: SECRET },
    { topic: SECRET, actions: [{ action: 'http', label: 'Fix', url: 'https://fix.test', headers: { Key: SECRET } }] },
  ],
  opsgenie: [{ api_key: SECRET }],
  pagerduty: [{ routing_key: `{{ "${SECRET}" }}` }],
  pushover: [{ token: SECRET, user_key: SECRET }],
  rocketchat: [{ token: SECRET, token_id: SECRET }],
  slack: [{ api_url: SECRET_URL }],
  sns: [{}, { topic_arn: 'arn:aws:sns:us-east-2:1:alerts', sigv4: { access_key: 'a', secret_key: SECRET } }],
  telegram: [{ bot_token: SECRET, chat_id: 7 }],
  twilio: [{ auth_token: SECRET }, { account_sid: `AC${'0'.repeat(32)}`, from: '+15550100', to: '+15550101' }],
  victorops: [{ api_key: SECRET }, { routing_key: 'db' }],
  webex: [{}, { room_id: 'db', http_config: { authorization: { credentials_file: '/missing' } } }],
  webhook: [{ url: SECRET_URL }, { http_config: { tls_config: { ca_file: '/missing' } } }],
  wechat: [{ api_secret: SECRET }, { corp_id: 'corp' }],
  wecom: [{ webhook_url: SECRET_URL }],
};

let directory: string;
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'tocsin-preview-'))));
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

function write(name: string, content: string | object): string {
  writeFileSync(join(directory, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(directory, name);
}

const readHtml = (name = 'team') => readFileSync(join(directory, `preview-${name}-email-0.html`), 'utf8');

/** Runs the command with a configuration whose receiver `team` has these settings. */
function preview(receiver: object, ...argv: string[]) {
  const file = write('alertmanager.yml', {
    global: { smtp_smarthost: 'smtp.test:25', smtp_from: 'tocsin@example.org' },
    templates: ['*.hbs'],
    route: { receiver: 'team', group_by: ['alertname'], labels: { owner: '{{ .Receiver }} lead' } },
    receivers: [{ name: 'team', ...receiver }],
  });
  return tocsin('template', 'preview', `--config.file=${file}`, `--html.directory=${directory}`, ...argv);
}

describe('tocsin template preview', () => {
  it.each(integrationKinds)('shows the message of %s without a connection, a secret, or its file', async (kind) => {
    const connect = vi.spyOn(Socket.prototype, 'connect');
    const [secrets, others] = SETTINGS[kind];
    const files = Object.fromEntries(Object.keys(secrets).map((name) => [`${name}_file`, '/missing']));
    const receiver = { [`${kind}_configs`]: [secrets, files].map((one) => ({ ...one, ...others })) };
    for (const sample of ['firing', 'group', 'resolved']) {
      const { code, out, err } = await preview(receiver, 'team', `--sample=${sample}`);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      const message = expect.stringMatching(sample === 'resolved' ? /\w/ : /Disk ?Full/);
      expect(out.split(/^# team\/.*\n/m)).toEqual(['', message, message]);
      expect(out).not.toContain(SECRET);
    }
    // Other test files share this process, and their clients may still be reconnecting to 127.0.0.1.
    expect(connect.mock.calls.flat(2)).not.toContainEqual(
      expect.objectContaining({ host: expect.stringMatching(/\.[a-z]/) }),
    );
  });

  it.each(integrationKinds)('shows one trend for %s only if it is an email, a chat, or a push', async (kind) => {
    const others = ['incidentio', 'jira', 'opsgenie', 'pagerduty', 'sns', 'twilio', 'victorops', 'webhook'];
    const [secrets, settings] = SETTINGS[kind];
    for (const sample of ['firing', 'group', 'resolved']) {
      const { out } = await preview(
        { [`${kind}_configs`]: [{ ...secrets, ...settings }] },
        'team',
        `--sample=${sample}`,
      );
      const count = others.includes(kind) || sample === 'resolved' ? 0 : 1;
      expect(out.match(/[▁-▇]{12} 32% → 4% in 1h/g) ?? [], sample).toHaveLength(count);
    }
  });

  it("prints an email's subject and text, and writes its HTML", async () => {
    const { out } = await preview({ email_configs: [EMAIL] }, 'team');
    expect(out).toContain('Subject: [FIRING:1] DiskFull (db1:9100 node /var critical)\n');
    expect(out).toContain('Only 4% free on /var');
    expect(readHtml()).toContain('Only 4% free on /var</h1>');
    expect(readHtml()).not.toContain('Acknowledge');
  });

  it('shows a page for a person', async () => {
    const file = write('oncall.yml', { people: { alice: { contacts: [{ email: 'alice@example.org' }] } } });
    const { out } = await preview({}, 'alice', `--oncall.file=${file}`);
    expect(out).toContain('Subject: [Critical] DiskFull');
    expect(readHtml('alice')).toContain('>Acknowledge</a>');
  });

  it("shows texts line by line, with the route's labels", async () => {
    const payload = { text: 'for\n\n{{ .RouteLabels.owner }}' };
    const { out } = await preview({ slack_configs: [{ api_url: SECRET_URL, ...payload }] }, 'team');
    expect(out).toContain('    text: |-\n      for\n\n      team lead\n');
  });

  it('leaves out resolved alerts unless the integration sends them', async () => {
    const receiver = { email_configs: [EMAIL, { ...EMAIL, send_resolved: true }] };
    expect((await preview(receiver, 'team', '--sample=group', '--integration=email/0')).out).not.toContain('db4');
    expect((await preview(receiver, 'team', '--sample=group', '--integration=email/1')).out).toContain('db4');
    expect((await preview(receiver, 'team', '--sample=resolved')).out).toMatch(/Sends nothing.*\[RESOLVED\]/s);
  });

  it('shows the alerts of a payload, even a large one', async () => {
    const alerts = Array.from({ length: 500 }, (_, at) => ({ labels: { alertname: `磁盘${at}` } }));
    const file = write('payload.json', { alerts });
    const { out } = await preview({ webhook_configs: [{ url: SECRET_URL }] }, 'team', `--template.data=${file}`);
    expect(out.match(/alertname: 磁盘\d+\n/g)).toHaveLength(500);
    expect(out).not.toContain('startsAt: 0001');
  });

  it.each([
    ['Go', { email_configs: [{ ...EMAIL, html: '{{ .Nope }}' }] }, /team\/email\/0: template error.*Nope/],
    [
      'Handlebars',
      { template_language: 'handlebars', email_configs: [{ ...EMAIL, html: '{{> nope}}' }] },
      /template error.*nope/,
    ],
    ['a chat', { slack_configs: [{ api_url: SECRET_URL, text: '{{ .Nope }}' }] }, /slack\/0: template error.*Nope/],
    ['an address', { email_configs: [{ to: '{{ .Nope }}' }] }, /would fail: failed to template 'to'/],
    ['a secret', { webhook_configs: [{ url: `${SECRET_URL}{{ .Nope }}` }] }, /would fail: failed to template url/],
  ])('fails for a broken template in %s, and shows only the other integrations', async (_, receiver, error) => {
    const { code, out, err } = await preview({ ...receiver, ntfy_configs: [{ topic: SECRET }] }, 'team');
    expect({ code, err }).toEqual({ code: 1, err: expect.stringMatching(error) });
    expect(err).not.toContain(SECRET);
    expect(out.match(/^# .*/gm)).toEqual(['# team/ntfy/0']);
    expect(existsSync(join(directory, 'preview-team-email-0.html'))).toBe(false);
  });

  it.each([
    [['alice'], 'unknown receiver "alice"; for a person, add --oncall.file'],
    [['team', '--integration=slack/0'], 'available: email/0'],
    [['team', '--template.data=@'], 'expected at least one alert'],
    [['team', '--template.data=@', '--sample=group'], 'cannot be used together'],
  ])('rejects %j', async (argv, error) => {
    const file = write('empty.json', {});
    const result = await preview({ email_configs: [EMAIL] }, ...argv.map((arg) => arg.replace('@', file)));
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining(error) });
  });

  it('shows the email of examples/templates', async () => {
    const file = '--config.file=examples/templates/alertmanager.yml';
    expect(await tocsin('template', 'preview', 'team', file, `--html.directory=${directory}`)).toMatchObject({
      code: 0,
    });
    expect(readHtml()).toContain('Need help?');
  });
});

describe('tocsin template show', () => {
  it.each(['email', 'tocsin.email', 'tocsin.email.hbs'])('prints %s, whose copy replaces the layout', async (name) => {
    const { out } = await tocsin('template', 'show', name);
    write('tocsin.email.hbs', out.replace('Sent by Tocsin', 'Sent by us'));
    await preview({ email_configs: [EMAIL] }, 'team');
    expect(readHtml()).toContain('Sent by us to team');
  });

  it('lists the layouts if the name is missing or unknown', async () => {
    expect((await tocsin('template', 'show')).out).toBe('tocsin.email\ntocsin.text\ntocsin.chat\ntocsin.push\n');
    expect(await tocsin('template', 'show', 'slack')).toMatchObject({
      code: 1,
      err: expect.stringContaining('tocsin.chat'),
    });
  });
});
