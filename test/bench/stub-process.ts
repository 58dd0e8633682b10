import { sleep } from '../support/wait-for';
import { HelperProcess } from './helper-process';

/** What the stub received. */
export interface StubCounts {
  /** Evaluated rules. */
  evaluations: number;
  /** Requests with alerts. */
  alerts: number;
  /** Requests with samples. */
  writes: number;
  /** How long after its evaluation time each query was received, ms. */
  delaysMs: number[];
  /** The longest time that any rule went without an evaluation, including rules that are still waiting for one. */
  longestGapMs: number;
}

export type StubCommand = 'take' | 'pause' | 'resume';

/** The stub datasource, seen from the bench. */
export class StubProcess {
  private constructor(
    private readonly helper: HelperProcess,
    readonly url: string,
  ) {}

  static async start(): Promise<StubProcess> {
    const helper = new HelperProcess(new URL('./stub-store.mjs', import.meta.url));
    const { port } = await helper.receive<{ port: number }>();
    return new StubProcess(helper, `http://127.0.0.1:${port}`);
  }

  /** What it received since the last `take`. */
  take(): Promise<StubCounts> {
    return this.helper.request('take');
  }

  /** Withholds the responses to all queries for a while, and resets the counts. Alerts and samples are still accepted. */
  async pause(durationMs: number): Promise<void> {
    await this.helper.request('pause');
    await sleep(durationMs);
    await this.helper.request('resume');
  }

  stop(): Promise<void> {
    return this.helper.stop();
  }
}
