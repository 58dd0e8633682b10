import { dirname } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { pause, runInSlices } from '@tocsin/common/time/slices';
import { EncodingError } from '@tocsin/config/file-text';
import { extractTexts } from '@tocsin/config/manifests';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { expandReferences } from '@tocsin/config/variables';
import { comparePositions, type InvalidYaml, type Position, type YamlFinding } from '@tocsin/config/yaml-document';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { findShift, listShifts, MAX_LOOKAHEAD_MS } from '../on-call/schedules/schedule';
import { openTemplates } from '../receivers/templates/open-templates.loader';
import { checkConfig, type ConfigParseOptions } from './check-config';
import { compileConfig, resolvePaths } from './compile-config';
import { extractManifestConfigs } from './configs-in-manifest';
import { lintAddresses } from './lint-addresses';
import { lintLostPolicies, lintNoIntegrations } from './lint-config';
import { lintSchedules } from './lint-schedules';
import { lintTemplates } from './lint-templates';
import type { NotifierConfig } from './notifier-config';
import type { ConfigFile } from './notifier-config.schema';
import { lintRedefinedTemplates, lintTemplateFiles } from './template-files.loader';

/** The result of loading a configuration: the compiled configuration with its warnings, or its errors. */
export type LoadedConfig =
  | { ok: true; config: NotifierConfig; warnings: readonly YamlFinding[] }
  /** All errors, in the order of the file. */
  | InvalidYaml;

/** How an `alertmanager.yml` is read. */
export interface ConfigOptions extends ConfigParseOptions {
  readonly matcherMode: MatcherMode;
  /** Defaults to false. See `MessageConfig`. */
  readonly usesAlertmanagerMessages?: boolean;
  /** Transforms the text of the files before it is parsed. By default, the text is unchanged. */
  readonly editConfig?: (text: string) => string;
  /** Whether the file will be deployed on another machine, so that the files it refers to may be missing here. */
  readonly isForOtherMachine?: boolean;
  /**
   * Whether the text is only a fragment of a configuration, such as an `AlertmanagerConfig` resource. A fragment may
   * use templates that are defined elsewhere.
   */
  readonly isPart?: boolean;
  /**
   * The contents of the files that are deployed next to the configuration, such as other keys of a Kubernetes Secret,
   * by name. Template files are looked up here, as are the on-call file and the extensions file unless other options
   * name them. Default: none.
   */
  readonly siblings?: ReadonlyMap<string, string>;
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
  const message = `cannot read the configuration: ${describeFileError(error)}`;
  return { ok: false, findings: [{ line, column, path: [], message, ...(file !== undefined && { file }) }] };
}

/** Validates the text of an `alertmanager.yml` and loads its template files. Relative paths start at `directory`. */
export async function readConfig(text: string, directory: string, options: ConfigOptions): Promise<LoadedConfig> {
  const siblings = options.siblings ?? new Map<string, string>();
  const findSibling = (pattern: RegExp) => siblings.keys().find((name) => pattern.test(name)) ?? null;
  const extensionsFile = options.extensionsFile ?? findSibling(/^extensions\.ya?ml$/);
  const onCallFile = options.onCallFile ?? findSibling(/^oncall\.ya?ml$/);
  const added: AddedFile[] = [];
  for (const file of [extensionsFile, onCallFile]) {
    if (!file) continue;
    const isNamedByFlag = file === options.extensionsFile || file === options.onCallFile;
    try {
      added.push({ file, text: isNamedByFlag ? await readTextFile(file) : (siblings.get(file) ?? '') });
    } catch (error) {
      return unreadable(error, file);
    }
  }
  const inFile = createPositionMapper(text, added, options.inFile);
  const { editConfig = (all: string) => all } = options;
  return readTexts(editConfig(withFiles(text, added)), directory, { ...options, extensionsFile, onCallFile, inFile });
}

/** One of the configurations found in a file. A file of Kubernetes manifests can contain several. */
interface ConfigInFile {
  /** The name of the Kubernetes resource that contains the configuration. Empty for a plain `alertmanager.yml`. */
  readonly name: string;
  readonly loaded: LoadedConfig;
}

/** Reads and checks all configurations in a file: an `alertmanager.yml`, or manifests for Kubernetes. */
export async function loadConfigs(
  read: () => Promise<string>,
  directory: string,
  options: ConfigOptions,
): Promise<ConfigInFile[]> {
  let text: string;
  try {
    text = await read();
  } catch (error) {
    return [{ name: '', loaded: unreadable(error) }];
  }
  const configs: ConfigInFile[] = [];
  for (const found of await runInSlices(extractTexts(text, extractManifestConfigs))) {
    const { name } = found;
    if (!found.ok) {
      configs.push({ name, loaded: found });
      continue;
    }
    const { inFile, notes = [], isPart = false, siblings = new Map() } = found;
    const loaded = await readConfig(found.text, directory, { ...options, isPart, siblings, ...(inFile && { inFile }) });
    configs.push({ name, loaded: loaded.ok ? { ...loaded, warnings: [...notes, ...loaded.warnings] } : loaded });
  }
  return configs;
}

/** Validates and compiles a configuration. `text` already has the on-call file and the extensions appended. */
async function readTexts(text: string, directory: string, options: ConfigOptions): Promise<LoadedConfig> {
  const {
    matcherMode,
    variables = null,
    isForOtherMachine = false,
    isPart = false,
    usesAlertmanagerMessages = false,
  } = options;
  const checked = await runInSlices(checkConfig(text, matcherMode, options));
  if (!checked.ok) return checked;
  const { document, warnings } = checked;
  const file = resolvePaths(checked.file, directory);
  const opened = await openTemplates(file.templates, usesHandlebars(file), options.siblings);
  if (!opened.ok) {
    return {
      ok: false,
      findings: opened.errors.map(({ at, message }) => document.finding(['templates', at], message)),
    };
  }
  const effective = variables === null ? text : expandReferences(text, variables);
  const config = compileConfig(file, effective, checked.lint, opened.templates, opened.files);
  const nowMs = Date.now();
  for (const schedule of config.schedules) {
    // The first lookup of a shift iterates over years of shifts. Do it now, as far ahead as `explain` can ask, so
    // that it doesn't delay a notification.
    await runInSlices(listShifts(schedule, nowMs + MAX_LOOKAHEAD_MS, nowMs + MAX_LOOKAHEAD_MS + 1));
    findShift(schedule, nowMs);
    await pause();
  }
  const missing = await lintTemplateFiles(file.templates, opened.files, document, {
    directory,
    isForOtherMachine,
  });
  const lint = [
    ...config.lint,
    ...missing.findings,
    ...(await runInSlices(lintRedefinedTemplates(opened.files, document, directory))),
    ...lintTemplates(config, document, !missing.explainsUndefined && !isPart),
    ...lintAddresses(config, document),
    ...(isPart ? [] : lintNoIntegrations(config, document)),
    ...lintLostPolicies(config, document),
    ...(await runInSlices(lintSchedules(config, document, nowMs))),
  ].sort(comparePositions);
  return { ok: true, config: { ...config, lint, usesAlertmanagerMessages }, warnings };
}

function usesHandlebars({ global, receivers }: ConfigFile): boolean {
  return [global.template_language, ...receivers.map(({ templateLanguage }) => templateLanguage)].includes(
    'handlebars',
  );
}

/** The name and text of a file that adds settings to `alertmanager.yml`: the on-call file or the extensions file. */
interface AddedFile {
  readonly file: string;
  readonly text: string;
}

/** Appends other files to `alertmanager.yml` as further YAML documents, so that every value has a unique position. */
export function withFiles(main: string, added: readonly Pick<AddedFile, 'text'>[]): string {
  return [main, ...added.map(({ text }) => text)].join(SEPARATOR);
}

const SEPARATOR = '\n---\n';

/**
 * Returns a function that maps a position in the output of `withFiles` back to its file. `inMain` further maps
 * positions in the main text.
 */
export function createPositionMapper(
  main: string,
  added: readonly AddedFile[],
  inMain: (at: Position) => Position = (at) => at,
): (at: Position) => Position {
  const starts: { readonly file: string; readonly lines: number }[] = [];
  let lines = 0;
  for (const [at, text] of [main, ...added.map((one) => one.text)].entries()) {
    const file = added[at]?.file;
    lines += text.split('\n').length + 1;
    if (file !== undefined) starts.unshift({ file, lines });
  }
  return (at) => {
    const start = starts.find((one) => at.line > one.lines);
    return start === undefined ? inMain(at) : { ...at, file: start.file, line: at.line - start.lines };
  };
}
