import { type Log, reasonOf } from '@tocsin/common/log/log';
import { Secret } from '@tocsin/config/secret';
import type { TracingConfig } from '../../config/tracing.schema';
import type { ConfigSource } from '../../pipeline/reload/config-reload.service';
import type { Tracer, Tracing } from './tracer';

/** A tracer that sends spans in batches. */
export interface OpenTracer extends Tracer {
  /** Sends the remaining spans within `limitMs`. Returns false if some were lost. Never rejects. */
  stop(limitMs: number): Promise<boolean>;
}

/** A tracer for a new configuration. `install` cannot fail. */
export interface PreparedTracing {
  install(): void;
  discard(): void;
}

const UNCHANGED: PreparedTracing = { install: () => {}, discard: () => {} };

/** Time limit for sending the remaining spans of an old tracer, ms. Source: Alertmanager, `tracing.Manager`. */
const STOP_LIMIT_MS = 5_000;

/** Holds the tracer of the current configuration, so that a reload can replace it. */
export class TracingService implements Tracing {
  tracer: OpenTracer | null = null;
  private key = keyOf(null);

  constructor(
    /** Loads the SDK, which takes time and memory, and creates a tracer. Rejects if a TLS file cannot be used. */
    private readonly open: (config: TracingConfig) => Promise<OpenTracer>,
    private readonly log: Log,
  ) {}

  /** Creates the tracer of a new configuration. The old one stays in use until `install`. Rejects if `open` fails. */
  async prepare(config: TracingConfig | null): Promise<PreparedTracing> {
    const key = keyOf(config);
    if (key === this.key) return UNCHANGED;
    if (config === null) return { install: () => void this.swap(null, key), discard: () => {} };
    const opened = await this.open(config);
    return {
      install: () => {
        void this.swap(opened, key);
        this.log.info('Tracing enabled', { clientType: config.clientType, endpoint: config.endpoint });
      },
      discard: () => void opened.stop(0),
    };
  }

  /** Disables tracing and sends the remaining spans. */
  stop(): Promise<void> {
    return this.swap(null, keyOf(null));
  }

  /** Resolves when the old tracer has sent its spans. Lost spans are only logged. */
  private async swap(opened: OpenTracer | null, key: string): Promise<void> {
    const old = this.tracer;
    this.tracer = opened;
    this.key = key;
    if (old !== null && !(await old.stop(STOP_LIMIT_MS)))
      this.log.warn('Some spans were lost when tracing was stopped');
  }
}

/** Equal for equal configurations, including secrets. Certificate files are not compared, since they are reloaded on
 *  change. */
function keyOf(config: TracingConfig | null): string {
  return JSON.stringify(config, function (this: Record<string, unknown>, name, value: unknown) {
    // `value` is the result of `Secret.toJSON`, which hides the secret.
    const original = this[name];
    return original instanceof Secret ? original.reveal() : value;
  });
}

/** Applies the `tracing` section of a loaded configuration once its integrations were built successfully. */
export function tracedConfigSource(source: ConfigSource, tracing: Pick<TracingService, 'prepare'>): ConfigSource {
  let prepared: PreparedTracing | null = null;
  return {
    async load() {
      const loaded = await source.load();
      if (!loaded.ok) return loaded;
      prepared?.discard();
      prepared = null;
      try {
        prepared = await tracing.prepare(loaded.config.tracing);
      } catch (error) {
        return { ok: false, error: `failed to build a new tracer provider: ${reasonOf(error)}` };
      }
      return loaded;
    },
    async buildIntegrations(config) {
      const tracer = prepared;
      prepared = null;
      try {
        const integrations = await source.buildIntegrations(config);
        tracer?.install();
        return integrations;
      } catch (error) {
        tracer?.discard();
        throw error;
      }
    },
  };
}
