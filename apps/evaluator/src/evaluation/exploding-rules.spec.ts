import { describe, expect, it } from 'vitest';
import type { DatasourceResult, QueryVector } from '../datasource/datasource';
import { vector } from '../datasource/fake-datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import type { RuleGroup } from '../rules/rule-group';
import { getRuleHealth } from '../state/rule-state-codec';
import { aRuleGroup, type GroupText } from '../testing/a-rule-group';
import { anEvaluator, type EvaluatorOverrides } from '../testing/an-evaluator';
import { createSystemGroup, SYSTEM_ALERT_NAMES } from './system-alerts/system-rules';

const MINUTE_MS = 60_000;
const never = new AbortController().signal;

/** Two thirds of this hold about 300 small alerts. */
const BUDGET_BYTES = 1_000_000;

const FLOOD = { alert: 'Flood', expr: 'flood' };
const BYSTANDER = { alert: 'Bystander', expr: 'bystander' };

function pods(count: number, first = 0): QueryVector {
  return vector(...Array.from({ length: count }, (_, at) => ({ pod: `p${first + at}` })));
}

function setUp(texts: readonly GroupText[], parts: EvaluatorOverrides = {}) {
  const groups = texts.map((text, at) => aRuleGroup({ name: `group-${at}`, ...text }));
  const evaluator = anEvaluator({ budgetBytes: BUDGET_BYTES, groups: () => groups, ...parts });
  const { service, datasource, states, clock } = evaluator;
  /** Evaluates all groups at the same time. An expression that `results` lacks returns nothing. */
  const evaluate = async (minute: number, results: Record<string, DatasourceResult>): Promise<void> => {
    datasource.answer = (expr) => results[expr] ?? vector();
    clock.set(minute * MINUTE_MS);
    await Promise.all(groups.map((group) => service.evaluate(group, minute * MINUTE_MS, never)));
  };
  /** Describes each rule as its health and its number of alerts or series by phase, such as `err 2 firing`. */
  const describeGroup = async ({ id, rules }: RuleGroup): Promise<string[]> => {
    const state = await states.load(id);
    return rules.map((rule) => {
      const phases = Array.from(state?.alerts.get(rule.id)?.values() ?? [], (alert): string => alert.state.phase);
      const kinds = [...phases, ...Array.from(state?.series.get(rule.id) ?? [], () => 'series')].sort();
      const counts = Array.from(Map.groupBy(kinds, String), ([kind, { length }]) => `${length} ${kind}`);
      return [getRuleHealth(state?.summary, rule.id)?.health, ...counts].join(' ');
    });
  };
  const describeRules = async () => (await Promise.all(groups.map(describeGroup))).flat();
  return { ...evaluator, groups, evaluate, describeRules };
}

describe('a rule whose series explode', () => {
  it.each([500, 5_000])('gets none of %i new alerts, keeps its old ones, and lets other rules fire', async (count) => {
    const { evaluate, describeRules, sender } = setUp([{ rules: [FLOOD, BYSTANDER] }]);
    await evaluate(0, { flood: pods(2) });
    await evaluate(2, { flood: pods(count), bystander: pods(50) });
    expect(await describeRules()).toEqual(['err 2 firing', 'ok 50 firing']);
    expect(sender.sent.filter((text) => text.startsWith('120s Flood'))).toEqual(Array(2).fill('120s Flood firing'));

    await evaluate(3, { flood: pods(count, 1) });
    expect(await describeRules()).toEqual(['err 1 firing 1 resolved', 'ok 50 resolved']);
    await evaluate(4, { flood: pods(3, 1) });
    expect(await describeRules()).toEqual(['ok 3 firing 1 resolved', 'ok 50 resolved']);
  });

  it('expands the templates of only a few samples if it is far too large', async () => {
    const annotations = { summary: '{{ $labels.pod }}' };
    const { evaluate, registry } = setUp([{ rules: [{ ...FLOOD, annotations }] }]);
    await evaluate(0, { flood: pods(5_000) });
    expect(await registry.metrics()).toMatch(/^prometheus_template_text_expansions_total 3$/m);
  });

  it('counts the size of annotations', async () => {
    const { evaluate, describeRules } = setUp([{ rules: [{ ...FLOOD, annotations: { text: 'x'.repeat(10_000) } }] }]);
    await evaluate(0, { flood: pods(20) });
    expect(await describeRules()).toEqual(['err']);
  });

  it('stops the queries of its templates once their results do not fit, and still fires', async () => {
    const annotations = { summary: '{{ query $labels.pod | len }}' };
    const { service, groups, datasource, describeRules } = setUp([{ rules: [{ ...FLOOD, annotations }, BYSTANDER] }]);
    let queries = 0;
    datasource.answer = (expr) => {
      if (!expr.startsWith('p')) return pods(100);
      queries++;
      return pods(1_000);
    };
    await service.evaluate(groups[0]!, 0, never);
    expect(await describeRules()).toEqual(['err 100 firing', 'ok 100 firing']);
    expect(queries).toBeLessThan(20);
  });

  it('keeps its alerts if the result is too large to load, even with on_error: resolve', async () => {
    const { evaluate, describeRules } = setUp([{ rules: [{ ...FLOOD, on_error: 'resolve' }] }]);
    await evaluate(0, { flood: pods(2) });
    await evaluate(1, { flood: { kind: 'failed', reason: 'too large', isTooLarge: true } });
    expect(await describeRules()).toEqual(['err 2 firing']);
  });

  it('writes nothing and ends no series if it is a recording rule', async () => {
    const writer = new FakeSeriesWriter();
    const { evaluate, describeRules } = setUp([{ rules: [{ record: 'flood:sum', expr: 'flood' }] }], { writer });
    await evaluate(0, { flood: pods(2) });
    await evaluate(1, { flood: pods(2_000) });
    expect(await describeRules()).toEqual(['err 2 series']);
    expect(writer.written).toEqual(['0s flood:sum{pod=p0} 1', '0s flood:sum{pod=p1} 1']);
  });

  it('raises the built-in alerts, even if no memory is left', async () => {
    const system = createSystemGroup(SYSTEM_ALERT_NAMES);
    const rules = Array.from({ length: 40 }, (_, at) => ({ ...FLOOD, alert: `Flood${at}` }));
    const { evaluate, service, sender } = setUp([{ rules }], { budgetBytes: 0, resendDelayMs: 60 * MINUTE_MS });
    for (let minute = 0; minute <= 5; minute++) {
      await evaluate(minute, { flood: pods(50) });
      for (const atMs of [minute * MINUTE_MS, (minute + 0.5) * MINUTE_MS]) await service.evaluate(system, atMs, never);
    }
    const overLimit = Array<string>(rules.length).fill('0s TocsinRuleOverLimit firing');
    expect(sender.sent).toEqual([...overLimit, '300s TocsinRuleFailing firing']);
  });
});

describe.each([
  ["its group's limit", { limit: 10 }, 20],
  ['the memory budget', {}, 500],
])('a rule that exceeds %s', (_, group, tooMany) => {
  const withIds = (count: number, labels: Record<string, string>, value = 1) =>
    Array.from({ length: count }, (_, at) => ({ labels: { ...labels, id: `${at}` }, value }));

  it('keeps an alert firing whose series has gained a label, until its successors fit', async () => {
    const rules = [{ ...FLOOD, labels: { team: 'shop' } }];
    const { evaluate, describeRules, sender } = setUp([{ ...group, rules }]);
    await evaluate(0, { flood: pods(2) });
    for (const minute of [2, 4]) await evaluate(minute, { flood: vector(...withIds(tooMany, { pod: 'p0' })) });
    expect(await describeRules()).toEqual(['err 1 firing 1 resolved']);
    expect(sender.sent).toContain('240s Flood firing');
    await evaluate(5, { flood: vector(...withIds(3, { pod: 'p0' })) });
    expect(await describeRules()).toEqual(['ok 3 firing 2 resolved']);
  });

  it('keeps an alert firing whose successor differs in a label that the rule computes', async () => {
    const labels = { severity: '{{ if gt $value 1.0 }}critical{{ else }}warning{{ end }}' };
    const { evaluate, describeRules } = setUp([{ ...group, rules: [{ ...FLOOD, labels }] }]);
    await evaluate(0, { flood: pods(1) });
    await evaluate(1, { flood: vector({ labels: { pod: 'p0' }, value: 2 }, ...withIds(tooMany, { pod: 'p1' })) });
    expect(await describeRules()).toEqual(['err 1 firing']);
  });

  it('resolves only the alerts without successors, even if their label names all differ', async () => {
    const { evaluate, describeRules } = setUp([{ ...group, rules: [FLOOD] }]);
    const series = Array.from({ length: 8 }, (_, at) => ({ [`name${at}`]: 'a' }));
    await evaluate(0, { flood: vector(...series) });
    const flood = vector(...series.slice(5).flatMap((labels) => withIds(tooMany, labels)));
    for (const minute of [1, 2]) await evaluate(minute, { flood });
    expect(await describeRules()).toEqual(['err 3 firing 5 resolved']);
  });
});

describe('the memory of rules', () => {
  it('is not given twice to rules that grow at the same time', async () => {
    const { evaluate, describeRules } = setUp([{ rules: [FLOOD] }, { rules: [FLOOD] }, { rules: [BYSTANDER] }]);
    await evaluate(0, { flood: pods(250), bystander: pods(50) });
    expect(await describeRules()).toEqual(['ok 250 firing', 'err', 'ok 50 firing']);
  });

  it('is still in use after a restart, and is free when the alerts are forgotten', async () => {
    const texts = [{ rules: [FLOOD, BYSTANDER] }];
    const first = setUp(texts);
    await first.evaluate(0, { flood: pods(250) });
    const { evaluate, describeRules } = setUp(texts, { disk: first.disk });
    await evaluate(1, { bystander: pods(250) });
    expect(await describeRules()).toEqual(['ok 250 resolved', 'err']);
    await evaluate(17, {});
    await evaluate(18, { bystander: pods(250) });
    expect(await describeRules()).toEqual(['ok', 'ok 250 firing']);
  });

  it('is free when a group is removed', async () => {
    const { evaluate, describeRules, service, groups } = setUp([{ rules: [BYSTANDER] }, { rules: [FLOOD] }]);
    await evaluate(0, { flood: pods(250) });
    await service.cleanUp(groups.pop()!);
    await evaluate(1, { bystander: pods(250) });
    expect(await describeRules()).toEqual(['ok 250 firing']);
  });

  it('stops growing if the series of a rule keep changing', async () => {
    const { evaluate, describeRules } = setUp([{ rules: [FLOOD, BYSTANDER] }]);
    for (let minute = 0; minute < 10; minute++) await evaluate(minute, { flood: pods(100, minute * 100) });
    await evaluate(10, { flood: pods(100, 1_000), bystander: pods(50) });
    expect(await describeRules()).toEqual(['err 300 resolved', 'ok 50 firing']);
  });

  it('always holds a few alerts of each rule', async () => {
    const { evaluate, describeRules } = setUp([{ rules: [BYSTANDER] }], { budgetBytes: 0 });
    await evaluate(0, { bystander: pods(10) });
    expect(await describeRules()).toEqual(['ok 10 firing']);
  });
});
