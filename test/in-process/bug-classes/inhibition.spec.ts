import { runToCompletion } from '@tocsin/common/time/slices';
import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { checkConfig } from '@tocsin/notifier/config/check-config';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { Started } from '../../support/started';
import { formatNotifications, simulated } from '../support/simulated';
import { NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const RULE = '{ source_matchers: [severity="critical"], target_matchers: [severity="warning"], equal: [team] }';

/** Each alert has its own group. Critical alerts inhibit warnings of their team. */
const config = (url: string, rules = RULE, wait = '10s') => `
route: { receiver: team, group_by: [alertname, team], group_wait: ${wait}, group_interval: 30s, repeat_interval: 1h }
inhibit_rules: [${rules}]
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

const source = { severity: 'critical', team: 'a' };
const target = { severity: 'warning', team: 'a' };
const a = (alertname: string, severity: string, more: object = {}) => ({
  labels: { alertname, severity, team: 'a' },
  ...more,
});

describe('inhibition', () => {
  it('still applies after a restart with source and target in the state (AM#2229, AM#4064, AM#4315)', async () => {
    const { notifier, ...run } = await startRun(config);
    await notifier.fire(['source'], source);
    await notifier.fire(['target'], target);
    await notifier.pass(15_000);
    expect(run.notifications()).toEqual(['10s firing source']);
    for (let restarts = 0; restarts < 3; restarts++) {
      await notifier.halt();
      notifier.clock.set(notifier.clock.nowMs() + 40_000);
      await notifier.start();
      await notifier.pass(90_000);
    }
    expect(run.notifications()).toEqual(['10s firing source']);
  });

  it('still applies after a restart if an old target is received before its source (AM#2229)', async () => {
    const { notifier, ...run } = await startRun(config);
    await notifier.fire(['source'], source);
    await notifier.pass(15_000);
    await notifier.halt();
    await notifier.start();
    const startsAtMs = notifier.clock.nowMs() - 3_600_000;
    await notifier.post([
      { labels: { alertname: 'target', ...target }, startsAtMs, endsAtMs: notifier.clock.nowMs() + 600_000 },
    ]);
    await notifier.fire(['source'], source);
    await notifier.pass(90_000);
    expect(run.notifications()).toEqual(['10s firing source']);
  });

  it('applies to a target whose source is received later, but within group_wait (AM#2783)', async () => {
    expect(
      formatNotifications(
        await simulated(config('http://127.0.0.1:1/'), {
          alerts: [a('target', 'warning'), a('source', 'critical', { at: '9s' })],
        }),
      ),
    ).toEqual(['19s firing source']);
  });

  it('stays in effect during reloads, and follows changed rules from the next flush (AM#4064)', async () => {
    const { notifier, sink, ...run } = await startRun(config);
    await notifier.fire(['source'], source);
    await notifier.fire(['target'], target);
    for (let second = 0; second < 60; second++) {
      const wait = second % 2 === 0 ? '10s' : '11s';
      await notifier.reload(config(sink.url, RULE, wait));
      await notifier.pass(1_000);
    }
    expect(run.notifications()).toEqual(['10s firing source']);
    await notifier.reload(config(sink.url, ''));
    await notifier.pass(30_000);
    expect(run.notifications().slice(1).map(withoutTime)).toEqual(['firing target']);
    await notifier.reload(config(sink.url));
    await notifier.fire(['target2'], target);
    await notifier.pass(60_000);
    expect(run.notifications()).toHaveLength(2);
  });

  it('ends at the first flush after the source resolved, expired or changed its labels (AM#1153)', async () => {
    const notifications = async (...alerts: object[]) =>
      formatNotifications(await simulated(config('http://127.0.0.1:1/'), { duration: '5m', alerts })).filter((line) =>
        line.endsWith('firing target'),
      );
    const of = a('target', 'warning');
    expect(await notifications(of, a('source', 'critical'))).toEqual([]);
    expect(await notifications(of, a('source', 'critical', { endsAt: '95s' }))).toEqual(['100s firing target']);
    // The source expires, is reported as resolved, or continues with another severity.
    expect(await notifications(of, a('source', 'critical', { endsAt: '2m' }))).toEqual(['130s firing target']);
    expect(
      await notifications(
        of,
        a('source', 'critical', { endsAt: '4m' }),
        a('source', 'critical', { at: '50s', endsAt: '50s' }),
      ),
    ).toEqual(['70s firing target']);
    expect(
      await notifications(of, a('source', 'critical', { endsAt: '61s' }), a('source', 'info', { at: '61s' })),
    ).toEqual(['70s firing target']);
  });

  it('depends only on the sources that fire at the flush, for random alerts (AM#1153)', async () => {
    const spans = fc.array(
      fc.record({
        severity: fc.constantFrom('critical', 'warning'),
        name: fc.constantFrom('x', 'y'),
        at: fc.integer({ min: 0, max: 300 }),
        lasts: fc.integer({ min: 1, max: 200 }),
      }),
      { minLength: 1, maxLength: 6 },
    );
    let firsts = 0;
    await fc.assert(
      fc.asyncProperty(spans, async (written) => {
        const alerts = written
          .map((span, index) => ({
            ...span,
            fromMs: span.at * 1_000 + index + 1,
            toMs: (span.at + span.lasts) * 1_000 + 500,
          }))
          .map(({ severity, name, fromMs, toMs }) => ({ severity, name: `${name}-${fromMs}`, fromMs, toMs }));
        const { notifications, startMs } = await simulated(config('http://127.0.0.1:1/'), {
          duration: '10m',
          alerts: alerts.map(({ severity, name, fromMs, toMs }) =>
            a(name, severity, { at: `${fromMs}ms`, endsAt: `${toMs}ms` }),
          ),
        });
        const firesAt = ({ fromMs, toMs }: { fromMs: number; toMs: number }, atMs: number) =>
          fromMs <= atMs && atMs < toMs;
        for (const { name, fromMs, toMs } of alerts.filter(({ severity }) => severity === 'warning')) {
          const isInhibited = (atMs: number) =>
            alerts.some((other) => other.severity === 'critical' && firesAt(other, atMs));
          // Each alert has its own group, flushed after ten seconds and then every thirty.
          let latest = Infinity;
          for (let atMs = fromMs + 10_000; atMs < toMs && latest === Infinity; atMs += 30_000) {
            if (!isInhibited(atMs)) latest = atMs;
          }
          const first = notifications.find(({ alerts: [one] }) => one?.labels['alertname'] === name);
          const firstMs = first === undefined ? null : first.atMs - startMs;
          // Between the regular flushes, there is an early one if an inhibition ends.
          expect(firstMs ?? Infinity).toBeLessThanOrEqual(latest);
          if (firstMs === null) continue;
          expect(isInhibited(firstMs)).toBe(false);
          firsts++;
        }
      }),
      { numRuns: randomRuns(150) },
    );
    expect(firsts).toBeGreaterThan(4);
  });

  it('does not apply to alerts that are both source and target (AM#666)', async () => {
    const rule = '{ source_matchers: [team="a"], target_matchers: [team="a"], equal: [team] }';
    const scenario = { alerts: [a('x', 'critical'), a('y', 'warning', { at: '1s' })], duration: '1m' };
    expect(formatNotifications(await simulated(config('http://127.0.0.1:1/', rule), scenario))).toEqual([
      '10s firing x',
      '11s firing y',
    ]);
  });

  it('by two rules against each other suppresses both alerts, and lint warns about it (AM#666)', async () => {
    const reverse = '{ source_matchers: [severity="warning"], target_matchers: [severity="critical"], equal: [team] }';
    const text = config('http://127.0.0.1:1/', `${RULE}, ${reverse}`);
    const scenario = { alerts: [a('x', 'critical'), a('y', 'warning')], duration: '1m' };
    expect(formatNotifications(await simulated(text, scenario))).toEqual([]);
    const checked = runToCompletion(checkConfig(text, 'fallback'));
    const codes = checked.ok ? checked.lint.map(({ code }) => code) : [];
    expect(codes).toContain('inhibit-each-other');
  });
});

function withoutTime(line: string): string {
  return line.replace(/^\S+ /, '');
}

async function startRun(text: (url: string) => string) {
  const run = await NotifierRun.start(started, text);
  return { notifier: run.notifier, sink: run.sink, notifications: () => run.notifications };
}
