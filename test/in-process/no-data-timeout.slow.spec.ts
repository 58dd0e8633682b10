import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { FakePagerduty } from './support/fake-pagerduty';
import { NOON_MS, NotifierRun } from './support/notifier-run';

const MINUTE_MS = 60_000;
const DOWN = 'target db1:9100 is down (connection refused)';
const NO_DATA_FOR_AN_HOUR = 'no data for one hour: nobody knows whether this goes on';

const started = new Started();
afterEach(() => started.stopAll());

interface Options {
  /** More settings of the route, of the webhook, and more sections. */
  readonly route?: string;
  readonly webhook?: string;
  readonly sections?: (url: string) => string;
}

/** A team with a webhook and PagerDuty. After each message of the evaluator, the group is flushed once. */
async function start({ route = '', webhook = '', sections = () => '' }: Options = {}) {
  const pagerduty = await started.add(FakePagerduty.start());
  const run = await NotifierRun.start(
    started,
    (url) => `
route: { receiver: team, group_wait: 0s, group_interval: 5m, repeat_interval: 1h, ${route} }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}team", send_acknowledgements: true, ${webhook} }]
    pagerduty_configs: [{ url: "${pagerduty.url}", routing_key: db }]
${sections(url)}`,
  );
  const { notifier } = run;
  const starts = new Map<string, number>();
  const message = (alertname: string, fires: boolean, more: Partial<AlertMessage>): AlertMessage => {
    const nowMs = notifier.clock.nowMs();
    const startsAtMs = starts.get(alertname) ?? nowMs;
    if (fires) starts.set(alertname, startsAtMs);
    else starts.delete(alertname);
    const endsAtMs = fires ? nowMs + 120 * MINUTE_MS : nowMs;
    return { labels: { alertname }, annotations: {}, startsAtMs, endsAtMs, generatorURL: '', ...more };
  };
  return {
    notifier,
    pagerduty,
    run,
    firing: (name: string) => message(name, true, {}),
    noData: (name: string) => message(name, true, { annotations: { tocsin_no_data: DOWN } }),
    unknown: (name: string) => message(name, false, { annotations: { tocsin_no_data: NO_DATA_FOR_AN_HOUR } }),
    resolved: (name: string) =>
      message(name, false, { resolution: { because: 'no-result', value: '71, threshold 80' } }),
    async send(...alerts: AlertMessage[]): Promise<void> {
      await notifier.receive({ v: 1, ruleGroupId: 'rules', slotMs: notifier.clock.nowMs(), alerts });
      await notifier.pass(5 * MINUTE_MS + 1);
    },
    async acknowledge(): Promise<void> {
      const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
      await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, { by: 'alice' });
      await notifier.pass(MINUTE_MS);
    },
    reasons: (to = 'team'): string[] =>
      run.sink.accepted.flatMap(({ path, body }) =>
        path === `/${to}` ? `${body.status}: ${body.notification_reason}` : [],
      ),
  };
}

const FIRST = 'firing: first notification';
const UNKNOWN = 'resolved: no data';
const RESOLVED = 'resolved: all alerts resolved';

describe('an alert that ends without data', () => {
  it('leaves the incident open until the group really ends', async () => {
    const { send, firing, unknown, resolved, reasons, pagerduty, run } = await start();
    await send(firing('a'), firing('b'));
    await send(unknown('a'), resolved('b'));
    expect(pagerduty.changes).toEqual(['opened db']);
    await send(firing('b'));
    await send(resolved('b'));
    expect(reasons()).toEqual([FIRST, UNKNOWN, FIRST, RESOLVED]);
    expect(pagerduty.changes).toEqual(['opened db', 'resolved db']);
    expect(run.sink.accepted.at(-1)?.body.alerts).toMatchObject([{ resolution: '71, threshold 80' }]);
  });

  it('is what becomes of an alert whose evaluator has died', async () => {
    const { send, firing, reasons, pagerduty, notifier, run } = await start();
    await send({ ...firing('a'), resolution: { because: 'no-data' } });
    await notifier.pass(125 * MINUTE_MS);
    expect(reasons().at(-1)).toBe(UNKNOWN);
    expect(pagerduty.changes).toEqual(['opened db']);
    const annotations = { tocsin_no_data: 'no data from its evaluator: nobody knows whether this goes on' };
    expect(run.sink.accepted.at(-1)?.body.alerts).toMatchObject([{ annotations }]);
    const timeline = await notifier.request('GET', '/api/tocsin/v1/timeline');
    expect(JSON.stringify(timeline)).toContain(JSON.stringify(annotations));
    expect(JSON.stringify(timeline)).not.toContain('due: all alerts resolved');
  });

  it('does not report the later end of the other alerts as resolved, even after a restart', async () => {
    const { send, firing, unknown, resolved, reasons, pagerduty, notifier } = await start();
    await send(firing('a'), firing('b'));
    await send(unknown('a'));
    await send(firing('c'));
    await notifier.halt();
    await notifier.start();
    await send(resolved('b'), resolved('c'));
    expect(reasons()).toEqual([FIRST, 'firing: no data', 'firing: new alerts added', UNKNOWN]);
    expect(pagerduty.changes).toEqual(['opened db']);
  });

  it('is forgotten when it fires again', async () => {
    const { send, firing, unknown, resolved, reasons, pagerduty } = await start();
    await send(firing('a'), firing('b'));
    await send(unknown('a'));
    await send(firing('a'));
    await send(resolved('a'), resolved('b'));
    expect(reasons().at(-1)).toBe(RESOLVED);
    expect(pagerduty.changes).toEqual(['opened db', 'resolved db']);
  });

  it('is sent as such after a restart, if the receiver was unavailable', async () => {
    const { send, firing, unknown, reasons, notifier, run } = await start();
    await send(firing('a'));
    await run.sink.behave({ kind: 'status', status: 503 });
    await send(unknown('a'));
    await notifier.halt();
    await run.sink.behave({ kind: 'accept' });
    await notifier.start();
    await notifier.pass(2 * MINUTE_MS);
    expect(reasons()).toEqual([FIRST, UNKNOWN]);
  });

  it('does not let an acknowledged incident swallow the next alert, also hours later', async () => {
    const { send, firing, unknown, acknowledge, pagerduty, notifier } = await start();
    await send(firing('a'));
    await acknowledge();
    await send(unknown('a'));
    expect(pagerduty.changes).toEqual(['opened db']);
    await notifier.halt();
    notifier.clock.set(NOON_MS + 600 * MINUTE_MS);
    await notifier.start();
    await notifier.pass(5 * MINUTE_MS);
    await send(firing('b'));
    expect(pagerduty.changes).toEqual(['opened db', 'resolved db', 'opened db']);
  });

  it('is not sent without send_resolved', async () => {
    const { send, firing, unknown, reasons } = await start({ webhook: 'send_resolved: false' });
    await send(firing('a'), firing('b'));
    await send(unknown('a'));
    await send(unknown('b'));
    expect(reasons()).toEqual([FIRST]);
  });
});

describe('an alert with no data', () => {
  const sections = (url: string) => `
  - { name: alice, webhook_configs: [{ url: "${url}alice", send_acknowledgements: true }] }
  - { name: bob, webhook_configs: [{ url: "${url}bob" }] }
escalation_policies:
  team:
    steps:
      - { after: 0s, notify: [receiver: alice] }
      - { after: 20m, notify: [receiver: bob] }
`;

  it('notifies and pages no one and stays acknowledged; anyone who was paged is notified when it times out', async () => {
    const { send, firing, noData, unknown, acknowledge, reasons } = await start({ sections });
    await send(firing('a'));
    for (const next of [noData, firing]) await send(next('a'));
    await acknowledge();
    for (const next of [noData, firing, noData, noData, unknown]) await send(next('a'));
    for (const name of ['team', 'alice']) expect(reasons(name)).toEqual([FIRST, 'firing: acknowledged', UNKNOWN]);
    expect(reasons('bob')).toEqual([]);
  });

  it('says why in a repeat, and ends without data if its evaluator dies', async () => {
    const { send, firing, noData, reasons, notifier, run, pagerduty } = await start();
    await send(firing('a'));
    await send(noData('a'));
    await notifier.pass(120 * MINUTE_MS);
    expect(reasons()).toEqual([FIRST, 'firing: repeat interval elapsed', UNKNOWN]);
    expect(run.sink.accepted[1]?.body.alerts).toMatchObject([{ annotations: { tocsin_no_data: DOWN } }]);
    expect(pagerduty.changes).toEqual(['opened db']);
  });

  it('is closed by a silence with on_muted: close, as any other', async () => {
    const { send, noData, reasons, notifier, pagerduty } = await start({ route: 'on_muted: close' });
    await send(noData('a'));
    const id = await notifier.silence({ alertname: 'a' });
    await notifier.pass(5 * MINUTE_MS);
    expect(reasons()).toEqual([FIRST, `resolved: muted by silence ${id}`]);
    expect(pagerduty.changes).toEqual(['opened db', 'resolved db']);
  });
});
