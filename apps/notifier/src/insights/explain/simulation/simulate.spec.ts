import { formatInputError } from '@tocsin/common/errors/input-errors';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { buildScenario, scenarioFields } from './scenario.schema';
import { prepareConfig } from './simulated-config.loader';
import { SimulatedNotifier } from './simulated-notifier.task';
import { MAX_WORK, type Scenario, type Simulation } from './simulation';

const startMs = Date.UTC(2026, 0, 5, 12);

function parseScenario(fields: unknown): Scenario {
  const built = buildScenario(z.strictObject(scenarioFields).parse(fields), startMs);
  if (!built.ok) throw new Error(built.errors.map(formatInputError).join('\n'));
  return built.scenario;
}

async function simulate(configText: string, scenario: unknown): Promise<Simulation> {
  const read = await prepareConfig(configText, 'fallback');
  if (!read.ok) throw new Error(read.error);
  return new SimulatedNotifier(read.config, parseScenario(scenario)).run();
}

/** `30s pager firing a,b (first notification)` */
function notificationsOf({ notifications }: Simulation): string[] {
  return notifications.map(({ atMs, receiver, status, reason, alerts }) => {
    const names = alerts.map(({ labels, endsAtMs }) => `${labels['alertname']}${endsAtMs === 0 ? '' : ' resolved'}`);
    return `${(atMs - startMs) / 1000}s ${receiver} ${status} ${names.join(',')} (${reason})`;
  });
}

const webhook = 'webhook_configs: [{url: "http://127.0.0.1:1/"}]';

const config = `
route:
  receiver: chat
  group_by: [alertname]
  routes:
    - matchers: [severity="critical"]
      receiver: pager
      group_wait: 10s
      group_interval: 1m
      repeat_interval: 10m
inhibit_rules:
  - name: critical first
    source_matchers: [severity="critical"]
    target_matchers: [severity="warning"]
    equal: [cluster]
receivers:
  - {name: chat, ${webhook}}
  - {name: pager, ${webhook}}
`;

const critical = (alertname: string, more: object = {}) => ({ labels: { alertname, severity: 'critical' }, ...more });

describe('SimulatedNotifier', () => {
  it('returns the notifications with time, receiver and reason', async () => {
    const simulation = await simulate(config, {
      duration: '12m',
      alerts: [
        critical('a'),
        critical('a', { labels: { alertname: 'a', severity: 'critical', x: '1' }, at: '30s', endsAt: '2m' }),
      ],
    });
    expect(notificationsOf(simulation)).toEqual([
      '10s pager firing a (first notification)',
      '70s pager firing a,a (new alerts added)',
      '130s pager firing a,a resolved (some alerts resolved)',
    ]);
  });

  it('repeats notifications after repeat_interval', async () => {
    const { notifications } = await simulate(config, { duration: '13m', alerts: [critical('a')] });
    expect(notifications.map(({ atMs }) => atMs - startMs)).toEqual([10_000, 670_000]);
  });

  it('notifies the steps of an escalation policy on time, until the alert resolves', async () => {
    const onCall = `${config.replace('group_interval: 1m', 'group_interval: 7m')}
  - {name: bob, ${webhook}}
  - {name: carol, ${webhook}}
escalation_policies:
  pager: {steps: [{after: 10m, notify: [receiver: bob]}, {after: 15m, notify: [receiver: carol]}]}
`;
    const alerts = [critical('a', { endsAt: '12m' })];
    const simulation = await simulate(onCall, { duration: '1h', alerts });
    const messages = simulation.events.map(({ message }) => message);
    expect(messages).toContain('bob was paged at 12:10. Next: carol at 12:15 (UTC)');
    expect(notificationsOf(simulation)).toEqual([
      '10s pager firing a (first notification)',
      '610s bob firing a (first notification)',
      '850s pager resolved a resolved (all alerts resolved)',
      '850s bob resolved a resolved (all alerts resolved)',
    ]);
  });

  it('simulates acknowledgements', async () => {
    const onCall = `${config.replace(`pager, ${webhook}`, 'pager, slack_configs: [{api_url: "http://127.0.0.1:1/"}]')}
  - {name: bob, ${webhook}}
escalation_policies: {pager: {steps: [{after: 10m, notify: [receiver: bob]}], acknowledge_timeout: 20m}}
`;
    const acknowledgements = [{ at: '2m', by: 'carol' }];
    expect(
      notificationsOf(await simulate(onCall, { duration: '32m30s', alerts: [critical('a')], acknowledgements })),
    ).toEqual([
      '10s pager firing a (first notification)',
      '120s pager firing a (acknowledged)',
      '1320s pager firing a (not acknowledged)',
      '1920s bob firing a (first notification)',
      '1930s pager firing a (repeat interval elapsed)',
    ]);
  });

  it('starts an escalation two minutes after the end of a silence, with the next step on time', async () => {
    const onCall = `${config.replace('group_interval: 1m', 'group_interval: 20m')}
  - {name: bob, ${webhook}}
escalation_policies: {pager: {steps: [{after: 5m, notify: [receiver: bob]}]}}
`;
    const silences = [{ matchers: ['alertname="a"'], endsAt: '100s' }];
    expect(notificationsOf(await simulate(onCall, { duration: '15m', alerts: [critical('a')], silences }))).toEqual([
      '220s pager firing a (first notification)',
      '520s bob firing a (first notification)',
    ]);
  });

  it('applies silences and inhibition, and records them as events', async () => {
    const simulation = await simulate(config, {
      duration: '10m',
      alerts: [critical('a', { endsAt: '5m' }), { labels: { alertname: 'b', severity: 'warning' } }],
      silences: [{ matchers: ['alertname="a"'], endsAt: '90s', createdBy: 'jane', comment: 'known' }],
    });
    expect(notificationsOf(simulation)).toEqual([
      '130s pager firing a (first notification)',
      '310s pager resolved a resolved (all alerts resolved)',
      '330s chat firing b (first notification)',
    ]);
    const events = simulation.events.map(({ atMs, message }) => `${(atMs - startMs) / 1000}s ${message}`);
    expect(events).toContain('10s silenced by silence-1 (jane: known)');
    expect(events).toContain('130s no longer suppressed');
    expect(events.filter((event) => event.includes('(rule critical first)'))).toHaveLength(1);
  });

  it('sends a resolved notification for suppressed alerts with on_muted: close', async () => {
    const closing = config.replace('receiver: chat\n', 'receiver: chat\n  on_muted: close\n');
    const scenario = {
      duration: '5m',
      alerts: [critical('a')],
      silences: [{ id: 'x', matchers: ['alertname="a"'], startsAt: '30s', endsAt: '90s' }],
    };
    expect(notificationsOf(await simulate(closing, scenario))).toEqual([
      '10s pager firing a (first notification)',
      '70s pager resolved a resolved (muted by silence x)',
      '130s pager firing a (first notification)',
    ]);
    expect(notificationsOf(await simulate(config, scenario))).toEqual(['10s pager firing a (first notification)']);
  });

  it('does not send anything', async () => {
    const simulation = await simulate(
      `
route: {receiver: r, group_wait: 0s}
receivers:
  - name: r
    slack_configs: [{api_url: "http://127.0.0.1:1/", channel: "#a"}]
    email_configs: [{to: a@example.org, from: b@example.org, smarthost: "127.0.0.1:1"}]
`,
      { alerts: [critical('a')], duration: '1m' },
    );
    expect(simulation.notifications.map(({ integration }) => integration)).toEqual(['r/email/0', 'r/slack/0']);
  });

  it('stops at a work limit', async () => {
    const read = await prepareConfig(config.replaceAll('1m', '1ms').replaceAll('10m', '1ms'), 'fallback');
    if (!read.ok) throw new Error(read.error);
    const scenario = parseScenario({ duration: '30d', alerts: [critical('a')] });
    expect(await new SimulatedNotifier(read.config, scenario).runWithin(10_000)).toBeNull();
  });

  it('has no limit for scenarios of the user', async () => {
    const read = await prepareConfig(config.replaceAll('1m', '5s').replace('[alertname]', '[severity]'), 'fallback');
    if (!read.ok) throw new Error(read.error);
    const alerts = Array.from({ length: 1_000 }, (_, at) => critical(`${at}`));
    const scenario = parseScenario({ duration: '30m', alerts });
    expect(await new SimulatedNotifier(read.config, scenario).runWithin(MAX_WORK)).toBeNull();
    expect((await new SimulatedNotifier(read.config, scenario).run()).notifications).toHaveLength(3);
  });

  it('returns the errors of a configuration with line and column', async () => {
    expect(await prepareConfig('route: {receiver: x}\nreceivers: [{name: y}]\n', 'fallback')).toEqual({
      ok: false,
      error: expect.stringMatching(/^config:1:\d+: undefined receiver "x" used in route$/),
    });
  });
});
