import { execFile } from 'node:child_process';
import type { ShadowReport } from '@tocsin/api/shadow';
import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { PROGRAM } from './tocsin';
import { waitFor } from './wait-for';

export interface ShadowSetup {
  /** The text of a file for `--config.file`. By default, the shadow uses Alertmanager's configuration. */
  readonly config?: string;
  /** Default: `100ms`. */
  readonly interval?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs the built program to its end. */
export function runProgram(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  return new Promise((resolve) => {
    execFile(PROGRAM, args, { timeout: 60_000 }, (error, out, err) => {
      resolve({ code: error === null ? 0 : Number(error.code), out, err });
    });
  });
}

/** A running `tocsin shadow` with its own directory, which it keeps over restarts. */
export class Shadow {
  readonly directory = new TempDirectory();
  process!: RunningProcess;

  private constructor(
    readonly url: string,
    private readonly alertmanagerUrls: readonly string[],
    private readonly setup: ShadowSetup,
  ) {}

  static async start(alertmanagerUrls: readonly string[], setup: ShadowSetup = {}): Promise<Shadow> {
    const shadow = new Shadow(`http://127.0.0.1:${await freePort()}`, alertmanagerUrls, setup);
    await shadow.startProcess();
    return shadow;
  }

  async startProcess(): Promise<void> {
    const { config, interval = '100ms', env = {} } = this.setup;
    const args = [
      'shadow',
      ...this.alertmanagerUrls.map((url) => `--alertmanager.url=${url}`),
      `--web.listen-address=${new URL(this.url).host}`,
      `--interval=${interval}`,
    ];
    if (config !== undefined) args.push(`--config.file=${this.directory.write('alertmanager.yml', config)}`);
    this.process = await RunningProcess.start({ command: PROGRAM, args, env, cwd: this.directory.path });
    await waitFor(
      () => `the shadow to start; it printed:\n${this.process.tail()}`,
      () => this.process.output.includes('Following Alertmanager at'),
    );
  }

  async report(): Promise<ShadowReport> {
    const response = await fetch(`${this.url}/api/tocsin/v1/shadow`);
    return (await response.json()) as ShadowReport;
  }

  /** Waits until a difference that exists now would be in the report, which takes two comparisons, or seven polls. */
  async waitForComparisons(): Promise<ShadowReport> {
    const checks = new Set<string>();
    const hasPolledEnough = async () => checks.add((await this.report()).checkedAt).size > 7;
    await waitFor('the shadow to poll', hasPolledEnough, { everyMs: 50, limitMs: 120_000 });
    return this.report();
  }

  async stop(): Promise<void> {
    try {
      await this.process.stop(30_000);
    } finally {
      await this.directory.stop();
    }
  }
}
