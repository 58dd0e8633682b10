import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { NO_DATASOURCE } from '../../datasource/datasource';
import type { DatasourceService } from '../../datasource/datasource.service';
import { aRuleGroup, type GroupText } from '../../testing/a-rule-group';
import { RuleInputsService } from './rule-inputs.service';

const EMPTY = 'The datasource has no metrics';

/** Checks once a minute, with one of these responses each. Null is a failure. Returns the titles of the problems. */
async function check(responses: readonly (object | null)[], group: GroupText = {}): Promise<string[]> {
  const clock = new FakeClock();
  let current: object | null = null;
  const getOptional = async () => (current ? { kind: 'success', body: JSON.stringify(current) } : { kind: 'failed' });
  const sources = { connection: { kind: 'remote', servers: { getOptional } } } as unknown as DatasourceService;
  const service = new RuleInputsService(sources, NO_DATASOURCE, { writer: null }, clock);
  const groups = [aRuleGroup(group)];
  const titles: string[] = [];
  for (const response of responses) {
    current = response;
    titles.push((await service.check(groups, [])).map(({ title }) => title).join());
    await clock.advance(60_000);
  }
  return titles;
}

describe('a remote datasource', () => {
  it('counts as empty until it has a metric that no rule has written', async () => {
    const responses = [[], ['ALERTS'], ['up'], []].map((data) => ({ data }));
    expect(await check(responses)).toEqual([EMPTY, EMPTY, '', '']);
  });

  it('is asked again ten minutes after a failure', async () => {
    const titles = await check([null, ...Array<object>(10).fill({ data: [] })]);
    expect(titles.indexOf(EMPTY)).toBe(10);
  });

  it.each<[string, object, GroupText]>([
    ['its response is partial', { data: [], isPartial: true }, {}],
    ['its response is not a list', { data: {} }, {}],
    ['the only group may query another tenant', { data: [] }, { params: { tenant: ['a'] } }],
    ['no rule reads a metric', { data: [] }, { rules: [{ expr: 'vector(1)' }] }],
  ])("doesn't count as empty if %s", async (_, response, group) => {
    expect(await check([response], group)).toEqual(['']);
  });
});
