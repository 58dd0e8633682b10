import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { NO_DATA } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import type { Datasource } from '../datasource/datasource';
import { SeriesDatasource } from '../datasource/series-datasource.client';
import type { MissingDataPolicy } from '../rules/rule-group';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { memoryStore } from '../testing/memory-store';
import { loadSeries } from '../testing/play-series';

/** What happens to an alert that fires from minute 0. */
interface Scenario {
  /** The values of a target's metrics, one for each minute. By default, the alert keeps firing. */
  readonly load?: string;
  readonly up?: string;
  /** No evaluator runs from this minute until `BACK`. Default 5. */
  readonly downFrom?: number;
  /** Queries fail from minute 5 until this one, each after `failsAfterMs`. */
  readonly failsUntil?: number;
  readonly failsAfterMs?: number;
  readonly onNoData?: MissingDataPolicy;
  readonly keepFiringForMs?: number;
}

const BACK = 100;
const HOST_IS_GONE = { load: '9x60 stale', up: '1x60 0x200' };

/** Returns the changes that are sent from minute `BACK` on. A new evaluator loads the state for each evaluation. */
async function play(scenario: Scenario): Promise<string[]> {
  const { load = '9x200', up = '1x200', downFrom = 5, failsUntil = 0, failsAfterMs, onNoData = null } = scenario;
  const clock = new FakeClock(0);
  const series = Object.entries({ load, up }).map(([name, values]) => `${name}{job="node",instance="a"} ${values}`);
  const source: Datasource = new SeriesDatasource(loadSeries(series).all);
  const query: Datasource['query'] = async (expr, atMs, signal) => {
    if (atMs < 5 * MINUTE_MS || atMs >= failsUntil * MINUTE_MS) return source.query(expr, atMs, signal);
    if (failsAfterMs !== undefined) await sleep(clock, failsAfterMs);
    return { kind: 'failed', reason: 'connection refused' };
  };
  const group = aRuleGroup({
    rules: [{ alert: 'Busy', expr: 'load > 4', keepFiringForMs: scenario.keepFiringForMs ?? 0 }],
  });
  const shared = { clock, disk: memoryStore(), datasource: { query }, onNoData, groups: () => [group] };
  const firstMinutes = new Map<string, number>();
  for (let minute = 0; minute < BACK + 70; minute += 2) {
    if (minute >= downFrom && minute < BACK) continue;
    const atMs = minute * MINUTE_MS;
    clock.set(atMs);
    const { service, sender } = anEvaluator(shared);
    const evaluating = service.evaluate({ ...group, intervalMs: 2 * MINUTE_MS }, atMs, new AbortController().signal);
    if (failsAfterMs !== undefined && minute >= BACK && minute < failsUntil) await clock.advance(failsAfterMs);
    await evaluating;
    for (const { annotations, endsAtMs } of sender.messages.flatMap(({ alerts }) => alerts)) {
      const state = `${endsAtMs > atMs ? 'firing' : 'ended'}${NO_DATA in annotations ? ' with no data' : ''}`;
      if (minute >= BACK && !firstMinutes.has(state)) firstMinutes.set(state, minute);
    }
  }
  return Array.from(firstMinutes, ([state, minute]) => `${minute}m ${state}`);
}

describe('after a downtime of over an hour, a stored alert', () => {
  it.each<[string, Scenario, string[]]>([
    ['is sent if the first query returns it', {}, ['100m firing']],
    ['waits while queries fail', { failsUntil: 110 }, ['110m firing']],
    ['waits while the first query hangs', { failsUntil: 102, failsAfterMs: 90_000 }, ['102m firing']],
    ['resolves if the problem is over', { load: '9x60 1x200' }, ['100m ended']],
    ['is not sent during keep_firing_for', { load: '9x60 1x200', keepFiringForMs: 10 * MINUTE_MS }, ['110m ended']],
    ['is never sent if its host is gone', HOST_IS_GONE, []],
    [
      'is sent with on_no_data: keep',
      { ...HOST_IS_GONE, onNoData: 'keep' },
      ['100m firing', '102m firing with no data'],
    ],
  ])('%s', async (_, scenario, expected) => {
    expect(await play(scenario)).toEqual(expected);
  });
});

describe('a stored alert is sent without a result', () => {
  it.each<[string, Scenario]>([
    ['after a shorter downtime', { downFrom: 45, failsUntil: 200 }],
    ['during a long outage of the datasource', { downFrom: BACK, failsUntil: 200 }],
  ])('%s', async (_, scenario) => {
    expect(await play(scenario)).toEqual(['100m firing']);
  });

  it('if its host has died during a long outage of the datasource', async () => {
    const changes = await play({ ...HOST_IS_GONE, downFrom: BACK, failsUntil: BACK });
    expect(changes).toEqual(['100m firing', '102m firing with no data', '160m ended with no data']);
  });
});
