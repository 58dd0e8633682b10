// One team follows one guide after another, with the guides' commands. Only addresses and intervals differ. If this
// test fails because a guide no longer hands over to the next, fix the product or the guide.
import { hostname } from 'node:os';
import { freePort } from '@tocsin/common/testing/free-port';
import { DAY_MS } from '@tocsin/common/time/units';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { afterAll, expect, it } from 'vitest';
import { Exporter } from '../../support/exporter';
import { FaultyProxy } from '../../support/faulty-proxy';
import { toNodeSeries, toObjectSeries } from '../../support/kubernetes-series';
import { MISSING_NTFY } from '../../support/ntfy-server';
import type { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { DEAD_MAILBOX, Receivers, Terminal } from '../../support/team';
import { waitFor } from '../../support/wait-for';

const EXTERNAL_URL = 'https://tocsin.example.org';
const PHONES = { alice: '+12025550123', dave: '+12025550124' };
const MAILBOX = 'dba@example.org';
const HOSTS_PER_WAVE = 40;
const NOTIFIERS = ['notifier1', 'notifier2'] as const;
const EVALUATORS = ['evaluator1', 'evaluator2'] as const;

/** Alerts time out after four resend delays, so the rules have at least 45 seconds to move. */
const PROMETHEUS =
  'prometheus --config.file=old-prometheus.yml --storage.tsdb.path=tsdb --rules.alert.resend-delay=15s';

/** However long Redis takes to restart, no server may enter outage mode, in which notifications can be duplicated. */
const OUTAGE_GRACE = '--redis.outage-grace=3m';

const DATABASE_PODS = toObjectSeries('kube_statefulset_status_replicas_ready', { statefulset: 'postgres' });
const REPLICA_PODS = toObjectSeries('kube_statefulset_status_replicas_ready', { statefulset: 'standby' });
const MISSING_API_PODS = toObjectSeries('kube_deployment_status_replicas_unavailable', { deployment: 'api' });
const DATABASE_DOWN = 'DatabaseDown on shop/postgres in eu';
const REPLICA_DOWN = 'ReplicaDown on shop/standby in eu';

const RULES = `
groups:
  - name: team
    rules:
      - { record: 'instance:load:ratio', expr: node_load1 / 4 }
      - { alert: Watchdog, expr: vector(1) }
      - { alert: DiskFull, expr: disk_full == 1, for: 4s, annotations: { description: No space is left. } }
      - { alert: DiskSlow, expr: disk_full == 1, for: 1h }
      - { alert: BackupFailed, expr: kube_job_failed == 1 }
      - { alert: RolloutStuck, expr: kube_deployment_status_replicas_unavailable > 0 }
      - { alert: HighLoad, expr: 'instance:load:ratio > 1' }
      - { alert: DatabaseDown, expr: '${DATABASE_PODS} == 0', labels: { severity: critical } }
      - { alert: ReplicaDown, expr: '${REPLICA_PODS} == 0', labels: { severity: critical } }
`;

const inDays = (days: number) => new Date(Date.now() + days * DAY_MS).toISOString();

/** Alice has the current week, and Dave the next. */
const ON_CALL = `
people:
  alice: { contacts: [{ ntfy: alice }, { phone: '${PHONES.alice}', after: 5s }] }
  carol: { contacts: [{ ntfy: carol }] }
  dave: { contacts: [{ ntfy: dave }, { phone: '${PHONES.dave}', after: 5s }] }
schedules:
  primary: { location: Europe/Berlin, rotations: [{ people: [alice, dave], start: ${inDays(-1).slice(0, 10)} 09:00 }] }
escalation_policies:
  db: { steps: [{ notify: [schedule: primary] }, { after: 30m, notify: [person: carol] }] }
`;

const SILENCES = `
name: db-team
silences:
  move-r7: { matchers: ['rack="r7"'], start: 2020-01-01T00:00:00Z, end: 2100-01-01T00:00:00Z, comment: OPS-140 }
`;

const started = new Started();
afterAll(() => started.stopAll());

const options = { timeout: 1_800_000, skip: MISSING_NTFY !== '' };

it(`a team's receivers get what the guides promise in its first weeks${MISSING_NTFY}`, options, async () => {
  const team = await Team.start();

  await team.runPrometheusAndAlertmanager();
  await team.tryShadow();
  await team.cutOver();

  await team.turnOnLogin();
  await team.moveRules();
  await team.goOnCall();
  await team.applySilences();
  await team.deployFromPipeline();

  await team.liveThroughStorm();

  await team.review();
  await team.loseWayOut();
  await team.moveToSingleServer();
});

type Notifier = (typeof NOTIFIERS)[number];
type Server = 'prometheus' | 'shadow' | Notifier | (typeof EVALUATORS)[number];

/** The steps of the story, in their order. Each names the guides that it follows. */
class Team {
  private readonly servers = new Map<Server, RunningProcess>();
  private notifierFlags = ['--config.file=alertmanager.yml'];

  private constructor(
    private readonly redis: RedisServer,
    private readonly metrics: Exporter,
    private readonly receivers: Receivers,
    private readonly terminal: Terminal,
    /** Each notifier's HTTP proxy, which is its only way to the host `outside.test`. */
    private readonly proxies: Readonly<Record<Notifier, FaultyProxy>>,
    /** Host:port of each server. Alertmanager has the address that the first notifier takes over. */
    private readonly addresses: Readonly<Record<Server, string>>,
  ) {}

  static async start(): Promise<Team> {
    const pickAddress = async () => `127.0.0.1:${await freePort()}`;
    const startProxy = () => started.add(FaultyProxy.start((url) => `http://127.0.0.1:${new URL(url).port}`));
    return new Team(
      await started.add(RedisServer.start(['requirepass PASSWORD', 'appendonly yes', 'maxmemory-policy noeviction'])),
      await started.add(Exporter.start()),
      await started.add(Receivers.start(['alice', 'carol', 'dave'])),
      await started.add(new Terminal()),
      { notifier1: await startProxy(), notifier2: await startProxy() },
      {
        prometheus: await pickAddress(),
        shadow: await pickAddress(),
        notifier1: await pickAddress(),
        notifier2: await pickAddress(),
        evaluator1: await pickAddress(),
        evaluator2: await pickAddress(),
      },
    );
  }

  async runPrometheusAndAlertmanager(): Promise<void> {
    const { terminal, metrics, addresses } = this;
    terminal.env['TOCSIN_NOTIFIER_URL'] = this.url('notifier1');
    terminal.directory.write('rules.yml', RULES);
    terminal.directory.write(
      'alertmanager.yml',
      `
route:
  receiver: chat
  group_by: [alertname, node]
  group_wait: 2s
  group_interval: 4s
  routes:
    - { matchers: [alertname="Watchdog"], receiver: blackhole }
    - { matchers: [severity="critical"], receiver: db }
receivers:
  - { name: blackhole }
  - { name: chat, slack_configs: [{ api_url: '${this.receivers.slack.origin()}', send_resolved: true }] }
  - name: db
    webhook_configs: [{ url: '${this.receivers.webhook.url}' }]
    email_configs:
      - to: ${MAILBOX}, ${DEAD_MAILBOX}
        from: alerts@example.org
        smarthost: 127.0.0.1:${this.receivers.smtp.port}
        require_tls: false
        send_resolved: true
`,
    );
    terminal.directory.write(
      'old-prometheus.yml',
      `
global: { scrape_interval: 2s, evaluation_interval: 2s, external_labels: { cluster: eu } }
rule_files: [${terminal.directory.file('rules.yml')}]
scrape_configs: [{ job_name: node, honor_labels: true, static_configs: [{ targets: ['${metrics.address}'] }] }]
alerting:
  alertmanagers:
    - static_configs: [{ targets: ['${addresses.notifier1}'] }]
`,
    );
    await this.serve(
      'notifier1',
      'prometheus-alertmanager --config.file=alertmanager.yml --storage.path=notifier1 --cluster.listen-address=',
    );
    await this.serve('prometheus', PROMETHEUS);
    await terminal.run(`amtool --alertmanager.url=$TOCSIN_NOTIFIER_URL silence add BackupFailed -a ops -c OPS-1 -d 1d`);

    metrics.set(toObjectSeries('kube_job_failed', { job_name: 'backup-29451' }), 1);
    metrics.set(DATABASE_PODS, 1);
    this.setDiskFull('db1', 1);
    await this.receivers.expect('slack: [FIRING:1] DiskFull db1');
  }

  /** shadow-mode.md */
  async tryShadow(): Promise<void> {
    const { terminal } = this;
    await this.serve('shadow', `tocsin shadow --alertmanager.url=${this.url('notifier1')} --interval=1s`);
    this.setDiskFull('db2', 1);
    await this.receivers.expect('slack: [FIRING:1] DiskFull db2');

    await terminal.runUntil(
      `tocsin shadow report --notifier.url=${this.url('shadow')}`,
      /^slack +[1-9]\d* +[1-9]\d*$[^]*^Differences: 0$/m,
    );
    await terminal.run('tocsin receivers test --config.file=alertmanager.yml chat');
    await this.receivers.expect('slack: TocsinTest on TEST');
    await this.stop('shadow');
  }

  /** migrating.md, prometheus.md, and high-availability.md */
  async cutOver(): Promise<void> {
    const { terminal, addresses } = this;
    await terminal.run('tocsin check config alertmanager.yml');
    const listSilences = 'amtool --alertmanager.url=$TOCSIN_NOTIFIER_URL silence query';
    const silences = await terminal.run(listSilences);

    await this.restartNotifiers(`--web.external-url=${EXTERNAL_URL}`, `--evaluator.url=${this.url('prometheus')}`);
    expect(this.servers.get('notifier1')?.output).toMatch(/Imported from Alertmanager.* silences=1 /);
    await this.editPrometheus(`s/'${addresses.notifier1}'/&, '${addresses.notifier2}'/`);
    expect(await terminal.run(listSilences)).toContain(silences);

    await this.receivers.expect(this.setDiskFull('db3', 1));
    expect(this.receivers.slack.requests.at(-1)?.body).toContain('No space is left.');
    await this.checkGraphsAndRules();
    // This alert is older than the import, so its notification also shows that the hold is over.
    await this.receivers.expect(this.setDiskFull('db2', 0));
    await this.checkStatus();
  }

  /** access-control.md */
  async turnOnLogin(): Promise<void> {
    const { terminal } = this;
    await terminal.run(`
      echo tokens: > access.yml
      for name in ops ci prometheus notifier; do
        tocsin token $name > $name.txt
        head -1 $name.txt > $name.token
        tail -1 $name.txt >> access.yml
        echo "authorization: { credentials_file: $name.token }" > $name-http.yml
      done
      echo 'roles: [{ token: ops, role: admin }, { token: ci, role: responder },
        { token: prometheus, role: sender }, { token: notifier, role: viewer }]' >> access.yml
      tocsin check config access.yml`);
    await this.editPrometheus(
      `$ a\\      authorization: { credentials_file: ${terminal.directory.file('prometheus.token')} }`,
    );
    await this.restartNotifiers('--access.file=access.yml');

    expect(await terminal.run('tocsin alert query', 1)).toContain('401');
    terminal.env['TOCSIN_HTTP_CONFIG_FILE'] = 'ops-http.yml';
    await this.receivers.expect(this.setDiskFull('db4', 1));
  }

  /** migrating-rules.md and high-availability.md */
  async moveRules(): Promise<void> {
    const { terminal, receivers } = this;
    const datasource = `--datasource.url=${this.url('prometheus')}`;
    await terminal.run('tocsin check rules rules.yml');
    const replay = `tocsin rules replay --from=1h --dry-run --config.file=old-prometheus.yml ${datasource}`;
    expect(await terminal.run(replay)).toMatch(/firing .*DiskFull.*db1/);
    await this.serve('prometheus', `${PROMETHEUS} --web.enable-remote-write-receiver`);
    // Prometheus marks only those series as stale that it has written since its start.
    const rewritten = `min(timestamp(ALERTS_FOR_STATE)) > bool ${Date.now() / 1_000}`;
    await terminal.runUntil(`promtool query instant ${this.url('prometheus')} '${rewritten}'`, /=> 1/);
    // Only a regular sender can be late, and after its restart, a notifier may have to learn its interval again.
    const recent = `.senders[] | select(.lastAlertAt > "${new Date().toISOString()}")`;
    const describe = `jq -r '${recent} | [.name, .state, .heartbeat.alertname] | join(" ")'`;
    for (const name of NOTIFIERS) {
      const readStatus = `tocsin status --notifier.url=${this.url(name)} -o json`;
      await terminal.runUntil(`${readStatus} | ${describe}`, /\(prometheus\) on time Watchdog/);
    }
    await terminal.run('cp old-prometheus.yml prometheus.yml');
    terminal.append(
      'prometheus.yml',
      `
remote_write:
  - url: ${this.url('prometheus')}/api/v1/write
    write_relabel_configs: [{ action: labeldrop, regex: cluster }]
`,
    );

    const movedAtMs = Date.now();
    await this.editPrometheus('/^rule_files/d');
    // People are slower than this test, so Prometheus has marked its rules' series as stale before an evaluator starts.
    await terminal.runUntil(`promtool query instant ${this.url('prometheus')} 'absent(ALERTS_FOR_STATE)'`, /=> 1/);
    for (const name of EVALUATORS) {
      const flags = `--config.file=prometheus.yml ${datasource} --access.file=access.yml --storage.path=${name}`;
      await this.serve(name, `REDIS_URL=${this.redisUrl} tocsin evaluator ${flags} ${OUTAGE_GRACE}`);
    }
    const evaluatorUrls = EVALUATORS.map((name) => `--evaluator.url=${this.url(name)}`).join(' ');
    this.removeEvaluatorUrls();
    await this.restartNotifiers(`${evaluatorUrls} --evaluator.http-config-file=notifier-http.yml`);
    const listRule = `tocsin rules list DiskSlow --evaluator.url=${this.url('evaluator1')} -o json`;
    const pending = await terminal.runUntil(listRule, /"since"/);
    expect(Date.parse(/"since": "(.*?)"/.exec(pending)?.[1] ?? '')).toBeLessThan(movedAtMs);
    await this.checkGraphsAndRules();

    // Prometheus fired this alert, and an evaluator resolves it.
    await receivers.expect(this.setDiskFull('db3', 0));

    // This request is what Forget sends in the web UI.
    const status = await this.checkStatus(/.*\(prometheus\) has stopped sending/);
    const sender = encodeURIComponent(/^(.+\(prometheus\)) +late/m.exec(status)?.[1] ?? '');
    await this.request('DELETE', `/api/tocsin/v1/senders/${sender}`);
    await this.checkStatus();
  }

  /** on-call.md and paging.md */
  async goOnCall(): Promise<void> {
    const { terminal, receivers } = this;
    terminal.directory.write('oncall.yml', ON_CALL);
    terminal.directory.write('twilio-token', 'secret');
    terminal.append(
      'alertmanager.yml',
      `
global:
  http_config: { proxy_from_environment: true }
  ntfy_api_url: ${receivers.ntfy.url}
  twilio_api_url: ${receivers.twilio.origin()}
  twilio_account_sid: AC00000000000000000000000000000000
  twilio_auth_token_file: twilio-token
  twilio_from: '+12025550100'
`,
    );
    await terminal.run(`sed -i 's|http://127.0.0.1|http://outside.test|' alertmanager.yml`);
    await terminal.run('tocsin check config alertmanager.yml --oncall.file=oncall.yml');
    await this.restartNotifiers('--oncall.file=oncall.yml');

    expect(await terminal.run('tocsin oncall')).toMatch(/primary.*alice/);
    await terminal.run('tocsin receivers test alice');
    await receivers.expect('ntfy alice, page: TocsinTest on TEST', `call ${PHONES.alice}`);
  }

  /** silences.md */
  async applySilences(): Promise<void> {
    this.terminal.directory.write('silences.yml', SILENCES);
    expect(await this.terminal.run('tocsin silence apply silences.yml')).toContain('Created db-team/move-r7');
    await this.checkStatus();
  }

  /** silence-api.md */
  async deployFromPipeline(): Promise<void> {
    const { terminal, metrics, receivers } = this;
    // The load balancer loses the first notifier's response, and passes the retry to the second.
    let requests = 0;
    const balancer = await started.add(FaultyProxy.start(() => this.url(requests === 1 ? 'notifier1' : 'notifier2')));
    balancer.nextFault = () => (++requests === 1 ? 'response lost' : null);
    const curl = 'curl -fsS --retry 3 --retry-all-errors --max-time 30 -H "Authorization: Bearer $(cat ci.token)"';
    await terminal.run(`
      jq -n '{matchers: [{name: "deployment", value: "api", isRegex: false}], createdBy: "ci", comment: "Release 2.4",
        startsAt: (now | todate), endsAt: (now + 1800 | todate)}' > silence.json
      ${curl} ${balancer.url}/api/v2/silences -d @silence.json -o response.json \\
        -H 'Content-Type: application/json' -H 'Idempotency-Key: deploy-1043-attempt-1'
      jq -r .silenceID response.json > silence-id`);

    metrics.set(MISSING_API_PODS, 1);
    await terminal.runUntil('tocsin alert query --silenced deployment=api', /RolloutStuck/);
    await receivers.expect();
    // If the retry had created a second silence, the alert would stay silenced.
    await terminal.run(`${curl} -X DELETE "${balancer.url}/api/v2/silence/$(cat silence-id)"`);
    await receivers.expect('slack: RolloutStuck on shop/api in eu');
  }

  /** high-availability.md, shifts.md, paging.md, and reference/receivers/email.md */
  async liveThroughStorm(): Promise<void> {
    const { terminal, receivers, redis } = this;
    const firstWave = this.setLoad('a', 8);
    this.metrics.set(DATABASE_PODS, 0);
    const firstPages = [
      'webhook: firing DatabaseDown',
      `ntfy alice, page: Critical: ${DATABASE_DOWN}`,
      `call ${PHONES.alice}`,
    ];
    await receivers.expect(...firstWave, ...firstPages, `email ${MAILBOX}: [FIRING:1] DatabaseDown`);
    await this.waitForDeliveries();
    await terminal.runUntil('tocsin explain DatabaseDown', new RegExp(`did not accept\\s+${DEAD_MAILBOX}`));
    await this.checkStatus();

    // Slack stalls, so that the notifier dies while notifications are being sent. Those may arrive twice.
    const secondWave = this.setLoad('b', 8);
    await receivers.stallSlack(() => this.servers.get('notifier1')!.kill());
    expect(await terminal.run('tocsin status', 1)).toContain(this.addresses.notifier1);
    terminal.env['TOCSIN_NOTIFIER_URL'] = this.url('notifier2');
    await receivers.allowRepeats(secondWave, async () => {
      await receivers.expect(...secondWave);
      await this.waitForDeliveries();
    });
    const listMembers = `tocsin status -o json | jq -r '[.status, .members[].role] | join(" ")'`;
    await terminal.runUntil(listMembers, /^ok notifier evaluator evaluator$/m);

    redis.signal('SIGTERM');
    const thirdWave = this.setLoad('c', 8);
    await this.checkStatus(/Redis is unavailable/);
    await redis.restart();
    await receivers.expect(...thirdWave);
    await this.checkStatus();

    // This request is what Swap sends in the web UI.
    const given = { schedule: 'primary', person: 'dave', insteadOf: 'alice', until: inDays(1), by: 'alice' };
    await this.request('POST', '/api/tocsin/v1/overrides', {
      ...given,
      inReturn: { from: inDays(8), until: inDays(9) },
    });
    const overrides = await terminal.run('tocsin override query');
    expect(overrides.match(/\w+ instead of \w+/g)?.sort()).toEqual(['alice instead of dave', 'dave instead of alice']);
    await receivers.expect(
      'ntfy dave, update: On call for primary',
      `ntfy dave, page: Critical: ${DATABASE_DOWN}`,
      `call ${PHONES.dave}`,
    );

    // Dave presses 1. The load balancer behind the external URL passes the key to the notifier that is left.
    const keyUrl = receivers.getKeyUrl().replace(EXTERNAL_URL, this.url('notifier2'));
    const reply = await fetch(keyUrl, { method: 'POST', body: new URLSearchParams({ Digits: '1' }) });
    expect(await reply.text()).toContain('Acknowledged by dave');
    await receivers.expect(
      `ntfy alice, update: Acknowledged: ${DATABASE_DOWN}`,
      `ntfy dave, update: Acknowledged: ${DATABASE_DOWN}`,
      `email ${MAILBOX}: [ACKNOWLEDGED] DatabaseDown`,
    );

    await this.startNotifier('notifier1');
    await receivers.expect(...['a', 'b', 'c'].flatMap((wave) => this.setLoad(wave, 0)));
    await this.checkStatus();
  }

  /** testing.md and reports.md */
  async review(): Promise<void> {
    const { terminal } = this;
    const backtest = `tocsin backtest --base=base --oncall.file=oncall.yml --notifier.url=$TOCSIN_NOTIFIER_URL rules.yml`;
    await terminal.run(`mkdir base && cp *.yml base && sed -i 's/ratio > 1/ratio > 3/' rules.yml`);
    const calmer = await terminal.run(`${backtest} --datasource.url=${this.url('prometheus')}`);
    expect(calmer).toMatch(/^HighLoad +120 → 0/m);

    await terminal.run(`cp base/rules.yml . && sed -i 's/receiver: db/receiver: blackhole/' alertmanager.yml`);
    expect(await terminal.run(backtest, 3)).toMatch(/^LOST[^]*DatabaseDown.*acknowledged by dave/m);
    await terminal.run('cp base/alertmanager.yml .');

    const report = await terminal.run('tocsin report');
    expect(report).toMatch(/^alice +1 /m);
    expect(report).toMatch(/^dave +1 /m);
    expect(report).toMatch(/^DatabaseDown +1 +2 +\d +1 /m);
  }

  /** high-availability.md */
  async loseWayOut(): Promise<void> {
    const { metrics, receivers, redis, proxies } = this;
    await this.waitForDeliveries();
    // One notifier may take all the notifications, so the proxy that denies requests is the one that is used first.
    let broken: Notifier | undefined;
    for (const name of NOTIFIERS) {
      proxies[name].nextFault = () => {
        broken ??= name;
        return broken === name ? { status: 403 } : null;
      };
    }
    redis.signal('SIGTERM');
    const wave = this.setLoad('d', 8);
    metrics.set(REPLICA_PODS, 0);
    await this.checkStatus(/Redis is unavailable/);
    await redis.restart();

    // Carol is the next step of the policy, and must not be paged.
    const failing = `TocsinInstanceFailing on ${hostname()} notifier`;
    await receivers.expectEventually(`slack: Warning: ${failing}`, async () => {
      await receivers.expect(
        ...wave,
        ...['webhook: firing ReplicaDown', `email ${MAILBOX}: [FIRING:1] ReplicaDown`],
        ...[`ntfy dave, page: Critical: ${REPLICA_DOWN}`, `call ${PHONES.dave}`],
      );
      metrics.set(REPLICA_PODS, 1);
      await receivers.expect(
        ...this.setLoad('d', 0),
        ...['webhook: resolved ReplicaDown', `email ${MAILBOX}: [RESOLVED] ReplicaDown`],
        `ntfy dave, update: Resolved: ${REPLICA_DOWN}`,
      );
    });
    const status = await this.checkStatus(/The notifier on .* can't notify.*403/);
    expect(status).toContain(`(${this.addresses[broken!]}) can't notify`);

    proxies[broken!].nextFault = () => null;
    await this.startNotifier(broken!);
    await receivers.expect(`slack: Resolved: ${failing}`);
    await this.checkStatus();
  }

  /** backup.md */
  async moveToSingleServer(): Promise<void> {
    const { terminal, metrics, receivers } = this;
    await this.restartNotifiers('--web.enable-admin-api');
    await terminal.run('tocsin backup tocsin.backup');
    for (const name of [...EVALUATORS, ...NOTIFIERS]) await this.stop(name);
    await this.redis.stop();
    await terminal.run('tocsin restore tocsin.backup --storage.path=restored');
    await terminal.run(`sed -i '/^alerting:/,/authorization:/d' prometheus.yml`);
    this.removeEvaluatorUrls();
    const flags = [
      ...this.notifierFlags,
      `--evaluator.config.file=prometheus.yml --datasource.url=${this.url('prometheus')}`,
      `--evaluator.web.listen-address=${this.addresses.evaluator1} --storage.path=restored`,
    ];
    await this.serve('notifier2', `HTTP_PROXY=${this.proxies.notifier2.url} tocsin standalone ${flags.join(' ')}`);

    expect(await terminal.run('tocsin oncall')).toMatch(/primary.*dave/);
    expect(await terminal.run('tocsin explain DatabaseDown')).toMatch(/dave acknowledged|acknowledged by dave/);
    expect(await terminal.run('tocsin audit')).toContain('override.create');
    await receivers.expect(...this.setLoad('a', 8));

    metrics.set(DATABASE_PODS, 1);
    metrics.set(MISSING_API_PODS, 0);
    await receivers.expect(
      ...this.setLoad('a', 0),
      ...[this.setDiskFull('db1', 0), this.setDiskFull('db4', 0), 'slack: Resolved: RolloutStuck on shop/api in eu'],
      ...['webhook: resolved DatabaseDown', `email ${MAILBOX}: [RESOLVED] DatabaseDown`],
      ...[`ntfy alice, update: Resolved: ${DATABASE_DOWN}`, `ntfy dave, update: Resolved: ${DATABASE_DOWN}`],
    );
    await this.checkStatus();
    await this.stop('notifier2');
    await receivers.expect();
    expect(this.servers.get('notifier2')?.output).not.toContain('level=ERROR');
  }

  /** Fills or frees a node's disk, and returns the notification that follows from Tocsin. */
  private setDiskFull(node: string, value: 0 | 1): string {
    this.metrics.set(toNodeSeries('disk_full', node, { device: '/dev/sdb1', mountpoint: '/var' }), value);
    return `slack: ${value > 0 ? '' : 'Resolved: '}DiskFull on ${node} /var in eu`;
  }

  /** Sets the load of a wave's hosts, and returns the notifications that follow. The first host is in a silenced rack. */
  private setLoad(wave: string, load: number): string[] {
    const hosts = Array.from({ length: HOSTS_PER_WAVE }, (_, at) => `${wave}${at}`);
    hosts.forEach((host, at) => this.metrics.set(toNodeSeries('node_load1', host, { rack: `r${7 + at}` }), load));
    return hosts.slice(1).map((host) => `slack: ${load > 0 ? '' : 'Resolved: '}HighLoad on ${host} in eu`);
  }

  /** Sends an API request with the terminal's notifier and login, and returns the body of the response. */
  private async request(method: string, path: string, body?: object): Promise<string> {
    const token = this.terminal.env['TOCSIN_HTTP_CONFIG_FILE'] && (await this.terminal.run('cat ops.token')).trim();
    const headers = {
      ...(token && { authorization: `Bearer ${token}` }),
      ...(body && { 'content-type': 'application/json' }),
    };
    const url = `${this.terminal.env['TOCSIN_NOTIFIER_URL']}${path}`;
    const response = await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null });
    const text = await response.text();
    expect(response.ok, text).toBe(true);
    return text;
  }

  /** Waits until all deliveries are recorded, so that a crash can't repeat them. */
  private async waitForDeliveries(): Promise<void> {
    const isEmpty = async () =>
      /^tocsin_due_queue_depth\{queue="deliveries"\} 0$/m.test(await this.request('GET', '/metrics'));
    await waitFor('the deliveries to be recorded', isEmpty, { limitMs: 60_000, everyMs: 250 });
  }

  /** Checks that the notifier gets a pending alert, and the values of the web UI's graph, from its `--evaluator.url`. */
  private async checkGraphsAndRules(): Promise<void> {
    await this.terminal.runUntil('tocsin explain DiskSlow node=db1', /pending/);
    const end = Math.floor(Date.now() / 1_000);
    const range = `query=disk_full&start=${end - 60}&end=${end}&step=2`;
    expect(await this.request('GET', `/api/tocsin/v1/metrics/query_range?${range}`)).toMatch(
      /"db1"[^}]*\},"values":\[\[\d+,"1"/,
    );
  }

  /** Waits until `tocsin status` fails with this problem and no other, or else until it passes. Returns its output. */
  private checkStatus(problem?: RegExp): Promise<string> {
    if (problem === undefined) return this.terminal.runUntil('tocsin status', /^Monitoring is working/);
    return this.terminal.runUntil('tocsin status', new RegExp(`^.*\\n- ${problem.source}.*\\n\\n`), 1);
  }

  /** Edits Prometheus's own configuration with a `sed` script, and reloads it. */
  private async editPrometheus(script: string): Promise<void> {
    const prometheus = this.servers.get('prometheus');
    const countReloads = () => prometheus?.output.split('Completed loading of configuration file').length;
    const before = countReloads();
    this.terminal.directory.write('edit.sed', script);
    await this.terminal.run('sed -i -f edit.sed old-prometheus.yml');
    prometheus?.signal('SIGHUP');
    await waitFor('Prometheus to reload', () => countReloads() !== before);
  }

  private removeEvaluatorUrls(): void {
    this.notifierFlags = this.notifierFlags.filter((flag) => !flag.startsWith('--evaluator.url'));
  }

  /** Restarts one notifier after the other with more flags. */
  private async restartNotifiers(...flags: string[]): Promise<void> {
    this.notifierFlags.push(...flags);
    for (const name of NOTIFIERS) await this.startNotifier(name);
  }

  private async startNotifier(name: Notifier): Promise<void> {
    const variables = `REDIS_URL=${this.redisUrl} HTTP_PROXY=${this.proxies[name].url}`;
    const flags = [...this.notifierFlags, OUTAGE_GRACE, `--storage.path=${name}`];
    await this.serve(name, `${variables} tocsin notifier ${flags.join(' ')}`);
  }

  /** Starts a server in place of the one that has its address. */
  private async serve(name: Server, command: string): Promise<void> {
    await this.stop(name);
    this.servers.set(name, await this.terminal.serve(this.addresses[name], command));
  }

  private async stop(name: Server): Promise<void> {
    await this.servers.get(name)?.stop(60_000);
  }

  private url(name: Server): string {
    return `http://${this.addresses[name]}`;
  }

  private get redisUrl(): string {
    return `redis://:PASSWORD@127.0.0.1:${this.redis.port}`;
  }
}
