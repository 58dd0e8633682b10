import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DatasourceClient } from './datasource.client';
import { EvaluatorClient } from './evaluator.client';

const SERIES = { instance: 'db1:9100' };
const ALERT = { labels: { alertname: 'Disk', ...SERIES }, state: 'firing', value: '85' };
const RULE = { type: 'alerting', name: 'Disk', query: 'disk > 80', health: 'ok', alerts: [ALERT] };

/** Starts a Prometheus that sends its alerts without the port in `instance`. Returns its URL. */
async function startPrometheus(cluster: string, failingPath?: string): Promise<string> {
  const yaml = `global: { external_labels: { cluster: ${cluster} } }
alerting: { alert_relabel_configs: [{ source_labels: [instance], regex: '(.*):.*', target_label: instance }] }`;
  const dataByPath: Record<string, object> = {
    '/api/v1/status/config': { yaml },
    '/api/v1/rules': { groups: [{ name: 'a', file: 'a.yml', interval: 15, rules: [RULE] }] },
    '/api/v1/query': { resultType: 'vector', result: [{ metric: SERIES, value: [1, '85'] }] },
    '/api/v1/query_range': { resultType: 'matrix', result: [{ metric: SERIES, values: [[1, '85']] }] },
  };
  const server = createServer(({ url = '' }, response) => {
    const [path = ''] = url.split('?');
    const data = dataByPath[path];
    if (path === failingPath) response.writeHead(503).end();
    else if (data === undefined) response.writeHead(404).end();
    else response.end(JSON.stringify({ status: 'success', data }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function loadGraph(...urls: string[]) {
  // The clock stands still, so no request times out.
  const clock = new FakeClock();
  const evaluator = new EvaluatorClient({ evaluator: () => urls }, { userAgent: 'test', clock, environment: {} });
  onTestFinished(() => evaluator.close());
  const labels = { alertname: 'Disk', instance: 'db1', cluster: 'eu' };
  return new DatasourceClient(evaluator, clock).loadAlertGraph({ labels, generatorURL: '', startsAtMs: clock.nowMs() });
}

describe("the acknowledgement screen's graph", () => {
  it('shows the series of a relabeled alert', async () => {
    expect(await loadGraph(await startPrometheus('eu'))).toMatchObject({ points: [[1_000, 85]], thresholds: [80] });
  });

  it('comes from the second server if the first is down', async () => {
    expect(await loadGraph(await startPrometheus('eu', '/api/v1/rules'), await startPrometheus('eu'))).not.toBeNull();
  });

  it("doesn't take its values from another server", async () => {
    expect(await loadGraph(await startPrometheus('eu', '/api/v1/query_range'), await startPrometheus('us'))).toBeNull();
  });
});
