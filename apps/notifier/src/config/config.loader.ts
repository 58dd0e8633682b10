import { dirname } from 'node:path';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { pause, runInSlices } from '@tocsin/common/time/slices';
import { EncodingError } from '@tocsin/config/file-text';
import { textsInFile } from '@tocsin/config/manifests';
import type { ParseOptions } from '@tocsin/config/parse-yaml';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { type Variables, withValues } from '@tocsin/config/variables';
import { byPosition, type YamlFinding } from '@tocsin/config/yaml-document';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { shiftAt } from '../on-call/schedule';
import { openTemplates } from '../receivers/templates/open-templates.loader';
import { type AddedFile, positionInFile, withFiles } from './added-files';
import { checkConfig } from './check-config';
import { compileConfig, resolvePaths } from './compile-config';
import { configsInManifest } from './configs-in-manifest';
import { lintAddresses } from './lint-addresses';
import { lintSchedules } from './lint-schedules';
import { lintTemplateFiles } from './lint-template-files.loader';
import { lintTemplates } from './lint-templates';
import type { NotifierConfig } from './notifier-config';
import type { ConfigFile } from './notifier-config.schema';

export type LoadedConfig =
  | { ok: true; config: NotifierConfig; warnings: readonly YamlFinding[] }
  /** All errors, in the order of the file. */
  | { ok: false; findings: readonly YamlFinding[] };

/** How an `alertmanager.yml` is read. */
export interface ConfigOptions {
  readonly matcherMode: MatcherMode;
  /** See `addExtensions`. Default: none. */
  readonly extensionsFile?: string | null;
  /** See `addOnCall`. Default: none. */
  readonly onCallFile?: string | null;
  /** Variables that all these files can use. Default: none are replaced. */
  readonly variables?: Variables | null;
  /** Changes the text of these files before it is read. Default: nothing. */
  readonly editConfig?: (text: string) => string;
  /** The file is only checked here, and used on another machine with other files. Default false. */
  readonly isForOtherMachine?: boolean;
  /** See `ReadableText`: then receivers may use templates that are defined elsewhere. Default false. */
  readonly isPart?: boolean;
  /** See `ParseOptions`. */
  readonly inFile?: ParseOptions['inFile'];
}

/** Reads and checks an `alertmanager.yml`. */
export async function loadConfig(file: string, options: ConfigOptions): Promise<LoadedConfig> {
  let text: string;
  try {
    text = await readTextFile(file);
  } catch (error) {
    return unreadable(error);
  }
  return readConfig(text, dirname(file), options);
}

function unreadable(error: unknown, file?: string): LoadedConfig {
  const { line, column } = error instanceof EncodingError ? error : { line: 1, column: 1 };
  const message = `cannot read the configuration: ${fileReason(error)}`;
  return { ok: false, findings: [{ line, column, path: [], message, ...(file !== undefined && { file }) }] };
}

/** Checks the text of an `alertmanager.yml` and its template files. `folder`: see `resolvePaths`. */
export async function readConfig(text: string, folder: string, options: ConfigOptions): Promise<LoadedConfig> {
  const added: AddedFile[] = [];
  for (const file of [options.extensionsFile, options.onCallFile]) {
    if (!file) continue;
    try {
      added.push({ file, text: await readTextFile(file) });
    } catch (error) {
      return unreadable(error, file);
    }
  }
  const inFile = positionInFile(text, added, options.inFile);
  const { editConfig = (all: string) => all } = options;
  return readTexts(editConfig(withFiles(text, added)), folder, { ...options, inFile });
}

/** A configuration in a file. */
export interface ConfigInFile {
  /** The resource of Kubernetes that contains it. Empty for an `alertmanager.yml`. */
  readonly name: string;
  readonly loaded: LoadedConfig;
}

/** Reads and checks all configurations in a file: an `alertmanager.yml`, or manifests for Kubernetes. */
export async function loadConfigs(
  read: () => Promise<string>,
  folder: string,
  options: ConfigOptions,
): Promise<ConfigInFile[]> {
  let text: string;
  try {
    text = await read();
  } catch (error) {
    return [{ name: '', loaded: unreadable(error) }];
  }
  const configs: ConfigInFile[] = [];
  for (const found of await runInSlices(textsInFile(text, configsInManifest))) {
    const { name } = found;
    if (!found.ok) {
      configs.push({ name, loaded: found });
      continue;
    }
    const { inFile, notes = [], isPart = false } = found;
    const loaded = await readConfig(found.text, folder, { ...options, isPart, ...(inFile && { inFile }) });
    configs.push({ name, loaded: loaded.ok ? { ...loaded, warnings: [...notes, ...loaded.warnings] } : loaded });
  }
  return configs;
}

/** `text`: with those of the other files. */
async function readTexts(text: string, folder: string, options: ConfigOptions): Promise<LoadedConfig> {
  const { matcherMode, variables = null, isForOtherMachine = false, isPart = false, inFile } = options;
  const form = {
    extensionsFile: options.extensionsFile || null,
    onCallFile: options.onCallFile || null,
    variables,
    ...(inFile && { inFile }),
  };
  const checked = await runInSlices(checkConfig(text, matcherMode, form));
  if (!checked.ok) return checked;
  const { document, warnings } = checked;
  const file = resolvePaths(checked.file, folder);
  const opened = await openTemplates(file.templates, usesHandlebars(file));
  if (!opened.ok) {
    return {
      ok: false,
      findings: opened.errors.map(({ at, message }) => document.finding(['templates', at], message)),
    };
  }
  const effective = variables === null ? text : withValues(text, variables);
  const config = compileConfig(file, effective, checked.lint, opened.templates, opened.files);
  const nowMs = Date.now();
  for (const schedule of config.schedules) {
    // The first call counts the turns of years.
    shiftAt(schedule, nowMs);
    await pause();
  }
  const missing = await lintTemplateFiles(file.templates, opened.files, document, { folder, isForOtherMachine });
  const lint = [
    ...config.lint,
    ...missing.findings,
    ...lintTemplates(config, document, !missing.explainsUndefined && !isPart),
    ...lintAddresses(config, document),
    ...(await runInSlices(lintSchedules(config, document, nowMs))),
  ].sort(byPosition);
  return { ok: true, config: { ...config, lint }, warnings };
}

function usesHandlebars({ global, receivers }: ConfigFile): boolean {
  return [global.template_language, ...receivers.map(({ templateLanguage }) => templateLanguage)].includes(
    'handlebars',
  );
}
