import { randomUUID } from 'node:crypto';
import type { Receivers } from '@tocsin/api/receivers';
import { nullLog } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { type RunningNotifier, startNotifier } from '@tocsin/notifier/main';
import { getStoredNames, type RowKind, toRowKey } from '@tocsin/notifier/storage/shared-rows/row-store';
import { type Backend, openBackend } from '@tocsin/state/instance/backend';
import { waitForApi } from '../../support/alertmanager-api';
import type { RedisEndpoint } from '../../support/redis';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';
import { MovableClock } from './movable-clock';

/** A complete notifier in the test's process, so that its clock can be moved. It keeps its state over `halt` and
 *  `resume`. */
export class InProcessNotifier<C extends Clock = Clock> {
  private running: RunningNotifier | null = null;
  private backend: Backend | null = null;
  /** Messages of its log. */
  readonly warnings: string[] = [];

  private constructor(
    private readonly directory: TempDirectory,
    readonly clock: C,
    private redis: RedisEndpoint | null,
    private readonly redisOutageGraceMs: number,
  ) {}

  static async start<C extends Clock>(
    config: string,
    clock: C,
    redis: RedisEndpoint | null = null,
    redisOutageGraceMs = 30_000,
  ): Promise<InProcessNotifier<C>> {
    const directory = new TempDirectory();
    directory.write('alertmanager.yml', config);
    const notifier = new InProcessNotifier(directory, clock, redis, redisOutageGraceMs);
    await notifier.resume();
    return notifier;
  }

  get storagePath(): string {
    return this.directory.file('data');
  }

  get url(): string {
    if (this.running === null) throw new Error('the notifier does not run');
    return this.running.url;
  }

  /** Whether it has a connection to its Redis for commands. */
  get isConnected(): boolean {
    return this.backend?.kind === 'redis' && this.backend.redis.commands.status === 'ready';
  }

  /** Waits until the commands that it has sent to Redis have succeeded or failed. */
  async waitForCommands(): Promise<void> {
    if (this.backend?.kind === 'redis') await this.backend.redis.commands.ping().catch(() => undefined);
  }

  /** Waits until no notification is pending. A receiver has a notification before the notifier has recorded that. */
  async waitForDeliveries(): Promise<void> {
    await waitFor('all deliveries to be recorded', async () => {
      const { receivers } = (await (await fetch(`${this.url}/api/tocsin/v1/receivers`)).json()) as Receivers;
      return receivers.every(({ integrations }) => integrations.every(({ waiting }) => waiting === 0));
    });
  }

  /** Starts it again on its directory, and on another Redis if there is one. */
  async resume(redis = this.redis, options: Partial<NotifierOptions> = {}): Promise<void> {
    this.redis = redis;
    const { clock, directory } = this;
    this.backend = await openBackend({
      redisUrl: redis?.url ?? null,
      redisPrefix: redis?.prefix ?? '',
      storagePath: directory.file('data'),
      clock,
      log: nullLog,
    });
    this.running = await startNotifier({
      configFile: directory.file('alertmanager.yml'),
      ...DEFAULT_OPTIONS,
      egress: { refusal: () => null },
      redisOutageGraceMs: this.redisOutageGraceMs,
      storagePath: directory.file('data'),
      log: { ...nullLog, warn: (message) => void this.warnings.push(message) },
      instance: randomUUID(),
      // The clock of Redis cannot be moved, so the notifier uses the test's clock.
      backend: this.backend.kind === 'redis' ? { ...this.backend, clock, skewMs: () => 0 } : this.backend,
      ...options,
    });
    // With a simulated clock, the start only goes on while the test moves that clock.
    if (redis !== null && clock instanceof MovableClock) await waitForApi(this.url);
  }

  /** Time of the last heartbeat; 0: none. */
  async lastHeartbeatMs(): Promise<number> {
    const { backend } = this;
    if (backend?.kind === 'redis') {
      return Number(await backend.redis.commands.hget(backend.keys.liveness(), 'aliveMs'));
    }
    const text = backend?.store.textTable('liveness').get('liveness');
    return text === undefined ? 0 : (JSON.parse(text) as { aliveMs: number }).aliveMs;
  }

  /** Returns the text of a row in its embedded store. */
  readRow<Row>(kind: RowKind<Row>, id: string): string | undefined {
    if (this.backend?.kind !== 'embedded') throw new Error('the notifier has no embedded store');
    return this.backend.store.textTable(getStoredNames(kind).table).get(toRowKey(id));
  }

  writeConfig(text: string): void {
    this.directory.write('alertmanager.yml', text);
  }

  reload(): Promise<unknown> {
    return this.running?.reload() ?? Promise.resolve();
  }

  /** Stops it. `resume` continues with its state. */
  async halt(): Promise<void> {
    await this.running?.stop();
    await this.backend?.close();
    this.running = null;
    this.backend = null;
  }

  async stop(): Promise<void> {
    await this.halt();
    await this.directory.stop();
  }
}
