import type { Log } from '@tocsin/common/log/log';
import { findingLines } from '@tocsin/config/yaml-document';
import { buildIntegrations } from '../../config/build-integrations.service';
import { type ConfigOptions, loadConfig } from '../../config/config.loader';
import type { OutgoingContext } from '../../receivers/sending/integration-context';
import type { ConfigSource } from './config-reload.service';

export function configFileSource(
  file: string,
  options: ConfigOptions,
  context: OutgoingContext,
  log: Log,
): ConfigSource {
  return {
    load: async () => {
      const loaded = await loadConfig(file, options);
      if (!loaded.ok) return { ok: false, error: findingLines(file, loaded.findings) };
      for (const { file: own = file, line, column, message } of loaded.warnings) {
        log.warn('Configuration has warnings', { file: own, line, column, finding: message });
      }
      for (const { file: own = file, line, column, code, message } of loaded.config.lint) {
        log.warn('Configuration has lint warnings', { file: own, line, column, code, finding: message });
      }
      return loaded;
    },
    buildIntegrations: (config) => buildIntegrations(config, context),
  };
}
