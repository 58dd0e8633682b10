import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

/** Debian's VictoriaMetrics: a store with Prometheus' query API and remote write. */
export class VictoriaMetrics {
  private process!: RunningProcess;

  private constructor(
    readonly url: string,
    private readonly directory: TempDirectory,
  ) {}

  static async start(): Promise<VictoriaMetrics> {
    const store = new VictoriaMetrics(`http://127.0.0.1:${await freePort()}`, new TempDirectory());
    await store.startProcess();
    return store;
  }

  /** Shuts it down. `startProcess` continues with its data. */
  async end(): Promise<void> {
    await this.process.stop(30_000);
  }

  async startProcess(): Promise<void> {
    this.process = await RunningProcess.spawn({
      command: 'victoria-metrics',
      args: [
        `-storageDataPath=${this.directory.file('data')}`,
        `-httpListenAddr=${new URL(this.url).host}`,
        // Samples are visible to the next query.
        '-search.latencyOffset=0s',
        '-search.disableCache',
        // Otherwise it stores duplicate samples, and requests without a response are sent again.
        '-dedup.minScrapeInterval=1ms',
      ],
    });
    await waitFor('VictoriaMetrics to be ready', async () => (await fetch(`${this.url}/health`)).ok);
  }

  async stop(): Promise<void> {
    try {
      await this.end();
    } finally {
      await this.directory.stop();
    }
  }
}
