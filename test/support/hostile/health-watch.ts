import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

/** A response to `/-/healthy`. */
interface Check {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  readonly delayMs: number;
  /** Delay of an idle server at the same time. */
  readonly idleMs: number;
  /** How long the server's main thread waited for a CPU until it responded. */
  readonly waitedMs: number;
}

/** Asks a server all the time whether it is healthy. */
export class HealthWatch {
  readonly checks: Check[] = [];

  private constructor(private readonly child: ChildProcess) {
    child.on('message', (check) => this.checks.push(check as Check));
  }

  static async start(url: string, pid: number): Promise<HealthWatch> {
    const watch = new HealthWatch(fork(fileURLToPath(new URL('./watch-health.mjs', import.meta.url)), [url, `${pid}`]));
    await once(watch.child, 'message');
    return watch;
  }

  get failed(): readonly Check[] {
    return this.checks.filter(({ status }) => status !== 200);
  }

  /** The longest delays that the server itself caused, ms: without what an idle server needs at the same time, and the time for which all
   *  CPUs were in use. */
  get worstMs(): readonly number[] {
    return this.checks
      .map(({ delayMs, idleMs, waitedMs }) => Math.round(delayMs - idleMs - waitedMs))
      .sort((a, b) => b - a)
      .slice(0, 5);
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null) return;
    const exited = once(this.child, 'exit');
    this.child.disconnect();
    await exited;
  }
}
