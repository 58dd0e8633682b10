import { describe, expect, it } from 'vitest';
import { type Datasource, type DatasourceResult, EMPTY_RESULT } from '../datasource/datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';

const NEVER = new AbortController().signal;
const INHERITED = 'the rule depends on "job:x", which is never recorded: x selects nothing';

/** Returns a function that evaluates the rules, and returns the error of the alert with the expression `expr`. */
function anAlertOnRecordings(expr: string) {
  const recordings = aRuleGroup({
    name: 'recordings',
    rules: [
      { record: 'job:x', expr: 'x' },
      { record: 'all:x', expr: 'sum(job:x)' },
      { record: 'mixed', expr: 'x' },
      { record: 'mixed', expr: 'y' },
    ],
  });
  const alerts = aRuleGroup({ name: 'alerts', rules: [{ expr }] });
  let resultOfX: DatasourceResult;
  const answer = (text: string): DatasourceResult => (text === 'x' ? resultOfX : EMPTY_RESULT);
  const datasource: Datasource = {
    query: async (text) => answer(text),
    queryAll: async (rules) => rules.map((rule) => answer(rule.expr)),
  };
  const groups = [recordings, alerts];
  const { service, states } = anEvaluator({ datasource, writer: new FakeSeriesWriter(), groups: () => groups });
  let atMs = 0;
  return async ({ isConverted }: { isConverted: boolean }): Promise<string | null> => {
    resultOfX = isConverted ? { ...EMPTY_RESULT, ruleError: 'x selects nothing' } : EMPTY_RESULT;
    atMs += 60_000;
    for (const group of groups) await service.evaluate(group, atMs, NEVER);
    return Object.values((await states.load(alerts.id))?.summary.rules ?? {})[0]?.lastError || null;
  };
}

describe('a rule that reads a recording of a converted histogram', () => {
  it.each([
    ['histogram_quantile(0.99, job:x) > 1', INHERITED],
    ['all:x > 1 and up', INHERITED],
    ['job:x > 1 or all:x > 1', INHERITED],
    ['job:x > 1 or job:x_count > 1', null],
    ['up unless job:x', null],
    ['up and absent(job:x)', null],
    ['mixed > 1', null],
  ])('is unhealthy only if it can never fire: %s', async (expr, error) => {
    expect(await anAlertOnRecordings(expr)({ isConverted: true })).toBe(error);
  });

  it('is healthy again when the recording rule is', async () => {
    const evaluate = anAlertOnRecordings('all:x > 1');
    expect(await evaluate({ isConverted: true })).toBe(INHERITED);
    expect(await evaluate({ isConverted: false })).toBeNull();
  });
});
