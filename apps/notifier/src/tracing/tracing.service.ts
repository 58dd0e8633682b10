import { Injectable } from '@nestjs/common';
import { AppError } from '@tocsin/common/errors/app-error';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { describeError, Log } from '@tocsin/common/log/log';
import { Secret } from '@tocsin/config/secret';
import { Platform } from '@tocsin/state/instance/platform';
import { OutgoingContext } from '../receivers/sending/sender';
import type { StoppableTracer, Tracing } from './tracer';
import type { TracingConfig } from './tracing.schema';

/** Time limit for sending the remaining spans of an old tracer, ms. Source: Alertmanager, `tracing.Manager`. */
const STOP_LIMIT_MS = 5_000;

/** Loads the OpenTelemetry SDK, which takes time and memory, only if a configuration has a `tracing` section. */
@Injectable()
export class TracerLoader {
  constructor(
    private readonly platform: Platform,
    private readonly outgoing: OutgoingContext,
  ) {}

  /** Creates a tracer. Rejects if a TLS file cannot be used. */
  async open(config: TracingConfig): Promise<StoppableTracer> {
    const { build, instance, log } = this.platform;
    const { openOtlpTracer } = await import('./otlp-tracer.client');
    return openOtlpTracer(config, { ...this.outgoing, version: build.version, instance, log });
  }
}

/** Holds the tracer of the current configuration, so that a reload can replace it. */
@Injectable()
export class TracingService implements Tracing {
  tracer: StoppableTracer | null = null;
  private key = toConfigKey(null);

  constructor(
    private readonly loader: TracerLoader,
    private readonly log: Log,
  ) {}

  /**
   * Runs `build`, which creates the rest of a new configuration, and switches to the new tracer only if that succeeds.
   */
  async replaceWith<T>(config: TracingConfig | null, build: () => Promise<T>): Promise<T> {
    const key = toConfigKey(config);
    if (key === this.key) return build();
    const opened = config && (await this.loader.open(config).catch(cannotBuild));
    const built = await build().catch((error: unknown) => {
      void opened?.stop(0);
      throw error;
    });
    void this.swap(opened, key);
    if (config !== null) this.log.info('Tracing enabled', { clientType: config.clientType, endpoint: config.endpoint });
    return built;
  }

  /** Disables tracing and sends the remaining spans. */
  @OnStop('queues', 'tracing')
  stop(): Promise<void> {
    return this.swap(null, toConfigKey(null));
  }

  /** Resolves when the old tracer has sent its spans. Lost spans are only logged. */
  private async swap(opened: StoppableTracer | null, key: string): Promise<void> {
    const old = this.tracer;
    this.tracer = opened;
    this.key = key;
    if (old !== null && !(await old.stop(STOP_LIMIT_MS)))
      this.log.warn('Some spans were lost when tracing was stopped');
  }
}

/**
 * Returns a string that is equal for equal configurations, including their secrets. It ignores the contents of
 * certificate files, which are reloaded when they change.
 */
function toConfigKey(config: TracingConfig | null): string {
  return JSON.stringify(config, function (this: Record<string, unknown>, name, value: unknown) {
    // `value` is the result of `Secret.toJSON`, which hides the secret.
    const original = this[name];
    return original instanceof Secret ? original.reveal() : value;
  });
}

function cannotBuild(error: unknown): never {
  throw new AppError('config.invalid', `failed to build a new tracer provider: ${describeError(error)}`);
}
