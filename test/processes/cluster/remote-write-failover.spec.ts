import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { afterAll, describe, expect, it } from 'vitest';
import { FakeQueryApi } from '../../support/fake-query-api';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startEvaluator } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

const GROUPS = ['g0', 'g1', 'g2', 'g3', 'g4', 'g5'];
const RULES = GROUPS.map((group) => `{name: ${group}, interval: 1s, rules: [{record: kept, expr: ${group}}]}`);

describe('queued samples of a killed evaluator', () => {
  it('are sent by another evaluator, once and in order', async () => {
    const redis = await started.add(startRedis());
    const datasource = await started.add(FakeQueryApi.start());
    const store = await started.add(RemoteStore.start());
    const ruleFile = (await started.add(new TempDirectory())).write('rules.yml', `groups: [${RULES.join(', ')}]`);
    datasource.setResults((expr, evaluationTimeMs) => [{ labels: { of: expr }, value: evaluationTimeMs }]);
    const flags = [`--remote-write.url=${store.url}`, '--rules.system-alerts=none'];
    const evaluator = { ruleFile, datasourceUrl: datasource.url, redis, flags };
    const [one, two] = [await started.add(startEvaluator(evaluator)), await started.add(startEvaluator(evaluator))];

    const queriesByGroup = () => GROUPS.map((group) => datasource.seen.filter(({ expr }) => expr === group));
    const evaluationTimes = () =>
      queriesByGroup().map((queries) =>
        [...new Set(queries.map(({ evaluationTimeMs }) => evaluationTimeMs))].sort((a, b) => a - b),
      );
    const stored = () => GROUPS.map((group) => store.values({ __name__: 'kept', of: group }));
    await waitFor('all groups to write', () => stored().every((values) => values.length > 0));

    const waitForEvaluations = (count: number) => {
      const sinceMs = Date.now();
      const hasEnough = (times: number[]) => times.filter((timeMs) => timeMs > sinceMs).length >= count;
      return waitFor(`${count} more evaluations of each group`, () => evaluationTimes().every(hasEnough));
    };

    let rejected = 0;
    store.interfere = () => ({ status: 503, body: `${++rejected}` });
    await waitForEvaluations(3);
    const before = stored();
    await one.kill();
    await waitForEvaluations(4);
    expect(stored()).toEqual(before);
    // Now no evaluator has samples in memory.
    await two.kill();
    await one.restart();
    await waitForEvaluations(2);
    await waitFor('rejected requests', () => rejected > GROUPS.length);
    store.interfere = () => null;
    const asOfNow = evaluationTimes();
    await waitFor('the queued samples', () =>
      stored().every((values, at) => (values.at(-1) ?? 0) > (asOfNow[at]?.at(-1) ?? Infinity)),
    );
    await one.stop();
    stored().forEach((values, at) => {
      expect(values.length).toBeGreaterThan((before[at]?.length ?? 0) + 5);
      expect(values).toEqual(evaluationTimes()[at]?.slice(0, values.length));
    });
    expect(store.problems).toEqual([]);
  });
});
