import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { AuditEntries } from '@tocsin/api/access';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Silence } from '@tocsin/api/silences';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { isThorough } from '@tocsin/common/testing/random-runs';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { listAclRules, RESTORE_RULES } from '@tocsin/state/redis/needed-commands';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { getAlerts, postAlerts } from '../support/alertmanager-api';
import { anAlert, toResolved } from '../support/alerts';
import { type RedisEndpoint, startOwnRedis, startRedis } from '../support/redis';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { waitFor } from '../support/wait-for';
import { gist, WebhookSink } from '../support/webhook-sink';
import { FakePagerduty } from './support/fake-pagerduty';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const STORES = ['SQLite', 'Redis'] as const;
const WITH_ADMIN_API = { adminApi: { async *readEvaluatorState() {} } };

const started = new Started();
afterEach(() => started.stopAll());

const webhookConfig = (url: string, groupInterval = '1s') => `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: ${groupInterval}, repeat_interval: 24h }
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]
`;

/** A notifier with the admin API, and the commands that back it up and restore it. */
class Installation {
  private constructor(
    readonly notifier: InProcessNotifier<MovableClock>,
    readonly redis: RedisEndpoint | null,
  ) {}

  static async start(config: string, redis: RedisEndpoint | null, clock = new MovableClock()): Promise<Installation> {
    const notifier = await started.add(InProcessNotifier.start(config, clock, redis));
    const installation = new Installation(notifier, redis);
    await notifier.halt();
    await installation.resume();
    return installation;
  }

  resume(): Promise<void> {
    return this.notifier.resume(this.redis, { ...WITH_ADMIN_API, externalUrl: 'http://tocsin.test' });
  }

  async backUp(file: string): Promise<void> {
    expect(await tocsin('backup', file, `--notifier.url=${this.notifier.url}`)).toMatchObject({ code: 0, err: '' });
  }

  tryRestore(file: string): ReturnType<typeof tocsin> {
    const { redis } = this;
    const place = redis ? [`--redis.url=${redis.url}`, `--redis.prefix=${redis.prefix}`] : [];
    return tocsin('restore', file, `--storage.path=${this.notifier.storagePath}`, ...place);
  }

  /** Stops the notifier, restores the file, and starts it again. */
  async restore(file: string, downtimeMs = 0): Promise<void> {
    await this.notifier.halt();
    expect(await this.tryRestore(file)).toMatchObject({ code: 0, err: '' });
    this.notifier.clock.move(downtimeMs);
    await this.resume();
  }

  async request<Body>(method: string, path: string, body?: object): Promise<Body> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(this.notifier.url + path, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    expect(response.status, text).toBe(200);
    return JSON.parse(text || 'null') as Body;
  }

  /** Silences the alerts with this name. The name is also the comment. */
  async silence(alertname: string): Promise<void> {
    const matchers = [{ name: 'alertname', value: alertname, isRegex: false }];
    const times = { startsAt: new Date().toISOString(), endsAt: '2099-01-01T00:00:00Z' };
    await this.request('POST', '/api/v2/silences', { matchers, ...times, createdBy: 'jane', comment: alertname });
  }

  async listSilences(): Promise<string[]> {
    const silences = await this.request<Silence[]>('GET', '/api/v2/silences');
    return silences.map(({ comment }) => comment).sort();
  }

  async listGroups(): Promise<FiringGroups['groups']> {
    return (await this.request<FiringGroups>('GET', '/api/tocsin/v1/groups')).groups;
  }

  async acknowledge(alertname: string): Promise<void> {
    const group = (await this.listGroups()).find(({ labels }) => labels['alertname'] === alertname);
    await this.request('POST', `/api/tocsin/v1/groups/${group?.id}/acknowledgement`, { by: 'bob' });
  }

  /** Posts an alert that fires from now on for four minutes, as Prometheus does. */
  async fire(alertname: string) {
    const startsAtMs = this.notifier.clock.nowMs();
    const alert = anAlert({ alertname }, { startsAtMs, endsAtMs: startsAtMs + 4 * MINUTE_MS });
    await postAlerts(this.notifier.url, [alert]);
    return alert;
  }

  /** Moves the clock in steps that are too short to count as downtime. */
  async runFor(durationMs: number): Promise<void> {
    const { notifier } = this;
    for (let passedMs = 0; passedMs < durationMs; passedMs += 10_000) {
      // A step is longer than the lease of a delivery.
      await notifier.waitForDeliveries();
      notifier.clock.move(10_000);
      await waitFor('a heartbeat', async () => notifier.clock.nowMs() - (await notifier.lastHeartbeatMs()) < 5_000);
    }
  }

  resolve(...alerts: ReturnType<typeof anAlert>[]): Promise<void> {
    return postAlerts(this.notifier.url, toResolved(alerts, this.notifier.clock.nowMs()));
  }
}

async function openStore(store: (typeof STORES)[number]): Promise<RedisEndpoint | null> {
  return store === 'Redis' ? started.add(startRedis()) : null;
}

async function setUp(store: (typeof STORES)[number], groupInterval?: string) {
  const sink = await started.add(WebhookSink.start());
  const config = webhookConfig(sink.url, groupInterval);
  const directory = await started.add(new TempDirectory());
  const source = await Installation.start(config, await openStore(store));
  const listSent = () => sink.accepted.map((arrival) => gist(arrival));
  const waitForSent = async (count: number, { notifier } = source) => {
    await waitFor(
      () => `${count} in ${listSent()}`,
      () => listSent().length >= count,
    );
    // A backup has only the notifications that have been recorded.
    await notifier.waitForDeliveries();
  };
  return { config, directory, file: directory.file('backup'), source, listSent, waitForSent };
}

describe.each(STORES)('a backup of %s', (store) => {
  it.each(STORES)('continues on %s an hour later without a repeated or false notification', async (targetStore) => {
    const { config, file, source, listSent, waitForSent } = await setUp(store);
    await source.silence('Silenced');
    const [open, over] = [await source.fire('Open'), await source.fire('Over')];
    for (const name of ['Acknowledged', 'Silenced']) await source.fire(name);
    await waitForSent(3);
    await source.acknowledge('Acknowledged');
    await source.resolve(over);
    await waitForSent(4);
    const groups = await source.listGroups();
    await source.backUp(file);
    await source.notifier.halt();

    const target = await Installation.start(config, await openStore(targetStore));
    await target.silence('Replaced');
    await target.restore(file, HOUR_MS);
    expect(await target.listSilences()).toEqual(['Silenced']);
    expect(await target.listGroups()).toEqual(groups);
    await target.fire('New');
    await waitForSent(5, target);
    await target.resolve(open);
    await waitForSent(6, target);
    expect(listSent().slice(4)).toEqual(['firing New', 'resolved Open']);
  });

  it('notifies of an alert that has resolved and fired again since, even if it was acknowledged', async () => {
    const { file, source, listSent, waitForSent } = await setUp(store);
    const alert = await source.fire('Flapping');
    await waitForSent(1);
    await source.acknowledge('Flapping');
    await source.backUp(file);
    await source.resolve(alert);
    await waitForSent(2);

    await source.restore(file, MINUTE_MS);
    await source.fire('Flapping');
    await waitForSent(3);
    expect(listSent()).toEqual(['firing Flapping', 'resolved Flapping', 'firing Flapping']);
    expect((await source.listGroups()).flatMap((group) => group.acknowledgements ?? [])).toEqual([]);
  });

  it('sends an end from the backup only after the sender has had time to send the alert again', async () => {
    const { file, source, listSent, waitForSent } = await setUp(store, '1h');
    const alerts = [await source.fire('Back'), await source.fire('Over')];
    await waitForSent(2);
    await source.resolve(...alerts);
    await source.backUp(file);

    await source.restore(file, MINUTE_MS);
    // Groups are flushed in the order of their due times, so this one is the last.
    await source.fire('Later');
    await waitForSent(3);
    await source.fire('Back');
    await source.runFor(4 * MINUTE_MS - 10_000);
    await waitForSent(5);
    expect(listSent().slice(2).sort()).toEqual(['firing Back', 'firing Later', 'resolved Over']);
  });

  it('holds an end from the backup while the alert may be pending again, unless its sender repeats it', async () => {
    const { file, source, listSent, waitForSent } = await setUp(store, '1h');
    const ended = toResolved([await source.fire('Pending'), await source.fire('Over')], Date.now() + 1);
    await waitForSent(2);
    await postAlerts(source.notifier.url, ended);
    await source.backUp(file);

    await source.restore(file, 10 * MINUTE_MS);
    await postAlerts(source.notifier.url, ended.slice(1));
    await source.runFor(3 * MINUTE_MS);
    await waitForSent(3);
    await source.fire('Pending');
    await source.runFor(10_000);
    await waitForSent(4);
    expect(listSent().slice(2)).toEqual(['resolved Over', 'firing Pending']);
  });

  it('is not restored while Tocsin is running', async () => {
    const { file, source } = await setUp(store);
    await source.backUp(file);
    await source.silence('Later');
    expect(await source.tryRestore(file)).toMatchObject({ code: 1, err: expect.stringContaining('Tocsin is running') });
    await source.notifier.halt();
    await source.resume();
    expect(await source.listSilences()).toEqual(['Later']);
  });

  it('changes nothing if the file is corrupt, truncated, newer, or only of an evaluator', async () => {
    const { file, source } = await setUp(store);
    await source.silence('Earlier');
    await source.fire('Earlier');
    await source.backUp(file);
    await source.silence('Later');
    await source.notifier.halt();
    const bytes = readFileSync(file);
    const text = gunzipSync(bytes).toString();
    const edit = (pattern: RegExp | string, replacement: string) => gzipSync(text.replace(pattern, replacement));
    const cases: [Uint8Array, string][] = [
      [Buffer.alloc(0), 'not a Tocsin backup'],
      [gzipSync('other\n'), 'not a Tocsin backup'],
      [bytes.subarray(0, bytes.length >> 1), 'corrupt or truncated'],
      [bytes.subarray(0, -1), 'corrupt or truncated'],
      [bytes.with(-6, bytes.at(-6)! ^ 1), 'corrupt or truncated'],
      [edit(/\{"entries.*\n/, ''), 'corrupt or truncated'],
      [edit(/\["alert".*\n/, ''), 'corrupt or truncated'],
      [edit('\\"labels\\"', '\\"other\\"'), 'corrupt or truncated'],
      [edit('"version":1', '"version":2'), 'a newer version'],
      [edit('["alert"', '["phone-call"'), 'a newer version'],
      [edit(/\n.*/s, '\n{"entries":0}\n'), "only an evaluator's state"],
    ];
    for (const [content, error] of cases) {
      writeFileSync(file, content);
      expect(await source.tryRestore(file)).toMatchObject({ code: 1, err: expect.stringContaining(error) });
    }
    await source.resume();
    expect(await source.listSilences()).toEqual(['Earlier', 'Later']);
  });

  it('has everything that got status 200 before it began, each time under load', async () => {
    const count = isThorough() ? 50 : 15;
    const { config, directory, source } = await setUp(store);
    // With Redis, another notifier confirms the writes.
    const writer = source.redis === null ? source : await Installation.start(config, source.redis);
    const confirmed = { silences: [] as string[], alerts: [] as string[] };
    const backups: { file: string; silences: string[]; alerts: string[] }[] = [];
    const keepWriting = async (names: string[], write: (name: string) => Promise<unknown>): Promise<void> => {
      while (backups.length < count) {
        const name = `${names === confirmed.alerts ? 'alert' : 'silence'}-${names.length}`;
        await write(name);
        names.push(name);
      }
    };
    const keepBackingUp = async (): Promise<void> => {
      await waitFor('the first writes', () => confirmed.silences.length > 0 && confirmed.alerts.length > 0);
      while (backups.length < count) {
        const file = directory.file(`backup-${backups.length}`);
        const expected = { file, silences: [...confirmed.silences], alerts: [...confirmed.alerts] };
        await source.backUp(file);
        backups.push(expected);
      }
    };
    await Promise.all([
      keepWriting(confirmed.silences, (name) => writer.silence(name)),
      keepWriting(confirmed.alerts, (name) => writer.fire(name)),
      keepBackingUp(),
    ]);
    expect(backups.at(-1)!.alerts.length).toBeGreaterThan(backups[0]!.alerts.length);
    await writer.notifier.halt();

    for (const { file, silences, alerts } of backups) {
      await source.restore(file);
      const restoredSilences = new Set(await source.listSilences());
      const restoredAlerts = new Set((await getAlerts(source.notifier.url)).map(({ labels }) => labels['alertname']));
      expect(
        silences.filter((name) => !restoredSilences.has(name)),
        file,
      ).toEqual([]);
      expect(
        alerts.filter((name) => !restoredAlerts.has(name)),
        file,
      ).toEqual([]);
    }
  }, 300_000);
});

describe('tocsin restore', () => {
  it('skips unreadable notification records with one warning, and their notifications are repeated', async () => {
    const { file, source, listSent, waitForSent } = await setUp('SQLite');
    await source.silence('Silenced');
    for (const name of ['Open', 'Silenced']) await source.fire(name);
    await waitForSent(1);
    await source.backUp(file);
    await source.notifier.halt();
    // Version 0.4 had another name for this field.
    writeFileSync(file, gzipSync(gunzipSync(readFileSync(file)).toString().replaceAll('lastNotified', 'told')));

    const { code, err } = await source.tryRestore(file);
    expect(code).toBe(0);
    expect(err).toMatch(/^tocsin: warning: skipped unreadable notification records .*\n$/);
    await source.resume();
    await waitForSent(2);
    expect(listSent()).toEqual(['firing Open', 'firing Open']);
  });

  it.each([
    ['SQLite', 'Redis'],
    ['Redis', 'SQLite'],
  ] as const)('moves the audit log from %s to %s', async (from, to) => {
    const { source, config, file } = await setUp(from);
    // Both stores need more than one page for these.
    for (let at = 0; at < 65; at++) await source.silence(`Alert${at}`);
    await source.backUp(file);
    const target = await Installation.start(config, await openStore(to));
    await target.restore(file);
    const listSilenced = async (installation: Installation) => {
      const { entries } = await installation.request<AuditEntries>('GET', '/api/tocsin/v1/audit');
      return entries.filter(({ action }) => action === 'silence.create');
    };
    expect(await listSilenced(target)).toHaveLength(65);
    expect(await listSilenced(target)).toEqual(await listSilenced(source));
  });

  it('keeps the later entries of the audit log in Redis', async () => {
    const { source, file } = await setUp('Redis');
    await source.silence('Earlier');
    await source.backUp(file);
    await source.silence('Later');
    await source.restore(file);
    const { entries } = await source.request<AuditEntries>('GET', '/api/tocsin/v1/audit');
    expect(entries.map(({ action }) => action)).toEqual(['silence.create', 'backup', 'silence.create']);
  });

  it('replaces the state in a Redis Cluster, on the shard that has it', async () => {
    const nodes = [];
    for (const slots of [
      [0, 8_191],
      [8_192, 16_383],
    ]) {
      const server = await started.add(RedisServer.start(['cluster-enabled yes', 'cluster-announce-ip 127.0.0.1']));
      const admin = new Redis(server.url, { enableReadyCheck: false });
      await started.add({ stop: async () => admin.disconnect() });
      await admin.call('CLUSTER', 'ADDSLOTSRANGE', ...slots);
      await admin.call('CLUSTER', 'MEET', '127.0.0.1', (nodes[0]?.server ?? server).port);
      nodes.push({ server, admin });
    }
    for (const { admin } of nodes) {
      await waitFor('the cluster', async () => String(await admin.call('CLUSTER', 'INFO')).includes('state:ok'));
    }
    await expectRestoreTo(`redis+cluster://${nodes.map(({ server }) => `127.0.0.1:${server.port}`).join(',')}`);
  });

  it('replaces the state in the master of a Sentinel, with only the documented permissions', async () => {
    const rules = [...listAclRules('tocsin'), ...RESTORE_RULES].join(' ');
    const master = await started.add(RedisServer.start([`user limited on >secret ${rules}`]));
    const monitor = `sentinel monitor main 127.0.0.1 ${master.port} 1`;
    const sentinel = await started.add(RedisServer.start([monitor], ['--sentinel']));
    await expectRestoreTo(`redis+sentinel://limited:secret@127.0.0.1:${sentinel.port}/main`);
  });

  async function expectRestoreTo(url: string): Promise<void> {
    const file = (await started.add(new TempDirectory())).file('backup');
    const installation = await Installation.start(webhookConfig('http://127.0.0.1:1/'), { url, prefix: 'tocsin' });
    await installation.silence('Earlier');
    await installation.backUp(file);
    await installation.silence('Later');
    await installation.restore(file);
    expect(await installation.listSilences()).toEqual(['Earlier']);
  }
});

describe('tocsin backup', () => {
  it('keeps the links in earlier notifications working', async () => {
    const phone = await started.add(HttpPeer.start((_, response) => response.end('{"id":"1","event":"message"}')));
    const config = `
route: { receiver: alice, group_wait: 0s }
receivers: [{ name: alice, ntfy_configs: [{ api_url: "${phone.origin()}", topic: alice }] }]
`;
    const file = (await started.add(new TempDirectory())).file('backup');
    const source = await Installation.start(config, null);
    await source.fire('DiskFull');
    await waitFor('the notification', () => phone.requests.length === 1);
    const [, link] = /http:\/\/tocsin\.test(\/a\/[\w-]+)/.exec(phone.only.body) ?? [];
    await source.backUp(file);

    const target = await Installation.start(config, await openStore('Redis'));
    await target.restore(file);
    await fetch(`${target.notifier.url}${link}`, { method: 'POST' });
    const listNames = async () => (await target.listGroups()).map((group) => group.acknowledgements?.[0]?.by);
    await expect.poll(listNames).toEqual(['alice']);
  });

  it('replaces an earlier backup by a file that only its owner can read', async () => {
    const { file, source } = await setUp('SQLite');
    writeFileSync(file, 'earlier');
    chmodSync(file, 0o666);
    await source.backUp(file);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('names the flag if the admin API is off', async () => {
    const { file, source } = await setUp('SQLite');
    await source.notifier.halt();
    await source.notifier.resume();
    const result = await tocsin('backup', file, `--notifier.url=${source.notifier.url}`);
    expect(result).toMatchObject({ code: 1, err: expect.stringMatching(/403: .*--web.enable-admin-api/) });
    expect(existsSync(file)).toBe(false);
  });

  it('keeps the earlier backup if the server fails in the middle, and works the next time', async () => {
    const { directory, file, source } = await setUp('SQLite');
    let fails = true;
    async function* readEvaluatorState() {
      for (let count = 0; count < 100; count++) yield ['pushed-group', String(count), 'x'.repeat(100_000)] as const;
      if (fails) throw new Error('the metrics thread has ended');
    }
    await source.notifier.halt();
    await source.notifier.resume(null, { adminApi: { readEvaluatorState } });
    writeFileSync(file, 'earlier');
    expect(await tocsin('backup', file, `--notifier.url=${source.notifier.url}`)).toMatchObject({ code: 1 });
    expect([readdirSync(directory.path), readFileSync(file, 'utf8')]).toEqual([['backup'], 'earlier']);
    fails = false;
    await source.backUp(file);
  });

  it('fails while Redis is unavailable, because the notifier may not know everything', async () => {
    const redis = await started.add(startOwnRedis());
    const source = await Installation.start(webhookConfig('http://127.0.0.1:1/'), redis);
    await redis.process?.kill();
    const request = () => fetch(`${source.notifier.url}/-/snapshot`, { method: 'POST' }).then((reply) => reply.text());
    await expect.poll(request).toContain('Redis is unavailable');
  });
});

describe.each(STORES)('an old backup from %s', (store) => {
  const startOn = async (config: string) =>
    Installation.start(config, store === 'Redis' ? await started.add(startRedis()) : null);

  it('pages no one for its alerts until they are sent again', async () => {
    const sink = await started.add(WebhookSink.start());
    const file = (await started.add(new TempDirectory())).file('backup');
    const first = await startOn(webhookConfig(sink.url));
    const times = { startsAtMs: Date.now(), endsAtMs: Date.now() + 4 * MINUTE_MS };
    await postAlerts(first.notifier.url, [{ ...anAlert({ alertname: 'Old' }, times), generatorURL: 'http://rules' }]);
    await waitFor('the first page', () => sink.accepted.length === 1);
    await first.backUp(file);
    await first.restore(file, 7 * 24 * HOUR_MS);
    await first.fire('Fresh');
    await waitFor('the fresh alert', () => sink.accepted.length > 1);
    await first.fire('Old');
    await waitFor('the confirmed alert', () => sink.accepted.length > 2);
    expect(sink.accepted.map((arrival) => gist(arrival))).toEqual(['firing Old', 'firing Fresh', 'firing Old']);
  });

  it('reopens an incident that was left acknowledged, and starts a new conversation elsewhere', async () => {
    const sink = await started.add(WebhookSink.start());
    const pagerduty = await started.add(FakePagerduty.start());
    const file = (await started.add(new TempDirectory())).file('backup');
    const withPager = `pagerduty_configs: [{ url: "${pagerduty.url}", routing_key: pager }], webhook_configs`;
    const first = await startOn(webhookConfig(sink.url).replace('webhook_configs', withPager));
    const alert = await first.fire('Disk');
    await waitFor('the incident', () => pagerduty.events === 1);
    await first.acknowledge('Disk');
    await waitFor('the acknowledgement', () => pagerduty.events === 2);
    await first.silence('Disk');
    await postAlerts(first.notifier.url, toResolved([alert], Date.now()));
    await waitFor('the group to end', async () => {
      const metrics = await (await fetch(`${first.notifier.url}/metrics`)).text();
      return metrics.includes('dispatcher_aggregation_groups 0');
    });
    const [silence] = await first.request<Silence[]>('GET', '/api/v2/silences');
    await first.request('DELETE', `/api/v2/silence/${silence!.id}`);
    await first.notifier.halt();
    await first.resume();
    await first.backUp(file);
    await first.restore(file, 20 * 24 * HOUR_MS);

    const before = sink.accepted.length;
    await first.fire('Disk');
    await waitFor('the pages', () => pagerduty.changes.length === 3 && sink.accepted.length > before);
    expect(pagerduty.changes).toEqual(['opened pager', 'resolved pager', 'opened pager']);
    expect(JSON.stringify(sink.accepted.at(-1))).toContain('first notification');
  });
});
