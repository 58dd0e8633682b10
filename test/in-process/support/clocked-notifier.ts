import { setTimeout as realTime } from 'node:timers/promises';
import { type FakeClock, settle } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { type RunningNotifier, startNotifier } from '@tocsin/notifier/main';
import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { TempDirectory } from '../../support/temp-directory';
import { type HoldingReceiver, waitForAttempts } from './running-attempts';
import { StoredDueQueue } from './stored-due-queue';

/** Number of checks after which due work counts as held back by a rate limit or `Retry-After`. */
const HELD_BACK_CHECKS = 15;

/** Number of checks of a stopping notifier before time moves to its next timer. */
const CHECKS_PER_TIMER = 200;

/** An alert as a test posts it; times are epoch ms. */
export interface PostedAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly startsAtMs: number;
  readonly endsAtMs: number;
}

/** A complete notifier with its state in memory. The test moves its time, and each method waits until the notifier is
 *  idle. It keeps its state when it is stopped and started again. */
export class ClockedNotifier {
  private readonly directory = new TempDirectory();
  private readonly dueQueues = [new StoredDueQueue('due-log-groups'), new StoredDueQueue('due-log-deliveries')];
  private running: RunningNotifier | null = null;
  /** The notifier counts as idle in spite of the requests that this receiver holds. */
  receiver: HoldingReceiver | null = null;

  constructor(
    readonly clock: FakeClock,
    private readonly options: Partial<NotifierOptions> = {},
    readonly store = new MemoryStore(),
    /** The clock as the notifier sees it. */
    private readonly seen: Clock = clock,
  ) {}

  get url(): string {
    if (this.running === null) throw new Error('the notifier does not run');
    return this.running.url;
  }

  get isRunning(): boolean {
    return this.running !== null;
  }

  /** `config`: default is the previous one. */
  async start(config?: string): Promise<void> {
    if (config !== undefined) this.write('alertmanager.yml', config);
    const { seen, store } = this;
    this.running = await startNotifier({
      ...DEFAULT_OPTIONS,
      configFile: this.directory.file('alertmanager.yml'),
      instance: 'one',
      ...this.options,
      // The notifier uses only methods that a store in memory has, too.
      backend: { kind: 'embedded', clock: seen, store: store as unknown as DiskStore, close: async () => {} },
    });
    await this.waitUntilIdle();
  }

  /** Writes a file next to the configuration. */
  write(name: string, text: string): void {
    this.directory.write(name, text);
  }

  async reload(config: string): Promise<{ ok: true } | { ok: false; error: string }> {
    this.write('alertmanager.yml', config);
    const result = await this.running?.reload();
    await this.waitUntilIdle();
    return result ?? { ok: false, error: 'the notifier does not run' };
  }

  /** Sends an API request and returns the body of the response. */
  async request(method: string, path: string, body?: unknown): Promise<unknown> {
    const response = await fetch(`${this.url}${path}`, {
      method,
      ...(body !== undefined && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    await this.waitUntilIdle();
    return text === '' ? null : (JSON.parse(text) as unknown);
  }

  async post(alerts: readonly PostedAlert[]): Promise<void> {
    const written = alerts.map(({ labels, startsAtMs, endsAtMs }) => ({
      labels,
      startsAt: formatRfc3339Millis(startsAtMs),
      endsAt: formatRfc3339Millis(endsAtMs),
    }));
    await this.request('POST', '/api/v2/alerts', written);
  }

  /** Takes alerts of an evaluator in the same process. */
  async receive(message: AlertsMessage): Promise<void> {
    await this.running?.receive(message);
  }

  /** Posts alerts that fire from now on, by their `alertname`, for so long. */
  async fire(names: readonly string[], labels: Readonly<Record<string, string>> = {}, forMs = 3_600_000) {
    const startsAtMs = this.clock.nowMs();
    await this.post(
      names.map((alertname) => ({ labels: { alertname, ...labels }, startsAtMs, endsAtMs: startsAtMs + forMs })),
    );
  }

  /** Posts these alerts as resolved. */
  async resolve(names: readonly string[], labels: Readonly<Record<string, string>> = {}): Promise<void> {
    const nowMs = this.clock.nowMs();
    await this.post(
      names.map((alertname) => ({ labels: { alertname, ...labels }, startsAtMs: nowMs - 1, endsAtMs: nowMs })),
    );
  }

  /** Creates a silence with matchers such as `team=a`; returns its ID. */
  async silence(matchers: Readonly<Record<string, string>>, forMs = 3_600_000): Promise<string> {
    const nowMs = this.clock.nowMs();
    const silence = {
      matchers: Object.entries(matchers).map(([name, value]) => ({ name, value, isRegex: false, isEqual: true })),
      startsAt: formatRfc3339Millis(nowMs),
      endsAt: formatRfc3339Millis(nowMs + forMs),
      createdBy: 'test',
      comment: 'test',
    };
    const { silenceID } = (await this.request('POST', '/api/v2/silences', silence)) as { silenceID: string };
    return silenceID;
  }

  /** Moves time forward and does all work that becomes due. */
  async pass(ms: number): Promise<void> {
    await this.passTo(this.clock.nowMs() + ms);
  }

  async passTo(ms: number): Promise<void> {
    // The test may just have released a response.
    await settle();
    if (await waitForAttempts(this.seen, this.receiver)) await this.waitUntilIdle();
    while (this.clock.fireNext(ms)) await this.waitUntilIdle();
    this.clock.set(ms);
  }

  /** Stops it. `start` continues with its state. Rejects if the notifier had to abort work. */
  async halt(): Promise<void> {
    let isStopped = false;
    const stopped = Promise.allSettled([this.running?.stop()]).finally(() => (isStopped = true));
    this.running = null;
    await settle();
    for (let checks = 1; !isStopped; checks++) {
      while (this.clock.fireNext(this.clock.nowMs())) await settle();
      await waitForAttempts(this.seen, this.receiver);
      await realTime(1);
      // It waits for a timeout.
      if (checks % CHECKS_PER_TIMER === 0) this.clock.fireNext(Infinity);
    }
    const [result] = await stopped;
    if (result.status === 'rejected') throw result.reason;
  }

  async stop(): Promise<void> {
    await this.halt();
    await this.directory.stop();
  }

  /** Waits until nothing is left to do at this instant. */
  private async waitUntilIdle(): Promise<void> {
    await settle();
    for (let checks = 0; checks < HELD_BACK_CHECKS; checks++) {
      if (await waitForAttempts(this.seen, this.receiver)) checks = 0;
      else if (!this.hasDueWork()) return;
      while (this.clock.fireNext(this.clock.nowMs())) await settle();
      await settle();
    }
  }

  /** Returns whether a flush or delivery is due. It stays due in the store while it is in progress. */
  private hasDueWork(): boolean {
    return this.dueQueues.some((queue) => queue.readFirstDueMs(this.store) <= this.seen.nowMs());
  }
}
