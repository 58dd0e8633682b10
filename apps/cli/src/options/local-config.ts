import type { ConfigOptions } from '@tocsin/notifier/config/config.loader';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { UsageError } from '../command-line/command';
import { type Flag, optIn, text } from '../command-line/flag';
import type { FlagValues } from '../command-line/parse-flags';

/** A configuration that the command loads itself. `TOCSIN_CONFIG_FILE` is ignored: it names the file of a notifier. */
export function localConfigFlag(help: string): Flag {
  return { ...text('config.file', 'PATH', help), isCommandLineOnly: true };
}

/** How an `alertmanager.yml` is read. */
export const CONFIG_FLAGS: readonly [Flag, Flag, Flag] = [
  text('extensions.file', 'PATH', 'File with settings that only Tocsin has, added to those of the configuration.'),
  text('oncall.file', 'PATH', 'File with people, schedules and escalation policies.'),
  optIn('config.expand-env', 'Replace ${NAME} and %{NAME} in the configuration by environment variables.'),
];

const [EXTENSIONS_FILE, ONCALL_FILE, EXPAND_ENV] = CONFIG_FLAGS;

/** The same for commands that load a configuration themselves. */
export const LOCAL_CONFIG_FLAGS: readonly Flag[] = [
  { ...EXTENSIONS_FILE, isCommandLineOnly: true },
  { ...ONCALL_FILE, isCommandLineOnly: true },
  EXPAND_ENV,
];

/** The values of `CONFIG_FLAGS`. */
export function configOptions(
  flags: FlagValues,
): Required<Pick<ConfigOptions, 'extensionsFile' | 'onCallFile' | 'variables'>> {
  return {
    extensionsFile: flags.text('extensions.file') || null,
    onCallFile: flags.text('oncall.file') || null,
    variables: flags.isOn('config.expand-env') ? process.env : null,
  };
}

/** Throws a `UsageError` with all errors of the file. */
export async function loadLocalConfig(file: string, flags: FlagValues): Promise<NotifierConfig> {
  const { loadConfig } = await import('@tocsin/notifier/config/config.loader');
  const { formatFindings: findingLines } = await import('@tocsin/config/yaml-document');
  const loaded = await loadConfig(file, { matcherMode: 'fallback', ...configOptions(flags) });
  if (!loaded.ok) throw new UsageError(findingLines(file, loaded.findings));
  return loaded.config;
}

/** For commands without a configuration. Throws a `UsageError` if there is a file that adds something to it. */
export function refuseAddedFiles(flags: FlagValues): void {
  const added = [EXTENSIONS_FILE, ONCALL_FILE].find(({ name }) => flags.isSet(name));
  if (added !== undefined) throw new UsageError(`--${added.name} needs a configuration: add --config.file`);
}
