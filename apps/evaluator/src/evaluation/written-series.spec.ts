import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { describe, expect, it } from 'vitest';
import type { DatasourceResult } from '../datasource/datasource';
import { FakeDatasource, vector } from '../datasource/fake-datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import type { RuleGroup } from '../rules/rule-group';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { memoryStore } from '../testing/memory-store';
import { NO_REMOTE_WRITE } from './evaluate-rule.service';

const MINUTE = 60_000;
const never = new AbortController().signal;

/** Evaluates a group every minute, with a restart after each. `hosts`: a letter for each host in the result; `!`
 *  fails. */
async function written(group: RuleGroup | readonly RuleGroup[], ...hosts: readonly string[]): Promise<string[]> {
  const [disk, writer, datasource] = [memoryStore(), new FakeSeriesWriter(), new FakeDatasource()];
  for (const [minute, seen] of hosts.entries()) {
    datasource.answer = (): DatasourceResult => {
      if (seen === '!') return { kind: 'failed', reason: 'unavailable' };
      return vector(...Array.from(seen, (host) => ({ labels: { __name__: 'x', host }, value: minute })));
    };
    const now = 'id' in group ? group : (group[minute] ?? group.at(-1));
    if (now) await anEvaluator({ disk, writer, datasource }).service.evaluate(now, minute * MINUTE, never);
  }
  return writer.written;
}

describe('series of rules', () => {
  it('include ALERTS and ALERTS_FOR_STATE, with stale markers for resolved alerts', async () => {
    const group = aRuleGroup({ queryOffsetMs: 1_000, rules: [{ forMs: MINUTE, labels: { severity: 'page' } }] });
    const a = 'alertname=A, ';
    expect(await written(group, 'a', 'a', '!', '', '')).toEqual([
      `-1s ALERTS{${a}alertstate=pending, host=a, severity=page} 1`,
      `-1s ALERTS_FOR_STATE{${a}host=a, severity=page} 0`,
      `59s ALERTS{${a}alertstate=firing, host=a, severity=page} 1`,
      `59s ALERTS_FOR_STATE{${a}host=a, severity=page} 0`,
      `59s ALERTS{${a}alertstate=pending, host=a, severity=page} stale`,
      `179s ALERTS{${a}alertstate=firing, host=a, severity=page} stale`,
      `179s ALERTS_FOR_STATE{${a}host=a, severity=page} stale`,
    ]);
  });

  it('include recorded series, with stale markers for missing ones', async () => {
    const twins = aRuleGroup({ rules: [{ record: 'x:sum', labels: { host: '' } }] });
    expect(await written(twins, 'ab', 'a')).toEqual(['60s x:sum{} 1']);
    const one = aRuleGroup({ rules: [{ record: 'x:all', labels: { to: 'y,=z' } }] });
    expect(await written(one, 'ab', 'b', '!', 'b', 'a')).toEqual([
      '0s x:all{host=a, to=y,=z} 0',
      '0s x:all{host=b, to=y,=z} 0',
      '60s x:all{host=b, to=y,=z} 1',
      '60s x:all{host=a, to=y,=z} stale',
      '180s x:all{host=b, to=y,=z} 3',
      '240s x:all{host=a, to=y,=z} 4',
      '240s x:all{host=b, to=y,=z} stale',
    ]);
  });

  it('end two intervals after their rule was removed', async () => {
    const both = aRuleGroup({ rules: [{ record: 'r' }, { alert: 'A' }] });
    const none = aRuleGroup({ rules: [] });
    const all = await written([both, none, none, none, none], 'a', 'a', 'a', 'a', 'a');
    expect(all.filter((line) => line.endsWith('stale'))).toEqual([
      '180s ALERTS{alertname=A, alertstate=firing, host=a} stale',
      '180s ALERTS_FOR_STATE{alertname=A, host=a} stale',
      '180s r{host=a} stale',
    ]);
  });

  it('do not end when their rule is in another group now', async () => {
    const [writer, datasource] = [new FakeSeriesWriter(), new FakeDatasource()];
    const rules = [{ record: 'r' }];
    const [old, renamed] = [aRuleGroup({ rules }), aRuleGroup({ name: 'renamed', rules })];
    const { service, clock } = anEvaluator({ writer, datasource, groups: () => [renamed] });
    datasource.answer = () => vector({ host: 'a' }, { host: 'b' });
    await service.evaluate(old, 0, never);
    datasource.answer = () => vector({ host: 'a' });
    await service.evaluate(renamed, MINUTE, never);
    clock.set(2 * MINUTE);
    await service.cleanUp(old);
    expect(writer.written.filter((line) => line.endsWith('stale'))).toEqual(['120s r{host=b} stale']);
  });

  it('are written together, except those that a later rule reads', async () => {
    const writer = new FakeSeriesWriter();
    const evaluator = anEvaluator({ writer });
    evaluator.datasource.answer = () => vector({ host: 'a' });
    const rules = [
      { record: 'one', expr: 'up' },
      { record: 'two', expr: 'sum(one) > 0' },
      { alert: 'Three', expr: 'up == 0' },
      { alert: 'Four', expr: 'count(ALERTS{alertname="Three"})' },
    ];
    const group = aRuleGroup({ rules });
    await evaluator.service.evaluate(group, 0, never);
    const [one, two, three, four] = group.rules.map(({ id }) => id);
    expect(writer.batches.map(({ mode, rules }) => [mode, ...rules.map(({ ruleId }) => ruleId)])).toEqual([
      ['written', one],
      ['written', three],
      ['queued', two, four],
    ]);
  });

  it('are not recorded without remote write target, which is logged once', async () => {
    const lines: unknown[] = [];
    const error = (message: string, fields?: LogFields): void => void lines.push([message, fields?.['err']]);
    const { service, states, datasource } = anEvaluator({ log: { ...nullLog, error } });
    const group = aRuleGroup({ rules: [{ record: 'r' }] });
    for (const minute of [0, 1, 2]) await service.evaluate(group, minute * MINUTE, never);
    await service.evaluate(aRuleGroup({ name: 'other', rules: [{ record: 's' }] }), 0, never);
    expect(lines).toEqual([['Recording rules are not evaluated', NO_REMOTE_WRITE]]);
    expect(Object.values((await states.load(group.id))?.summary.rules ?? {})).toMatchObject([
      { health: 'err', lastError: NO_REMOTE_WRITE },
    ]);
    expect(datasource.seen).toEqual([]);
  });

  it('include native histograms, also with custom buckets', async () => {
    const writer = new FakeSeriesWriter();
    const { service, states, datasource } = anEvaluator({ writer });
    const histogram = (upper: number) => {
      const buckets = [{ lower: 1, upper, hasLower: false, hasUpper: true, count: 3 }];
      return { count: 3, sum: 4, buckets };
    };
    datasource.answer = () =>
      vector({ labels: { host: 'a' }, value: histogram(2) }, { labels: { host: 'b' }, value: histogram(7) });
    const group = aRuleGroup({ rules: [{ record: 'r' }] });
    await service.evaluate(group, 0, never);
    expect(writer.batches[0]?.rules[0]?.samples).toMatchObject([
      { labels: { host: 'a' }, value: histogram(2) },
      { labels: { host: 'b' }, value: { ...histogram(7), customBounds: [1, 7] } },
    ]);
    expect(Object.values((await states.load(group.id))?.summary.rules ?? {})).toMatchObject([{ health: 'ok' }]);
  });

  it('are written, but their rules are unhealthy, if the datasource reports an error for the rule', async () => {
    const writer = new FakeSeriesWriter();
    const { service, states, datasource } = anEvaluator({ writer });
    datasource.answer = () => ({ ...vector({ labels: {}, value: 1 }), ruleError: 'x selects nothing' });
    const group = aRuleGroup({ rules: [{ record: 'r' }, { alert: 'A' }] });
    await service.evaluate(group, 0, never);
    const names = writer.batches.flatMap(({ rules }) => rules.map(({ samples }) => samples[0]?.labels['__name__']));
    expect(names).toEqual(['r', 'ALERTS']);
    const unhealthy = { health: 'err', lastError: 'x selects nothing' };
    expect(Object.values((await states.load(group.id))?.summary.rules ?? {})).toMatchObject([unhealthy, unhealthy]);
  });

  it('fail only their own rule if writing throws', async () => {
    const writer = new FakeSeriesWriter();
    const write = writer.write.bind(writer);
    writer.write = (batch, mode, signal) => {
      const isBad = batch.rules.some(({ samples }) => samples.some(({ labels }) => labels['__name__'] === 'bad'));
      return isBad ? Promise.reject(new TypeError('x is not a function')) : write(batch, mode, signal);
    };
    const { service, states, datasource } = anEvaluator({ writer });
    datasource.answer = () => vector({ host: 'a' });
    const group = aRuleGroup({ rules: [{ record: 'one' }, { record: 'bad' }, { record: 'two' }] });
    await service.evaluate(group, 0, never);
    const { rules = {} } = (await states.load(group.id))?.summary ?? {};
    const reason = 'unexpected failure: x is not a function';
    expect(group.rules.map(({ id }) => rules[id]?.lastError)).toEqual(['', reason, '']);
    expect(writer.written).toEqual(['0s one{host=a} 1', '0s two{host=a} 1']);
  });

  it('report rejections in the health of their rule', async () => {
    const writer = new FakeSeriesWriter();
    const { service, states, datasource } = anEvaluator({ writer });
    datasource.answer = () => vector({ host: 'a' });
    const group = aRuleGroup({ rules: [{ record: 'r' }, { record: 's' }] });
    const [ruleId, otherId] = group.rules.map(({ id }) => id) as [string, string];
    const errorAfter = async (minute: number): Promise<string | undefined> => {
      await service.evaluate(group, minute * MINUTE, never);
      return (await states.load(group.id))?.summary.rules[ruleId]?.lastError;
    };
    expect(await errorAfter(0)).toBe('');
    writer.result = { kind: 'failed', reasons: new Map([[ruleId, 'queue is full']]) };
    expect(await errorAfter(1)).toBe('queue is full');
    expect((await states.load(group.id))?.summary.rules[otherId]?.lastError).toBe('');
    writer.result = { kind: 'accepted' };
    writer.rejections.set(ruleId, 'out of order sample');
    expect(await errorAfter(2)).toBe('out of order sample');
    expect(await errorAfter(3)).toBe('');
  });

  it('are an error of the second rule if two rules write them with different values', async () => {
    const writer = new FakeSeriesWriter();
    const { service, states, datasource } = anEvaluator({ writer });
    datasource.answer = (expr) => vector({ labels: { host: 'a' }, value: expr.length });
    // The last one reads the others, which are therefore written one by one.
    const rules = ['a', 'bb', 'c', 'sum(r)'].map((expr) => ({ record: expr.startsWith('sum') ? 's' : 'r', expr }));
    const group = aRuleGroup({ rules });
    const error =
      'duplicate sample for timestamp: another rule of the group writes the same series. Change the name or a label of one';
    for (const minute of [0, 1]) {
      await service.evaluate(group, minute * MINUTE, never);
      const { rules = {} } = (await states.load(group.id))?.summary ?? {};
      expect(group.rules.map(({ id }) => rules[id]?.lastError)).toEqual(['', error, '', '']);
    }
  });

  it('are no error if two alerting rules with the same labels became active at different times', async () => {
    const writer = new FakeSeriesWriter();
    const { service, states, datasource } = anEvaluator({ writer });
    const group = aRuleGroup({ rules: ['cpu > 80', 'cpu > 95'].map((expr) => ({ expr, forMs: 5 * MINUTE })) });
    for (const [minute, cpu] of [90, 99].entries()) {
      datasource.answer = (expr) => (cpu > Number(expr.slice(-2)) ? vector({ host: 'a' }) : vector());
      await service.evaluate(group, minute * MINUTE, never);
    }
    const starts = writer.written.filter((line) => line.startsWith('60s ALERTS_FOR_STATE'));
    expect(starts).toEqual([0, 60].map((start) => `60s ALERTS_FOR_STATE{alertname=A, host=a} ${start}`));
    const { rules = {} } = (await states.load(group.id))?.summary ?? {};
    expect(group.rules.map(({ id }) => rules[id]?.lastError)).toEqual(['', '']);
  });

  it('are written after a second, even if another rule is slow', async () => {
    const writer = new FakeSeriesWriter();
    const { service, datasource, clock } = anEvaluator({ writer });
    let answer = (_: DatasourceResult): void => undefined;
    datasource.answer = (expr) => {
      return expr === 'slow' ? new Promise<DatasourceResult>((resolve) => (answer = resolve)) : vector({ host: 'a' });
    };
    const group = aRuleGroup({ rules: ['a', 'b', 'slow'].map((expr) => ({ record: `r_${expr}`, expr })) });
    const evaluation = service.evaluate(group, 0, never);
    await clock.advance(1_000);
    expect(writer.written).toEqual(['0s r_a{host=a} 1', '0s r_b{host=a} 1']);
    answer(vector({ host: 'a' }));
    await evaluation;
    expect(writer.written).toHaveLength(3);
  });
});
