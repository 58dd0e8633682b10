import type { ExpressionLanguage } from '@tocsin/evaluator/rules';
import type { ConfigOptions, NotifierConfig } from '@tocsin/notifier/config';
import { UsageError } from '../command-line/command';
import { type Flag, optIn, text } from '../command-line/flag';
import type { FlagValues } from '../command-line/parse-flags';

/**
 * Returns `--config.file` for commands that load a file themselves. It ignores `TOCSIN_CONFIG_FILE`, which is for
 * servers.
 */
export function localConfigFlag(help: string): Flag {
  return { ...text('config.file', 'PATH', help), isCommandLineOnly: true };
}

/** The flags that affect how alertmanager.yml is loaded. */
export const CONFIG_FLAGS: readonly [Flag, Flag, ...Flag[]] = [
  text('extensions.file', 'PATH', 'File with Tocsin-specific settings to merge into alertmanager.yml.'),
  text('oncall.file', 'PATH', 'File with people, schedules, and escalation policies.'),
  optIn('config.expand-env', 'Replace ${NAME} and %{NAME} in the configuration with environment variables.'),
  optIn(
    'receiver.alertmanager-messages',
    "Send Alertmanager's default messages instead of Tocsin's, in receivers that use Go templates.",
  ),
];

const [EXTENSIONS_FILE, ONCALL_FILE, ...OTHER_CONFIG_FLAGS] = CONFIG_FLAGS;

/**
 * `CONFIG_FLAGS` for commands that load a configuration locally. The file flags ignore their environment variables,
 * such as `TOCSIN_ONCALL_FILE`, because those variables are meant for a server on the same machine.
 */
export const LOCAL_CONFIG_FLAGS: readonly Flag[] = [
  { ...EXTENSIONS_FILE, isCommandLineOnly: true },
  { ...ONCALL_FILE, isCommandLineOnly: true },
  ...OTHER_CONFIG_FLAGS,
];

/** Reads the values of `CONFIG_FLAGS`. */
export function readConfigOptions(
  flags: FlagValues,
): Required<Pick<ConfigOptions, 'extensionsFile' | 'onCallFile' | 'variables' | 'usesAlertmanagerMessages'>> {
  return {
    extensionsFile: flags.text('extensions.file') || null,
    onCallFile: flags.text('oncall.file') || null,
    variables: flags.isOn('config.expand-env') ? process.env : null,
    usesAlertmanagerMessages: flags.isOn('receiver.alertmanager-messages'),
  };
}

/** Loads an alertmanager.yml in this process. Throws a `UsageError` that lists all errors in the file. */
export async function loadLocalConfig(file: string, flags: FlagValues): Promise<NotifierConfig> {
  const { loadConfig } = await import('@tocsin/notifier/config');
  const { formatFindings: findingLines } = await import('@tocsin/config/yaml-document');
  const loaded = await loadConfig(file, { matcherMode: 'fallback', ...readConfigOptions(flags) });
  if (!loaded.ok) throw new UsageError(findingLines(file, loaded.findings));
  return loaded.config;
}

/** Throws a `UsageError` if `--extensions.file` or `--oncall.file` is set. Call it when there is no `--config.file`. */
export function rejectAddedFiles(flags: FlagValues): void {
  const added = [EXTENSIONS_FILE, ONCALL_FILE].find(({ name }) => flags.isSet(name));
  if (added !== undefined) throw new UsageError(`--${added.name} needs a configuration: add --config.file`);
}

/** Reads the flags that say how rule files are interpreted. */
export function readRuleOptions(flags: FlagValues) {
  return {
    ruleTemplates: flags.texts('rule.templates'),
    addsGroupLabel: flags.isOn('rule.alertgroup-label'),
    ruleLanguage: flags.choice<ExpressionLanguage>('rule.language'),
  };
}
