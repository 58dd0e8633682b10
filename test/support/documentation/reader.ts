import { appendFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from '../process';
import { TempDirectory } from '../temp-directory';
import { waitFor } from '../wait-for';
import { missingLines, type Step } from './steps';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** A text of the documentation, and what a test has in its place. */
export type StandIn = readonly [documented: string | RegExp, actual: string];

export const startsServer = (command: string) =>
  /^(\w+=\S+ )?(npm start|(bin\/)?tocsin (standalone|notifier|evaluator|shadow(?! report)))\b/.test(command);

/**
 * Someone who follows pages of the documentation, with a home directory and a copy of the repository. A command that starts
 * Tocsin stops the servers whose ports it needs. Another terminal runs all other commands.
 */
export class Reader {
  readonly home = new TempDirectory();
  /** The command that last started a server. */
  serverCommand = '';
  private directory = this.home.file('tocsin');
  /** The `export` commands so far, which each later shell repeats. */
  private exports = '';
  private server: RunningProcess | null = null;
  private readonly serversByAddress = new Map<string, RunningProcess>();

  private constructor(
    private readonly standIns: readonly StandIn[],
    readonly notifier: string,
    private readonly evaluator: string,
  ) {
    mkdirSync(join(this.directory, 'bin'), { recursive: true });
    for (const name of ['bin/tocsin', 'examples']) symlinkSync(ROOT + name, join(this.directory, name));
  }

  static async create(standIns: readonly StandIn[]): Promise<Reader> {
    return new Reader(standIns, `127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`);
  }

  async follow(step: Step): Promise<void> {
    if (step.kind === 'file') {
      const path = join(this.directory, step.name);
      mkdirSync(dirname(path), { recursive: true });
      (step.isAppended ? appendFileSync : writeFileSync)(path, this.adapt(step.text));
    } else if (step.kind === 'edit') {
      const path = join(this.directory, step.name);
      const text = readFileSync(path, 'utf8');
      const before = this.adapt(step.before);
      if (!text.includes(before)) throw new Error(`${step.name} doesn't contain:\n${before}\nIt contains:\n${text}`);
      writeFileSync(
        path,
        text.replace(before, () => this.adapt(step.after)),
      );
    } else if (step.kind === 'log') {
      await this.see(step.output, async () => this.server?.output ?? '');
    } else if (startsServer(step.text)) {
      await this.startServer(step.text);
    } else {
      // The reader is slower than a test: what a page shows may take a moment to become true.
      await (step.output.some((line) => line !== '')
        ? this.see(step.output, () => this.run(step.text))
        : this.run(step.text));
    }
  }

  /** Returns what the command prints, and throws if it fails. */
  async run(command: string): Promise<string> {
    // On an overloaded machine, Tocsin can respond with 503 and `Retry-After`.
    const curl = 'curl() { command curl --fail --retry 3 --no-progress-meter "$@"; }';
    const shell = await this.spawn(`${curl}\n${this.exports}${command}\npwd > ~/.folder`, {
      TOCSIN_NOTIFIER_URL: `http://${this.notifier}`,
      TOCSIN_EVALUATOR_URL: `http://${this.evaluator}`,
    });
    if ((await shell.exited).code !== 0) throw new Error(`${command}\nfailed:\n${shell.output}`);
    this.directory = readFileSync(this.home.file('.folder'), 'utf8').trim();
    if (/^export [^&\n]*$/.test(command)) this.exports += `${command}\n`;
    return shell.output;
  }

  async stop(): Promise<void> {
    await this.stopServers([this.evaluator, this.notifier]);
    await this.home.stop();
  }

  private async stopServers(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) {
      const server = this.serversByAddress.get(address);
      if (server?.hasEnded === false) await server.stop(30_000);
    }
  }

  private async startServer(command: string): Promise<void> {
    // Checking packages and build once is enough.
    const isFirst = this.server === null;
    this.serverCommand = command;
    const hasNotifier = !command.includes('tocsin evaluator');
    const hasEvaluator = !/tocsin (notifier|shadow)/.test(command);
    const addresses = [...(hasEvaluator ? [this.evaluator] : []), ...(hasNotifier ? [this.notifier] : [])];
    await this.stopServers(addresses);
    // With `exec`, signals reach the server. npm would not pass them on.
    const npmStart = isFirst ? `sh ${ROOT}scripts/start.sh` : 'tocsin quickstart';
    const line = command.replace(/^npm start( --)?/, npmStart);
    const server = (this.server = await this.spawn(`exec env ${line}`, {
      INIT_CWD: this.directory,
      TOCSIN_WEB_LISTEN_ADDRESS: hasNotifier ? this.notifier : this.evaluator,
      TOCSIN_EVALUATOR_WEB_LISTEN_ADDRESS: this.evaluator,
      // `npm start` would use the directory of the real repository.
      ...(line === command ? {} : { TOCSIN_STORAGE_PATH: join(this.directory, 'data') }),
    }));
    for (const address of addresses) this.serversByAddress.set(address, server);
    for (const address of addresses) {
      await waitFor(
        () => `${command}\nto be ready; it printed:\n${server.tail()}`,
        async () => server.hasEnded || (await fetch(`http://${address}/-/ready`)).ok,
        { everyMs: 200, limitMs: 120_000 },
      );
    }
    if (server.hasEnded) throw new Error(`${command}\nended:\n${server.output}`);
  }

  private async see(documented: readonly string[], read: () => Promise<string>): Promise<void> {
    let output = '';
    await waitFor(
      () => `the lines\n${missingLines(documented, output).join('\n')}\nin:\n${output}`,
      async () => missingLines(documented, (output = await read())).length === 0,
      { everyMs: 2000 },
    );
  }

  private spawn(script: string, env: Readonly<Record<string, string>>): Promise<RunningProcess> {
    return RunningProcess.spawn({
      command: 'bash',
      args: ['-eo', 'pipefail', '-c', this.adapt(script)],
      cwd: this.directory,
      env: {
        HOME: this.home.path,
        PATH: `${ROOT}bin:${process.env['PATH']}`,
        REDIS_URL: '',
        TZ: 'Europe/Berlin',
        ...env,
      },
    });
  }

  private adapt(text: string): string {
    const standIns: StandIn[] = [
      ...this.standIns,
      [/\b(localhost|tocsin(-\d)?):9093/g, this.notifier],
      [/\b(localhost|127\.0\.0\.1):9193/g, this.notifier],
      [/\b(localhost|tocsin(-\d)?):8880/g, this.evaluator],
      [/(?<=[ =])\/(etc|var\/lib)\//g, `${this.home.path}/$1/`],
    ];
    return standIns.reduce((adapted, [documented, actual]) => adapted.replaceAll(documented, actual), text);
  }
}
