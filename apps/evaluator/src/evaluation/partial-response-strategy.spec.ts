import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Datasource } from '../datasource/datasource';
import { DatasourceServers } from '../datasource/datasource-servers.client';
import { PrometheusClient } from '../datasource/prometheus.client';
import { aDatasource } from '../testing/a-datasource';
import { aRuleGroup, type GroupText } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { playSeries } from '../testing/play-series';

/** Acts as a Thanos Query that loses the store of the site `west` after five minutes. */
function loseWest(source: Datasource): Datasource {
  return {
    isRemote: true,
    query: async (expr, atMs, signal, extras) => {
      if (atMs < 300_000) return source.query(expr, atMs, signal);
      const { partial_response } = Object.fromEntries(extras?.params ?? []);
      if (partial_response === 'false') return { kind: 'failed', reason: 'west is unavailable' };
      return source.query(expr.replaceAll('queue{', 'queue{site="east",'), atMs, signal);
    },
  };
}

async function play(...texts: readonly GroupText[]): Promise<string[]> {
  const groups = texts.map((text) => aRuleGroup(text));
  const series = ['east', 'west'].map((site) => `queue{job="q",site="${site}"} 60x20`);
  return (await playSeries({ series, groupsAt: () => groups, until: 12, through: loseWest })).changes;
}

describe('partial_response_strategy', () => {
  it.each<[GroupText, string, string]>([
    [{}, '', ''],
    [{}, '?partial_response=false', '?partial_response=false'],
    [{ partial_response_strategy: 'ABORT' }, '', '?partial_response=false'],
    [{ partial_response_strategy: 'warn' }, '?partial_response=false', '?partial_response=true'],
    [{ partial_response_strategy: 'warn', params: { partial_response: ['false'] } }, '', '?partial_response=false'],
  ])('in %j with the URL "%s" sends a joined query with "%s"', async (text, search, expected) => {
    const urls: string[] = [];
    const peer = await HttpPeer.start((_, response) => {
      urls.push(response.req.url!);
      response.end('{"status":"success","data":{"resultType":"vector","result":[]}}');
    });
    onTestFinished(() => peer.stop());
    const http = { userAgent: 'Tocsin/0', clock: new FakeClock(), environment: {} };
    const datasource = new PrometheusClient(new DatasourceServers(aDatasource(peer.origin() + search), http), 50);
    onTestFinished(() => datasource.close());
    const group = aRuleGroup({ ...text, rules: [{ expr: 'a' }, { expr: 'b' }] });
    await anEvaluator({ datasource }).service.evaluate(group, 60_000, new AbortController().signal);
    expect(urls).toEqual([`/api/v1/query${expected}`]);
  });

  it('keeps a sum from resolving while a store is unavailable', async () => {
    const rules = [{ expr: 'sum(queue{job="q"}) > 100' }];
    expect(await play({ rules })).toEqual(['0m A firing', expect.stringContaining('resolved')]);
    expect(await play({ rules, partial_response_strategy: 'abort' })).toEqual(['0m A firing']);
  });

  it("applies to the check of another group's alert on the recorded sum", async () => {
    const rules = [{ record: 'all:sum', expr: 'sum(queue{job="q"})' }];
    const sent = await play(
      { name: 'records', rules, partial_response_strategy: 'abort' },
      { rules: [{ expr: 'all:sum > 100' }] },
    );
    expect(sent).toEqual(['0m A firing', '10m A no data: its data cannot be checked: west is unavailable']);
  });
});
