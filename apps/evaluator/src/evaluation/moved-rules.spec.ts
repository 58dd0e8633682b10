import { MINUTE_MS } from '@tocsin/common/time/units';
import { describe, expect, it } from 'vitest';
import type { Datasource } from '../datasource/datasource';
import { SeriesDatasource } from '../datasource/series-datasource.client';
import type { RuleGroup } from '../rules/rule-group';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { loadSeries } from '../testing/play-series';

const NEVER = new AbortController().signal;
const RULE = { alert: 'Memory', expr: 'mem > 80', forMs: 10 * MINUTE_MS };

const toGroups = (one: object[], two: object[]) => [
  aRuleGroup({ name: 'one', rules: one }),
  aRuleGroup({ name: 'two', rules: two }),
];
const BEFORE = toGroups([RULE], []);
const AFTER = toGroups([], [RULE]);

interface Story {
  readonly configuredAt: (minute: number) => readonly RuleGroup[];
  /** Defaults to the configured groups. */
  readonly evaluatedAt?: (minute: number) => readonly RuleGroup[];
  readonly failsAt?: (minute: number) => boolean;
}

/** Plays a problem that is over after 40 minutes. Returns when a notifier sees its alert fire, resolve, or time out. */
async function play({ configuredAt, evaluatedAt = configuredAt, failsAt }: Story): Promise<string[]> {
  const source = new SeriesDatasource(loadSeries(['mem{job="node"} 90x39 70x9']).all);
  let minute = 0;
  const datasource: Datasource = {
    query: async (expr, atMs) => (failsAt?.(minute) ? { kind: 'failed', reason: 'busy' } : source.query(expr, atMs)),
  };
  const queue = { members: async () => BEFORE.map(({ id }) => id) };
  const { service, sender, states, clock } = anEvaluator({
    datasource,
    queue,
    onNoData: null,
    groups: () => configuredAt(minute),
  });
  const changes: string[] = [];
  let timeoutMs: number | null = null;
  for (; minute < 45; minute++) {
    const atMs = minute * MINUTE_MS;
    clock.set(atMs);
    if (timeoutMs === atMs) changes.push(`${minute}m timed out`);
    for (const group of evaluatedAt(minute)) await service.evaluate(group, atMs, NEVER);
    states.forget(BEFORE[0]!.id);
    for (const { endsAtMs } of sender.messages.splice(0).flatMap(({ alerts }) => alerts)) {
      const isFiring: boolean = endsAtMs > atMs;
      if (isFiring === (timeoutMs === null)) changes.push(`${minute}m ${isFiring ? 'firing' : 'resolved'}`);
      timeoutMs = isFiring ? endsAtMs : null;
    }
  }
  return changes;
}

const movesAt =
  (from: number, after = AFTER) =>
  (minute: number) =>
    minute < from ? BEFORE : after;

describe('an alert is unaffected if its rule moves to another group', () => {
  const both = toGroups([RULE], [RULE]);
  const namesake = { ...RULE, expr: 'swap > 80' };
  const sameFirst = toGroups([RULE, namesake], []);
  const sameSecond = toGroups([namesake, RULE], []);
  const split = toGroups([namesake], [RULE]);
  const edited = toGroups([], [{ ...RULE, expr: 'mem > 81' }]);

  it.each<[string, Story]>([
    ['while it is pending', { configuredAt: movesAt(5) }],
    ['while it is firing', { configuredAt: movesAt(15) }],
    [
      'and leaves a rule with the same name and labels behind',
      { configuredAt: (minute) => (minute < 15 ? sameFirst : split) },
    ],
    ['that has a rule with the same name and labels', { configuredAt: (minute) => (minute < 15 ? split : sameSecond) }],
    ['and back', { configuredAt: (minute) => (minute === 10 ? AFTER : BEFORE) }],
    [
      'before it is removed from the old one',
      { configuredAt: (minute) => (minute === 15 ? both : movesAt(15)(minute)) },
    ],
    [
      'with a new expression whose query fails at first',
      { configuredAt: movesAt(15, edited), failsAt: (minute) => minute >= 15 && minute < 25 },
    ],
    [
      'whose evaluator gets the change ten minutes later',
      { configuredAt: movesAt(15), evaluatedAt: (minute) => [movesAt(15)(minute)[0]!, movesAt(25)(minute)[1]!] },
    ],
  ])('%s', async (_, story) => {
    expect(await play(story)).toEqual(['10m firing', '40m resolved']);
  });
});
