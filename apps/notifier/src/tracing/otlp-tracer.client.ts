import { AsyncLocalStorage } from 'node:async_hooks';
import {
  type Context,
  ROOT_CONTEXT,
  type Span as SdkSpan,
  type SpanContext,
  SpanKind,
  SpanStatusCode,
  trace,
  TraceFlags,
  type Tracer as SdkTracer,
} from '@opentelemetry/api';
import { ProtobufTraceSerializer } from '@opentelemetry/otlp-transformer';
import { defaultResource, resourceFromAttributes } from '@opentelemetry/resources';
import {
  BatchSpanProcessor,
  ParentBasedSampler,
  type ReadableSpan,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { type Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { TracingConfig } from './tracing.schema';
import { OtelEnvironment } from './otel-environment.loader';
import { OtlpGrpcTransport, OtlpHttpTransport, type OtlpTransport } from './otlp-transport.client';
import type { Span, SpanAttributes, SpanRef, SpanStart, StoppableTracer } from './tracer';

/** The dependencies of the OTLP tracer, and the values that identify this process in its spans. */
interface OtlpTracerContext extends Pick<HttpClientOptions, 'userAgent' | 'clock' | 'environment' | 'egress'> {
  readonly version: string;
  /** The name of this process, which is unique in the cluster. */
  readonly instance: string;
  readonly log: Log;
}

/** The same name as Alertmanager's, so that existing dashboards keep working. Source: Alertmanager,
 *  `tracing.serviceName`. */
const SERVICE_NAME = 'alertmanager';

const KINDS: Readonly<Record<SpanStart['kind'], SpanKind>> = {
  internal: SpanKind.INTERNAL,
  server: SpanKind.SERVER,
  client: SpanKind.CLIENT,
  producer: SpanKind.PRODUCER,
};

/** The current span. All tracers share it, so that running work keeps its span when a reload replaces the tracer. */
const currentSpan = new AsyncLocalStorage<SpanRef>();

/** Creates a tracer with the OpenTelemetry SDK that exports by OTLP. Throws if a TLS file cannot be read or used. */
export function openOtlpTracer(section: TracingConfig, context: OtlpTracerContext): StoppableTracer {
  const variables = new OtelEnvironment(context.log);
  const config = variables.completeConfig(section);
  const transport =
    config.clientType === 'http' ? new OtlpHttpTransport(config, context) : new OtlpGrpcTransport(config, context);
  const exporter = new OtlpExporter(transport, context.clock, context.log);
  const service = resourceFromAttributes({ 'service.name': SERVICE_NAME, 'service.version': context.version });
  const thisProcess = resourceFromAttributes({
    'service.instance.id': context.instance,
    'process.runtime.name': 'nodejs',
    'process.runtime.version': process.versions.node,
  });
  const provider = new TracerProvider({
    // As in Alertmanager, the environment can't change the service's name or version.
    resource: defaultResource().merge(thisProcess).merge(variables.readResource()).merge(service),
    spanLimits: variables.readSpanLimits(),
    sampler: new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(config.samplingFraction) }),
    spanProcessors: [new BatchSpanProcessor({ exporter, ...variables.readBatchOptions() })],
  });
  const tracer = new OtlpTracer(provider.getTracer('tocsin', context.version));
  return Object.assign(tracer, {
    async stop(limitMs: number): Promise<boolean> {
      const limit = new AbortController();
      // The error can be dropped, because the exporter has already logged it.
      const flushed = provider.shutdown().then(
        () => true,
        () => false,
      );
      void flushed.then(() => limit.abort());
      await sleep(context.clock, limitMs, limit.signal);
      exporter.abort();
      const isSent = await flushed;
      // The SDK does not shut the exporter down if an export failed.
      await exporter.shutdown();
      return isSent;
    },
  });
}

class OtlpTracer {
  constructor(private readonly sdk: SdkTracer) {}

  begin(start: SpanStart): Span {
    const parent = start.parent === undefined ? this.current() : start.parent;
    const options = {
      kind: KINDS[start.kind],
      ...(start.attributes && { attributes: start.attributes }),
      ...(start.links && { links: start.links.map((ref) => ({ context: toSpanContext(ref) })) }),
      ...(start.startMs !== undefined && { startTime: start.startMs }),
    };
    return new OtlpSpan(this.sdk.startSpan(start.name, options, contextWith(parent)));
  }

  async run<T>(start: SpanStart, work: (span: Span) => Promise<T>): Promise<T> {
    const span = this.begin(start);
    try {
      return await span.within(() => work(span));
    } catch (error) {
      span.fail(error instanceof Error ? error.message : String(error));
      throw error;
    } finally {
      span.end();
    }
  }

  current(): SpanRef | null {
    return currentSpan.getStore() ?? null;
  }
}

class OtlpSpan implements Span {
  readonly ref: SpanRef;

  constructor(private readonly sdk: SdkSpan) {
    const { traceId, spanId, traceFlags } = sdk.spanContext();
    this.ref = { traceId, spanId, isSampled: (traceFlags & TraceFlags.SAMPLED) !== 0, isRemote: false };
  }

  get isRecording(): boolean {
    return this.sdk.isRecording();
  }

  set(attributes: SpanAttributes): void {
    this.sdk.setAttributes(attributes);
  }

  fail(message: string): void {
    this.sdk.setStatus({ code: SpanStatusCode.ERROR, message });
  }

  within<T>(work: () => T): T {
    return currentSpan.run(this.ref, work);
  }

  end(atMs?: number): void {
    this.sdk.end(atMs);
  }
}

function contextWith(parent: SpanRef | null): Context {
  return parent === null ? ROOT_CONTEXT : trace.setSpanContext(ROOT_CONTEXT, toSpanContext(parent));
}

function toSpanContext({ traceId, spanId, isSampled, isRemote }: SpanRef): SpanContext {
  return { traceId, spanId, isRemote, traceFlags: isSampled ? TraceFlags.SAMPLED : TraceFlags.NONE };
}

/** Pauses between attempts to export a batch, ms. After the last attempt the batch is dropped. */
const RETRY_PAUSES_MS = [1_000, 2_000, 4_000];

type ExportDone = Parameters<SpanExporter['export']>[1];
const SUCCESS = 0;
const FAILED = 1;

/** Exports batches of spans by OTLP. Repeated failures are logged only when the reason changes. */
class OtlpExporter implements SpanExporter {
  private readonly failures: FailureLog;
  private readonly stopping = new AbortController();
  private closed: Promise<void> | null = null;

  constructor(
    private readonly transport: OtlpTransport,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.failures = createFailureLog(log);
  }

  export(spans: ReadableSpan[], done: ExportDone): void {
    const message = ProtobufTraceSerializer.serializeRequest(spans);
    if (message === undefined) done({ code: FAILED });
    else void this.deliver(message).then((isSent) => done({ code: isSent ? SUCCESS : FAILED }));
  }

  /** Cancels running exports. */
  abort(): void {
    this.stopping.abort();
  }

  shutdown(): Promise<void> {
    this.abort();
    return (this.closed ??= this.transport.close());
  }

  private async deliver(message: Uint8Array): Promise<boolean> {
    const { signal } = this.stopping;
    for (const pauseMs of [...RETRY_PAUSES_MS, null]) {
      const outcome = await this.transport.send(message, signal);
      if (outcome.kind === 'sent') {
        this.failures.recovered('Spans are exported again');
        return true;
      }
      if (signal.aborted) return false;
      this.failures.failed('Spans could not be exported', outcome.reason);
      if (!outcome.isRetryable || pauseMs === null) return false;
      await sleep(this.clock, pauseMs, signal);
    }
    return false;
  }
}
