import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Counter, Gauge, Histogram, Pushgateway, Registry, Summary } from 'prom-client';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { PYTHON_ENV } from '../../support/package-files';
import { PushServer } from '../../support/push-server';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';

/** Real clients push to Tocsin. Those for Go and Java are in `test/processes/system/push-clients.full.spec.ts`. */

const started = new Started();
afterAll(() => started.stopAll());

let server: PushServer;

beforeAll(async () => {
  server = await started.add(PushServer.start());
});

beforeEach(async () => {
  await server.push.service.removeAll();
  server.requests.length = 0;
});

describe('the push API with the client for Node.js', () => {
  it('takes, adds to and deletes a group', async () => {
    const registry = new Registry();
    const registers = [registry];
    new Counter({ name: 'runs_total', help: 'Runs.', labelNames: ['result'], registers }).inc({ result: 'a/b "c"\n' });
    new Gauge({ name: 'last_run', help: 'x', registers }).set(1.5);
    new Histogram({ name: 'seconds', help: 'Duration.', buckets: [1, 5], registers }).observe(2);
    new Summary({ name: 'bytes', help: 'Size.', percentiles: [0.5], registers }).observe(3);
    const gateway = new Pushgateway(server.url, {}, registry);
    const group = { jobName: 'back up', groupings: { instance: 'a:1' } };
    await gateway.push(group);
    const labels = 'instance="a:1",job="back up"';
    expect(await server.push.page()).toEqual([
      ...['bytes{', 'bytes_sum{', 'bytes_count{'].map((name, at) => {
        return `${name}${labels}${at === 0 ? ',quantile="0.5"' : ''}} ${at === 2 ? 1 : 3}`;
      }),
      `last_run{${labels}} 1.5`,
      `runs_total{${labels},result="a/b \\"c\\"\\n"} 1`,
      `seconds_bucket{${labels},le="1"} 0`,
      `seconds_bucket{${labels},le="5"} 1`,
      `seconds_bucket{${labels},le="+Inf"} 1`,
      `seconds_sum{${labels}} 2`,
      `seconds_count{${labels}} 1`,
    ]);

    const other = new Registry();
    new Gauge({ name: 'other', help: 'x', registers: [other] }).set(7);
    const compressing = new Pushgateway(server.url, { headers: { 'Content-Encoding': 'gzip' } }, other);
    await compressing.pushAdd(group);
    expect(await server.push.page()).toHaveLength(11);
    await compressing.push(group);
    expect(await server.push.page()).toEqual([`other{${labels}} 7`]);
    await compressing.delete(group);
    expect(await server.push.page()).toEqual([]);
    const path = '/metrics/job/back%20up/instance/a%3A1';
    expect(server.requests).toEqual([`PUT ${path} -`, `POST ${path} -`, `PUT ${path} -`, `DELETE ${path} -`]);
  });

  it('reports why a push was rejected', async () => {
    await server.push.ask('PUT /metrics/job/a', '# TYPE x counter\nx 1\n');
    const registry = new Registry();
    new Gauge({ name: 'x', help: 'x', registers: [registry] }).set(1);
    const pushed = new Pushgateway(server.url, {}, registry).push({ jobName: 'b' });
    await expect(pushed).rejects.toThrow(/push failed with status 400, .*"x" is of type GAUGE, but of type COUNTER/);
  });
});

const PYTHON_SCRIPT = `
import sys
from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram, delete_from_gateway, push_to_gateway, pushadd_to_gateway

gateway = sys.argv[1]
registry = CollectorRegistry()
Counter('runs', 'Runs.', registry=registry).inc()
Histogram('seconds', 'Duration.', buckets=[1], registry=registry).observe(2)
key = {'path': '/var/lib', 'empty': '', 'place': 'café'}
push_to_gateway(gateway, job='back up', registry=registry, grouping_key=key)
gauge = CollectorRegistry()
Gauge('last_run', 'Last run.', registry=gauge).set(1.5)
pushadd_to_gateway(gateway, job='back up', registry=gauge, grouping_key=key)
push_to_gateway(gateway, job='removed', registry=gauge)
delete_from_gateway(gateway, job='removed')
`;

describe('the push API with the client for Python', () => {
  it('takes, adds to and deletes a group', async () => {
    const directory = await started.add(new TempDirectory());
    const script = directory.write('push.py', PYTHON_SCRIPT);
    await promisify(execFile)('python3', [script, server.url], { env: { ...process.env, ...PYTHON_ENV } });
    const page = (await server.push.page()).filter((line) => !line.includes('_created{'));
    // This version of the client writes a blank as `+`, which a Pushgateway does not change either.
    const labels = 'empty="",instance="",job="back+up",path="/var/lib",place="café"';
    expect(page).toEqual([
      `last_run{${labels}} 1.5`,
      `runs_total{${labels}} 1`,
      `seconds_bucket{${labels},le="1"} 0`,
      `seconds_bucket{${labels},le="+Inf"} 1`,
      `seconds_sum{${labels}} 2`,
      `seconds_count{${labels}} 1`,
    ]);
  });
});
