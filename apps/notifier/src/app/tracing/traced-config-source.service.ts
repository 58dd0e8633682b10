import { reasonOf } from '@tocsin/common/log/log';
import type { ConfigSource } from '../../pipeline/reload/config-reload.service';
import type { PreparedTracing, TracingService } from './tracing.service';

/** Applies the `tracing` section of a loaded configuration once its integrations were built successfully. */
export function tracedConfigSource(
  source: ConfigSource,
  tracing: Pick<TracingService, 'prepare'>,
): Pick<ConfigSource, 'load' | 'buildIntegrations'> {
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
