import { LOCAL, toIanaName } from '@tocsin/go/time/zone';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { NOON_MS, NotifierRun } from './support/notifier-run';

const MINUTE_MS = 60_000;
// Without a schedule, times are in the server's time zone.
const ZONE = toIanaName(LOCAL);
const NOTE = `Was silenced until ${new Date(NOON_MS + 2 * MINUTE_MS).toTimeString().slice(0, 5)} by test: test`;

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: team, group_by: [job], group_wait: 10s, group_interval: 1m, repeat_interval: 2m }
receivers:
  - name: team
    template_language: handlebars
    webhook_configs: [{ url: "${url}", payload: { groupLabels: { job: db }, text: '{{wasSilenced}}' } }]
`;

/** Fires `names`, of which `A` is silenced for two minutes. Returns the body of each notification. */
async function fireDuringSilence({ notifier, sink }: NotifierRun, names: readonly string[]): Promise<string[]> {
  await notifier.silence({ alertname: 'A' }, 2 * MINUTE_MS);
  await notifier.fire(names, { job: 'db' });
  await notifier.pass(6 * MINUTE_MS);
  return sink.accepted.map(({ body }) => JSON.stringify(body));
}

describe('the first notification after a silence', () => {
  it('says who silenced the alert, and the reminder does not', async () => {
    const bodies = await fireDuringSilence(await NotifierRun.start(started, config), ['A']);
    expect(bodies.map((body) => body.includes(`${NOTE} (time zone: ${ZONE})`))).toEqual([true, false]);
  });

  it('names the alert if others in the group were not silenced', async () => {
    const bodies = await fireDuringSilence(await NotifierRun.start(started, config), ['A', 'B']);
    expect(bodies.map((body) => body.includes(`${NOTE} (A db; time zone: ${ZONE})`))).toEqual([false, true, false]);
  });

  it('says nothing about an alert that began to fire after the silence', async () => {
    const { notifier, sink } = await NotifierRun.start(started, config);
    await notifier.silence({ alertname: 'A' }, 1_000);
    await notifier.pass(2_000);
    await notifier.fire(['A']);
    await notifier.pass(20_000);
    expect(sink.accepted.map(({ body }) => JSON.stringify(body).includes('Was silenced'))).toEqual([false]);
  });

  it("says so in a page, but not in Alertmanager's default message", async () => {
    const plainConfig = (url: string) => `
route: { receiver: team, group_wait: 10s, group_interval: 1m }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}team", payload: { groupLabels: { job: db }, text: '{{ template "slack.default.text" . }}' } }] }
  - { name: alice, webhook_configs: [{ url: "${url}alice" }] }
escalation_policies:
  team: { steps: [{ after: 0s, notify: [receiver: alice] }] }
`;
    const run = await NotifierRun.start(started, plainConfig);
    await fireDuringSilence(run, ['A']);
    const noted = run.sink.accepted.map(({ path, body }) => `${path} ${JSON.stringify(body).includes(NOTE)}`);
    expect(noted.sort()).toEqual(['/alice true', '/team false']);
  });
});
