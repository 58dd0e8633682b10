import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { buildScenario, scenarioFields } from '@tocsin/notifier/insights/explain/simulation/scenario.schema';
import { prepareConfig } from '@tocsin/notifier/insights/explain/simulation/simulated-config.loader';
import { SimulatedNotifier } from '@tocsin/notifier/insights/explain/simulation/simulated-notifier.task';
import type { Scenario } from '@tocsin/notifier/insights/explain/simulation/simulation';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { type WebhookBody, WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';

/** Compares the result of `simulate` with the notifications of a running notifier, for random configurations and
 *  alerts. */

const startMs = Date.UTC(2026, 0, 5, 12);

let sink: WebhookSink;
beforeAll(async () => {
  sink = await WebhookSink.start();
});
afterAll(() => sink.stop());

/** A notification: time, integration, group key, reason and alerts. */
type SentNotification = readonly [number, string, string, string, readonly string[]];

type Made<A> = A extends fc.Arbitrary<infer Value> ? Value : never;

const team = fc.constantFrom('a', 'b');
const severity = fc.constantFrom('critical', 'warning');
const matchers = fc.constantFrom('team="a"', 'team!="a"', 'severity="critical"', 'alertname=~"x|y"', 'team=~".+"');
const seconds = (...choices: number[]) => fc.constantFrom(...choices).map((count) => `${count}s`);

const route = fc.record({
  matchers: matchers.map((matcher) => [matcher]),
  receiver: fc.constantFrom('one', 'two', 'both'),
  continue: fc.boolean(),
  group_by: fc.constantFrom([], ['team'], ['alertname', 'team'], ['...']),
  group_wait: seconds(0, 5, 20),
  group_interval: seconds(10, 45, 120),
  repeat_interval: seconds(30, 200, 400),
  on_muted: fc.constantFrom('close', 'ignore'),
  mute_time_intervals: fc.constantFrom([], [], ['early']),
  active_time_intervals: fc.constantFrom([], [], [], ['early']),
});

const configs = fc.record({
  routes: fc.array(route, { minLength: 1, maxLength: 3 }),
  inhibits: fc.boolean(),
  sendsResolved: fc.boolean(),
});

const labels = fc.record({ alertname: fc.constantFrom('x', 'y', 'z'), team, severity });

/** No two events happen in the same millisecond, because their order would be undefined. */
const scenarios = fc.record({
  alerts: fc.array(fc.record({ labels, at: fc.nat(500), lasts: fc.option(fc.integer({ min: 1, max: 300 })) }), {
    minLength: 1,
    maxLength: 8,
  }),
  silences: fc.array(
    fc.record({
      matchers: matchers.map((one) => [one]),
      startsAt: fc.nat(300),
      lasts: fc.integer({ min: 1, max: 300 }),
    }),
    { maxLength: 2 },
  ),
});

function configText({ routes, inhibits, sendsResolved }: Made<typeof configs>): string {
  const to = (receiver: string, index: number, sends: boolean) => ({
    url: `${sink.url}${receiver}/${index}`,
    send_resolved: sends,
  });
  return JSON.stringify({
    route: { receiver: 'one', group_wait: '10s', group_interval: '30s', repeat_interval: '5m', routes },
    inhibit_rules: inhibits
      ? [{ source_matchers: ['severity="critical"'], target_matchers: ['severity="warning"'], equal: ['team'] }]
      : [],
    time_intervals: [{ name: 'early', time_intervals: [{ times: [{ start_time: '12:00', end_time: '12:04' }] }] }],
    receivers: [
      { name: 'one', webhook_configs: [to('one', 0, sendsResolved)] },
      { name: 'two', webhook_configs: [to('two', 0, true)] },
      { name: 'both', webhook_configs: [to('both', 0, true), to('both', 1, false)] },
    ],
  });
}

function scenarioFrom({ alerts, silences }: Made<typeof scenarios>): Scenario {
  const written = {
    duration: '15m',
    alerts: alerts.map(({ labels, at, lasts }, index) => ({
      labels,
      at: `${at}s${index + 1}ms`,
      ...(lasts !== null && { endsAt: `${at + lasts}s${100 + index}ms` }),
    })),
    silences: silences.map(({ matchers, startsAt, lasts }, index) => ({
      matchers,
      startsAt: `${startsAt}s${200 + index}ms`,
      endsAt: `${startsAt + lasts}s${300 + index}ms`,
    })),
  };
  const built = buildScenario(z.strictObject(scenarioFields).parse(written), startMs);
  if (!built.ok) throw new Error(JSON.stringify(built.errors));
  return built.scenario;
}

async function simulated(config: string, scenario: Scenario): Promise<SentNotification[]> {
  const read = await prepareConfig(config, 'fallback');
  if (!read.ok) throw new Error(read.error);
  const { notifications } = await new SimulatedNotifier(read.config, scenario).run();
  return inOrder(
    notifications.map(({ atMs, integration, groupKey, reason, alerts }) => [
      atMs - startMs,
      integration.replace('/webhook', ''),
      groupKey,
      reason,
      alerts.map(({ fingerprint, endsAtMs }) => `${fingerprint} ${endsAtMs === 0 ? 'firing' : 'resolved'}`),
    ]),
  );
}

async function run(config: string, scenario: Scenario): Promise<SentNotification[]> {
  const notifier = new ClockedNotifier(new FakeClock(startMs));
  const sent: SentNotification[] = [];
  sink.onArrival(({ body, path }) => {
    const { groupKey, notification_reason: reason, alerts } = body as WebhookBody & { notification_reason: string };
    const states = alerts.map(({ fingerprint, status }) => `${fingerprint} ${status}`);
    sent.push([notifier.clock.nowMs() - startMs, path.slice(1), groupKey, reason, states]);
  });
  await notifier.start(config);
  for (const { matcherSets, startsAtMs, endsAtMs, createdBy, comment } of scenario.silences) {
    const matchers = (matcherSets[0] ?? []).map(({ name, op, value }) => ({
      name,
      value,
      isRegex: op.endsWith('~'),
      isEqual: op.startsWith('='),
    }));
    const times = { startsAt: formatRfc3339Millis(startsAtMs), endsAt: formatRfc3339Millis(endsAtMs) };
    await notifier.request('POST', '/api/v2/silences', { matchers, ...times, createdBy, comment });
  }
  for (const { atMs, alert } of scenario.alerts) {
    await notifier.passTo(atMs);
    await notifier.post([alert]);
  }
  await notifier.passTo(scenario.endMs);
  await notifier.stop();
  return inOrder(sent);
}

/** Sorts notifications of the same instant, which have no order, and replaces the random IDs of silences. */
function inOrder(sent: readonly SentNotification[]): SentNotification[] {
  const lines = sent.map(([atMs, to, groupKey, reason, alerts]): SentNotification => {
    const named = reason.replace(/silence .*/, 'a silence');
    return [atMs, to, groupKey, named, [...alerts].sort()];
  });
  return lines.sort((a, b) => a[0] - b[0] || (a.join() < b.join() ? -1 : 1));
}

describe('simulate', () => {
  it(
    'returns the notifications of a running notifier, with the same times and reasons (G#75307, G#80265)',
    { timeout: 600_000 },
    async () => {
      let notifications = 0;
      await fc.assert(
        fc.asyncProperty(configs, scenarios, async (shape, written) => {
          const config = configText(shape);
          const scenario = scenarioFrom(written);
          const expected = await run(config, scenario);
          notifications += expected.length;
          expect(await simulated(config, scenario)).toEqual(expected);
        }),
        { numRuns: randomRuns(60) },
      );
      // Otherwise nothing was compared.
      expect(notifications).toBeGreaterThan(randomRuns(60));
    },
  );
});
