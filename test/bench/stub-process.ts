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
}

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

  stop(): Promise<void> {
    return this.helper.stop();
  }
}
