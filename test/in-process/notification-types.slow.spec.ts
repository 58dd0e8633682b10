import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { integrationKinds } from '@tocsin/notifier/receivers/integration-kinds';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { everyKind, pushover, slackApp } from './support/every-kind';
import { FakeServices } from './support/fake-services';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const INTERVAL_MS = 5 * 60_000;
const EXTERNAL_URL = 'http://tocsin.test';

/**
 * Starts a notifier whose group goes to the receiver `team`. `inStep` is the receiver that its escalation policy pages,
 * or null for no on-call file.
 */
async function start(receivers: (services: FakeServices) => object[], inStep: string | null = null) {
  const services = await started.add(FakeServices.start());
  const directory = await started.add(new TempDirectory());
  const policies = { escalation_policies: { team: { steps: [{ notify: [{ receiver: inStep }] }] } } };
  const onCallFile = inStep && directory.write('oncall.yml', JSON.stringify(policies));
  const notifier = new ClockedNotifier(new FakeClock(NOON_MS), { onCallFile, externalUrl: EXTERNAL_URL });
  await started.add(notifier);
  const route = { receiver: 'team', group_by: ['alertname'], group_wait: '0s', group_interval: '5m' };
  await notifier.start(JSON.stringify({ route, receivers: receivers(services) }));
  const send = async (instances: string[], endsInMs: number, annotations = {}) => {
    const endsAt = new Date(notifier.clock.nowMs() + endsInMs).toISOString();
    const alerts = instances.map((instance) => ({ labels: { alertname: 'DiskFull', instance }, annotations, endsAt }));
    await notifier.request('POST', '/api/v2/alerts', alerts);
    await notifier.pass(INTERVAL_MS);
  };
  const acknowledgement = async (method: string, instance?: string) => {
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as { groups: { id: string }[] };
    const alerts = (await notifier.request('GET', `/api/v2/alerts?filter=instance=${instance}`)) as Fingerprinted[];
    const body = { by: 'bob', note: 'looking', ...(instance && { alerts: alerts.map((one) => one.fingerprint) }) };
    const path = `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`;
    await notifier.request(method, path, method === 'POST' ? body : undefined);
    await notifier.pass(INTERVAL_MS);
  };
  return {
    services,
    notifier,
    fire: (...instances: string[]) => send(instances, 24 * 3_600_000),
    resolve: (...instances: string[]) => send(instances, 0),
    loseData: (...instances: string[]) => send(instances, 0, { tocsin_no_data: 'target is down' }),
    acknowledge: (instance?: string) => acknowledgement('POST', instance),
    unacknowledge: () => acknowledgement('DELETE'),
  };
}

interface Fingerprinted {
  readonly fingerprint: string;
}

const COLOR = /"(?:color|themeColor)":"?([#\w]+)/;
const TITLE = /\[(?:FIRING|RESOLVED|ACKNOWLEDGED|UNKNOWN)/;
const STATE = /🔴|Acknowledged|Resolved(?=: Disk)|No data/;
const WORDING = /Acknowledged|Resolved(?=: Disk)|No data|[Ff]iring/;

/** What to look for in the requests of each row of the table. */
const SIGNS: Readonly<Record<string, readonly RegExp[]>> = {
  pagerduty: [/"event_action":"(\w+)/, /\[UNKNOWN/],
  opsgenie: [/\/(\w+)(?:\?| \{)/],
  victorops: [/"message_type":"(\w+)/, /"ack_author":"(\w+)/],
  incidentio: [/"status":"(\w+)/, /"(acknowledgement)"/],
  jira: [/^POST \S+\/(issue|comment|transitions) /, /^PUT/, /Acknowledged by bob/],
  slack: [COLOR, /<!channel>/],
  'slack-app': [/chat\.(\w+)/, COLOR, WORDING],
  msteams: [COLOR],
  msteamsv2: [COLOR],
  discord: [COLOR, /@everyone/, /"(flags)":4096/],
  mattermost: [COLOR, /@channel/, /"priority":"(\w+)/],
  rocketchat: [COLOR],
  webex: [WORDING],
  wechat: [WORDING],
  dingtalk: [STATE, /carol/],
  feishu: [/"template":"(\w+)/, /carol/],
  wecom: [STATE, /carol/],
  googlechat: [STATE, /carol/],
  telegram: [/sendMessage/, /"disable_(notification)"/, /"(reply)_parameters"/],
  pushover: [/cancel/, /priority=(-?\d)/, /siren/],
  ntfy: [/"priority":(\d)/, /"tags":\["(\w+)/],
  twilio: [/Calls/],
  sns: [TITLE],
  email: [TITLE, /X-Priority/],
  webhook: [/"notification_reason":"([^"]+)/],
  payload: [/"text":"(\w+)/],
  'payload-type': [/"text":"(\w+)/],
};

/** The receiver and the row of a request, such as `team/slack`. */
function rowOf({ target, body }: ReceivedRequest): string {
  if (target === '/') return `${/"topic":"(\w+)/.exec(body)?.[1]}/ntfy`;
  if (target.startsWith('/1/')) return `${/token=(\w+)/.exec(target)?.[1]}/pushover`;
  return target.split(/[/?]/).slice(1, 3).join('/');
}

/** Returns what has arrived since the last call, by receiver and row. */
function takeArrivals({ requests, smtp }: FakeServices): (row: string) => string {
  const arrived = [
    ...requests.splice(0).map((one) => {
      const body = one.body.startsWith('{') ? JSON.stringify(JSON.parse(one.body)) : decodeURIComponent(one.body);
      return { row: rowOf(one), text: `${one.method} ${one.target} ${body}` };
    }),
    ...smtp.mails.splice(0).map(({ to, text }) => ({ row: `${to[0]?.split('@')[0]}/email`, text })),
  ];
  const signsIn = (row: string, text: string): string[] =>
    SIGNS[row.split('/')[1]!]!.flatMap((sign) => sign.exec(text)?.at(-1)?.replace('[', '') ?? []);
  return (row) => arrived.flatMap((one) => (one.row === row ? signsIn(row, one.text) : [])).join(' ') || '-';
}

describe('what arrives at each service', () => {
  it('pages or updates by notification type: page | update | acknowledged | unacknowledged | resolved | timed out', async () => {
    const run = await start((services) => [everyKind('team', services), everyKind('step', services)], 'step');
    const columns: ((row: string) => string)[] = [];
    const record = async (happening: Promise<void>) =>
      columns.push(await happening.then(() => takeArrivals(run.services)));
    await record(run.fire('db1', 'db2'));
    await record(run.resolve('db2'));
    await record(run.acknowledge());
    await run.notifier.pass(3 * INTERVAL_MS);
    await record(run.unacknowledge());
    await record(run.resolve('db1'));
    // Otherwise it would count as one flapping alert.
    await run.notifier.pass(4 * INTERVAL_MS);
    await run.fire('db3');
    takeArrivals(run.services);
    await record(run.loseData('db3'));
    const rows = (name: string): string[] =>
      Object.keys(SIGNS).map((row) => `${row}: ${columns.map((column) => column(`${name}/${row}`)).join(' | ')}`);

    expect(Object.keys(SIGNS)).toEqual(expect.arrayContaining([...integrationKinds]));
    expect(rows('team')).toMatchInlineSnapshot(`
      [
        "pagerduty: trigger | trigger | acknowledge | resolve trigger | resolve | trigger UNKNOWN",
        "opsgenie: alerts | alerts | acknowledge | unacknowledge alerts | close | notes",
        "victorops: CRITICAL | CRITICAL | ACKNOWLEDGEMENT bob | RECOVERY CRITICAL | RECOVERY | INFO",
        "incidentio: firing | firing | firing acknowledgement | firing | resolved | firing",
        "jira: issue | PUT | PUT Acknowledged by bob | PUT | PUT transitions | comment",
        "slack: danger <!channel> | danger <!channel> | #439fe0 | danger <!channel> | good <!channel> | #808080",
        "slack-app: postMessage danger Firing | update danger firing | update #439fe0 Acknowledged | postMessage danger firing | update good Resolved | update #808080 No data",
        "msteams: 8C1A1A | 8C1A1A | 439FE0 | 8C1A1A | 2DC72D | 808080",
        "msteamsv2: Attention | Attention | Accent | Attention | Good | Default",
        "discord: 10038562 @everyone | 10038562 @everyone | 4431840 flags | 10038562 @everyone | 3066993 @everyone | 8421504",
        "mattermost: danger @channel urgent | danger @channel urgent | #439fe0 | danger @channel urgent | good @channel urgent | #808080",
        "rocketchat: red | red | #439fe0 | red | green | #808080",
        "webex: Firing | firing | Acknowledged | firing | Resolved | No data",
        "wechat: Firing | firing | Acknowledged | firing | Resolved | No data",
        "dingtalk: 🔴 carol | 🔴 carol | Acknowledged | 🔴 carol | Resolved | No data",
        "feishu: red carol | red carol | blue | red carol | green | grey",
        "wecom: 🔴 carol | 🔴 carol | Acknowledged | 🔴 carol | Resolved | No data",
        "googlechat: 🔴 carol | 🔴 carol | Acknowledged | 🔴 carol | Resolved | No data",
        "telegram: sendMessage | sendMessage | sendMessage notification reply | sendMessage | sendMessage | sendMessage",
        "pushover: 2 siren | cancel 2 siren | cancel -1 | 2 siren | cancel 0 siren | 0",
        "ntfy: 4 rotating_light | 4 rotating_light | 2 ok_hand | 4 rotating_light | 2 white_check_mark | 3 grey_question",
        "twilio: Calls | - | - | - | - | -",
        "sns: FIRING | FIRING | ACKNOWLEDGED | FIRING | RESOLVED | UNKNOWN",
        "email: FIRING X-Priority | FIRING X-Priority | ACKNOWLEDGED | FIRING X-Priority | RESOLVED X-Priority | UNKNOWN",
        "webhook: first notification | some alerts resolved | acknowledged | not acknowledged | all alerts resolved | no data",
        "payload: firing | firing | - | - | resolved | resolved",
        "payload-type: page | update | acknowledged | unacknowledged | resolved | unknown",
      ]
    `);
    // In a step of an escalation policy, only pages wake someone.
    expect(rows('step').filter((row) => !rows('team').includes(row))).toMatchInlineSnapshot(`
      [
        "discord: 10038562 @everyone | 10038562 @everyone flags | 4431840 flags | 10038562 @everyone | 3066993 @everyone flags | 8421504",
        "dingtalk: 🔴 carol | 🔴 | Acknowledged | 🔴 carol | Resolved | No data",
        "feishu: red carol | red | blue | red carol | green | grey",
        "wecom: 🔴 carol | 🔴 | Acknowledged | 🔴 carol | Resolved | No data",
        "googlechat: 🔴 carol | 🔴 | Acknowledged | 🔴 carol | Resolved | No data",
        "telegram: sendMessage | sendMessage notification | sendMessage notification reply | sendMessage | sendMessage notification | sendMessage",
        "pushover: 2 siren | -1 siren | cancel -1 | 2 siren | cancel 0 siren | 0",
        "ntfy: 4 rotating_light | 2 rotating_light | 2 ok_hand | 4 rotating_light | 2 white_check_mark | 3 grey_question",
        "twilio: Calls | - | - | Calls | - | -",
        "payload: firing | firing | - | firing | resolved | resolved",
      ]
    `);
  });
});

describe('Google Chat', () => {
  it('gets one thread for each outage', async () => {
    const run = await start(({ http }) => [{ name: 'team', googlechat_configs: [{ webhook_url: http.origin() }] }]);
    await run.fire('db1');
    await run.fire('db2');
    await run.acknowledge();
    await run.resolve('db1', 'db2');
    await run.fire('db3');
    await run.resolve('db3');
    const threads = run.services.requests.map(({ body }) => /"threadKey":"(\w+)"/.exec(body)?.[1]);
    expect(threads.map((key) => threads.indexOf(key))).toEqual([0, 0, 0, 0, 4, 4]);
  });
});

describe('a group chat that accepts 20 messages a minute', () => {
  it.each(['dingtalk', 'wecom'])('gets all of 50 alert groups without exceeding its limit: %s', async (kind) => {
    const run = await start(({ http }) => [{ name: 'team', [`${kind}_configs`]: [{ webhook_url: http.origin() }] }]);
    const arrivalsMs: number[] = [];
    run.services.http.answer = (_, response) => {
      arrivalsMs.push(run.notifier.clock.nowMs());
      response.end('{"errcode":0,"errmsg":"ok"}');
    };
    const alerts = Array.from({ length: 50 }, (_, index) => ({ labels: { alertname: `Alert${index}` } }));
    await run.notifier.request('POST', '/api/v2/alerts', alerts);
    await run.notifier.pass(4 * 60_000);
    expect(arrivalsMs).toHaveLength(50);
    const spansOf20Ms = arrivalsMs.slice(19).map((atMs, index) => atMs - arrivalsMs[index]!);
    expect(Math.min(...spansOf20Ms)).toBeGreaterThan(60_000);
  });
});

describe('an emergency of Pushover', () => {
  const users = ({ ringing }: FakeServices): string[] => ringing.map(({ user }) => user).sort();

  it("rings once, until all alerts are acknowledged or over, even after a restart, with Alertmanager's requests", async () => {
    const run = await start((services) => [{ name: 'team', pushover_configs: [pushover(services, 'bob')] }]);
    await run.fire('db1');
    await run.fire('db2', 'db3');
    expect(run.services.ringing).toMatchObject([{ tags: null, callback: null }]);
    await run.acknowledge('db1');
    await run.acknowledge('db2');
    expect(users(run.services)).toEqual(['bob']);
    await run.notifier.halt();
    await run.notifier.start();
    await run.resolve('db3');
    expect(users(run.services)).toEqual([]);
    await run.unacknowledge();
    await run.loseData('db1', 'db2');
    expect(users(run.services)).toEqual(['bob']);
    await run.fire('db1');
    await run.resolve('db1');
    expect(users(run.services)).toEqual([]);
  });

  it('acknowledges in Tocsin with its own button, which stops that of others', async () => {
    const entries = (services: FakeServices) => [pushover(services, 'alice'), pushover(services, 'bob')];
    const run = await start((all) => [{ name: 'team' }, { name: 'step', pushover_configs: entries(all) }], 'step');
    await run.fire('db1');
    expect(users(run.services)).toEqual(['alice', 'bob']);
    const { callback, receipt } = run.services.ringing.shift()!;
    await run.notifier.halt();
    await run.notifier.start();
    const body = new URLSearchParams({ receipt, acknowledged: '1', acknowledged_by: 'key' });
    const response = await fetch(callback!.replace(EXTERNAL_URL, run.notifier.url), { method: 'POST', body });
    expect(response.status).toBe(200);
    await run.notifier.pass(INTERVAL_MS);
    expect(users(run.services)).toEqual([]);
    expect(run.services.requests.at(-1)?.target).toContain('Acknowledged+by+step');
  });

  it.each([null, 'team'])('stops without a message with send_resolved: false, in the step %s', async (step) => {
    const entry = (services: FakeServices) => pushover(services, 'bob', { send_resolved: false });
    const run = await start((services) => [{ name: 'team', pushover_configs: [entry(services)] }], step);
    await run.fire('db1');
    await run.loseData('db1');
    expect(users(run.services)).toEqual(['bob']);
    await run.fire('db1', 'db2');
    await run.resolve('db1');
    expect(users(run.services)).toEqual(['bob']);
    await run.resolve('db2');
    expect(users(run.services)).toEqual([]);
    const priorities = run.services.requests.flatMap(({ target }) => /priority=(-?\d)/.exec(target)?.[1] ?? []);
    expect(priorities).toEqual(['2', '2']);
    await run.notifier.pass(INTERVAL_MS);
    expect(await run.notifier.request('GET', '/api/tocsin/v1/groups')).toMatchObject({ groups: [] });
  });

  it('holds back no message if it cannot be stopped, and is stopped with the next one', async () => {
    const run = await start((services) => [{ name: 'team', pushover_configs: [pushover(services, 'bob')] }]);
    await run.fire('db1');
    run.services.stopStatus = 503;
    await run.acknowledge();
    expect(run.services.requests.at(-1)?.target).toContain('priority=-1');
    run.services.stopStatus = 200;
    await run.resolve('db1');
    expect(users(run.services)).toEqual([]);
  });
});

describe("Slack's update_message", () => {
  it('keeps all alerts and their text, says who works on them, and has a link while some are left', async () => {
    const text = '{{ range .Alerts.Firing }}wiki/{{ .Labels.instance }} {{ end }}{{ if .AcknowledgeURL }}link{{ end }}';
    const own = { text, pretext: '<!channel>', message_text: 'x'.repeat(5_000) };
    const slack = (services: FakeServices) => slackApp(`${services.http.origin()}/team/slack-app`, own);
    const run = await start((services) => [{ name: 'team', slack_configs: [slack(services)] }, { name: 's' }], 's');
    await run.fire('db1', 'db2');
    await run.acknowledge('db1');
    await run.acknowledge('db2');
    await run.resolve('db2');
    await run.unacknowledge();
    await run.acknowledge();
    const shown = run.services.requests.map(({ body }) => {
      const { ts = 'new', attachments } = JSON.parse(body) as { ts?: string; attachments: Record<string, string>[] };
      return [ts, attachments[0]?.['color'], attachments[0]?.['pretext'], attachments[0]?.['text']];
    });
    expect(shown).toEqual([
      ['new', 'danger', '<!channel>', 'wiki/db1 wiki/db2 link'],
      ['1.0', 'danger', undefined, 'Acknowledged by bob: DiskFull db1\nwiki/db1 wiki/db2 link'],
      ['1.0', '#439fe0', undefined, 'Acknowledged by bob: DiskFull db1, DiskFull db2\nwiki/db1 wiki/db2 '],
      ['1.0', '#439fe0', undefined, 'Acknowledged by bob: DiskFull db1\nwiki/db1 link'],
      ['new', 'danger', '<!channel>', 'wiki/db1 link'],
      ['5.0', '#439fe0', undefined, 'Acknowledged by bob: looking\nwiki/db1 '],
    ]);
  });
});
