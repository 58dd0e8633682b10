import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { type Datasource, EMPTY_RESULT, isLogsQuery, NO_EXTRAS, type QueryExtras } from '../datasource/datasource';
import { abortsOnPartialResponse } from '../datasource/partial-response';
import { aRuleGroup, type GroupText } from '../testing/a-rule-group';
import { QueryProbe } from './query-probe.task';

function createProbe(groups: readonly GroupText[], fails: (extras: QueryExtras) => boolean) {
  const clock = new FakeClock();
  const queries: string[] = [];
  const datasource: Datasource = {
    query: async (expr, _atMs, _signal, extras = NO_EXTRAS) => {
      queries.push(expr);
      return fails(extras) ? { kind: 'failed', reason: 'unavailable' } : EMPTY_RESULT;
    },
  };
  const probe = new QueryProbe(datasource, { groups: groups.map((text) => aRuleGroup(text)) }, 30_000, clock);
  return { probe, clock, queries };
}

const rules = Array.from({ length: 30 }, (_, at) => ({ expr: `rule${at}` }));
describe('QueryProbe', () => {
  it('sends no PromQL to VictoriaLogs', async () => {
    const { probe, clock, queries } = createProbe([{ type: 'vlogs', rules }], (extras) => !isLogsQuery(extras));
    await clock.advance(15_000);
    await probe.pingIfDue();
    await probe.run();
    expect([probe.state, ...queries]).toEqual(['ok', '* | limit 1 | count()', 'rule0']);
  });

  it.each<[GroupText, (extras: QueryExtras) => boolean]>([
    [{ partial_response_strategy: 'abort' }, abortsOnPartialResponse],
    [{ type: 'vlogs' }, isLogsQuery],
  ])('fails with the groups that have %j only if there are no others', async (settings, fails) => {
    const { probe: alone } = createProbe([{ ...settings, rules }], fails);
    const { probe: mixed } = createProbe([{ ...settings, rules }, { name: 'other' }], fails);
    await Promise.all([alone.run(), mixed.run()]);
    expect([alone.state, mixed.state]).toEqual(['failing', 'ok']);
  });
});
