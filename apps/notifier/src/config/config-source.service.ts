import type { Log } from '@tocsin/common/log/log';
import { formatFindings } from '@tocsin/config/yaml-document';
import { type Result, toFailure } from '@tocsin/go/failure';
import { type IntegrationRegistry } from '../receivers/configured.integration';
import { type ConfigOptions, loadConfig } from './config.loader';
import type { NotifierConfig } from './notifier-config';

/** The validated configuration, or all errors in it. */
export type LoadResult = Result<{ config: NotifierConfig }>;

/** The origin of the notifier's configuration, which startup and every reload read from. */
export abstract class ConfigSource {
  abstract load(): Promise<LoadResult>;
  /** Throws if an integration cannot be created, such as for a missing certificate. The message is for the operator. */
  abstract buildIntegrations(config: NotifierConfig): Promise<IntegrationRegistry>;
}

/** Reads the configuration from disk, and logs its warnings. */
export async function loadConfigFile(file: string, options: ConfigOptions, log: Log): Promise<LoadResult> {
  const loaded = await loadConfig(file, { ...options, ignoresConflicts: true });
  if (!loaded.ok) return toFailure(formatFindings(file, loaded.findings));
  for (const { file: own = file, line, column, message } of loaded.warnings) {
    log.warn('Configuration has warnings', { file: own, line, column, finding: message });
  }
  for (const { file: own = file, line, column, code, message } of loaded.config.lint) {
    log.warn('Configuration has lint warnings', { file: own, line, column, code, finding: message });
  }
  return loaded;
}
