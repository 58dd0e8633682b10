import { type RunningProcess } from '../../support/process';
import { sleep } from '../../support/wait-for';
import { MIB } from '../measure';

const CHECK_EVERY_MS = 100;

/** What Tocsin's and Alertmanager's test helpers have in common. */
export interface Supervised {
  readonly process: Pick<RunningProcess, 'hasEnded' | 'memory' | 'kill' | 'tail'>;
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** Does a container runtime's job: kills a server that exceeds its memory limit, and restarts one that has exited. */
export class Supervisor {
  /** The highest resident set size of any of the server's processes. */
  peakBytes = 0;
  crashes = 0;
  private isKillWanted = false;
  private isStopped = false;
  private readonly watching: Promise<void>;

  constructor(
    private readonly server: Supervised,
    private readonly limitBytes: number,
    private readonly onCrash: (reason: string) => void,
  ) {
    this.watching = this.watch();
  }

  /** Causes a `kill -9` and a restart, which don't count as a crash. */
  kill(): void {
    this.isKillWanted = true;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.watching;
    // A graceful shutdown would wait for the receivers that hang.
    await this.server.process.kill();
    await this.server.stop();
  }

  private async watch(): Promise<void> {
    while (!this.isStopped) {
      const crash = this.findCrash();
      if (crash !== null) {
        this.crashes++;
        this.onCrash(crash);
      }
      if (crash !== null || this.isKillWanted) {
        this.isKillWanted = false;
        await this.server.process.kill();
        // If the start fails, the next check counts another crash.
        await this.server.restart().catch(() => undefined);
      }
      await sleep(CHECK_EVERY_MS);
    }
  }

  /** Returns why the server has crashed. Null if it is running within its limit. */
  private findCrash(): string | null {
    const { process } = this.server;
    if (process.hasEnded) return `exited after printing:\n${process.tail()}`;
    try {
      const { peakBytes } = process.memory();
      this.peakBytes = Math.max(this.peakBytes, peakBytes);
      return peakBytes > this.limitBytes ? `exceeded its limit of ${this.limitBytes / MIB} MiB` : null;
    } catch {
      // The process is exiting, which the next check reports.
      return null;
    }
  }
}
