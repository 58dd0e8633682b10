import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

export interface PrometheusOptions {
  /** Host:port to listen on. Default: a free port. */
  address?: string;
  /** Host:port scraped every second. Default: none. */
  scrape?: string;
  /** Its section `scrape_configs`, instead of `scrape`. */
  scrapeConfigs?: readonly object[];
  /** Text of a rule file Prometheus evaluates itself, every second. */
  rules?: string;
  /** Paths of existing rule files. */
  ruleFiles?: readonly string[];
  /** Its section `remote_write`. */
  remoteWrite?: readonly object[];
  /** Host:port of Alertmanagers it sends its alerts to. */
  alertmanagers?: readonly string[];
  externalLabels?: Readonly<Record<string, string>>;
  /** Defaults to `1s`. Prometheus's own default is `1m`. */
  resendDelay?: string;
  flags?: readonly string[];
}

/** Debian's Prometheus. */
export class Prometheus {
  process!: RunningProcess;

  private constructor(
    private readonly address: string,
    private readonly args: readonly string[],
    private readonly directory: TempDirectory,
    private readonly config: object,
  ) {}

  static async start(options: PrometheusOptions): Promise<Prometheus> {
    const {
      address = `127.0.0.1:${await freePort()}`,
      scrape,
      scrapeConfigs = scrape === undefined ? [] : [{ job_name: 'test', static_configs: [{ targets: [scrape] }] }],
      rules,
      ruleFiles = [],
      remoteWrite = [],
      alertmanagers = [],
      externalLabels = {},
      resendDelay = '1s',
      flags = [],
    } = options;
    const directory = new TempDirectory();
    if (rules !== undefined) directory.write('rules.yml', rules);
    const config = {
      global: { scrape_interval: '1s', evaluation_interval: '1s', external_labels: externalLabels },
      scrape_configs: scrapeConfigs,
      rule_files: [...ruleFiles, ...(rules === undefined ? [] : ['rules.yml'])],
      remote_write: remoteWrite,
      alerting: { alertmanagers: [{ static_configs: [{ targets: alertmanagers }] }] },
    };
    const args = [
      `--config.file=${directory.write('prometheus.yml', JSON.stringify(config))}`,
      `--storage.tsdb.path=${directory.file('data')}`,
      `--rules.alert.resend-delay=${resendDelay}`,
      ...flags,
    ];
    const prometheus = new Prometheus(address, args, directory, config);
    await prometheus.startProcess();
    return prometheus;
  }

  /** Replaces its section `scrape_configs`, and any `others`. This needs the flag `--web.enable-lifecycle`. */
  async reload(scrapeConfigs: readonly object[], others: object = {}): Promise<void> {
    this.directory.write(
      'prometheus.yml',
      JSON.stringify({ ...this.config, ...others, scrape_configs: scrapeConfigs }),
    );
    const response = await fetch(`${this.url}/-/reload`, { method: 'POST' });
    if (!response.ok) throw new Error(`cannot reload Prometheus: ${await response.text()}`);
  }

  /** `kill -9`. `startProcess` continues with its data. */
  async kill(): Promise<void> {
    await this.process.kill();
  }

  /** Starts it. After `kill`, it has the same address. */
  async startProcess(): Promise<void> {
    this.process = await RunningProcess.start({
      command: 'prometheus',
      args: [...this.args, `--web.listen-address=${this.address}`],
    });
    await waitFor('Prometheus to be ready', async () => (await fetch(`${this.url}/-/ready`)).ok);
  }

  get pid(): number {
    return this.process.pid;
  }

  /** CPU time used so far. */
  cpuSeconds(): number {
    return this.process.cpuSeconds();
  }

  get url(): string {
    return `http://${this.address}`;
  }

  get dataDirectory(): string {
    return this.directory.file('data');
  }

  async stop(): Promise<void> {
    try {
      await this.process.stop(20_000);
    } finally {
      await this.directory.stop();
    }
  }
}
