import { truncateRunes } from '@tocsin/common/text';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { type ReceivedMail, SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ALERT_GROUPS, type AlertGroupCase } from '../../support/alert-groups';
import { Alertmanager } from '../../support/alertmanager';
import { postAlerts } from '../../support/alertmanager-api';
import type { PostableAlert } from '../../support/alerts';
import { CUSTOM_TEMPLATES } from '../../support/custom-templates';
import { withoutGroupFilter } from '../../support/oracle-templates';
import { toVisibleEmail } from '../../support/visible-email';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

/**
 * Compares messages made with the default templates: those of Debian's Alertmanager 0.25 and those of Tocsin for the same
 * alerts.
 *
 * Not compared: kinds and fields that 0.25 does not have (msteams and later kinds, `notification_reason` and `routeLabels` of
 * a webhook), and Pushover and SNS, whose URL cannot be set. Their texts are those of Webex. Differences of later versions:
 * - PagerDuty's `details` that are valid YAML are sent as objects: here they are set to texts that are not valid YAML;
 * - texts for WeChat (2 048 bytes) and Discord (4 096 characters) are truncated: only their beginnings are compared.
 * Differences of Tocsin (`docs/reference/compatibility.md`): links lead to the group, not to all alerts of the receiver, and Telegram messages
 * with too much markup become fallback messages.
 */

const WAIT_MS = 2_000;
const INTERVAL_MS = 4_000;

/** Integrations by kind, all with their default templates. */
const entries = (address: string) => ({
  webhook: { url: `${address}/webhook` },
  slack: { api_url: `${address}/slack`, channel: '#ops', send_resolved: true },
  opsgenie: { api_url: `${address}/opsgenie`, api_key: 'k' },
  victorops: { api_url: `${address}/victorops`, api_key: 'k', routing_key: 'r' },
  pagerduty: {
    url: `${address}/pagerduty`,
    routing_key: 'k',
    details: {
      firing: '`{{ template "pagerduty.default.instances" .Alerts.Firing }}',
      resolved: '`{{ template "pagerduty.default.instances" .Alerts.Resolved }}',
      num_firing: '`{{ .Alerts.Firing | len }}',
      num_resolved: '`{{ .Alerts.Resolved | len }}',
    },
  },
  wechat: { api_url: `${address}/wechat`, api_secret: 's', corp_id: 'c', send_resolved: true },
  discord: { webhook_url: `${address}/discord` },
  webex: { api_url: `${address}/webex`, room_id: 'r', http_config: { authorization: { credentials: 'x' } } },
  telegram: { api_url: `${address}/telegram`, bot_token: 't', chat_id: 1 },
});

const kinds = [...Object.keys(entries('')), 'custom'];
const indexed = ALERT_GROUPS.map((group, index) => ({ ...group, index }));

function configOf({ sink, smtp, caFile }: { sink: HttpPeer; smtp: SmtpPeer; caFile: string }): string {
  const receivers = indexed.map(({ index }) => {
    const address = `${sink.origin()}/${index}`;
    const sections = Object.entries(entries(address)).map(([kind, entry]) => [`${kind}_configs`, [entry]] as const);
    const custom = {
      api_url: `${address}/custom`,
      channel: 'c',
      title: '{{ template "__subject" . }}',
      text: '{{ range .Alerts }}{{ .Annotations.summary }} on {{ .Labels.instance | toUpper }}\n{{ end }}',
      fields: CUSTOM_TEMPLATES.map((value, nth) => ({ title: `${nth}`, value })),
      send_resolved: true,
    };
    const all = Object.fromEntries(
      sections.map(([key, list]) => [key, key === 'slack_configs' ? [...list, custom] : list]),
    );
    const email = { to: `to-${index}@example.test`, send_resolved: true };
    return { name: `team.${index}`, ...all, email_configs: [email] };
  });
  return JSON.stringify({
    global: {
      smtp_smarthost: `127.0.0.1:${smtp.port}`,
      smtp_from: 'Alerts <alerts@example.test>',
      smtp_auth_username: 'me',
      smtp_auth_password: 'pass',
      smtp_require_tls: true,
    },
    route: {
      receiver: 'team.0',
      group_by: ['group'],
      group_wait: `${WAIT_MS}ms`,
      group_interval: `${INTERVAL_MS}ms`,
      routes: indexed.map(({ index }) => ({ receiver: `team.${index}`, matchers: [`case="${index}"`] })),
    },
    receivers: receivers.map((receiver) => ({
      ...receiver,
      email_configs: receiver.email_configs.map((entry) => ({ ...entry, tls_config: { ca_file: caFile } })),
    })),
  });
}

/** A notifier and its receivers. */
class NotifierUnderTest {
  private constructor(
    readonly url: string,
    readonly sink: HttpPeer,
    readonly smtp: SmtpPeer,
  ) {}

  static async start(
    start: (config: string) => Promise<{ url: string; stop(): Promise<unknown> }>,
    authority: TestAuthority,
  ): Promise<NotifierUnderTest> {
    const { cert, key } = authority.issue('mail', 'IP:127.0.0.1');
    const sink = await started.add(HttpPeer.start(({ target }, response) => response.end(answerTo(target))));
    const smtp = await started.add(
      SmtpPeer.start({
        cert,
        key,
        authOptional: false,
        allowInsecureAuth: false,
        authMethods: ['PLAIN'],
        onAuth: ({ username, password }, _, done) =>
          password === 'pass' ? done(null, { user: username }) : done(new Error('wrong password')),
      }),
    );
    const { url } = await started.add(start(configOf({ sink, smtp, caFile: authority.caFile })));
    return new NotifierUnderTest(url, sink, smtp);
  }

  private sent(kind: string, index: number): readonly ReceivedRequest[] {
    const prefix = `/${index}/${kind}`;
    const all = this.sink.requests.filter(({ target }) => target.startsWith(prefix) && !target.includes('gettoken'));
    return withoutRetries(all, ({ body }) => body);
  }

  /** Requests of an integration kind about a group, in order. */
  requests(kind: string, index: number): { body: unknown }[] {
    return this.sent(kind, index).map(({ method, target, body }) => ({ method, target, body: comparable(kind, body) }));
  }

  private listEmailsTo(index: number): readonly ReceivedMail[] {
    const all = this.smtp.mails.filter(({ to }) => to.includes(`to-${index}@example.test`));
    return withoutRetries(all, ({ parsed }) => JSON.stringify(toVisibleEmail(parsed)));
  }

  emails(index: number): object[] {
    return this.listEmailsTo(index).map(({ parsed, secure, user }) => {
      const { links, ...smtp } = toVisibleEmail(parsed);
      return { ...smtp, links: links.map(withoutGroupFilter), secure, user };
    });
  }

  get counts(): number[][] {
    return indexed.map(({ index }) => [
      ...kinds.map((kind) => this.sent(kind, index).length),
      this.listEmailsTo(index).length,
    ]);
  }
}

/** Leaves out repetitions. On a busy machine, a sender can time out and retry a message that has already arrived. */
function withoutRetries<T>(messages: readonly T[], toContent: (message: T) => string): readonly T[] {
  if (messages.length < 2) return messages;
  return [...new Map(messages.map((message) => [toContent(message), message])).values()];
}

function answerTo(target: string): string {
  if (target.includes('/wechat')) return '{"errcode":0,"errmsg":"ok","access_token":"t","expires_in":7200}';
  if (target.includes('/telegram')) return '{"ok":true,"result":{"message_id":1,"chat":{"id":1},"date":1}}';
  return 'ok';
}

/** The body without fields that only one version has. */
function comparable(kind: string, body: string): unknown {
  return JSON.parse(body, (name, value: unknown) => {
    if (kind === 'webhook' && /^(?:notification_reason|routeLabels)$/.test(name)) return undefined;
    if (typeof value !== 'string') return value;
    const isCut = (kind === 'wechat' && name === 'content') || (kind === 'discord' && name === 'description');
    return withoutGroupFilter(isCut ? value.slice(0, 1_900) : value);
  });
}

const started = new Started();
afterAll(() => started.stopAll());
let theirs: NotifierUnderTest;
let ours: NotifierUnderTest;

beforeAll(async () => {
  const authority = new TestAuthority();
  await started.add({ stop: async () => authority.remove() });
  const flags = ['--web.external-url=http://alerts.test/am/', '--web.route-prefix=/', '--log.level=debug'];
  [theirs, ours] = await Promise.all([
    NotifierUnderTest.start((config) => Alertmanager.start(config, flags), authority),
    NotifierUnderTest.start(
      (config) => startNotifier({ config, flags: [...flags, '--receiver.alertmanager-messages'] }),
      authority,
    ),
  ]);
  const nowMs = Date.now();
  const alerts = indexed.flatMap((group, index) => alertsOf(group, index, nowMs));
  await Promise.all([theirs, ours].map(({ url }) => fireTogether(url, alerts)));
  await waitForNotifications(1);
  const resolved = indexed.flatMap((group, index) => alertsOf(group, index, nowMs).slice(0, group.resolving));
  const endsAt = new Date(Date.now() - 100).toISOString();
  await Promise.all(
    [theirs, ours].map(({ url }) =>
      postAlerts(
        url,
        resolved.map((alert) => ({ ...alert, endsAt })),
      ),
    ),
  );
  await waitForNotifications(2);
}, 180_000);

/**
 * Posts the alerts, and silences them until all of them are in their groups. Otherwise, a slow Alertmanager would flush
 * a group with only its first alert, as it does for any alert that is older than `group_wait` when it arrives.
 */
async function fireTogether(url: string, alerts: readonly PostableAlert[]): Promise<void> {
  const silence = {
    matchers: [{ name: 'case', value: '.+', isRegex: true }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'test',
    comment: 'The groups are incomplete.',
  };
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(silence) };
  const { silenceID } = (await (await fetch(`${url}/api/v2/silences`, request)).json()) as { silenceID: string };
  await postAlerts(url, alerts);
  await waitFor('complete groups', async () => {
    const groups = (await (await fetch(`${url}/api/v2/alerts/groups`)).json()) as { alerts: unknown[] }[];
    return groups.flatMap((group) => group.alerts).length === alerts.length;
  });
  const expired = await fetch(`${url}/api/v2/silence/${silenceID}`, { method: 'DELETE' });
  expect(expired.status).toBe(200);
}

/** Time zone offsets must be preserved. */
function alertsOf({ name, alerts }: AlertGroupCase, index: number, nowMs: number): PostableAlert[] {
  return alerts.map((alert, nth) => ({
    ...alert,
    labels: { group: name, case: `${index}`, ...alert.labels },
    startsAt: nth % 2 === 0 ? new Date(nowMs).toISOString() : inBerlin(nowMs),
    endsAt: new Date(nowMs + 3_600_000).toISOString(),
  }));
}

function inBerlin(ms: number): string {
  return new Date(ms + 7_200_000).toISOString().replace('Z', '+02:00');
}

async function waitForNotifications(phase: 1 | 2): Promise<void> {
  const wanted = indexed.map(({ resolving }) =>
    kinds.map(() => (phase === 2 && resolving > 0 ? 2 : 1)).concat(phase === 2 && resolving > 0 ? 2 : 1),
  );
  await waitFor(
    () => `all notifications; sent were ${JSON.stringify([theirs.counts, ours.counts])} of ${JSON.stringify(wanted)}`,
    () => [theirs, ours].every(({ counts }) => JSON.stringify(counts) === JSON.stringify(wanted)),
    { everyMs: 100 },
  );
}

describe.each(indexed)('default templates for the group "$name"', ({ index, name }) => {
  it.each(kinds)('give the same message as in Alertmanager: %s', (kind) => {
    if (kind === 'telegram' && name === 'many') return expectFallbackMessage(index);
    const expected = theirs.requests(kind, index);
    expect(ours.requests(kind, index)).toEqual(kind === 'opsgenie' ? expected.map(withinLimit) : expected);
  });

  it('give the same email as in Alertmanager', () => {
    expect(ours.emails(index)).toEqual(theirs.emails(index));
    expect(ours.emails(index)[0]).toMatchObject({ secure: true, user: 'me' });
  });
});

/** Opsgenie accepts descriptions of 15,000 characters. Alertmanager does not cut them. */
function withinLimit<T extends { readonly body: unknown }>(request: T): T {
  const body = request.body as { readonly description?: string };
  if (body.description === undefined) return request;
  return { ...request, body: { ...body, description: truncateRunes(body.description, 15_000) } };
}

/** Tocsin sends the fallback message, which starts with the subject. */
function expectFallbackMessage(index: number): void {
  for (const { body } of ours.requests('telegram', index)) {
    expect(body).toMatchObject({
      text: expect.stringMatching(/^\[FIRING:\d+\] DiskFull many\n\n(?:firing|resolved) \{alertname="DiskFull"/),
    });
    expect(body).not.toHaveProperty('parse_mode');
  }
}
