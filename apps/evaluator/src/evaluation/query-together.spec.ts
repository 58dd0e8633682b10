import { describe, expect, it } from 'vitest';
import { type DatasourceResult, EMPTY_RESULT, type RuleQuery } from '../datasource/datasource';
import { FakeDatasource, vector } from '../datasource/fake-datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { getRuleHealth } from '../state/rule-state-codec';

/** Like the built-in metrics store. */
class FastDatasource extends FakeDatasource {
  readonly together: string[][] = [];
  /** Expressions that find nothing. */
  readonly nothing = new Set<string>();

  async queryAll(queries: readonly RuleQuery[]): Promise<readonly DatasourceResult[]> {
    const exprs = queries.map(({ expr }) => expr);
    if (exprs.includes('defect')) throw new Error('defect');
    this.together.push(exprs);
    return exprs.map((expr) => (this.nothing.has(expr) ? EMPTY_RESULT : vector({ from: expr })));
  }
}

const MINUTE = 60_000;
const never = new AbortController().signal;

describe('EvaluateGroupService with a datasource that evaluates groups', () => {
  it('queries together what does not read series of the group', async () => {
    const datasource = new FastDatasource();
    datasource.answer = (expr) => vector({ from: `alone ${expr}` });
    const evaluator = anEvaluator({ datasource, writer: new FakeSeriesWriter() });
    const group = aRuleGroup({
      rules: [
        { expr: 'a' },
        { record: 'b:sum', expr: 'b' },
        { alert: 'B', expr: 'b:sum > 1' },
        { alert: 'C', expr: 'c' },
      ],
    });
    await evaluator.service.evaluate(group, 60_000, new AbortController().signal);
    expect(datasource.together).toEqual([['a', 'b', 'c']]);
    expect(datasource.seen).toEqual([{ expr: 'b:sum > 1', atMs: 60_000 }]);
    const labels = evaluator.sender.messages.flatMap(({ alerts }) => alerts.map((alert) => alert.labels['from']));
    expect(labels).toEqual(['a', 'alone b:sum > 1', 'c']);
  });

  it('evaluates the other rules if one causes an unexpected error', async () => {
    const datasource = new FastDatasource();
    datasource.answer = (expr) => {
      if (expr === 'defect') throw new Error('defect');
      return vector({ from: expr });
    };
    const evaluator = anEvaluator({ datasource });
    const group = aRuleGroup({ rules: [{ expr: 'a' }, { alert: 'B', expr: 'defect' }, { alert: 'C', expr: 'c' }] });
    await evaluator.service.evaluate(group, 60_000, new AbortController().signal);
    expect(evaluator.sender.sent).toEqual(['60s A firing', '60s C firing']);
  });

  it('reports rules that find nothing like all others', async () => {
    const datasource = new FastDatasource();
    datasource.nothing.add('a').add('b');
    const { service, states, history, registry } = anEvaluator({ datasource, writer: new FakeSeriesWriter() });
    const group = aRuleGroup({
      rules: [
        { alert: 'A', expr: 'a' },
        { record: 'r', expr: 'b' },
        { alert: 'C', expr: 'c' },
      ],
    });
    await service.evaluate(group, MINUTE, never);
    const state = await states.load(group.id);
    const healths = group.rules.map(({ id }) => getRuleHealth(state?.summary, id));
    const ok = { health: 'ok', lastError: '', durationMs: 0, evaluatedAtMs: 0 };
    expect(healths).toMatchObject([ok, ok, ok]);
    expect(group.rules.map(({ id }) => history.of(group.id, id).map(({ sampleCount }) => sampleCount))).toEqual([
      [0],
      [0],
      [1],
    ]);
    const values = async (name: string) =>
      (await registry.getSingleMetric(name)?.get())?.values.map((one) => one.value);
    expect(await values('prometheus_rule_evaluations_total')).toEqual([3]);
    expect((await values('prometheus_rule_evaluation_duration_seconds'))?.at(-1)).toBe(3);
  });

  it('resolves alerts of a rule that finds nothing any more', async () => {
    const datasource = new FastDatasource();
    const writer = new FakeSeriesWriter();
    const { service, sender } = anEvaluator({ datasource, writer });
    const group = aRuleGroup({
      rules: [
        { alert: 'A', expr: 'a' },
        { record: 'r', expr: 'b' },
      ],
    });
    await service.evaluate(group, 0, never);
    datasource.nothing.add('a').add('b');
    await service.evaluate(group, MINUTE, never);
    await service.evaluate(group, 2 * MINUTE, never);
    expect(sender.sent).toEqual(['0s A firing', '60s A resolved']);
    expect(writer.written.filter((line) => line.endsWith('stale'))).toHaveLength(3);
  });

  it('reports that samples were rejected, even if the rule finds nothing any more', async () => {
    const datasource = new FastDatasource();
    datasource.nothing.add('a');
    const writer = new FakeSeriesWriter();
    const { service, states } = anEvaluator({ datasource, writer });
    const group = aRuleGroup({ rules: [{ record: 'r', expr: 'a' }] });
    const errorAt = async (minute: number) => {
      await service.evaluate(group, minute * MINUTE, never);
      return getRuleHealth((await states.load(group.id))?.summary, group.rules[0]!.id)?.lastError;
    };
    writer.rejections.set(group.rules[0]!.id, 'out of order');
    expect([await errorAt(0), await errorAt(1)]).toEqual(['out of order', '']);
  });
});
