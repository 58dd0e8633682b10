import { execFileSync } from 'node:child_process';
import { type ExitStatus, RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

const COMMAND = 'prometheus-alertmanager';

/** Returns the version of the Alertmanager on the PATH, such as `0.25.0`. Throws if there is none. */
export function readAlertmanagerVersion(): string {
  const output = execFileSync(COMMAND, ['--version'], { encoding: 'utf8' });
  return /version (\S+)/.exec(output)?.[1] ?? '';
}

/** Debian's Alertmanager, the peer we compare with. Clustering is off unless a flag gives it an address. */
export class Alertmanager {
  url = '';
  process!: RunningProcess;

  private constructor(
    private readonly directory: TempDirectory,
    private readonly flags: readonly string[],
    private readonly program: string,
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  static async start(
    config: string,
    flags: readonly string[] = [],
    program = COMMAND,
    env: Readonly<Record<string, string>> = {},
    directory = new TempDirectory(),
  ): Promise<Alertmanager> {
    directory.write('alertmanager.yml', config);
    const peer = new Alertmanager(directory, flags, program, env);
    await peer.startProcess();
    return peer;
  }

  async kill(): Promise<ExitStatus> {
    return this.process.kill();
  }

  /** Starts it again on the same address and directory. */
  async restart(): Promise<void> {
    await this.process.exited;
    await this.startProcess();
  }

  /** Replaces the configuration file, which takes effect at the next reload. */
  writeConfig(config: string): void {
    this.directory.write('alertmanager.yml', config);
  }

  async stop(): Promise<void> {
    try {
      await this.process.stop(20_000);
    } finally {
      await this.directory.stop();
    }
  }

  private async startProcess(): Promise<void> {
    this.process = await RunningProcess.start({
      command: this.program,
      env: this.env,
      args: [
        `--config.file=${this.directory.file('alertmanager.yml')}`,
        `--storage.path=${this.directory.file('data')}`,
        `--web.listen-address=${this.url === '' ? '127.0.0.1:0' : new URL(this.url).host}`,
        ...(this.flags.some((flag) => flag.startsWith('--cluster.listen-address='))
          ? []
          : ['--cluster.listen-address=']),
        ...this.flags,
      ],
    });
    this.url = `http://${this.process.addresses[0] ?? ''}`;
    await waitFor('Alertmanager to be ready', async () => (await fetch(`${this.url}/-/ready`)).ok, { everyMs: 20 });
  }
}
