import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import { NO_DATA } from '@tocsin/labels/alert';
import pLimit from 'p-limit';
import { describe, expect, it } from 'vitest';
import type { Datasource } from '../../datasource/datasource';
import { SeriesDatasource } from '../../datasource/series-datasource.client';
import { aRuleGroup, type GroupText } from '../../testing/a-rule-group';
import { anEvaluator } from '../../testing/an-evaluator';
import { loadSeries } from '../../testing/play-series';

const MINUTE_MS = 60_000;
const NEVER = new AbortController().signal;
const MAX_CONCURRENCY = 4;

interface Scenario {
  readonly rules: NonNullable<GroupText['rules']>;
  /** The values of each metric of one target, one for each minute. */
  readonly metrics: Readonly<Record<string, string>>;
  /** How long each query takes that is not a rule's own. Infinity if such queries hang. */
  readonly checkQueryMs: number;
  readonly untilMinute: number;
  /** Returns whether the evaluator is paused in this minute. By default, it never is. */
  readonly isPaused?: (minute: number) => boolean;
}

/**
 * Evaluates a group each minute. Returns the changes that it sends, and the longest time that the query of a rule has
 * waited.
 */
async function play({ rules, metrics, checkQueryMs, untilMinute, isPaused }: Scenario) {
  const clock = new FakeClock(0);
  const series = Object.entries(metrics).map(([name, values]) => `${name}{job="node",instance="a"} ${values}`);
  const source: Datasource = new SeriesDatasource(loadSeries(series).all);
  const limit = pLimit(MAX_CONCURRENCY);
  let longestRuleWaitMs = 0;
  const respond: Datasource['query'] = async (expr, atMs, signal) => {
    if (rules.some((rule) => rule.expr === expr)) longestRuleWaitMs = Math.max(longestRuleWaitMs, clock.nowMs() - atMs);
    else await sleep(clock, checkQueryMs);
    return source.query(expr, atMs, signal);
  };
  const datasource: Datasource = {
    maxConcurrency: MAX_CONCURRENCY,
    query: (...query) => limit(() => respond(...query)),
  };
  const group = aRuleGroup({ rules });
  const { service, sender } = anEvaluator({ clock, datasource, onNoData: null, groups: () => [group] });
  const changes: string[] = [];
  const statesByName = new Map<string, string>();
  for (let minute = 0; minute <= untilMinute; minute++) {
    if (isPaused?.(minute) === true) {
      await clock.advance(MINUTE_MS);
      continue;
    }
    const atMs = minute * MINUTE_MS;
    let outcome = 'still running';
    void service.evaluate(group, atMs, NEVER).then((result) => (outcome = result));
    await clock.advance(1_000);
    await expect.poll(() => outcome, { interval: 1 }).toBe('evaluated');
    for (const { labels, annotations, endsAtMs } of sender.messages.splice(0).flatMap(({ alerts }) => alerts)) {
      const name = labels['alertname']!;
      const state = [endsAtMs > atMs ? 'firing' : 'ended', annotations[NO_DATA]].filter(Boolean).join(': ');
      if (statesByName.get(name) !== state) changes.push(`${minute}m ${name} ${state}`);
      statesByName.set(name, state);
    }
    await clock.advance(MINUTE_MS - 1_000);
  }
  return { changes, longestRuleWaitMs };
}

const MEMORY = { alert: 'Memory', expr: 'mem > 80' };
const DISK = { alert: 'Disk', expr: 'disk > 80' };

describe('if the queries that check the data of rules hang', () => {
  it('the other rules of the group are queried immediately, and their alerts are sent within a second', async () => {
    const ending = [1, 2, 3, 4, 5].map((at) => ({ alert: `Memory${at}`, expr: `mem${at} > 80` }));
    const metrics = { ...Object.fromEntries(ending.map((_, at) => [`mem${at + 1}`, '90 70x9'])), disk: '0 0 90x9' };
    const { changes, longestRuleWaitMs } = await play({
      rules: [...ending, DISK],
      metrics,
      checkQueryMs: Infinity,
      untilMinute: 2,
    });
    expect(longestRuleWaitMs).toBe(0);
    expect(changes.slice(ending.length)).toEqual(['2m Disk firing']);
  });

  it('a rule with on_no_data: alert does not delay the others either', async () => {
    const rules = [{ ...MEMORY, on_no_data: 'alert' as const }, DISK];
    const played = await play({ rules, metrics: { disk: '0 90x9' }, checkQueryMs: Infinity, untilMinute: 2 });
    expect(played).toEqual({ changes: ['1m Disk firing'], longestRuleWaitMs: 0 });
  });

  it('the alert is resent as usual once its own query fails, so that its notifications are repeated', async () => {
    const clock = new FakeClock(0);
    const source: Datasource = new SeriesDatasource(loadSeries(['mem{job="node",instance="a"} 90 70x9']).all);
    const query: Datasource['query'] = async (expr, atMs, signal) => {
      if (expr !== MEMORY.expr) await sleep(clock, Infinity);
      return atMs > MINUTE_MS ? { kind: 'failed', reason: 'unavailable' } : source.query(expr, atMs, signal);
    };
    const group = aRuleGroup({ rules: [MEMORY] });
    const { service, sender } = anEvaluator({ clock, datasource: { query }, onNoData: null, groups: () => [group] });
    for (let minute = 0; minute <= 6; minute++) {
      await Promise.all([service.evaluate(group, minute * MINUTE_MS, NEVER), clock.advance(MINUTE_MS)]);
    }
    const datesMs = sender.messages.flatMap(({ alerts, slotMs }) => alerts.map((one) => one.evaluatedAtMs ?? slotMs));
    expect(datesMs.map((atMs) => atMs / MINUTE_MS)).toEqual([0, 2, 4, 6]);
  });

  it('the alert resolves after five minutes, without ever having no data', async () => {
    const { changes } = await play({
      rules: [MEMORY],
      metrics: { mem: '90 70x70' },
      checkQueryMs: Infinity,
      untilMinute: 7,
    });
    expect(changes).toEqual(['0m Memory firing', '6m Memory ended']);
  });
});

describe('the result of a slow check', () => {
  const slow = { rules: [MEMORY], checkQueryMs: 5_000, untilMinute: 9 };

  it('resolves the alert in the next evaluation', async () => {
    const { changes } = await play({ ...slow, metrics: { mem: '90 70x20', up: '1x20' } });
    expect(changes).toEqual(['0m Memory firing', '2m Memory ended']);
  });

  it('keeps its reason until the next check has finished', async () => {
    const { changes } = await play({ ...slow, metrics: { mem: '90 stale', up: '1 0x20' } });
    expect(changes.at(-1)).toBe('4m Memory firing: target a is down');
  });

  // A check runs in every second minute, so one of these pauses begins while a result is waiting.
  it.each([35, 36])('is dropped if the evaluator is paused from minute %i while a range is filling', async (from) => {
    const { changes } = await play({
      ...slow,
      rules: [{ alert: 'Errors', expr: 'rate(errors[10m]) > 8' }],
      metrics: { errors: '0+600x19 _x12 19200+600x3 _x24 36000+600x30', up: '1x19 _x12 1x3 _x24 1x30' },
      isPaused: (minute) => minute >= from && minute < 62,
      untilMinute: 72,
    });
    expect(changes.at(-1)).toBe('68m Errors firing');
    expect(changes.filter((change) => change.includes('ended'))).toEqual([]);
  });

  it('does not resolve an alert that was back in the result while the check ran', async () => {
    // The first check finds a normal value, but finishes only after the alert has returned and its target has gone
    // down.
    const metrics = { mem: '90 70 90 stale', up: '1 1 1 0x20' };
    const { changes } = await play({ ...slow, metrics, checkQueryMs: 50_000 });
    expect(changes.filter((change) => change.includes('ended'))).toEqual([]);
  });
});
