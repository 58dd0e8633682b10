import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { type ExitStatus, RunningProcess } from './process';
import { type RedisEndpoint } from './redis';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

/** TOCSIN_PROGRAM, or the program built in this checkout. */
export const PROGRAM = process.env['TOCSIN_PROGRAM'] ?? fileURLToPath(new URL('../../bin/tocsin', import.meta.url));

export interface TocsinOptions {
  /** Text of `alertmanager.yml`; required for notifiers. */
  config?: string;
  /** Text of a Prometheus rule file, written to the directory of the process. */
  rules?: string;
  /** Path of a rule file that several evaluators share: the path is part of a rule group's identity. */
  ruleFile?: string;
  datasourceUrl?: string;
  /** By default, Tocsin uses its embedded state. */
  redis?: RedisEndpoint;
  flags?: readonly string[];
  env?: Readonly<Record<string, string>>;
  /** How long it may take to listen, ms. Default 120 000. */
  startLimitMs?: number;
  /** Defaults to `PROGRAM`. */
  program?: string;
  /** The process's directory, with the state in `data/`. `stop` removes it. Defaults to a new directory. */
  directory?: TempDirectory;
}

type App = 'standalone' | 'notifier' | 'evaluator';

/** Starts the evaluator and the notifier in one process, with embedded state. */
export function startStandalone(options: TocsinOptions): Promise<Tocsin> {
  return Tocsin.start('standalone', options);
}

export function startNotifier(options: TocsinOptions): Promise<Tocsin> {
  return Tocsin.start('notifier', options);
}

export function startEvaluator(options: TocsinOptions): Promise<Tocsin> {
  return Tocsin.start('evaluator', options);
}

/** A running Tocsin with its own directory, which it keeps over `kill` and `restart`. */
export class Tocsin {
  /** URL of the notifier, `http://host:port`. Empty: none. */
  url = '';
  /** URL of the evaluator. Empty: none. */
  evaluatorUrl = '';
  process!: RunningProcess;
  private program: string;

  private constructor(
    private readonly app: App,
    private readonly options: TocsinOptions,
    readonly directory: TempDirectory,
  ) {
    this.program = options.program ?? PROGRAM;
  }

  static async start(app: App, options: TocsinOptions): Promise<Tocsin> {
    const directory = options.directory ?? new TempDirectory();
    const tocsin = new Tocsin(app, options, directory);
    if (options.config !== undefined) tocsin.writeConfig(options.config);
    if (options.rules !== undefined) tocsin.writeRules(options.rules);
    try {
      await tocsin.startProcess();
    } catch (error) {
      await directory.stop();
      throw error;
    }
    return tocsin;
  }

  writeConfig(text: string): void {
    this.directory.write('alertmanager.yml', text);
  }

  writeRules(text: string): void {
    this.directory.write('rules.yml', text);
  }

  /** `kill -9`. */
  async kill(): Promise<ExitStatus> {
    return this.process.kill();
  }

  /** Starts it again after `kill` or a shutdown, with the same addresses and directory. */
  async restart(): Promise<void> {
    await this.process.exited;
    await this.startProcess();
  }

  /** Shuts it down and continues with another version. */
  async replaceBy(program: string): Promise<void> {
    await this.process.stop(30_000);
    this.program = program;
    await this.startProcess();
  }

  /** `POST /-/reload` of the notifier. */
  async reload(): Promise<Response> {
    return fetch(`${this.url}/-/reload`, { method: 'POST' });
  }

  async stop(): Promise<void> {
    try {
      await this.process.stop(30_000);
    } finally {
      await this.directory.stop();
    }
  }

  private async startProcess(): Promise<void> {
    const { redis, env = {}, startLimitMs = 120_000 } = this.options;
    this.process = await RunningProcess.start({
      command: this.program,
      args: [this.app, ...(await this.flags())],
      env: { ...(redis ? { REDIS_URL: redis.url } : { REDIS_URL: '' }), ...env },
      cwd: this.directory.path,
      listeners: this.app === 'standalone' ? 2 : 1,
      startLimitMs,
    });
    await this.assignUrls();
    await waitFor(
      () => `${this.app} to be ready; it printed:\n${this.process.tail()}`,
      async () => (await Promise.all(this.urls().map(isReady))).every(Boolean) || this.process.hasEnded,
      { everyMs: 20 },
    );
  }

  private async flags(): Promise<string[]> {
    const { config, rules, datasourceUrl, redis, flags = [] } = this.options;
    const ruleFile = rules === undefined ? this.options.ruleFile : this.directory.file('rules.yml');
    const notifies = this.app !== 'evaluator';
    const evaluates = this.app !== 'notifier';
    return [
      `--storage.path=${this.directory.file('data')}`,
      ...(notifies ? [`--web.listen-address=${await hostPort(this.url)}`] : []),
      ...(notifies && config !== undefined ? [`--config.file=${this.directory.file('alertmanager.yml')}`] : []),
      ...(this.app === 'standalone' ? [`--evaluator.web.listen-address=${await hostPort(this.evaluatorUrl)}`] : []),
      ...(this.app === 'evaluator' ? [`--web.listen-address=${await hostPort(this.evaluatorUrl)}`] : []),
      ...(evaluates && ruleFile !== undefined ? [`--rule.file=${ruleFile}`] : []),
      ...(evaluates && datasourceUrl !== undefined ? [`--datasource.url=${datasourceUrl}`] : []),
      ...(redis ? [`--redis.prefix=${redis.prefix}`] : []),
      ...flags,
    ];
  }

  /** `standalone` logs two listeners. Only the notifier has Alertmanager's status API. */
  private async assignUrls(): Promise<void> {
    const urls = this.process.addresses.map((address) => `http://${address}`);
    if (this.app === 'notifier') this.url = urls[0] ?? '';
    if (this.app === 'evaluator') this.evaluatorUrl = urls[0] ?? '';
    if (this.app !== 'standalone') return;
    for (const url of urls) {
      const status = await fetch(`${url}/api/v2/status`);
      await status.arrayBuffer();
      if (status.ok) this.url = url;
      else this.evaluatorUrl = url;
    }
  }

  private urls(): string[] {
    return [this.url, this.evaluatorUrl].filter((url) => url !== '');
  }
}

/** The previous address, or a new port, which stays reserved while the process is down. */
async function hostPort(url: string): Promise<string> {
  return url === '' ? `127.0.0.1:${await freePort()}` : new URL(url).host;
}

async function isReady(url: string): Promise<boolean> {
  const response = await fetch(`${url}/-/ready`);
  await response.arrayBuffer();
  return response.ok;
}
