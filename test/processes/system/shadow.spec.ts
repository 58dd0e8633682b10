import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { FASTIFY_ROUTE_CONFIG_METADATA } from '@nestjs/platform-fastify/constants';
import type { Silence } from '@tocsin/api/silences';
import { FakeServer } from '@tocsin/cli/testing/fake-server';
import { freePort } from '@tocsin/common/testing/free-port';
import type { RouteSettings } from '@tocsin/http/server/route-flags.controller';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { integrationKinds } from '@tocsin/notifier/receivers/integration-kinds';
import { afterEach, describe, expect, it } from 'vitest';
import { canaryConfig } from '../../in-process/bug-classes/canaries';
import { Alertmanager } from '../../support/alertmanager';
import { getAlerts, postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { notifierRoutes, type Route } from '../../support/routes';
import { runProgram, Shadow } from '../../support/shadow';
import { Started } from '../../support/started';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

function printConfig(webhookUrl: string, dbRoute = 'receiver: db'): string {
  return `
route:
  receiver: web
  group_by: [alertname]
  group_wait: 1s
  group_interval: 1s
  routes: [{ matchers: ['team="db"'], ${dbRoute} }]
receivers:
  - { name: web, webhook_configs: [{ url: "${webhookUrl}?key=CANARY" }] }
  - { name: db, webhook_configs: [{ url: "${webhookUrl}?key=CANARY" }] }
`;
}

function post(url: string, body: object): Promise<Response> {
  return fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
}

async function listAlertNames({ url }: Shadow, query = ''): Promise<unknown[]> {
  return (await getAlerts(url, query)).map(({ labels }) => labels['alertname']).sort();
}

function readStorage({ directory }: Shadow): string {
  const names = readdirSync(directory.file('data'), { recursive: true, withFileTypes: true });
  const files = names.filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`, 'latin1')).join('\n');
}

/** Returns whether a route writes: a viewer may not call it, and it is neither a read nor a preview. */
function isChange({ method, path, controller, handlerName }: Route): boolean {
  if (method === 'GET' || method === 'HEAD' || path === '/-/reload') return false;
  const handler = Reflect.get(controller.prototype as object, handlerName) as object;
  const { permission, isReadOnly } = Reflect.getMetadata(FASTIFY_ROUTE_CONFIG_METADATA, handler) as RouteSettings;
  if (isReadOnly) return false;
  return typeof permission === 'object' && permission.kind === 'role' && !permission.roles.includes('viewer');
}

function aListedAlert(labels: Record<string, string>): object {
  const status = { silencedBy: [], inhibitedBy: [] };
  return { ...anAlert(labels), fingerprint: fingerprint(labels), updatedAt: new Date().toISOString(), status };
}

function aListedSilence(annotations: Record<string, string>): object {
  const { startsAt, endsAt } = anAlert({});
  const matchers = [{ name: 'job', value: 'backup', isRegex: false }];
  const times = { startsAt, endsAt, updatedAt: startsAt };
  return { id: randomUUID(), matchers, ...times, createdBy: 'me', comment: 'known', annotations };
}

/** Starts a server with Alertmanager's API and no alerts, for what the Alertmanager on the PATH cannot do. */
async function startFakeAlertmanager(config: string, peers: readonly object[] = []) {
  const server = await FakeServer.start();
  await started.add({ stop: async () => server.stop() });
  const setConfig = (original: string): void => {
    const status = { uptime: '2026-01-01T00:00:00.000Z', config: { original }, cluster: { peers } };
    server.responses['GET /api/v2/status'] = status;
  };
  server.responses = { 'GET /api/v2/silences': [], 'GET /api/v2/alerts': [], 'GET /api/v2/alerts/groups': [] };
  setConfig(config);
  return { server, setConfig };
}

describe('tocsin shadow', () => {
  it('counts the same notifications as Alertmanager through an outage, a reload, and its own crash', async () => {
    const sink = await started.add(WebhookSink.start());
    const alertmanager = await started.add(Alertmanager.start(printConfig(sink.url)));
    await postAlerts(alertmanager.url, [anAlert({ alertname: 'Early' })]);
    const readMetrics = async ({ url }: { url: string }) => (await fetch(`${url}/metrics`)).text();
    await expect
      .poll(() => readMetrics(alertmanager))
      .toContain('notification_requests_total{integration="webhook"} 1');
    const shadow = await started.add(Shadow.start([alertmanager.url]));
    const expectCount = async (count: number) => {
      const readCounts = async () => (await shadow.report()).notifications;
      await expect.poll(readCounts).toEqual({ webhook: { alertmanager: count, tocsin: count } });
    };

    const matchers = [{ name: 'alertname', value: 'Silenced', isRegex: false }];
    const { startsAt, endsAt } = anAlert({});
    await post(`${alertmanager.url}/api/v2/silences`, {
      matchers,
      startsAt,
      endsAt,
      createdBy: 'me',
      comment: 'known',
    });
    const diskFull = anAlert({ alertname: 'DiskFull', team: 'db' });
    await postAlerts(alertmanager.url, [diskFull, anAlert({ alertname: 'Silenced' })]);
    await expectCount(1);
    expect(await listAlertNames(shadow, '?active=false')).toEqual(['Silenced']);
    const explained = await runProgram('explain', 'DiskFull', `--notifier.url=${shadow.url}`);
    expect(explained.out).toContain('Would have notified at');
    const readTimeline = async () => (await fetch(`${shadow.url}/api/tocsin/v1/timeline`)).text();
    await expect.poll(readTimeline).toContain('"would have notified db by webhook');
    const health = await (await fetch(`${shadow.url}/api/tocsin/v1/health`)).text();
    expect(health).toContain('"name":"configuration"');
    expect(health).not.toContain('"name":"notifications"');
    expect(await readMetrics(shadow)).not.toMatch(/^alertmanager_/m);

    await alertmanager.process.stop();
    await expect.poll(async () => (await shadow.report()).warnings.join()).toContain('Nothing is being compared');
    expect(await (await fetch(`${shadow.url}/api/tocsin/v1/health`)).json()).toMatchObject({ status: 'critical' });
    await alertmanager.restart();
    await shadow.waitForComparisons();
    expect(await listAlertNames(shadow)).toEqual(['DiskFull', 'Early', 'Silenced']);
    expect(shadow.process.output.match(/Cannot read Alertmanager/g)).toHaveLength(1);

    await postAlerts(alertmanager.url, [diskFull]);
    await shadow.waitForComparisons();
    await postAlerts(alertmanager.url, toResolved([diskFull]));
    await expectCount(2);

    expect(await shadow.report()).toMatchObject({ alerts: 3, differences: [], gaps: [{ reason: 'unreachable' }] });

    alertmanager.writeConfig(printConfig(sink.url, 'receiver: db, group_by: [team]'));
    await post(`${alertmanager.url}/-/reload`, {});
    await expect.poll(async () => (await shadow.report()).isSinceConfigChange).toBe(true);
    await postAlerts(alertmanager.url, [anAlert({ alertname: 'Slow', team: 'db' })]);
    await expectCount(1);
    const before = await shadow.waitForComparisons();
    expect(before).toMatchObject({ alerts: 3, differences: [], warnings: [], gaps: [] });
    expect(sink.accepted).toHaveLength(4);
    expect(readStorage(shadow) + shadow.process.output).not.toContain('CANARY');

    await shadow.process.kill();
    await shadow.startProcess();
    const after = await shadow.report();
    expect(after).toMatchObject({ since: before.since, alerts: 3, notifications: before.notifications });
    expect(after.gaps.map(({ reason }) => reason)).toEqual(['stopped']);
    const report = await runProgram('shadow', 'report', `--notifier.url=${shadow.url}`);
    expect(report).toMatchObject({ code: 0, out: expect.stringContaining('when the configuration last changed') });
  });

  it('follows the second replica while the first is down, and recommends a file for "group_by: []"', async () => {
    // Alertmanager 0.25 ignores `group_by: []`. Later versions apply it, but leave it out of the status.
    const { server } = await startFakeAlertmanager(printConfig('http://127.0.0.1:1/'));
    const deadUrl = `http://127.0.0.1:${await freePort()}`;
    const shadow = await started.add(Shadow.start([deadUrl, server.url]));

    const alerts = [aListedAlert({ alertname: 'DiskFull', team: 'db' })];
    server.responses['GET /api/v2/alerts'] = alerts;
    server.responses['GET /api/v2/silences'] = [aListedSilence({ tocsin_repeat: '0 2 1 * *', ticket: '17' })];
    server.responses['GET /api/v2/alerts/groups'] = [{ labels: {}, receiver: { name: 'db' }, alerts }];
    await expect.poll(async () => (await shadow.report()).differences).toHaveLength(1);

    const silences = (await (await fetch(`${shadow.url}/api/v2/silences`)).json()) as Silence[];
    expect(silences.map(({ annotations }) => annotations)).toEqual([{ ticket: '17' }]);

    const { code, out } = await runProgram('shadow', 'report', `--notifier.url=${shadow.url}`);
    expect(code).toBe(1);
    expect(out).toContain(`: 1 alert, 0 s not compared.`);
    expect(out).toContain(
      '{alertname="DiskFull", team="db"}\n' +
        '  Alertmanager: active in db {}\n' +
        '  Tocsin:       active in db {alertname="DiskFull"}\n',
    );
    expect(out).toContain(`Warning: Alertmanager's counts may be too low: cannot reach Alertmanager at ${deadUrl}`);
    expect(out).toMatch(/Warning: .*only the grouping differs.*--config\.file/);
    expect(out).toContain('Counts are approximate. Message texts are not compared, and receivers are not tested.');
  });

  it('connects only to Alertmanager with every kind of receiver and tracing, and rejects every change', async () => {
    const { server } = await startFakeAlertmanager('');
    const shadow = await started.add(
      Shadow.start([server.url], {
        config: canaryConfig({ broken: 'http://127.0.0.1:2/' }),
        env: {
          NODE_OPTIONS: `--require=${fileURLToPath(new URL('../../support/log-connections.cjs', import.meta.url))}`,
          REDIS_URL: 'redis://127.0.0.1:3',
          TOCSIN_ONCALL_FILE: 'missing.yml',
        },
      }),
    );
    server.responses['GET /api/v2/alerts'] = [aListedAlert({ alertname: 'DiskFull' })];
    const listKinds = async () => Object.keys((await shadow.report()).notifications);
    await expect.poll(listKinds).toEqual([...integrationKinds].sort());

    const rejected: string[] = [];
    const changes = notifierRoutes().filter(isChange);
    for (const { method, path } of changes) {
      const response = await fetch(shadow.url + path.replace(/:\w+/g, 'all'), { method });
      const hasMessage = (await response.text()).includes(`this is a shadow: make changes at ${server.url}`);
      if (hasMessage && response.status === 400) rejected.push(path);
    }
    expect(rejected).toEqual(changes.map(({ path }) => path));
    expect(rejected).toEqual(expect.arrayContaining(['/api/v2/alerts', '/api/v2/silences']));
    expect((await post(`${shadow.url}/-/reload`, {})).status).toBe(200);

    // A graceful stop would export the remaining traces.
    await shadow.process.stop();
    const connections = new Set(shadow.process.output.match(/(?<=connecting to ).*/g));
    expect([...connections]).toEqual([new URL(server.url).host]);
    expect(server.requests.filter(({ call }) => !call.startsWith('GET '))).toEqual([]);

    const config = `--config.file=${shadow.directory.file('alertmanager.yml')}`;
    const takeover = await runProgram('notifier', config, `--storage.path=${shadow.directory.file('data/shadow')}`);
    expect(takeover).toMatchObject({ code: 1, err: expect.stringContaining('belongs to a shadow') });
  });

  it('reports a configuration that Tocsin rejects without its URLs, and peers that it was not given', async () => {
    const valid = printConfig('http://127.0.0.1:1/');
    const invalid = valid.replace('receiver: web', 'receiver: "socks5://me:CANARY@example.com"');
    const { server, setConfig } = await startFakeAlertmanager(invalid, [{ name: 'a' }, { name: 'b' }]);
    const shadow = await started.add(Shadow.start([server.url]));
    const rejected = await shadow.report();
    expect(rejected.warnings.join()).toContain('rejects the configuration');
    expect(rejected.differences).toMatchObject([{ kind: 'configuration', alertmanager: 'loaded' }]);
    expect(JSON.stringify(rejected)).not.toContain('CANARY');

    setConfig(valid);

    const report = await shadow.waitForComparisons();
    expect(report.differences).toEqual([]);
    const printed = await runProgram('shadow', 'report', `--notifier.url=${shadow.url}`);
    expect(printed).toMatchObject({ code: 4, out: expect.stringContaining('no alert has been compared yet') });
    expect(report.warnings.join()).toContain('counts are too low, because it has 2 peers');
    expect(report.warnings.join()).not.toContain('rejects the configuration');
    expect(readStorage(shadow) + shadow.process.output).not.toContain('CANARY');
  });

  it('exits with one sentence that names a URL that is unreachable or not an Alertmanager', async () => {
    const { server } = await startFakeAlertmanager('');
    server.responses['GET /api/v2/status'] = { status: 'success' };
    const deadUrl = `http://127.0.0.1:${await freePort()}`;

    const other = await runProgram('shadow', `--alertmanager.url=${server.url}`);
    const dead = await runProgram('shadow', `--alertmanager.url=${deadUrl.replace('//', '//me:CANARY@')}`);

    const problem = 'is not an Alertmanager: GET /api/v2/status returned an unexpected response';
    expect(other).toEqual({ code: 1, out: '', err: `tocsin: error: ${server.url} ${problem}\n` });
    expect(dead.code).toBe(1);
    expect(dead.err).toMatch(new RegExp(`^tocsin: error: cannot reach Alertmanager at ${deadUrl}: [^\\n]+\\n$`));
  });
});
