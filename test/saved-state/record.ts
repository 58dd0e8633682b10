import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { freePort } from '@tocsin/common/testing/free-port';
import { IMPORT_HOLD_MS } from '@tocsin/notifier/storage/notifications/import-hold';
import { Redis } from 'ioredis';
import { postAlerts } from '../support/alertmanager-api';
import { FakeQueryApi } from '../support/fake-query-api';
import { RunningProcess } from '../support/process';
import { startOwnRedis } from '../support/redis';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { waitFor } from '../support/wait-for';
import { type Answers, readAnswers } from './answers';
import { FakeReceivers } from './fake-receivers';
import { fillHistory, waitForBlocks } from './history';
import { saveKeys } from './redis-keys-file';
import {
  ALERTMANAGER_CONFIG,
  alertOf,
  EVALUATOR_CONFIG,
  IDEMPOTENCY_HEADER,
  IMPORTED_CONFIG,
  ON_CALL,
  RECEIVERS_URL,
  RULES,
  seriesOf,
  silenceOf,
  statusWhileRecording,
} from './scenario';

/** Records the state that a built program leaves behind. Run by `npm run record-state` in the checkout's folder. */
async function main([program = 'bin/tocsin', version = '']: readonly string[]): Promise<void> {
  const folder = `test/saved-state/${version}`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/alertmanager.yml`, ALERTMANAGER_CONFIG.trimStart());
  writeFileSync(`${folder}/evaluator.yml`, EVALUATOR_CONFIG.trimStart());
  writeFileSync(`${folder}/oncall.yml`, ON_CALL.trimStart());
  writeFileSync(`${folder}/rules.yml`, RULES.trimStart());
  const recordings = (['embedded', 'redis'] as const).map(async (mode) => {
    const started = new Started();
    try {
      const recording = await Recording.begin(program, folder, started);
      const answers = await (mode === 'embedded' ? recording.embedded() : recording.redis());
      writeFileSync(`${folder}/${mode}.answers.json`, `${JSON.stringify(answers, null, 2)}\n`);
    } finally {
      await started.stopAll();
    }
  });
  // Let both recordings stop their processes before a failure ends this one.
  await Promise.allSettled(recordings);
  await Promise.all(recordings);
}

const HOUR_MS = 3_600_000;

/** One run of the scenario. */
class Recording {
  /** See `seriesOf`. */
  private readonly results = new Set(['api', 'firing', 'pending', 'kept', 'resolved']);

  private constructor(
    private readonly program: string,
    private readonly folder: string,
    private readonly started: Started,
    private readonly temp: TempDirectory,
    private readonly receivers: FakeReceivers,
    private readonly notifierUrl: string,
    private readonly evaluatorUrl: string,
  ) {}

  static async begin(program: string, folder: string, started: Started): Promise<Recording> {
    const temp = await started.add(new TempDirectory());
    const receivers = await started.add(FakeReceivers.start());
    receivers.statusOf = statusWhileRecording;
    receivers.codesByAddress.set('gray@x.org', 450).set('gone@x.org', 550);
    const [notifierUrl, evaluatorUrl] = [await localUrl(), await localUrl()];
    const recording = new Recording(program, folder, started, temp, receivers, notifierUrl, evaluatorUrl);
    await recording.leaveAlertmanagerState();
    return recording;
  }

  /** One process that ends in an orderly way, as for an upgrade. */
  async embedded(): Promise<Answers> {
    const flags = [...(await this.evaluatorFlags('evaluator.')), ...this.notifierFlags()];
    const running = await this.start(['standalone', ...flags], {}, 2);
    await this.prepare();
    await this.makeHistory();
    await this.failDeliveries();
    const answers = await this.answers();
    await running.stop(30_000);
    for (const name of ['state.sqlite', 'history.sqlite']) {
      const content = readFileSync(this.temp.file(`data/${name}`));
      writeFileSync(`${this.folder}/${name}.gz`, gzipSync(content, { level: 9 }));
    }
    return { ...answers, recordedAtMs: Date.now() };
  }

  /** Two notifiers and an evaluator that are killed, so that their claims and registrations stay. */
  async redis(): Promise<Answers> {
    const server = await this.started.add(startOwnRedis());
    const env = { REDIS_URL: server.url };
    const prefix = [`--redis.prefix=${server.prefix}`];
    const startNotifier = (url?: string) => this.start(['notifier', ...prefix, ...this.notifierFlags(url)], env);
    const crashing = await startNotifier();
    const evaluator = await this.start(['evaluator', ...prefix, ...(await this.evaluatorFlags(''))], env);
    await this.prepare();

    await postAlerts(this.notifierUrl, [alertOf('Unfinished', 'a')]);
    await waitFor('a request that hangs', () => this.countRequests('/webhook/hanging') === 1);
    await crashing.kill();
    const notifiers = [await startNotifier(), await startNotifier(await localUrl())];
    await waitFor('the attempt after the crash', () => this.countRequests('/webhook/hanging') > 1);
    await this.makeHistory();
    await this.failDeliveries();
    const redis = new Redis(server.url);
    const waitForKey = (what: string, pattern: RegExp) =>
      waitFor(what, async () => pattern.test(await saveKeys(redis, server.prefix)), { everyMs: 250 });
    await waitForKey('a failover', /"failover\\*":/);
    await waitForKey('the failed request, which is stored in the background', /:failed-requests.*Failed on a/);

    const answers = await this.answers();
    await Promise.all(notifiers.map((notifier) => notifier.kill()));
    // Nobody takes this alert out of the queue any more.
    this.results.add('queued');
    await waitFor(
      'an alert in the job queue',
      async () => (await redis.llen(`{${server.prefix}}:jobs:alerts:wait`)) > 0,
    );
    await waitForKey("that alert in its rule's state", /:rule-state:.*RuleQueued/);
    await evaluator.kill();
    const keys = (await saveKeys(redis, server.prefix)).replaceAll(this.receivers.url, RECEIVERS_URL);
    redis.disconnect();
    writeFileSync(`${this.folder}/redis.jsonl`, keys);
    return { ...answers, recordedAtMs: Date.now() };
  }

  /** Lets a real Alertmanager notify of one alert and leave its files in the storage folder. */
  private async leaveAlertmanagerState(): Promise<void> {
    const { temp, notifierUrl } = this;
    const peer = await RunningProcess.start({
      command: 'prometheus-alertmanager',
      args: [
        `--config.file=${temp.write('imported.yml', this.addressed(IMPORTED_CONFIG))}`,
        `--storage.path=${temp.file('data')}`,
        `--web.listen-address=${new URL(notifierUrl).host}`,
        '--cluster.listen-address=',
      ],
    });
    await waitFor('Alertmanager to be ready', async () => (await fetch(`${notifierUrl}/-/ready`)).ok);
    await postAlerts(notifierUrl, [alertOf('Imported', 'a')]);
    await this.silence({ alertname: 'ImportedSilence' }, 0, HOUR_MS);
    await waitFor('a notification of Alertmanager', () => this.receivers.notifications.length === 1);
    await peer.stop();
  }

  /** Creates the silences, the override, and sealed history, and waits for the end of the hold after the import. */
  private async prepare(): Promise<void> {
    const expired = await this.silence({ alertname: 'Expired' }, 0, HOUR_MS);
    await this.request('DELETE', `/api/v2/silence/${expired}?changedBy=somebody`);
    await this.silence({ alertname: 'Silen.*' }, 0, HOUR_MS, true);
    await this.silence({ alertname: 'Pending', instance: 'b' }, 0, HOUR_MS);
    const tomorrowMs = Date.now() + 24 * HOUR_MS;
    const later = silenceOf({ alertname: 'Later' }, tomorrowMs, tomorrowMs + HOUR_MS);
    await this.request('POST', '/api/v2/silences', later, IDEMPOTENCY_HEADER);
    const occurrence = silenceOf({ alertname: 'Recurring' }, tomorrowMs, tomorrowMs + HOUR_MS);
    await this.request('POST', '/api/v2/silences', { ...occurrence, annotations: { tocsin_repeat: '0 2 * * tue' } });
    await this.request('POST', '/api/tocsin/v1/overrides', { schedule: 'db', person: 'ben', until: '1d', by: 'ben' });

    // Known to Alertmanager's notification log: not notified again.
    await postAlerts(this.notifierUrl, [alertOf('Imported', 'a')]);
    await fillHistory(this.notifierUrl);
    await waitForBlocks(this.notifierUrl);
    // The other alerts began before the import too, so the hold would delay their notifications.
    await sleep(IMPORT_HOLD_MS);
  }

  /** Nothing slow may follow, because the resolved notification of `EndsLater` is due a minute after this begins. */
  private async makeHistory(): Promise<void> {
    const { receivers, notifierUrl: url } = this;
    const notified = (...lines: readonly string[]) =>
      waitFor(
        () => `${lines.join(', ')}; received: ${receivers.notifications.join(', ')}`,
        () => lines.every((line) => receivers.notifications.includes(line)),
      );
    await postAlerts(url, [alertOf('Silenced', 'a')]);
    await postAlerts(url, [alertOf('Open', 'critical', { severity: 'critical' })]);
    await postAlerts(url, [alertOf('Inhibited', 'critical', { severity: 'warning' })]);
    await postAlerts(url, [alertOf('Resolved', 'a'), alertOf('EndsLater', 'a'), alertOf('Chat', 'a')]);
    await postAlerts(url, [alertOf('Closing', 'a'), alertOf('Closing', 'b')]);
    await notified('firing Open critical', 'firing Resolved a', 'firing EndsLater a', 'firing Closing a, Closing b');
    await notified('firing RuleFiring a', 'firing RuleKept a', 'firing RuleResolved a');
    await waitFor('a message in Slack', () => receivers.bodies('/slack').length > 0);

    // The next message of the group leaves out what is silenced; its receiver still believes that it fires.
    await this.silence({ alertname: 'Closing', instance: 'a' }, 0, HOUR_MS);
    await this.acknowledge('Silenced');
    await postAlerts(url, [alertOf('Closing', 'c')]);
    await postAlerts(url, [alertOf('Resolved', 'a', {}, 0), alertOf('EndsLater', 'a', {}, 0)]);
    this.results.delete('kept');
    this.results.delete('resolved');
    await notified('firing Closing b, Closing c', 'resolved Resolved a', 'resolved RuleResolved a');
    await waitFor('an alert that is kept firing', async () =>
      (await this.answers()).rules.some(({ keepFiringSince }) => keepFiringSince !== undefined),
    );
  }

  /** Runs last, so that the retries' backoff is still short when the state is saved. */
  private async failDeliveries(): Promise<void> {
    const { receivers, notifierUrl: url } = this;
    await postAlerts(url, [alertOf('Email', 'a')]);
    await waitFor('a retry of the deferred address', () => receivers.smtp.connections > 1);
    await postAlerts(url, [alertOf('Pending', 'a'), alertOf('Pending', 'b'), alertOf('Failed', 'a')]);
    await waitFor('a failed attempt', () => this.countRequests('/webhook/unavailable') > 0);
    await waitFor('a failed notification', async () => (await this.answers()).failedNotifications.length === 1);
  }

  private countRequests(path: string): number {
    return this.receivers.received.filter((one) => one.path === path).length;
  }

  private async answers(): Promise<Answers> {
    return readAnswers(this.notifierUrl, this.evaluatorUrl);
  }

  private async silence(matchers: Record<string, string>, startsInMs: number, endsInMs: number, isRegex = false) {
    const body = silenceOf(matchers, Date.now() + startsInMs, Date.now() + endsInMs, isRegex);
    return ((await this.request('POST', '/api/v2/silences', body)) as { silenceID: string }).silenceID;
  }

  private async acknowledge(alertname: string): Promise<void> {
    const path = '/api/tocsin/v1/groups';
    const { groups } = (await this.request('GET', `${path}?filter=alertname=${alertname}`)) as FiringGroups;
    for (const { id } of groups) {
      await this.request('POST', `${path}/${id}/acknowledgement`, { by: 'somebody', note: 'text', until: '1d' });
    }
  }

  private async request(method: string, path: string, body?: unknown, headers = {}): Promise<unknown> {
    const response = await fetch(`${this.notifierUrl}${path}`, {
      method,
      ...(body !== undefined && {
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(body),
      }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text === '' ? null : JSON.parse(text);
  }

  private async start(args: readonly string[], env: Record<string, string>, listeners = 1): Promise<RunningProcess> {
    const running = await RunningProcess.start({
      command: this.program,
      args,
      env: { REDIS_URL: '', ...env },
      listeners,
      startLimitMs: 120_000,
    });
    return this.started.add(running);
  }

  private notifierFlags(notifierUrl = this.notifierUrl): string[] {
    const { temp } = this;
    return [
      `--config.file=${temp.write('alertmanager.yml', this.addressed(ALERTMANAGER_CONFIG))}`,
      `--oncall.file=${temp.write('oncall.yml', this.addressed(ON_CALL))}`,
      `--storage.path=${temp.file('data')}`,
      `--web.listen-address=${new URL(notifierUrl).host}`,
    ];
  }

  private async evaluatorFlags(prefix: '' | 'evaluator.'): Promise<string[]> {
    const { started, temp, evaluatorUrl, folder } = this;
    const datasource = await started.add(FakeQueryApi.start());
    datasource.setResults((expr) => seriesOf(expr, this.results));
    return [
      `--${prefix}config.file=${temp.write('evaluator.yml', this.addressed(EVALUATOR_CONFIG))}`,
      `--${prefix}web.listen-address=${new URL(evaluatorUrl).host}`,
      `--${prefix}web.external-url=http://evaluator.example`,
      // Its path is part of the identity of a rule group.
      `--rule.file=${join(folder, 'rules.yml')}`,
      `--datasource.url=${datasource.url}`,
    ];
  }

  private addressed(text: string): string {
    return this.receivers.fillInAddresses(text);
  }
}

async function localUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}

main(process.argv.slice(2)).then(
  () => process.exit(0),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
