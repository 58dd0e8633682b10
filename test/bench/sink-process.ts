import { HelperProcess, waitForCount } from './helper-process';

/** A notification that the counting sink received: the group labels as JSON text, and the time (epoch ms). */
export type SinkNotification = [group: string, atMs: number];

/** The counting sink, seen from the bench. */
export class SinkProcess {
  private constructor(
    private readonly helper: HelperProcess,
    readonly url: string,
  ) {}

  static async start(): Promise<SinkProcess> {
    const helper = new HelperProcess(new URL('./counting-sink.mjs', import.meta.url));
    const { port } = await helper.receive<{ port: number }>();
    return new SinkProcess(helper, `http://127.0.0.1:${port}/`);
  }

  /** Waits for this many notifications since the last `take`. Throws if none arrives for `stallLimitMs`. */
  async waitForCount(count: number, stallLimitMs: number): Promise<void> {
    const readCount = async () => (await this.helper.request<{ count: number }>('count')).count;
    await waitForCount('notifications', count, readCount, stallLimitMs);
  }

  /** Returns the notifications that arrived since the last call. */
  async take(): Promise<SinkNotification[]> {
    return (await this.helper.request<{ notifications: SinkNotification[] }>('take')).notifications;
  }

  stop(): Promise<void> {
    return this.helper.stop();
  }
}
