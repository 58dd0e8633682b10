import { dirname } from 'node:path';
import { nullLog, describeError } from '@tocsin/common/log/log';
import { formatFindings } from '@tocsin/config/yaml-document';
import { loadConfigs, type LoadedConfig } from '@tocsin/notifier/config';
import { type Console, type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { describeInput, readInput, STANDARD_INPUT } from '../command-line/read-input';
import { readEnabledFeatures } from '../options/features';
import { readConfigOptions } from '../options/local-config';
import { checkAccessFile, isAccessFile } from './check-access-file';
import { readChartContents } from './check-chart';
import { checkPrometheusConfig, isPrometheusConfig } from './check-prometheus-config';
import { printFailure, printWarnings } from './print-check';

/**
 * Runs `tocsin check config`. The output follows `amtool check-config`, or `promtool check config` for prometheus.yml.
 */
export const checkConfig: RunCommand = async (flags, files, console) => {
  // Files that pass the check print nothing but their warnings to standard error.
  let hasWarnings = false;
  const err = (text: string): void => {
    hasWarnings ||= text.trim() !== '';
    console.err(text);
  };
  await checkFiles(flags, files, { out: (text) => console.out(text), err });
  return hasWarnings && flags.isOn('lint-fatal') ? 3 : 0;
};

/** Checks each file according to its kind, and prints the results. Throws `UsageError` if any is invalid. */
async function checkFiles(flags: FlagValues, files: readonly string[], console: Console): Promise<void> {
  const { matcherMode } = readEnabledFeatures(flags);
  const options = { matcherMode, ...readConfigOptions(flags), isForOtherMachine: true };
  const lints = new Set(['duplicate-rules'] as const);
  const checks = {
    language: 'promql',
    ignoresUnknownFields: false,
    lints,
    datasource: null,
    console,
    retentionMs: flags.durationMs('metrics.retention'),
    lookbackMs: flags.durationMs('query.lookback-delta'),
  } as const;
  let invalid = 0;
  let hasNotifierConfig = false;
  for (const file of files) {
    const name = describeInput(file);
    // The standard input can be read only once.
    const reading = readInput(file);
    const text = await reading.catch(() => '');
    if (isPrometheusConfig(text)) {
      if ((await checkPrometheusConfig(name, text, checks)) === 'invalid') invalid++;
      continue;
    }
    if (/^(?:basic_auth_users|tls_server_config|http_server_config):/m.test(text) && file !== STANDARD_INPUT) {
      if (!(await checkWebConfig(file, console))) invalid++;
      continue;
    }
    if (isSilencesFile(text)) {
      if (!(await checkSilences(name, text, console))) invalid++;
      continue;
    }
    if (isAccessFile(text)) {
      if (!(await checkAccessFile(name, text, console))) invalid++;
      continue;
    }
    const advice = findAdviceForOtherFile(name, text);
    if (advice !== null) {
      printFailure(name, `${name}: ${advice}`, console);
      invalid++;
      continue;
    }
    const configs = await loadConfigs(() => reading, dirname(file), options);
    const { flagErrors, prometheusConfigs, accessFiles } = await readChartContents(text);
    hasNotifierConfig ||= configs.length > 0;
    const isEmpty = configs.length + prometheusConfigs.length === 0;
    if (isEmpty) {
      printFailure(name, `${name}: no manifest in this file contains a configuration: ${EXPECTED}`, console);
    }
    for (const config of configs) printResult(name, config.name, config.loaded, flags.isOn('lint'), console);
    let isValid = !isEmpty && flagErrors.length === 0 && configs.every(({ loaded }) => loaded.ok);
    for (const error of flagErrors) console.err(`${name}: ${error}\n`);
    for (const config of prometheusConfigs) {
      if ((await checkPrometheusConfig('prometheus.yaml', config, checks)) === 'invalid') isValid = false;
    }
    for (const access of accessFiles) if (!(await checkAccessFile('access.yaml', access, console))) isValid = false;
    if (!isValid) invalid++;
  }
  if (invalid > 0) throw new UsageError(`failed to validate ${invalid} file(s)`);
  const added = ['oncall.file', 'extensions.file'].find((flag) => flags.isOnCommandLine(flag));
  if (added !== undefined && !hasNotifierConfig) {
    throw new UsageError(`--${added} was not checked; add the alertmanager.yml that it belongs to`);
  }
}

/**
 * Loads a `--web.config.file` and its certificates as a server does. Prints the result, and returns whether it is
 * valid.
 */
async function checkWebConfig(file: string, console: Console): Promise<boolean> {
  const { WebConfigFile } = await import('@tocsin/http/server/web-config.loader');
  try {
    new WebConfigFile(file, nullLog).current();
  } catch (error) {
    printFailure(file, describeError(error), console);
    return false;
  }
  console.out(`Checking '${file}'  SUCCESS\n\n`);
  return true;
}

/** Says how to check a file that can't be checked on its own by this command. Null for any other file. */
function findAdviceForOtherFile(name: string, text: string): string | null {
  if (/^(?:route|receivers):/m.test(text)) return null;
  if (/^groups:/m.test(text)) return "this is a rule file: check it with 'tocsin check rules'";
  if (!/^(?:people|schedules):/m.test(text)) return null;
  return `this is an on-call file: check it with 'tocsin check config alertmanager.yml --oncall.file=${name}'`;
}

/**
 * An access file has `silences` too, but it has no `name`, and its settings have no `matchers`. The typo `silence`
 * counts, so that the error is about the right kind of file.
 */
function isSilencesFile(text: string): boolean {
  if (!/^silences?:/m.test(text) || /^(?:route|kind|roles|tokens|alerts):/m.test(text)) return false;
  return /^name:|\bmatchers:/m.test(text);
}

/** Checks a file for `tocsin silence apply`, prints the result, and returns whether it is valid. */
async function checkSilences(file: string, text: string, console: Console): Promise<boolean> {
  const { checkSilencesFile } = await import('../silences/check-silences-file');
  const checked = checkSilencesFile(file, text, console);
  const count = Object.keys(checked?.file.silences ?? {}).length;
  console.out(`Checking '${file}'  ${checked === null ? 'FAILED' : `SUCCESS\nFound:\n - ${count} silences`}\n\n`);
  return checked !== null;
}

const EXPECTED = 'expected an AlertmanagerConfig, or a Secret or ConfigMap with an alertmanager.yml';

/** Prints the result for one configuration. `resource` names its Kubernetes resource, and is empty for a plain file. */
function printResult(file: string, resource: string, loaded: LoadedConfig, lints: boolean, console: Console): void {
  const shown = resource === '' ? `'${file}'` : `'${file}' (${resource})`;
  if (!loaded.ok) {
    console.out(`Checking ${shown}  FAILED\n\n`);
    console.err(`${formatFindings(file, loaded.findings)}\n`);
    return;
  }
  const { config, warnings } = loaded;
  console.out(`Checking ${shown}  SUCCESS\nFound:\n`);
  const { routes, inhibitRules, receivers, people, escalationPolicies, schedules } = config;
  console.out(` - global config\n - ${routes.byId.size} routes\n - ${inhibitRules.length} inhibit rules\n`);
  console.out(` - ${receivers.length - people.length} receivers\n`);
  if (people.length + escalationPolicies.size > 0) {
    console.out(` - ${people.length} people\n - ${escalationPolicies.size} escalation policies\n`);
    if (schedules.length > 0) console.out(` - ${schedules.length} schedules\n`);
  }
  console.out('\n');
  const lint = lints ? config.lint.map((one) => ({ ...one, message: `${one.message} (${one.code})` })) : [];
  printWarnings(file, [...warnings, ...lint], console);
}
