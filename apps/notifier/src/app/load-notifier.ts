import { AppError } from '@tocsin/common/errors/app-error';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { openWebGuard, type WebGuard } from '@tocsin/http/server/web-guard.service';
import type { NotifierConfig } from '../config/notifier-config';
import { NotifierMetrics } from '../pipeline/notifier.metrics';
import { configFileSource, type ConfigSource } from '../pipeline/reload/config-reload.service';
import type { IntegrationRegistry } from '../receivers/integration-registry';
import type { OutgoingContext } from '../receivers/sending/integration-context';
import type { NotifierOptions } from './notifier-options';
import { CONFIG_INVALID } from './notifier.errors';
import { ServerUrls } from './server-urls';
import { clientSpans } from './tracing/http-spans.service';
import { tracedConfigSource } from './tracing/traced-config-source.service';
import { TracingService } from './tracing/tracing.service';

/** The result of the first step of a start: everything that can be invalid was checked. */
export interface LoadedNotifier {
  readonly options: NotifierOptions;
  /** Epoch ms. */
  readonly startedAtMs: number;
  readonly registry: MetricsRegistry;
  readonly metrics: NotifierMetrics;
  readonly urls: ServerUrls;
  readonly guard: WebGuard | null;
  readonly tracing: TracingService;
  /** For HTTP clients. */
  readonly outgoing: OutgoingContext;
  readonly configSource: ConfigSource;
  readonly config: NotifierConfig;
  readonly integrations: IntegrationRegistry;
}

/** Reads the configuration. Throws if it or a flag is invalid. */
export async function loadNotifier(options: NotifierOptions): Promise<LoadedNotifier> {
  const { backend, log, build } = options;
  const { clock } = backend;
  const startedAtMs = clock.nowMs();
  const registry = new MetricsRegistry();
  const metrics = new NotifierMetrics(registry, build, options.features);
  const guard = openWebGuard(options.webConfigFile, clock, log);
  const urls = new ServerUrls(options, guard?.isSecure ?? false);
  const outgoing = {
    userAgent: `Tocsin/${build.version}`,
    clock,
    environment: process.env,
    externalUrl: () => urls.external,
    egress: options.egress,
  };
  const tracing = createTracing(options, outgoing);
  const configSource = createConfigSource(options, outgoing, tracing);

  const loaded = await configSource.load();
  if (!loaded.ok) throw new AppError(CONFIG_INVALID, loaded.error);
  const { config } = loaded;
  const integrations = await configSource.buildIntegrations(config);
  metrics.configLoaded(config, clock.nowMs());
  log.info('Completed loading of configuration file', {
    file: options.configFile,
    receivers: config.receivers.length,
    routes: config.routes.byId.size,
  });
  const sources = { configSource, config, integrations };
  return { options, startedAtMs, registry, metrics, urls, guard, tracing, outgoing, ...sources };
}

/** Traces nothing until a configuration has a `tracing` section. */
function createTracing({ build, instance, log }: NotifierOptions, outgoing: OutgoingContext): TracingService {
  return new TracingService(async (config) => {
    // The SDK is loaded only if it is used.
    const { openOtlpTracer } = await import('./tracing/otlp-tracer.client');
    return openOtlpTracer(config, { ...outgoing, version: build.version, instance, log });
  }, log);
}

function createConfigSource(
  options: NotifierOptions,
  outgoing: OutgoingContext,
  tracing: TracingService,
): ConfigSource {
  const { log, configFile, extensionsFile, onCallFile, matcherMode, variables, editConfig } = options;
  const reading = { matcherMode, extensionsFile, onCallFile, variables, ...(editConfig && { editConfig }) };
  const toReceivers = { ...outgoing, spans: clientSpans(tracing) };
  return tracedConfigSource(configFileSource(configFile, reading, toReceivers, log), tracing);
}
