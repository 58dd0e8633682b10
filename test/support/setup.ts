import { nullLog } from '@tocsin/common/log/log';
import { freePort } from '@tocsin/common/testing/free-port';
import { startEvaluator as startInProcess } from '@tocsin/evaluator/main';
import { DEFAULT_OPTIONS } from '@tocsin/evaluator/testing/default-options';
import { openBackend } from '@tocsin/state/instance/backend';
import { InProcessNotifier } from '../in-process/support/in-process-notifier';
import { MovableClock } from '../in-process/support/movable-clock';
import { FakeQueryApi } from './fake-query-api';
import { RunningProcess } from './process';
import { lockQuickStart } from './quick-start-lock';
import { type RedisEndpoint, startOwnRedis } from './redis';
import { Started } from './started';
import { TempDirectory } from './temp-directory';
import { PROGRAM, startEvaluator, startNotifier, startStandalone, type Tocsin, type TocsinOptions } from './tocsin';
import { waitFor } from './wait-for';
import { WebhookSink } from './webhook-sink';

/** The rule of every setup, which fires. */
export const ALERT = { alert: 'QueueTooLong', expr: 'queue_length > 1' };

/** Returns the text of a rule file with one group. */
export function toRuleFile(...rules: object[]): string {
  return JSON.stringify({ groups: [{ name: 'app', interval: '5s', rules }] });
}

/** Starts servers between a datasource and a webhook, so that a test only has to name what its setup does differently. */
export class Setup {
  /** The names of the metrics in the datasource. */
  readonly metrics = ['queue_length'];
  /** The URL of the evaluator that `withBuiltInStore` has started. */
  evaluatorUrl = '';
  private readonly ruleFile: string;

  private constructor(
    private readonly started: Started,
    readonly directory: TempDirectory,
    readonly sink: WebhookSink,
    readonly datasource: FakeQueryApi,
  ) {
    this.ruleFile = this.writeRules(toRuleFile(ALERT));
    const series = { labels: { job: 'mail' }, value: 5 };
    datasource.setResults((expr) => (this.metrics.some((name) => expr.includes(name)) ? [series] : []));
  }

  static async create(): Promise<Setup> {
    const started = new Started();
    const directory = await started.add(new TempDirectory());
    const sink = await started.add(WebhookSink.start());
    return new Setup(started, directory, sink, await started.add(FakeQueryApi.start()));
  }

  stop(): Promise<void> {
    return this.started.stopAll();
  }

  /** Returns an `alertmanager.yml` that sends every alert to this webhook. */
  toConfig(webhook: object = { url: this.sink.url }): string {
    const route = { receiver: 'ops', group_by: ['alertname'], group_wait: '0s' };
    return JSON.stringify({ route, receivers: [{ name: 'ops', webhook_configs: [webhook] }] });
  }

  /** Replaces the rule file that all evaluators share, and returns its path. */
  writeRules(text: string): string {
    return this.directory.write('rules.yml', text);
  }

  hasNotified(wanted: Readonly<Record<string, string>>): boolean {
    const alerts = this.sink.accepted.flatMap(({ body }) => body.alerts);
    return alerts.some(({ labels }) => Object.entries(wanted).every(([name, value]) => labels[name] === value));
  }

  redis(): Promise<RedisEndpoint> {
    return this.started.add(startOwnRedis());
  }

  evaluator(options: TocsinOptions = {}): Promise<Tocsin> {
    return this.started.add(
      startEvaluator({ ruleFile: this.ruleFile, datasourceUrl: this.datasource.url, ...options }),
    );
  }

  notifier(evaluators: readonly Tocsin[], options: TocsinOptions = {}): Promise<Tocsin> {
    const flags = evaluators.map(({ evaluatorUrl }) => `--evaluator.url=${evaluatorUrl}`);
    return this.started.add(startNotifier({ config: this.toConfig(), flags, ...options }));
  }

  standalone(options: TocsinOptions): Promise<Tocsin> {
    const common = { config: this.toConfig(), ruleFile: this.ruleFile, datasourceUrl: this.datasource.url };
    return this.started.add(startStandalone({ ...common, ...options }));
  }

  async withBuiltInStore(options: TocsinOptions): Promise<Tocsin> {
    const tocsin = await this.started.add(
      startStandalone({ config: this.toConfig(), ruleFile: this.ruleFile, ...options }),
    );
    this.evaluatorUrl = tocsin.evaluatorUrl;
    return tocsin;
  }

  /** Runs what `npm start` runs, on free ports. */
  async quickStart(): Promise<{ url: string }> {
    await this.started.add(lockQuickStart());
    const address = `127.0.0.1:${await freePort()}`;
    const args = ['quickstart', `--web.listen-address=${address}`, '--evaluator.web.listen-address=127.0.0.1:0'];
    const options = { command: PROGRAM, args, cwd: this.directory.path, env: { REDIS_URL: '' } };
    const running = await this.started.add(RunningProcess.spawn(options));
    await waitFor('the banner', () => running.output.includes('HelloTocsin'), { limitMs: 120_000 });
    return { url: `http://${address}` };
  }

  /** Starts a notifier, and two evaluators whose variable `ZONE` and external labels differ. */
  async cluster() {
    const redis = await this.redis();
    const configFile = this.directory.write('prometheus.yml', 'global: { external_labels: { zone: $ZONE } }');
    const startIn = (ZONE: string) => this.evaluator({ redis, env: { ZONE }, flags: [`--config.file=${configFile}`] });
    const evaluators = [await startIn('a'), await startIn('b')] as const;
    return { evaluators, notifier: await this.notifier(evaluators, { redis }) };
  }

  /** Starts a notifier and two evaluators in this process. They have no datasource, and so raise only built-in alerts. */
  async clusterWithMovableClock() {
    const redis = await this.redis();
    const clock = new MovableClock();
    const startOn = async (hostname: string) => {
      const place = { redisUrl: redis.url, redisPrefix: redis.prefix, storagePath: this.directory.path };
      const backend = { ...(await openBackend({ ...place, clock, log: nullLog })), clock };
      await this.started.add({ stop: backend.close });
      const rules = { ruleFiles: [this.ruleFile], systemAlerts: ['TocsinRulesDiffer' as const] };
      return this.started.add(startInProcess({ ...DEFAULT_OPTIONS, ...rules, backend, hostname, instance: hostname }));
    };
    const notifier = await this.started.add(InProcessNotifier.start(this.toConfig(), clock, redis));
    await startOn('a');
    return { notifier, reloaded: await startOn('b') };
  }
}
