import { dirname } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { decodeDocument, type Decoder } from '@tocsin/config/decode';
import { globFiles } from '@tocsin/config/file-pattern.loader';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { addUnexpandedVariableHints } from '@tocsin/config/variables';
import { comparePositions, formatFinding, type YamlDocument, type YamlFinding } from '@tocsin/config/yaml-document';
import type { Failures, Result } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { type HttpConfig, resolveFile, resolveHttpFiles } from '@tocsin/http/client/http-config';
import type { Discovery } from './discovery/target-group';
import {
  type LintOptions,
  lintPrometheusConfig,
  lintValues,
  withVariableAdvice,
} from './lint-prometheus-config.loader';
import type { PrometheusConfig } from './prometheus-config';
import { type Environment, prometheusConfig } from './prometheus-config.schema';
import type { ScrapingConfig } from './scrape-config';
import { scrapeConfigFile } from './scrape.schema';

/** A loaded `prometheus.yml`, or its errors as lines for the user. */
export type LoadedConfig = Result<{ config: PrometheusConfig }, Failures>;

/** How this process uses the configuration, which decides what is decoded and linted. */
export type ConfigUse = LintOptions;

/** Reads a Prometheus configuration file. Relative paths in it are resolved from its directory. */
export async function loadPrometheusConfig(
  file: string,
  environment: Environment,
  use: ConfigUse = {},
): Promise<LoadedConfig> {
  return readTextFile(file).then(
    (text) => readPrometheusConfig(text, file, environment, use),
    (error: unknown) => ({ ok: false, errors: [`${file}: ${describeFileError(error)}`] }),
  );
}

/** Parses a configuration like `loadPrometheusConfig`, from text that has already been read from `file`. */
export async function readPrometheusConfig(
  text: string,
  file: string,
  environment: Environment,
  use: ConfigUse,
): Promise<LoadedConfig> {
  const { scraping = 'does not scrape' } = use;
  const decoder = prometheusConfig(environment, scraping);
  const decoded = decodeFile(text, file, decoder);
  if (!decoded.ok) return decoded;
  const { value, document } = decoded;
  const directory = dirname(file);
  const scraped = value.scraping && (await withConfigFiles(value.scraping, file));
  if (scraped && !scraped.ok) return scraped;
  const mistakes = await lintPrometheusConfig(file, document, decoder, use);
  return {
    ok: true,
    config: {
      ...value,
      ruleFiles: value.ruleFiles.map((path) => resolveFile(path, directory)),
      alertmanagers: value.alertmanagers.map((one) => resolveFiles(one, directory)),
      text,
      remoteWrites: value.remoteWrites.map((one) => ({ ...one, http: resolveHttpFiles(one.http, directory) })),
      scraping: scraped && scraped.value,
      warnings: [...[...value.warnings, ...mistakes].sort(comparePositions), ...(scraped?.warnings ?? [])],
    },
  };
}

function decodeFile<T>(
  text: string,
  file: string,
  decoder: Decoder<T>,
): Result<{ value: T; document: YamlDocument }, Failures> {
  const parsed = parseYaml(text);
  const decoded = parsed.ok ? decodeDocument(parsed.document, decoder) : parsed;
  if (parsed.ok && decoded.ok) return { ...decoded, document: parsed.document };
  const findings = decoded.ok ? [] : addUnexpandedVariableHints(decoded.findings, text);
  return { ok: false, errors: findings.map((finding) => formatFinding(file, withVariableAdvice(finding))) };
}

/** Adds the entries of `scrape_config_files`. */
async function withConfigFiles(
  scraping: ScrapingConfig,
  mainFile: string,
): Promise<Result<{ value: ScrapingConfig; warnings: readonly YamlFinding[] }, Failures>> {
  const directory = dirname(mainFile);
  const configs = scraping.configs.map((config) => resolveFiles(config, directory));
  const fileOfJob = new Map(configs.map(({ jobName }) => [jobName, mainFile]));
  const decoder = scrapeConfigFile(scraping.defaults);
  const errors: string[] = [];
  const warnings: YamlFinding[] = [];
  const configFiles = scraping.configFiles.map((path) => resolveFile(path, directory));
  for (const file of (await Promise.all(configFiles.map(globFiles))).flat()) {
    const read = await readTextFile(file).then(
      (text) => decodeFile(text, file, decoder),
      (error: unknown) => ({ ok: false as const, errors: [`${file}: ${describeFileError(error)}`] }),
    );
    if (!read.ok) {
      errors.push(...read.errors);
      continue;
    }
    const mistakes = await lintValues(read.document, decoder, 'scrapes');
    warnings.push(...[...read.value.warnings, ...mistakes].map((warning) => ({ ...warning, file })));
    for (const config of read.value.configs) {
      const { jobName } = config;
      const first = fileOfJob.get(jobName);
      if (first !== undefined) {
        errors.push(`${file}: found multiple scrape configs with job name ${quote(jobName)}, first found in ${first}`);
      }
      fileOfJob.set(jobName, file);
      configs.push(resolveFiles(config, dirname(file)));
    }
  }
  return errors.length > 0
    ? { ok: false, errors }
    : { ok: true, value: { ...scraping, configs, configFiles }, warnings };
}

/** Returns the entry with its relative paths resolved against this directory. */
function resolveFiles<T extends { readonly discoveries: readonly Discovery[]; readonly http: HttpConfig }>(
  config: T,
  directory: string,
): T {
  const discoveries = config.discoveries.map((discovery) => resolveTargetFiles(discovery, directory));
  return { ...config, discoveries, http: resolveHttpFiles(config.http, directory) };
}

function resolveTargetFiles(discovery: Discovery, directory: string): Discovery {
  if (discovery.kind === 'http') return { ...discovery, http: resolveHttpFiles(discovery.http, directory) };
  if (discovery.kind !== 'file') return discovery;
  return { ...discovery, files: discovery.files.map((file) => resolveFile(file, directory)) };
}
