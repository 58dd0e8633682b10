import { describe, expect, it } from 'vitest';
import type { Datasource, DatasourceResult } from '../../datasource/datasource';
import { aRuleGroup, type GroupText } from '../../testing/a-rule-group';
import { playSeries } from '../../testing/play-series';

type Change = (result: DatasourceResult, expr: string, minute: number) => DatasourceResult;

interface Story extends Pick<GroupText, 'partial_response_strategy'>, Pick<Datasource, 'urlParams'> {
  readonly rule?: NonNullable<GroupText['rules']>[number];
  /** The values of one target's metrics, one for each minute. `up` defaults to 1. */
  readonly metrics: Readonly<Record<string, string>>;
  /** Replaces the result of each query. */
  readonly change?: Change;
}

const EXPR = 'mem > 80';
const DIES = { mem: '90x4 stale', up: '1x4 0x30' };
const RECOVERS = { mem: '90x4 70x30' };
const UNCHECKED = "resolved: the rule no longer returns it, and its data couldn't be checked";
const FAILED = { kind: 'failed', reason: 'too busy' } as const;

const failChecksFrom =
  (from: number): Change =>
  (result, expr, minute) =>
    expr !== EXPR && minute >= from ? FAILED : result;
const rejectSearchesFrom =
  (from: number): Change =>
  (result, expr, minute) =>
    expr.includes('__name__=~') && minute >= from ? { ...FAILED, rejectedWith: 422 } : result;
const markPartial: Change = (result) => (result.kind === 'vector' ? { ...result, isPartial: true } : result);

/** Plays 20 minutes, and returns the changes that are sent. */
async function play({ rule, metrics, change = (same) => same, urlParams = [], ...group }: Story): Promise<string[]> {
  const groups = [aRuleGroup({ ...group, rules: [{ expr: EXPR, ...rule }] })];
  const series = Object.entries({ up: '1x30', ...metrics }).map(
    ([name, values]) => `${name}{job="node",instance="a"} ${values}`,
  );
  const through = (source: Datasource): Datasource => ({
    urlParams,
    query: async (expr, atMs, signal) =>
      change(await source.query(expr, atMs, signal), expr, Math.floor(atMs / 60_000)),
  });
  return (await playSeries({ series, groupsAt: () => groups, until: 20, through })).changes;
}

describe('if checks fail, a firing alert', () => {
  const change = failChecksFrom(0);

  it('resolves after five minutes, and never has no data', async () => {
    expect(await play({ metrics: RECOVERS, change })).toEqual(['0m a firing', `10m a ${UNCHECKED}`]);
  });

  it.each<[string, Partial<Story>]>([
    ['an earlier check has found its target down', { metrics: DIES, change: failChecksFrom(6) }],
    ['its rule has on_no_data: keep', { rule: { on_no_data: 'keep' } }],
    ['its rule has on_no_data: alert', { rule: { on_no_data: 'alert' } }],
    ['its group aborts on partial responses', { partial_response_strategy: 'abort' }],
    ["the datasource's URL aborts on them", { urlParams: [['deny_partial_response', '1']] }],
  ])('keeps firing if %s', async (_, story) => {
    const changes = await play({ metrics: RECOVERS, change, ...story });
    expect(changes.at(-1)).toBe('6m a no data: its data cannot be checked: too busy');
  });

  it('gets another five minutes after each check that succeeds', async () => {
    const once: Change = (result, expr, minute) => (minute === 8 ? result : change(result, expr, minute));
    expect(await play({ metrics: { mem: '90x4 stale' }, change: once })).toEqual(['0m a firing', `14m a ${UNCHECKED}`]);
  });

  it("doesn't use up its five minutes while the rule's own query fails", async () => {
    const outage: Change = (result, expr, minute) => {
      const fails = expr === EXPR ? minute > 5 && minute < 15 : minute <= 15;
      return fails ? FAILED : result;
    };
    expect(await play({ metrics: DIES, change: outage })).toEqual(['0m a firing', '16m a no data: target a is down']);
  });
});

describe('a pending alert that leaves the result', () => {
  const rule = { forMs: 5 * 60_000 };
  const metrics = { mem: '90x2 stale stale 90x30', up: '1x2 0 0 1x30' };

  it.each([
    ['starts over if its check fails', 0, '10m a firing'],
    ['stays pending if only later checks fail', 4, '7m a firing'],
  ])('%s', async (_, from, expected) => {
    expect(await play({ rule, metrics, change: failChecksFrom(from) })).toEqual([expected]);
  });

  it.each([
    ['target', '1x2 _ 1x30'],
    ['sender without up', '_'],
  ])('starts over if its %s merely has no new sample yet', async (_, up) => {
    const story = { rule: { ...rule, expr: 'max_over_time(mem[30s]) > 80' }, metrics: { mem: '90x2 _ 90x30', up } };
    expect(await play(story)).toEqual(['9m a firing']);
  });
});

describe('if the datasource rejects searches over metric names, an alert', () => {
  it.each<[string, Story['metrics'], string]>([
    ['resolves when its series ends', { mem: '90x4 stale' }, '6m a resolved: series-gone'],
    ['resolves when a series without a target ends', { mem: '90x4 stale', up: '_' }, '6m a resolved: series-gone'],
    ['keeps firing when its host dies', DIES, '6m a no data: target a is down'],
    [
      'keeps firing when its probe fails',
      { mem: '90x4 stale', probe_success: '1x4 0x30' },
      '6m a no data: target a is down (probe_success is 0)',
    ],
  ])('%s', async (_, metrics, expected) => {
    expect(await play({ metrics, change: rejectSearchesFrom(0) })).toEqual(['0m a firing', expected]);
  });

  it('keeps firing if the rejection may be the abort of a partial response', async () => {
    const story = { metrics: { mem: '90x4 stale' }, change: rejectSearchesFrom(0), partial_response_strategy: 'abort' };
    expect((await play(story)).at(-1)).toBe('6m a no data: its data cannot be checked: too busy');
  });

  it.each([EXPR, 'sum by (instance) (mem) > 80'])('of %s keeps what an earlier search has found', async (expr) => {
    const metrics = { mem: '90x4 stale _x9 70x9', pg_up: '1x4 0x9 1x9' };
    expect(await play({ rule: { expr }, metrics, change: rejectSearchesFrom(8) })).toEqual([
      '0m a firing',
      '6m a no data: target a is down (pg_up is 0)',
      '15m a resolved: the value is now 70, threshold 80',
    ]);
  });
});

describe('while results are partial, an alert resolves', () => {
  it.each<[string, string, Story['metrics'], string]>([
    ['immediately if its own series is harmless', EXPR, RECOVERS, '5m'],
    ['after five minutes if its series is gone', EXPR, { mem: '90x4 stale' }, '10m'],
    ['after five minutes if it aggregates', 'sum by (instance) (mem) > 80', RECOVERS, '10m'],
  ])('%s', async (_, expr, metrics, time) => {
    const changes = await play({ rule: { expr }, metrics, change: markPartial });
    expect(changes.at(-1)).toMatch(new RegExp(`^${time} a resolved`));
  });
});

it('an alert whose series is still in the result never has no data if a template changes its labels', async () => {
  const rule = { labels: { severity: '{{ if gt $value 95.0 }}critical{{ else }}warning{{ end }}' } };
  const changes = await play({ rule, metrics: { mem: '90x4 99x30' } });
  expect(changes.slice(0, 2)).toEqual(['0m a firing', '5m a resolved: no-result']);
});
