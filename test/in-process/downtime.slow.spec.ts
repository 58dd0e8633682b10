import { type PostableSilence, type Silence, UNTIL_RESOLVED } from '@tocsin/api/silences';
import { DOWNTIME_AFTER_MS } from '@tocsin/notifier/storage/alerts/liveness.store';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert, toResolved, type PostableAlert } from '../support/alerts';
import { type RedisEndpoint, startRedis } from '../support/redis';
import { Started } from '../support/started';
import { sleep, waitFor } from '../support/wait-for';
import { gist, WebhookSink } from '../support/webhook-sink';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';

const MINUTE = 60_000;
/** Long enough for several group intervals. */
const SOME_FLUSHES_MS = 2_500;

const started = new Started();
afterAll(() => started.stopAll());

const config = (url: string) => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 24h
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
`;

async function silenceUntilResolved(url: string, alertname: string, nowMs: number): Promise<void> {
  const silence: PostableSilence = {
    matchers: [{ name: 'alertname', value: alertname, isRegex: false, isEqual: true }],
    startsAt: new Date(nowMs).toISOString(),
    endsAt: new Date(nowMs + 24 * 60 * MINUTE).toISOString(),
    createdBy: 'jane',
    comment: 'known',
    annotations: UNTIL_RESOLVED,
  };
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body: JSON.stringify(silence) });
  expect(response.status, await response.text()).toBe(200);
}

async function silenceStates(url: string): Promise<readonly string[]> {
  const silences = (await (await fetch(`${url}/api/v2/silences`)).json()) as readonly Silence[];
  return silences.map(({ status }) => status.state);
}

/**
 * Moves time to `toMs` or a little later, in leaps that are too short to count as downtime. No notification may be due
 * before `toMs`, because a leap makes its delivery time out, and it would be sent twice.
 */
async function leapTo(notifier: InProcessNotifier<MovableClock>, toMs: number): Promise<void> {
  while (notifier.clock.nowMs() < toMs) {
    notifier.clock.move(DOWNTIME_AFTER_MS / 2);
    const movedMs = notifier.clock.nowMs();
    await waitFor('a heartbeat', async () => (await notifier.lastHeartbeatMs()) >= movedMs, { everyMs: 5 });
  }
}

// They mostly wait, so they wait together.
describe.concurrent.each([
  ['embedded', async (): Promise<RedisEndpoint | null> => null],
  ['in Redis', async (): Promise<RedisEndpoint | null> => started.add(startRedis())],
])('notifier that was stopped for longer than its alerts last, state %s', (_, place) => {
  async function startNotified(lifetimeMs = 4 * MINUTE): Promise<{
    notifier: InProcessNotifier<MovableClock>;
    sink: WebhookSink;
    clock: MovableClock;
    alerts: PostableAlert[];
  }> {
    const sink = await started.add(WebhookSink.start());
    const clock = new MovableClock();
    const notifier = await started.add(InProcessNotifier.start(config(sink.url), clock, await place()));
    const startsAtMs = clock.nowMs();
    const alerts = ['a', 'b'].map((alertname) =>
      anAlert({ alertname }, { startsAtMs, endsAtMs: startsAtMs + lifetimeMs }),
    );
    await postAlerts(notifier.url, alerts);
    await waitFor('both firing notifications', () => sink.accepted.length === 2);
    return { notifier, sink, clock, alerts };
  }

  it('sends no resolved and no repeated notifications', async () => {
    const { notifier, sink, clock } = await startNotified();
    await notifier.halt();
    clock.move(6 * MINUTE);
    await notifier.resume();
    await sleep(SOME_FLUSHES_MS);
    expect(sink.accepted.map((arrival) => gist(arrival)).sort()).toEqual(['firing a', 'firing b']);
  });

  it('keeps a silence until resolved, and expires it when the alert resolves', async () => {
    const { notifier, sink, clock, alerts } = await startNotified();
    const firing = alerts.slice(0, 1);
    await silenceUntilResolved(notifier.url, 'a', clock.nowMs());
    await notifier.halt();
    clock.move(6 * MINUTE);
    await notifier.resume();
    await sleep(SOME_FLUSHES_MS);
    expect(await silenceStates(notifier.url)).toEqual(['active']);

    await postAlerts(notifier.url, toResolved(firing, clock.nowMs()));
    await waitFor('the resolved notification', () => sink.accepted.length === 3);
    await waitFor('the end of the silence', async () => (await silenceStates(notifier.url))[0] === 'expired');
    const startsAtMs = clock.nowMs();
    await postAlerts(notifier.url, [anAlert({ alertname: 'a' }, { startsAtMs, endsAtMs: startsAtMs + 4 * MINUTE })]);
    await waitFor('the next firing notification', () => sink.accepted.length === 4);
    expect(sink.accepted.slice(2).map((arrival) => gist(arrival))).toEqual(['resolved a', 'firing a']);
  });

  it('sends a resolved notification once a sender reports an alert as resolved', async () => {
    const { notifier, sink, clock, alerts } = await startNotified();
    await notifier.halt();
    clock.move(6 * MINUTE);
    await notifier.resume();
    await postAlerts(notifier.url, toResolved(alerts.slice(0, 1), clock.nowMs()));
    await waitFor('the resolved notification', () => sink.accepted.length === 3);
    await sleep(SOME_FLUSHES_MS);
    expect(sink.accepted.slice(2).map((arrival) => gist(arrival))).toEqual(['resolved a']);
  });

  it('resolves alerts without updates after the rest of their lifetime', async () => {
    const { notifier, sink, clock, alerts } = await startNotified(MINUTE);
    const earliestEndMs = Date.parse(alerts[0]!.endsAt!) + 6 * MINUTE;
    await notifier.halt();
    clock.move(6 * MINUTE);
    await notifier.resume();
    await leapTo(notifier, earliestEndMs - MINUTE / 2);
    await sleep(SOME_FLUSHES_MS);
    expect(sink.accepted).toHaveLength(2);
    await leapTo(notifier, earliestEndMs);
    await waitFor('both resolved notifications', () => sink.accepted.length === 4);
    expect(
      sink.accepted
        .slice(2)
        .map((arrival) => gist(arrival))
        .sort(),
    ).toEqual(['resolved a', 'resolved b']);
  });
});

describe.concurrent('process that was suspended for six minutes', () => {
  it('resolves no alerts', async () => {
    const sink = await started.add(WebhookSink.start());
    const clock = new MovableClock();
    const notifier = await started.add(InProcessNotifier.start(config(sink.url), clock));
    const startsAtMs = clock.nowMs();
    await postAlerts(notifier.url, [anAlert({ alertname: 'a' }, { startsAtMs, endsAtMs: startsAtMs + 4 * MINUTE })]);
    await waitFor('the firing notification', () => sink.accepted.length === 1);
    await notifier.waitForDeliveries();
    clock.move(6 * MINUTE);
    await sleep(SOME_FLUSHES_MS);
    expect(sink.accepted).toHaveLength(1);
  });
});
