import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { formatNotifications, simulated } from '../support/simulated';
import { NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string, interval = '30s', repeat = '1h') => `
global: { resolve_timeout: 5m, delivery: { timeout: 30s } }
route: { receiver: team, group_by: [team], group_wait: 10s, group_interval: ${interval}, repeat_interval: ${repeat} }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

describe('re-sent alerts', () => {
  it('cause no further notifications, with any group_interval (G#126401)', async () => {
    const spans = fc.array(fc.record({ at: fc.nat(200), lasts: fc.integer({ min: 200, max: 900 }) }), {
      minLength: 1,
      maxLength: 3,
    });
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 1, max: 90 }),
        fc.integer({ min: 20, max: 70 }),
        spans,
        async (interval, resend, alerts) => {
          const simulation = await simulated(config('http://127.0.0.1:1/', `${interval}s`), {
            duration: '30m',
            alerts: alerts.flatMap(({ at, lasts }, index) => {
              const labels = { alertname: `x${index}`, team: 'a' };
              const sent = Array.from({ length: Math.ceil(lasts / resend) }, (_, turn) => at + turn * resend);
              // As Prometheus does: an alert expires after four missed resends, and is reported as resolved once.
              return [
                ...sent.map((second) => ({
                  labels,
                  at: `${second}s`,
                  startsAt: `${at}s`,
                  endsAt: `${second + 4 * resend}s`,
                })),
                { labels, at: `${at + lasts}s`, startsAt: `${at}s`, endsAt: `${at + lasts}s` },
              ];
            }),
          });
          // At most one notification for each start and each end.
          expect(simulation.notifications.length).toBeLessThanOrEqual(2 * alerts.length);
          expect(formatNotifications(simulation).at(-1)).toMatch(/ resolved /);
        },
      ),
      { numRuns: 40 },
    );
  });
});

describe('receiver slower than group_interval', () => {
  it('is notified once (AM#2486, AM#4348, AM#3999)', async () => {
    const { run, notifier, respond } = await slowReceiver();
    await notifier.pass(20_000);
    expect(run.notifications).toEqual([]);
    await respond();
    await notifier.pass(60_000);
    expect(run.attempts).toEqual(['10s firing a']);
    expect(run.notifications).toEqual(['10s firing a']);
  });

  it('is notified of later changes after it has responded (AM#3999)', async () => {
    const { run, notifier, respond } = await slowReceiver();
    await notifier.fire(['b'], { team: 'a' });
    await notifier.pass(9_000);
    await notifier.fire(['c'], { team: 'a' });
    await notifier.pass(9_000);
    expect(run.attempts).toEqual(['10s firing a']);
    await respond();
    await notifier.pass(30_000);
    expect(run.notifications.map((line) => line.replace(/^\S+ /, ''))).toEqual(['firing a', 'firing a, b, c']);
  });
});

/** A receiver that was sent `a` and has not responded yet. Groups are flushed every 5 s. */
async function slowReceiver() {
  const run = await NotifierRun.start(started, (url) => config(url, '5s'));
  const { notifier, sink } = run;
  let release = (): void => {};
  await sink.behave({ kind: 'accept', after: new Promise((resolve) => (release = resolve)) });
  await notifier.fire(['a'], { team: 'a' });
  await notifier.pass(10_000);
  await waitFor('the attempt', () => sink.arrivals.length === 1);
  const respond = async (): Promise<void> => {
    release();
    await sink.behave({ kind: 'accept' });
  };
  return { run, notifier, respond };
}
