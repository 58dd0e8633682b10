import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { PostableSilence, Silence } from '@tocsin/api/silences';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert, toResolved } from '../support/alerts';
import { startRedis } from '../support/redis';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { gist, WebhookSink } from '../support/webhook-sink';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';
import { NotifierRun } from './support/notifier-run';

const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s, repeat_interval: 24h }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}", send_acknowledgements: true }]
`;

async function start() {
  const sink = await started.add(WebhookSink.start());
  const clock = new MovableClock();
  const notifier = await started.add(InProcessNotifier.start(config(sink.url), clock));
  const request = async (method: string, path: string, body?: object): Promise<unknown> => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${notifier.url}${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    expect(response.status, text).toBeLessThan(300);
    return text === '' ? null : JSON.parse(text);
  };
  const silence = async (alertname: string, comment: string): Promise<void> => {
    const posted: PostableSilence = {
      matchers: [{ name: 'alertname', value: alertname, isRegex: false, isEqual: true }],
      startsAt: new Date(clock.nowMs()).toISOString(),
      endsAt: new Date(clock.nowMs() + 7 * DAY_MS).toISOString(),
      createdBy: 'jane',
      comment,
    };
    await request('POST', '/api/v2/silences', posted);
  };
  const silences = async () => (await request('GET', '/api/v2/silences')) as readonly Silence[];
  const comments = async () => (await silences()).map(({ comment }) => comment);
  /** Stops it, and starts it on another Redis. */
  const moveTo = async (...place: Parameters<InProcessNotifier['resume']>): Promise<void> => {
    await notifier.halt();
    await notifier.resume(...place);
  };
  return { sink, clock, notifier, request, silence, silences, comments, moveTo };
}

describe('a notifier that gets a Redis', () => {
  it('continues with the state of its directory', async () => {
    const { sink, clock, notifier, request, silence, silences } = await start();
    await silence('Silenced', 'planned work');
    const startsAtMs = clock.nowMs();
    const alerts = ['Open', 'Acknowledged', 'Silenced'].map((alertname) =>
      anAlert({ alertname }, { startsAtMs, endsAtMs: startsAtMs + 4 * MINUTE_MS }),
    );
    await postAlerts(notifier.url, alerts);
    await waitFor('the firing notifications', () => sink.accepted.length === 2);
    const groups = async () => ((await request('GET', '/api/tocsin/v1/groups')) as FiringGroups).groups;
    const id = (await groups()).find(({ labels }) => labels['alertname'] === 'Acknowledged')?.id;
    await request('POST', `/api/tocsin/v1/groups/${id}/acknowledgement`, { by: 'bob' });
    await waitFor('the notification of the acknowledgement', () => sink.accepted.length === 3);
    const before = await groups();

    await notifier.halt();
    // This is longer than the alerts last without an update from their sender.
    clock.move(6 * MINUTE_MS);
    await notifier.resume(await started.add(startRedis()));
    expect(await groups()).toEqual(before);
    await postAlerts(notifier.url, toResolved(alerts.slice(0, 2), clock.nowMs()));
    await waitFor('the resolved notifications', () => sink.accepted.length === 5);
    const [silenced] = await silences();
    await request('DELETE', `/api/v2/silence/${silenced?.id}`);
    await waitFor('the notification after the silence', () => sink.accepted.length === 6);
    const notifications = sink.accepted.map((arrival) => gist(arrival));
    expect(notifications.slice(0, 2).sort()).toEqual(['firing Acknowledged', 'firing Open']);
    expect(notifications.slice(2, 3)).toEqual(['firing Acknowledged']);
    expect(notifications.slice(3, 5).sort()).toEqual(['resolved Acknowledged', 'resolved Open']);
    expect(notifications.slice(5)).toEqual(['firing Silenced']);
  });

  it('accepts the links in notifications that were sent before', async () => {
    const phone = await started.add(HttpPeer.start((_, response) => response.end('{"id":"1","event":"message"}')));
    const { notifier, request, moveTo } = await start();
    notifier.writeConfig(`
route: { receiver: alice, group_wait: 0s }
receivers: [{ name: alice, ntfy_configs: [{ api_url: "${phone.origin()}", topic: alice }] }]
`);
    await moveTo(null, { externalUrl: 'http://tocsin.test' });
    await postAlerts(notifier.url, [anAlert({ alertname: 'DiskFull' })]);
    await waitFor('the notification', () => phone.requests.length === 1);
    const [, link] = /http:\/\/tocsin\.test(\/a\/[\w-]+)/.exec(phone.only.body) ?? [];
    await moveTo(await started.add(startRedis()));
    await fetch(`${notifier.url}${link}`, { method: 'POST' });
    const acknowledgedBy = async () => {
      const { groups } = (await request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
      return groups.map(({ acknowledgements }) => acknowledgements?.map(({ by }) => by));
    };
    await expect.poll(acknowledgedBy).toEqual([['alice']]);
  });

  it('imports later silences of its directory, too, but none a second time', async () => {
    const { silence, comments, moveTo } = await start();
    await silence('A', 'old');
    const [first, second] = [await started.add(startRedis()), await started.add(startRedis())];
    await moveTo(first);
    expect(await comments()).toEqual(['old']);
    await moveTo(second);
    expect(await comments()).toEqual([]);
    await moveTo(null);
    await silence('B', 'new');
    await moveTo(first);
    expect((await comments()).sort()).toEqual(['new', 'old']);
  });

  it('shares its state with a notifier that already uses the Redis', async () => {
    const [first, second] = [await start(), await start()];
    const redis = await started.add(startRedis());
    await second.moveTo(redis);
    await postAlerts(second.notifier.url, [anAlert({ alertname: 'New' })]);
    await waitFor('its notification', () => second.sink.accepted.length === 1);
    await first.silence('A', 'first');
    await first.moveTo(redis);
    await expect.poll(second.comments).toEqual(['first']);
  });

  it('adds its silences to those in Redis, unless it was stopped long before Redis was', async () => {
    const [first, second, outdated] = [await start(), await start(), await start()];
    const redis = await started.add(startRedis());
    await first.silence('A', 'first');
    await second.silence('A', 'second');
    await outdated.silence('A', 'outdated');
    await outdated.notifier.halt();
    await first.moveTo(redis);
    await second.moveTo(redis);
    expect((await second.comments()).sort()).toEqual(['first', 'second']);
    await first.notifier.halt();
    await second.notifier.halt();
    for (const { clock } of [second, outdated]) clock.move(2 * DAY_MS);
    await second.notifier.resume();
    await outdated.notifier.resume(redis);
    expect((await outdated.comments()).sort()).toEqual(['first', 'second']);
    expect(outdated.notifier.warnings).toEqual([expect.stringContaining('Silences of an earlier notifier')]);
  });

  it('does not use old silences of its directory either if Redis has none at the moment', async () => {
    const [current, outdated] = [await start(), await start()];
    await outdated.silence('A', 'outdated');
    await outdated.notifier.halt();
    for (const { clock } of [current, outdated]) clock.move(2 * DAY_MS);
    const redis = await started.add(startRedis());
    await current.moveTo(redis);
    await outdated.notifier.resume(redis);
    expect(await outdated.comments()).toEqual([]);
    expect(outdated.notifier.warnings).toEqual([expect.stringContaining('Silences of an earlier notifier')]);
  });
});

describe('a notifier that no longer has a Redis', () => {
  it('starts without the alerts and silences that it had before, and says so', async () => {
    const { sink, clock, notifier, request, silence, silences, moveTo } = await start();
    await silence('Silenced', 'planned work');
    const before = anAlert({ alertname: 'Before' });
    await postAlerts(notifier.url, [before]);
    await waitFor('the firing notification', () => sink.accepted.length === 1);
    await moveTo(await started.add(startRedis()));
    await request('DELETE', `/api/v2/silence/${(await silences())[0]?.id}`);
    await postAlerts(notifier.url, toResolved([before], clock.nowMs()));
    await waitFor('the resolved notification', () => sink.accepted.length === 2);

    await moveTo(null);
    expect(notifier.warnings).toEqual(['Starting without alerts and silences: they were moved to Redis']);
    expect([await silences(), await request('GET', '/api/v2/alerts')]).toEqual([[], []]);
    await postAlerts(notifier.url, [anAlert({ alertname: 'Silenced' })]);
    await waitFor('the next notification', () => sink.accepted.length === 3);
    expect(sink.accepted.map((arrival) => gist(arrival))).toEqual([
      'firing Before',
      'resolved Before',
      'firing Silenced',
    ]);
    await notifier.halt();
    await notifier.resume();
    expect(notifier.warnings).toHaveLength(1);
  });

  it('notifies no one during `--dispatch.start-delay`, so that there is time to import silences', async () => {
    const run = await NotifierRun.start(started, config, { dispatchStartDelayMs: 2 * MINUTE_MS });
    const { notifier } = run;
    await notifier.fire(['Silenced', 'Other'], {}, 60 * MINUTE_MS);
    await notifier.pass(1.5 * MINUTE_MS);
    await notifier.silence({ alertname: 'Silenced' });
    await notifier.pass(5 * MINUTE_MS);
    expect(run.notifications).toEqual(['120s firing Other']);
  });
});
