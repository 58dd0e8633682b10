// A Tocsin with alerts, silences, rules and a failing receiver, for screenshots. One rule and one receiver fail on purpose and
// are logged as errors.
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const PROGRAM = process.env.TOCSIN_PROGRAM ?? fileURLToPath(new URL('../../../bin/tocsin', import.meta.url));
const MINUTE_MS = 60_000;

const config = (accepting, rejecting) => `
route:
  receiver: team-chat
  group_by: [alertname, cluster]
  group_wait: 5s
  group_interval: 30s
  repeat_interval: 4h
  routes:
    - matchers: [severity="critical"]
      receiver: pager
      continue: true
    - matchers: [team="storage"]
      receiver: storage
      routes:
        - matchers: [severity="info"]
          receiver: archive
          active_time_intervals: [office-hours]
    - matchers: [team=~"search|checkout", env!="staging"]
      receiver: web-mail
      mute_time_intervals: [maintenance]
inhibit_rules:
  - name: cluster-down
    source_matchers: [alertname="ClusterDown"]
    target_matchers: [severity="warning"]
    equal: [cluster]
receivers:
  - { name: pager, webhook_configs: [{ url: '${accepting}' }] }
  - { name: team-chat, webhook_configs: [{ url: '${accepting}' }] }
  - { name: storage, webhook_configs: [{ url: '${rejecting}' }, { url: '${accepting}' }] }
  - { name: archive, webhook_configs: [{ url: '${accepting}' }] }
  - { name: web-mail, webhook_configs: [{ url: '${accepting}' }] }
time_intervals:
  - name: office-hours
    time_intervals: [{ weekdays: ['monday:friday'], times: [{ start_time: '08:00', end_time: '18:00' }], location: UTC }]
  - name: maintenance
    time_intervals: [{ weekdays: ['wednesday'], times: [{ start_time: '02:00', end_time: '06:00' }], location: UTC }]
`;

const rules = `
groups:
  - name: nodes
    interval: 5s
    rules:
      - alert: DiskWillFill
        expr: label_replace(vector(91.2 + time() % 7), "node", "db-3", "", "") > 85
        for: 10s
        labels: { severity: critical, team: storage, cluster: eu-1 }
        annotations: { summary: 'Disk of db-3 is {{ $value | printf "%.0f" }} % full' }
      - alert: NodeDown
        expr: vector(0) > 1
        labels: { severity: critical }
  - name: checkout
    interval: 5s
    rules:
      - alert: CheckoutErrors
        expr: label_replace(vector(1), "pod", "$1", "pod", "(")
      - alert: CheckoutSlow
        expr: vector(3) > 1
        for: 1h
`;

/** `targets`: addresses by job. */
function scrapeConfig(targets) {
  const jobs = Object.entries(targets).map(([job, addresses]) => ({
    job_name: job,
    static_configs: [{ targets: addresses }],
  }));
  return JSON.stringify({ global: { scrape_interval: '2s', scrape_timeout: '1s' }, scrape_configs: jobs });
}

/** Starts everything. `stop` ends it and deletes its data. */
export async function startDemo() {
  const folder = mkdtempSync(join(tmpdir(), 'tocsin-demo-'));
  const stops = [() => rmSync(folder, { recursive: true, force: true })];
  const stop = async () => {
    for (const each of stops.reverse()) await each();
  };
  try {
    const accepting = await startWebhook(200, '', stops);
    const rejecting = await startWebhook(400, '{"error":"channel_not_found"}', stops);
    writeFileSync(join(folder, 'alertmanager.yml'), config(accepting, rejecting));
    writeFileSync(join(folder, 'rules.yml'), rules);
    const [notifier, evaluator, unused] = await freeAddresses(3);
    writeFileSync(join(folder, 'prometheus.yml'), scrapeConfig({ tocsin: [notifier, evaluator], mail: [unused] }));
    startProcess(PROGRAM, folder, stops, [
      'standalone',
      '--config.file=alertmanager.yml',
      '--rule.file=rules.yml',
      '--storage.path=data',
      '--evaluator.config.file=prometheus.yml',
      `--web.listen-address=${notifier}`,
      `--evaluator.web.listen-address=${evaluator}`,
    ]);
    const url = `http://${notifier}`;
    await waitUntilReady(url);
    await fill(url);
    return { url, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function fill(url) {
  const post = async (path, body) => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${url}/api/v2/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response.json().catch(() => null);
  };
  const silence = (matchers, createdBy, comment, durationMin) =>
    post('silences', {
      matchers: Object.entries(matchers).map(([name, value]) => ({ name, value, isRegex: value.includes('(') })),
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + durationMin * MINUTE_MS).toISOString(),
      createdBy,
      comment,
    });

  // One alert was firing before, and was silenced then.
  const alerts = demoAlerts();
  const [recurring] = alerts;
  const { silenceID } = await silence(
    recurring.labels,
    'jane',
    'Moving logs, https://tickets.example.org/OPS-1391',
    60,
  );
  await post('alerts', [recurring]);
  await sleep(2_000);
  await post('alerts', [{ ...recurring, endsAt: new Date(Date.now() - 100).toISOString() }]);
  await fetch(`${url}/api/v2/silence/${silenceID}`, { method: 'DELETE' });

  await silence({ node: 'db-9' }, 'jane', 'Replacing its disks', 22);
  await silence(
    { alertname: 'HighLatency', cluster: 'us-1' },
    'jane',
    'Load test, see https://tickets.example.org/OPS-1423',
    90,
  );
  await silence({ team: 'search', env: 'staging' }, 'omar@example.org', 'Reindexing until Monday', 3 * 1_440);
  await silence(
    { host: 'shop-(1|2).example.org' },
    'li',
    'New certificates are ordered. The old ones stay until the provider has confirmed the change of the domain, which takes ' +
      'up to a week; ask in #platform before you touch anything here.',
    7 * 1_440,
  );
  // The recurring one fires again after the others of its group were acknowledged.
  await post('alerts', alerts.slice(1));
  await acknowledge(url, recurring.labels.alertname, 'jane', 'Deleting old segments');
  await post('alerts', [recurring]);
}

async function acknowledge(url, alertname, by, note) {
  const { groups } = await (await fetch(`${url}/api/tocsin/v1/groups?filter=alertname=${alertname}`)).json();
  for (const { id } of groups) {
    const response = await fetch(`${url}/api/tocsin/v1/groups/${id}/acknowledgement`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ by, note }),
    });
    if (!response.ok) throw new Error(`acknowledgement: ${response.status} ${await response.text()}`);
  }
}

function demoAlerts() {
  const alert = (alertname, severity, team, labels, summary, ageMin, annotations = {}) => ({
    labels: { alertname, severity, team, ...labels },
    annotations: { summary, ...annotations },
    startsAt: new Date(Date.now() - ageMin * MINUTE_MS).toISOString(),
    endsAt: new Date(Date.now() + 60 * MINUTE_MS).toISOString(),
    generatorURL: 'https://prometheus.example.org/graph?g0.expr=up',
  });
  const eu = { cluster: 'eu-1', env: 'production' };
  const us = { cluster: 'us-1', env: 'production' };
  const count = (length, create) => Array.from({ length }, (_, n) => create(n));
  return [
    ...[3, 1, 2, 4, 5].map((node, n) =>
      alert(
        'DiskFull',
        'critical',
        'storage',
        { ...eu, mountpoint: '/var/lib/postgresql', node: `db-${node}` },
        `Disk of db-${node} is ${90 + node} % full`,
        6 + 12 * n,
        {
          description: 'Deletes of old WAL segments fall behind. Look at replication slots first, then at backups.',
          runbook_url: 'https://runbooks.example.org/disk-full',
        },
      ),
    ),
    alert('NodeDown', 'critical', 'platform', { ...us, node: 'web-7' }, 'web-7 does not answer', 11),
    alert('PaymentsFail', 'critical', 'checkout', { ...eu, namespace: 'shop' }, '3 % of payments fail', 4),
    alert('BackupLate', 'warning', 'platform', { cluster: 'eu-1' }, 'The last backup is 26 h old', 4),
    ...count(9, (n) =>
      alert(
        'HighLatency',
        'warning',
        'checkout',
        {
          ...(n % 2 === 0 ? eu : us),
          namespace: 'shop',
          pod: `checkout-api-7d9f8b6c5d-${(7_923 + n * 9_001).toString(36)}`,
        },
        `p99 of checkout-api is ${1 + n / 2} s`,
        10 + 3 * n,
      ),
    ),
    ...count(4, (n) =>
      alert(
        'QueueGrows',
        'warning',
        'search',
        { cluster: 'us-1', env: 'staging', queue: `index-${n + 1}` },
        `${1_200 * (n + 1)} documents wait`,
        30 + n,
      ),
    ),
    ...count(6, (n) =>
      alert(
        'CertExpires',
        'info',
        'platform',
        { ...us, host: `shop-${n + 1}.example.org` },
        `Certificate expires in ${n + 9} days`,
        55 + n,
      ),
    ),
    alert('ClusterDown', 'critical', 'platform', { cluster: 'ap-1', env: 'staging' }, 'No node of ap-1 answers', 14),
    ...count(3, (n) =>
      alert(
        'PodCrashes',
        'warning',
        'platform',
        { cluster: 'ap-1', env: 'staging', pod: `ingress-${n}` },
        `ingress-${n} restarted ${n + 3} times`,
        13 - n,
      ),
    ),
    alert('ClockSkew', 'none', 'platform', { ...eu, node: 'web-2' }, 'The clock of web-2 is 0.3 s late', 38),
  ];
}

/** Posts the alert with this name as resolved. */
export async function endAlert(url, alertname) {
  const [{ labels, annotations, startsAt, generatorURL }] = await (
    await fetch(`${url}/api/v2/alerts?filter=alertname=${alertname}`)
  ).json();
  const ended = { labels, annotations, startsAt, generatorURL, endsAt: new Date(Date.now() - 100).toISOString() };
  await fetch(`${url}/api/v2/alerts`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify([ended]),
  });
}

/** An answer of `GET /api/tocsin/v1/timeline/notifications` for the receivers of the demo. */
export function notificationsOfADay() {
  const hourMs = 60 * MINUTE_MS;
  const firstMs = Math.floor(Date.now() / hourMs) * hourMs - 23 * hourMs;
  const history = (integration, countsAt, fallback = null) => ({
    integration,
    hours: Array.from({ length: 24 }, (_, n) => ({
      from: new Date(firstMs + n * hourMs).toISOString(),
      ...countsAt(n),
    })),
    fallback,
  });
  const steady = (n) => ({ sent: 4 + ((n * 7) % 5), retried: n === 9 ? 3 : 0, failed: 0 });
  const template = 'template: slack.tmpl:3:14: executing "title" at <.Labels.team>: nil data; no entry for key "team"';
  return {
    from: new Date(firstMs).toISOString(),
    integrations: [
      history('pager/webhook/0', steady),
      history('team-chat/webhook/0', (n) => ({ ...steady(n + 3), sent: 12 + ((n * 5) % 9) }), {
        sent: 6,
        at: new Date(Date.now() - 40 * MINUTE_MS).toISOString(),
        error: template,
      }),
      history('storage/webhook/0', (n) => (n < 20 ? steady(n + 1) : { sent: 0, retried: 0, failed: 3 })),
      history('storage/webhook/1', (n) => steady(n + 1)),
      history('web-mail/webhook/0', (n) => steady(n + 2)),
    ],
  };
}

async function startWebhook(status, body, stops) {
  const server = createServer((request, response) => {
    request.resume().on('end', () => response.writeHead(status).end(body));
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  stops.push(() => {
    server.closeAllConnections();
    return new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${server.address().port}/`;
}

function startProcess(command, cwd, stops, args) {
  const child = spawn(command, [...args, '--log.level=error'], {
    cwd,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, REDIS_URL: '' },
  });
  const exited = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
  stops.push(() => {
    child.kill();
    return exited;
  });
}

async function freeAddresses(count) {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(servers.map((server) => new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))));
  const addresses = servers.map((server) => `127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return addresses;
}

async function waitUntilReady(url) {
  const isReady = () =>
    fetch(`${url}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  for (let tries = 0; !(await isReady()); tries++) {
    if (tries === 300) throw new Error(`${url} did not become ready within 30 s`);
    await sleep(100);
  }
}
