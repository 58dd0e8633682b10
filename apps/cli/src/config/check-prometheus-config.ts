import { access } from 'node:fs/promises';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { formatFinding } from '@tocsin/config/yaml-document';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import type { LintOptions } from '@tocsin/prometheus-config/lint-prometheus-config.loader';
import type { PrometheusConfig } from '@tocsin/prometheus-config/prometheus-config';
import { HTTP_OPTIONS } from '../client/call-api';
import type { CheckOutcome, RuleChecks } from '../rules/check-rules';

/** Top-level keys that an `alertmanager.yml` does not have. */
const KEYS = 'alerting|rule_files|scrape_configs|scrape_config_files|remote_write|remote_read|storage|otlp|runtime';
/** Keys under `global` that an `alertmanager.yml` does not have. */
const GLOBALS = 'scrape_.+|evaluation_interval|external_labels|rule_query_offset|metric_name_.+';

/** Returns whether a text is a prometheus.yml rather than an alertmanager.yml. False if it could be either. */
export function isPrometheusConfig(text: string): boolean {
  // Rule out most files with a regular expression first, because parsing a large file is slow.
  if (!new RegExp(`${KEYS}|${GLOBALS}`).test(text)) return false;
  const parsed = parseYaml(text);
  if (!parsed.ok) return /^(?:alerting|rule_files|scrape_configs|remote_write):/m.test(text);
  const { document } = parsed;

  return document.entriesAt(document.root).some(({ key, value }) => {
    if (key !== 'global') return new RegExp(`^(?:${KEYS})$`).test(key ?? '');
    return document.entriesAt(value).some((entry) => new RegExp(`^(?:${GLOBALS})$`).test(entry.key ?? ''));
  });
}

/** Checks a prometheus.yml and the rule files it refers to, and prints the result as `promtool check config` does. */
export async function checkPrometheusConfig(
  file: string,
  text: string,
  { lookbackMs, ...checks }: Omit<RuleChecks, 'nameMode'> & Required<Pick<LintOptions, 'lookbackMs'>>,
): Promise<CheckOutcome> {
  const { console } = checks;
  const { readPrometheusConfig } = await import('@tocsin/prometheus-config/prometheus-config.loader');
  console.out(`Checking ${file}\n`);
  const loaded = await readPrometheusConfig(text, file, process.env, {
    scraping: 'scrapes',
    isForOtherMachine: true,
    lookbackMs,
    retentionMs: checks.retentionMs,
    // `--metrics.out-of-order-window` isn't known here, so assume its default.
    lateMs: 0,
  });
  const { ruleFiles, problems, warnings } = loaded.ok
    ? await checkReferencedFiles(loaded.config)
    : { ruleFiles: [], problems: loaded.errors, warnings: [] };
  if (!loaded.ok || problems.length > 0) {
    console.err(`  FAILED: ${problems.join('\n')}\n\n`);
    return 'invalid';
  }
  for (const warning of loaded.config.warnings) console.err(`  WARNING: ${formatFinding(file, warning)}\n`);
  for (const warning of warnings) console.err(`  WARNING: ${warning}: scrapes fail until it can be read\n`);
  if (ruleFiles.length > 0) console.out(`  SUCCESS: ${ruleFiles.length} rule files found\n`);
  console.out(` SUCCESS: ${file} is valid prometheus config file syntax\n\n`);
  if (ruleFiles.length === 0) return 'valid';
  const { checkRuleFiles } = await import('../rules/check-rules');
  return checkRuleFiles(ruleFiles, { ...checks, nameMode: loaded.config.nameMode });
}

/**
 * Finds the rule files, and checks that all files that the configuration refers to are readable. An unreadable file
 * is listed in `problems`, or in `warnings` if it is a scrape job's file that promtool doesn't require.
 */
async function checkReferencedFiles(
  config: PrometheusConfig,
): Promise<Record<'ruleFiles' | 'problems' | 'warnings', string[]>> {
  const { expandRulePattern } = await import('@tocsin/evaluator/rules');
  const ruleFiles = new Set<string>();
  const problems: string[] = [];
  const warnings: string[] = [];
  for (const pattern of config.ruleFiles) {
    try {
      for (const file of await expandRulePattern(pattern)) ruleFiles.add(file);
    } catch (error) {
      problems.push(describeError(error));
    }
  }
  const receivers = [...config.alertmanagers, ...config.remoteWrites];
  for (const section of [...receivers, ...(config.scraping?.configs ?? [])]) {
    const { authorization, tls } = section.http;
    for (const file of listSecretFiles(section.http)) {
      // A scrape job's missing file is only a warning, except for the three files that promtool also requires.
      const isNeeded =
        !('jobName' in section) || [authorization?.credentialsFile, tls.certFile, tls.keyFile].includes(file);
      await access(file).catch((error: unknown) =>
        (isNeeded ? problems : warnings).push(`${file}: ${describeFileError(error)}`),
      );
    }
  }
  // Create the HTTP clients as a server does at startup, to detect invalid certificates and keys.
  const { HttpClient } = await import('@tocsin/http/client/http-client');
  try {
    for (const { http } of problems.length > 0 ? [] : receivers) await new HttpClient(http, HTTP_OPTIONS).close();
  } catch (error) {
    problems.push(describeError(error));
  }
  return { ruleFiles: [...ruleFiles], problems, warnings };
}

function listSecretFiles({ basicAuth, authorization, oauth2, tls }: HttpConfig): string[] {
  return [
    basicAuth?.usernameFile,
    basicAuth?.passwordFile,
    authorization?.credentialsFile,
    oauth2?.clientSecretFile,
    oauth2?.signedGrant?.keyFile,
    ...[tls.caFile, tls.certFile, tls.keyFile],
  ].filter((file): file is string => Boolean(file));
}
