import type { Sliced } from '@tocsin/common/time/slices';
import { DecodeContext } from '@tocsin/config/decode';
import { decodeInSlices } from '@tocsin/config/decode-in-slices';
import { findPlaceholders } from '@tocsin/config/find-placeholders';
import { type ParsedYaml, type ParseOptions, parseYamlDocuments } from '@tocsin/config/parse-yaml';
import {
  addUnexpandedVariableHints,
  maskReferences,
  replaceVariables,
  unmaskReferences,
  VARIABLE_NOT_REPLACED,
  type Variables,
} from '@tocsin/config/variables';
import { comparePositions, type YamlDocument, type YamlFinding, type YamlPath } from '@tocsin/config/yaml-document';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { addOnCall, explainContact, listPeopleNames, enableSendResolvedForEscalations } from './add-on-call';
import { checkSections } from './check-sections';
import { addExtensions } from './extensions';
import { type ConfigError, dropMissingReferences } from './ignored-settings';
import { lintConfig } from './lint-config';
import type { LintFinding } from './notifier-config';
import { configDecoder, type ConfigFile } from './notifier-config.schema';
import { readPeopleSettings } from './people-settings';

interface ValidConfig {
  readonly ok: true;
  readonly file: ConfigFile;
  readonly document: YamlDocument;
  /** Warnings about valid settings, such as matchers that the classic syntax reads differently. */
  readonly warnings: readonly YamlFinding[];
  /**
   * The settings that have no effect. These include the errors that were tolerated because of the `ignoresConflicts`
   * option, whose settings `file` omits.
   */
  readonly ignored: readonly LintFinding[];
}

interface InvalidConfig {
  readonly ok: false;
  /** All errors, in the order of the file. */
  readonly findings: readonly YamlFinding[];
}

/** The result of `checkConfig`: the decoded configuration with its lint warnings, or all of its errors. */
type CheckedConfig = (ValidConfig & { readonly lint: readonly LintFinding[] }) | InvalidConfig;

/**
 * Parses, validates, and lints the text of an `alertmanager.yml`. It reads no files, and returns errors as findings.
 */
export function* checkConfig(
  text: string,
  matcherMode: MatcherMode,
  form: ConfigParseOptions = {},
): Sliced<CheckedConfig> {
  const read = yield* decodeConfig(text, matcherMode, form);
  if (!read.ok) return read;
  const { file, document } = read;
  const decoder = configDecoder({ matcherMode, onWarning: () => undefined });
  const placeholders = yield* findPlaceholders(decoder, document, form.variables ? 'nowhere' : 'everywhere');
  const lint = [
    ...read.ignored,
    ...(yield* lintConfig(file, document)),
    ...placeholders.map((finding) => ({
      ...explained(finding, Boolean(form.variables)),
      code: 'placeholder' as const,
    })),
  ];
  return { ...read, lint: lint.sort(comparePositions) };
}

/** The options for parsing a configuration text, including which other files `withFiles` appended to it. */
export interface ConfigParseOptions {
  /**
   * The names of the appended extensions file and on-call file, as `inFile` reports them. Default: none. See
   * `addExtensions` and `addOnCall`.
   */
  readonly extensionsFile?: string | null;
  readonly onCallFile?: string | null;
  /** The values for references such as `${NAME}`. If null, the references are treated as ordinary text. */
  readonly variables?: Variables | null;
  /**
   * Whether to drop settings of the on-call file or extensions that conflict with `alertmanager.yml`, instead of
   * failing. Defaults to false. See `ConfigError`.
   */
  readonly ignoresConflicts?: boolean;
  /** Maps a position in the combined text back to its original file and line. See `ParseOptions`. */
  readonly inFile?: ParseOptions['inFile'];
}

/** Parses and validates like `checkConfig`, but doesn't lint. */
export function* decodeConfig(
  text: string,
  matcherMode: MatcherMode,
  options: ConfigParseOptions = {},
): Sliced<ValidConfig | InvalidConfig> {
  const { extensionsFile = null, onCallFile = null, variables = null, inFile } = options;
  const masked = variables === null ? text : maskReferences(text);
  const [main, ...others] = yield* parseYamlDocuments(masked, { ...(inFile && { inFile }) });
  const extensions = findDocument(extensionsFile, others);
  const onCall = findDocument(onCallFile, others);
  const invalid = [...(main.ok ? [] : main.findings), ...extensions.findings, ...onCall.findings];
  const read =
    !main.ok || invalid.length > 0
      ? { ok: false as const, findings: invalid }
      : yield* readDocuments(main.document, extensions.document, onCall.document, matcherMode, options);
  if (read.ok) return read;
  const errors = addUnexpandedVariableHints(read.findings, masked, inFile);
  return { ok: false, findings: errors.map((error) => explained(error, variables !== null)) };
}

/**
 * Returns the YAML document of an appended file, skipping empty documents such as after a trailing `---`. A second
 * document in the file is an error, because Tocsin would ignore it and never page the people that it defines.
 */
function findDocument(
  file: string | null,
  parsed: readonly ParsedYaml[],
): { readonly document: YamlDocument | null; readonly findings: readonly YamlFinding[] } {
  if (!file) return { document: null, findings: [] };
  const findings = parsed.flatMap((one) => (one.ok ? [] : one.findings)).filter((finding) => finding.file === file);
  const [document = null, ...further] = parsed
    .flatMap((one) => (one.ok && one.document.root.node !== null ? [one.document] : []))
    .filter((one) => one.position(one.root.offset).file === file);
  const ignored = further.map((one) => one.finding([], FURTHER_DOCUMENT));
  return { document, findings: [...findings, ...ignored] };
}

const FURTHER_DOCUMENT = 'only one document of this file is read: remove the line "---" above, and write each key once';

/** Adds a suggested fix to a finding about a variable that wasn't expanded. */
function explained(finding: YamlFinding, isReplacing: boolean): YamlFinding {
  if (isReplacing) {
    const message = unmaskReferences(finding.message);
    return { ...finding, message: message.replace(VARIABLE_NOT_REPLACED, 'write variables as ${NAME}') };
  }
  const { message } = finding;
  const isAboutVariable = message.endsWith(VARIABLE_NOT_REPLACED);
  if (!isAboutVariable && !/\$\{\w+\}/.test(message)) return finding;
  const reason = isAboutVariable ? '' : `: ${VARIABLE_NOT_REPLACED}`;
  return { ...finding, message: `${message}${reason} without --config.expand-env` };
}

function* readDocuments(
  document: YamlDocument,
  extensions: YamlDocument | null,
  onCall: YamlDocument | null,
  matcherMode: MatcherMode,
  { variables = null, ignoresConflicts = false }: ConfigParseOptions,
): Sliced<ValidConfig | InvalidConfig> {
  const documents = [document, extensions, onCall].filter((one) => one !== null);
  const ofVariables = variables === null ? [] : documents.flatMap((one) => replaceVariables(one, variables));
  // Merge the on-call file first, because the extensions can add settings to the receivers that it creates for people.
  const misplaced = [
    ...(onCall === null ? [] : addOnCall(document, onCall)),
    ...(extensions === null ? [] : addExtensions(document, extensions, matcherMode)),
  ];
  const warnings: YamlFinding[] = [];
  const onWarning = (path: YamlPath, message: string): void => void warnings.push(document.finding(path, message));
  const decoding = new DecodeContext(document);
  const people = onCall === null ? null : listPeopleNames(onCall);
  const file = yield* decodeInSlices(configDecoder({ matcherMode, onWarning }), decoding);
  const errors: ConfigError[] = [...misplaced, ...decoding.findings(), ...checkSections(decoding, people)];
  const isIgnored = ({ isIgnorable = false }: ConfigError): boolean => ignoresConflicts && isIgnorable;
  const invalid = errors.filter((error) => !isIgnored(error));
  // A missing or wrongly quoted variable often makes its value invalid, too. Report only the cause.
  const others = invalid.filter(
    (finding) => !ofVariables.some((one) => one.isCause && comparePositions(one, finding) === 0),
  );
  const explain = (finding: YamlFinding) => (onCall === null ? finding : explainContact(finding, onCall));
  if (invalid.length > 0 || ofVariables.some(({ isMissing }) => isMissing) || file === undefined) {
    return { ok: false, findings: [...ofVariables, ...others.map(explain)].sort(comparePositions) };
  }
  warnings.push(...ofVariables);
  const ignored = errors.filter(isIgnored).map(toIgnoredSetting);
  const { lint, ...ofPeople } = readPeopleSettings(onCall);
  const written = { ...file, people: people ?? [], ...ofPeople };
  const usable = ignored.length === 0 ? written : dropMissingReferences(written);
  const complete = enableSendResolvedForEscalations(usable, document);
  return { ok: true, file: complete, document, warnings, ignored: [...ignored, ...lint] };
}

function toIgnoredSetting({ isIgnorable: _, ...error }: ConfigError): LintFinding {
  return { ...error, code: 'setting-ignored', message: `this setting is ignored: ${error.message}` };
}
