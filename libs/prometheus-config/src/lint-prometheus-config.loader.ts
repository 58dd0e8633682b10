import { dirname, join, normalize } from 'node:path';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { runInSlices } from '@tocsin/common/time/slices';
import type { Decoder } from '@tocsin/config/decode';
import { expandBraces, hasWildcard } from '@tocsin/config/file-pattern';
import { globFilesDeep, diagnoseUnmatchedPattern } from '@tocsin/config/file-pattern.loader';
import { findPlaceholders } from '@tocsin/config/find-placeholders';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { VARIABLE_NOT_REPLACED } from '@tocsin/config/variables';
import {
  getSourceText,
  markAsLosingAlerts,
  type YamlDocument,
  type YamlFinding,
  type YamlPath,
  type YamlLocation,
} from '@tocsin/config/yaml-document';
import { resolveFile } from '@tocsin/http/client/http-config';
import { isMap, isScalar, isSeq } from 'yaml';
import { toFinding } from './decoders';
import { describeInvalidAddress, isTargetAddress } from './discovery/discovered-endpoints';
import { isRuleFile } from './prometheus-config';
import type { Scraping } from './prometheus-config.schema';

/** The settings from flags that a `prometheus.yml` is checked against. Checks for omitted settings are skipped. */
export interface LintOptions {
  /** Defaults to `does not scrape`. */
  readonly scraping?: Scraping;
  /** Whether the configuration is meant for another machine, where other directories may exist. Defaults to false. */
  readonly isForOtherMachine?: boolean;
  /** The lookback delta of queries. */
  readonly lookbackMs?: number;
  /** The out-of-order window of the built-in metrics store. */
  readonly lateMs?: number;
  /** The retention of the metrics that rules read. */
  readonly retentionMs?: number;
}

/**
 * Finds values that cannot work, targets that are scraped too rarely, settings that flags replace, and patterns that
 * match no file.
 */
export async function lintPrometheusConfig(
  file: string,
  document: YamlDocument,
  decoder: Decoder<unknown>,
  {
    scraping = 'does not scrape',
    isForOtherMachine = false,
    lookbackMs = Infinity,
    lateMs = Infinity,
    retentionMs = Infinity,
  }: LintOptions,
): Promise<YamlFinding[]> {
  const findings = await lintValues(document, decoder, scraping);
  findings.push(...rareScrapes(document, lookbackMs));
  findings.push(...setByFlag(document, ['out_of_order_time_window'], '--metrics.out-of-order-window', lateMs));
  findings.push(...setByFlag(document, ['retention', 'time'], '--metrics.retention', retentionMs));
  const directory = dirname(file);
  const patterns = [
    ...placesAt(document, ['rule_files', '*']).map((place) => ({ place, similar: /\.(?:ya?ml|rules?)$/ })),
    ...placesAt(document, ['alerting', 'alertmanagers', '*', 'file_sd_configs', '*', 'files', '*']).map((place) => ({
      place,
      similar: /\.(?:ya?ml|json)$/,
    })),
  ];
  const except = new Set([normalize(file)]);
  const unmatched = [];
  for (const { place, similar } of patterns) {
    const pattern = resolveFile(getScalarText(place), directory);
    const files = await globFilesDeep(pattern);
    for (const found of files) except.add(found);
    // Don't warn about a missing rule file whose path has no wildcard, because loading it reports an error anyway.
    const isError = place.path[0] === 'rule_files' && !isPattern(pattern);
    if (files.length === 0 && !isError) unmatched.push({ place, pattern, similar });
  }
  for (const { place, pattern, similar } of unmatched) {
    const reason = await diagnoseUnmatchedPattern(pattern, { similar, directory, except, isForOtherMachine });
    if (reason.kind !== 'mistake') continue;
    const finding = toFinding(document, place, reason.message);
    const missesRules = place.path[0] === 'rule_files' && (await hasRulesBeside(pattern, except));
    findings.push(missesRules ? markAsLosingAlerts(finding) : finding);
  }
  return findings;
}

/** Tells a misspelled pattern from one for optional files: whether its directory has rules that aren't `loaded`. */
async function hasRulesBeside(pattern: string, loaded: ReadonlySet<string>): Promise<boolean> {
  for (const file of await globFilesDeep(join(dirname(pattern), '*.{yml,yaml,rule,rules}'))) {
    if (!loaded.has(file) && isRuleFile(await readTextFile(file).catch(() => ''))) return true;
  }
  return false;
}

/** Finds placeholders, variables, and parts of URLs in the wrong setting. Also for `scrape_config_files`. */
export async function lintValues(
  document: YamlDocument,
  decoder: Decoder<unknown>,
  scraping: Scraping,
): Promise<YamlFinding[]> {
  const placeholders = await runInSlices(findPlaceholders(decoder, document, 'everywhere'));
  const jobs = placesAt(document, ['scrape_configs', '*']);
  // Check addresses only in jobs without relabeling, which could turn any string into a valid address.
  const plain = jobs.filter((job) => placesAt(document, ['relabel_configs', '*'], [job]).length === 0);
  const check = (from: readonly YamlLocation[], path: readonly string[], problemOf: (text: string) => string | null) =>
    placesAt(document, path, from).flatMap((place) => {
      // Skip values that contain a variable, which are reported as unexpanded instead.
      const message = /\$\{/.test(getScalarText(place)) ? null : problemOf(getScalarText(place));
      return message === null ? [] : [toFinding(document, place, message)];
    });
  const invalidTargets = check(plain, ['static_configs', '*', 'targets', '*'], targetProblem);
  return [
    ...placeholders.filter((finding) => !isReplaced(finding, document)),
    ...(scraping === 'scrapes' ? invalidTargets.map(markAsLosingAlerts) : invalidTargets),
    ...check(jobs, ['metrics_path'], pathProblem),
    ...check(jobs, ['scheme'], (text) => (/^(?:https?|)$/i.test(text) ? null : 'write scheme: http or scheme: https')),
  ].map(withVariableAdvice);
}

/** Returns whether a `${NAME}` is legitimate here: in `external_labels`, or as a named group of a relabeling regex. */
function isReplaced({ path }: YamlFinding, document: YamlDocument): boolean {
  const [regex] = placesAt(document, [...path.slice(0, -1), 'regex']);
  return path[1] === 'external_labels' || (regex !== undefined && /\(\?P?</.test(getScalarText(regex)));
}

/** Appends advice to a finding whose message quotes an unexpanded variable. */
export function withVariableAdvice(finding: YamlFinding): YamlFinding {
  const { message } = finding;
  const isSaid = message.endsWith(VARIABLE_NOT_REPLACED);
  if (!isSaid && !/\$\{[A-Za-z_]\w*\}/.test(message)) return finding;
  const advice = 'write the value, or let envsubst fill it in before the start';
  return { ...finding, message: `${message}${isSaid ? '' : `: ${VARIABLE_NOT_REPLACED}`}: ${advice}` };
}

function targetProblem(address: string): string | null {
  if (/[${]/.test(address)) return `the target contains a variable: ${VARIABLE_NOT_REPLACED}`;
  // IPv6 addresses may have a zone, which URLs don't allow.
  return isTargetAddress(address.replace(/%\w+\]/, ']')) ? null : describeInvalidAddress(address, 'metrics_path');
}

function pathProblem(text: string): string | null {
  if (text.includes('://') && !text.startsWith('/'))
    return 'metrics_path is only the path: write the rest of the URL into scheme and targets';
  if (!text.includes('?')) return null;
  const example = "params: {module: ['http_2xx']}";
  return `the ? is sent as a part of the path: write metrics_path: ${text.split('?')[0]}, and what follows into params, as in ${example}`;
}

/**
 * Finds scrape intervals that reach the lookback delta. Source: `promtool check config
 * --lint=too-long-scrape-interval`.
 */
function rareScrapes(document: YamlDocument, lookbackMs: number): YamlFinding[] {
  const intervalOf = (job: YamlLocation) => placesAt(document, ['scrape_interval'], [job]);
  const intervals = placesAt(document, ['scrape_configs', '*']).map(intervalOf);
  const isInherited = intervals.some((own) => own.length === 0);
  const used = [...(isInherited ? placesAt(document, ['global', 'scrape_interval']) : []), ...intervals.flat()];
  return used.flatMap((place) => {
    const interval = parsePrometheusDuration(getScalarText(place));
    if (!interval.ok || interval.ms < lookbackMs) return [];
    const found = `queries only find samples of the last ${formatPrometheusDuration(lookbackMs)}`;
    const message = `series are missing between two scrapes, because ${found}: shorten the interval, or increase --query.lookback-delta`;
    return [toFinding(document, place, message)];
  });
}

/** Warns about a `storage.tsdb` duration that Tocsin ignores, if it is longer than the flag that applies instead. */
function setByFlag(document: YamlDocument, path: readonly string[], flag: string, flagMs: number): YamlFinding[] {
  return placesAt(document, ['storage', 'tsdb', ...path]).flatMap((place) => {
    const wanted = parsePrometheusDuration(getScalarText(place));
    if (!wanted.ok || wanted.ms <= flagMs) return [];
    const message = `${path.join('.')} has no effect: set ${flag} instead`;
    return [toFinding(document, place, message)];
  });
}

/** Returns the values at a path, in which `*` stands for all items of a list. */
function placesAt(
  document: YamlDocument,
  path: YamlPath,
  from: readonly YamlLocation[] = [document.root],
): readonly YamlLocation[] {
  return path.reduce<readonly YamlLocation[]>(
    (places, step) =>
      places.flatMap(({ node, path }) => {
        if (isSeq(node)) return document.items(node, path).filter((_, at) => step === '*' || step === at);
        if (!isMap(node)) return [];
        return document.entries(node, path).flatMap(({ key, value }) => (key === step ? [value] : []));
      }),
    from,
  );
}

function getScalarText({ node }: YamlLocation): string {
  return isScalar(node) ? getSourceText(node) : '';
}

function isPattern(path: string): boolean {
  return !/^\w+:\/\//.test(path) && (hasWildcard(path) || expandBraces(path).length > 1);
}
