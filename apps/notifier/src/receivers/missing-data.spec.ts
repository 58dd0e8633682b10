import { type PeerHandler, HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Integration, Notification } from './integration';
import { aNotification, aNotifiedAlert } from './integration.contract';
import type { NotifiedAlert } from '../storage/notifications/notification-record';
import { integrationKinds, type Kind } from './integration-kinds';
import { emailTest } from './integrations/email/testing/email-test';
import { send } from './integrations/pushover/pushover.integration';
import { GoTemplates } from './templates/go-templates';
import { HbsTemplates } from './templates/handlebars/hbs-templates';
import { NotificationFacts } from './templates/notification-facts';
import type { Templates } from './templates/templates';
import { builtIntegration, builtWithSender } from './testing/built-integration';

const END_MS = Date.UTC(2026, 0, 1, 2);
const go = new GoTemplates(() => END_MS);
const handlebars = new HbsTemplates([], () => END_MS);

function on(instance: string, changes: Partial<NotifiedAlert>, noData?: string): NotifiedAlert {
  const annotations = { summary: 'Disk is full', ...(noData && { tocsin_no_data: noData }) };
  return aNotifiedAlert({
    fingerprint: instance,
    labels: { alertname: 'DiskFull', instance },
    annotations,
    ...changes,
  });
}

const ended = { endsAtMs: END_MS };
const noData = on('db1', {}, 'target db1:9100 is down (connection refused)');
const unknown = on('db2', ended, 'no data for one hour: nobody knows whether this goes on');
const resolved = on('db3', { ...ended, resolution: { text: '71, threshold 80' } });
const timedOut = on('db4', { ...ended, resolution: { text: 'its sender did not send it again', isInferred: true } });

/** A template as people write it. */
const GOOD = '{{ if eq .Status "firing" }}ALARM{{ else }}ALL-IS-WELL{{ end }}';
const chat = { title: GOOD, text: GOOD, color: GOOD };
const groupChat = (url: string) => ({ webhook_url: url, title: GOOD, message: GOOD, mentions: ['ALL-IS-WELL'] });

const ENTRIES: Readonly<Record<Exclude<Kind, 'email' | 'twilio'>, (url: string) => object>> = {
  discord: (url) => ({ webhook_url: url, title: GOOD, message: GOOD, content: GOOD }),
  incidentio: (url) => ({ url, alert_source_token: 't' }),
  jira: (url) => ({ api_url: url, project: 'OPS', issue_type: 'Bug', summary: GOOD, resolve_transition: 'Done' }),
  mattermost: (url) => ({ webhook_url: url, ...chat, pretext: GOOD, icon_emoji: GOOD }),
  msteams: (url) => ({ webhook_url: url, title: GOOD, text: GOOD }),
  msteamsv2: (url) => ({ webhook_url: url, title: GOOD, text: GOOD }),
  ntfy: (url) => ({ api_url: url, topic: 'ops', title: GOOD, message: GOOD, tags: GOOD }),
  opsgenie: (url) => ({ api_url: url, api_key: 'k', note: GOOD }),
  pagerduty: (url) => ({ url, routing_key: 'k', description: GOOD }),
  pushover: () => ({ token: 't', user_key: 'u', title: GOOD, message: GOOD, sound: GOOD, priority: '2' }),
  rocketchat: (url) => ({ api_url: url, token: 't', token_id: 'i', ...chat, emoji: GOOD }),
  slack: (url) => ({ api_url: url, ...chat, pretext: GOOD, icon_emoji: GOOD }),
  sns: (url) => ({
    api_url: url,
    topic_arn: 'arn:aws:sns:eu-west-1:1:ops',
    sigv4: { region: 'eu-west-1', access_key: 'a', secret_key: 's' },
    message: GOOD,
  }),
  telegram: (url) => ({ api_url: url, bot_token: 't', chat_id: 1, message: GOOD }),
  victorops: (url) => ({ api_url: url, api_key: 'k', routing_key: 'r', state_message: GOOD }),
  webex: (url) => ({ api_url: url, room_id: 'r', message: GOOD, http_config: { authorization: { credentials: 't' } } }),
  webhook: (url) => ({ url }),
  wechat: (url) => ({ api_url: url, api_secret: 's', corp_id: 'c', message: GOOD }),
  dingtalk: groupChat,
  feishu: groupChat,
  wecom: groupChat,
  googlechat: groupChat,
};

/** What all of them accept. Jira finds an open issue. */
const ACCEPTED = {
  ...{ ok: true, success: true, errcode: 0, code: 0, access_token: 't', id: '1', event: 'message' },
  issues: [{ key: 'OPS-1', fields: { status: { statusCategory: { key: 'new' } } } }],
};

const ANSWERS: Partial<Record<Kind, string>> = {
  slack: 'ok',
  msteams: '1',
  sns: '<PublishResponse><PublishResult><MessageId>1</MessageId></PublishResult></PublishResponse>',
};

async function deliver(integration: Integration, changes: Partial<Notification>): Promise<void> {
  const notification = aNotification({ reason: 'no data', alerts: [unknown], ...changes });
  expect(await integration.notify(notification, new AbortController().signal)).toMatchObject({ kind: 'delivered' });
}

/** The requests that a server gets for a notification. */
async function received(kind: keyof typeof ENTRIES, changes: Partial<Notification>, own = {}): Promise<string> {
  const answer: PeerHandler = (_, response) => response.end(ANSWERS[kind] ?? JSON.stringify(ACCEPTED));
  const peer = await HttpPeer.start(answer);
  onTestFinished(() => peer.stop());
  const url = `${peer.origin()}/`;
  const entry = { ...ENTRIES[kind](url), ...own };
  const integration =
    kind === 'pushover'
      ? builtWithSender(kind, entry, (config, attempt) => send(config, attempt, url), { templates: go })
      : builtIntegration(kind, entry, { templates: go });
  await deliver(integration, changes);
  const readable = (text: string) => (text.startsWith('{') ? text : decodeURIComponent(text.replaceAll('+', ' ')));
  return peer.requests
    .map(({ method, target, body }) => `${method} ${readable(target)}\n${readable(body)}`.trim())
    .join('\n');
}

describe('The notification that alerts timed out with no data', () => {
  const email = emailTest();

  it('does not look like a recovery in any receiver, whatever its templates say', async () => {
    const shown: string[] = [];
    for (const kind of integrationKinds) {
      // A phone gets no updates.
      if (kind === 'email' || kind === 'twilio') continue;
      // People on call get it like this.
      const requests = await received(kind, { loudness: 'quiet' });
      expect(requests, kind).toContain('o data for one hour: ');
      expect(requests, kind).not.toContain('ALL-IS-WELL');
      shown.push(`==== ${kind}\n${requests}\n`);
    }
    await expect(shown.join('\n')).toMatchFileSnapshot('../../../../test/messages/ended-without-data.txt');
  });

  it('does not look like a recovery in an email', async () => {
    const peer = await email.peerWith();
    await deliver(email.integrationTo(peer.port, { html: GOOD, headers: { Subject: GOOD } }, { templates: go }), {});
    const mail = JSON.stringify(peer.mails);
    expect(mail).toContain('[UNKNOWN] DiskFull');
    expect(mail).toContain('No data for one hour');
    expect(mail).not.toContain('ALL-IS-WELL');
  });

  it('says which alerts have ended how, also in earlier notifications', async () => {
    const previous = { sequence: 1, atMs: 1, firing: ['db3'], resolved: [], withoutData: { db0: 'DiskFull db0' } };
    const alerts = [{ ...noData, ...ended }, unknown, resolved, timedOut];
    const { message } = JSON.parse((await received('ntfy', { alerts, previous })).replace('POST /', ''));
    expect(message.split('\n\n').slice(0, -1)).toEqual([
      'Unknown. No data (target db1:9100 is down (connection refused)): the problem may still be there\n• DiskFull db1',
      'No data for one hour: the problem may still be there\n• DiskFull db2',
      'Timed out earlier with no data: the problem may still be there\n• DiskFull db0',
      'Resolved: 71, threshold 80\n• DiskFull db3',
      'Resolved\n• DiskFull db4',
    ]);
  });

  it('keeps the alert of incident.io open if the last of its alerts has really resolved', async () => {
    expect(await received('incidentio', { alerts: [resolved] })).toContain('{"receiver":"team","status":"firing"');
  });

  it('is resolved for the payload of a webhook, which can ask for more', async () => {
    const payload = {
      text: '{{ .Status }} {{ len .Alerts.Resolved }} {{ .State }}, color{{ template "slack.default.color" . }}',
    };
    expect(await received('webhook', {}, { payload })).toContain('"resolved 1 unknown, color#808080"');
  });
});

describe('Templates, while other alerts fire', () => {
  const render = (templates: Templates, source: string, alerts = [noData, unknown, resolved]): string => {
    const result = templates.of(new NotificationFacts(aNotification({ alerts }), 'team', '')).text(source);
    return result.ok ? result.text : result.error;
  };

  it('do not get an alert that timed out with no data as resolved', () => {
    const source = '{{ range .Alerts }}{{ .Status }} {{ end }}{{ len .Alerts.Resolved }} {{ len .Alerts.Unknown }}';
    expect(render(go, source)).toBe('firing unknown resolved 1 1');
    expect(render(handlebars, '{{#each alerts}}{{status}} {{/each}}{{count resolved}} {{count unknown}}')).toBe(
      'firing unknown resolved 1 1',
    );
  });

  const names = [
    'slack.default.text',
    'rocketchat.default.text',
    'ntfy.default.message',
    'dingtalk.default.message',
    'opsgenie.default.description',
    'msteams.default.text',
    'pushover.default.message',
    'email.default.html',
  ];

  it.each(names)('%s says in words why alerts have no data or have resolved', (name) => {
    const text = render(go, `{{ template "${name}" . }}`);
    expect(text).toContain('No data: target db1:9100 is down (connection refused)');
    expect(text).toContain('No data for one hour: the problem may still be there');
    expect(text).toContain('Resolved: 71, threshold 80');
    expect(text).not.toContain('tocsin_no_data');
  });

  it("give the reason for a timeout, except in Alertmanager's texts", () => {
    const { resolution: _, ...plain } = timedOut;
    for (const source of names.map((name) => `{{ template "${name}" . }}`))
      expect(render(go, source, [timedOut])).toBe(render(go, source, [plain]));
    expect(render(go, '{{ (index .Alerts 0).Resolution }}', [timedOut])).toBe('its sender did not send it again');
    expect(render(handlebars, '{{alerts.[0].note}}', [timedOut])).toContain(
      'Resolved: its sender did not send it again',
    );
  });
});
