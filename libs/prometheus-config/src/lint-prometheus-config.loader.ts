import { dirname, normalize } from 'node:path';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { runInSlices } from '@tocsin/common/time/slices';
import type { Decoder } from '@tocsin/config/decode';
import { alternatives, hasWildcard } from '@tocsin/config/file-pattern';
import { filesMatchingDeep } from '@tocsin/config/file-pattern.loader';
import { findPlaceholders } from '@tocsin/config/find-placeholders';
import { whyUnmatched } from '@tocsin/config/unmatched-pattern.loader';
import { sourceText, type YamlDocument, type YamlFinding, type YamlPlace } from '@tocsin/config/yaml-document';
import { resolveFile } from '@tocsin/http/client/http-config';
import { whyNoAddress } from '@tocsin/http/client/plain-reason';
import { isMap, isScalar, isSeq } from 'yaml';

export interface LintOptions {
  /** See `PatternUse`. Default false. */
  readonly isForOtherMachine?: boolean;
  /** How old the latest sample of a series may be in a query, ms. Default: unknown. */
  readonly lookbackMs?: number;
  /** How late samples may come, ms. Default: unknown. */
  readonly lateMs?: number;
  /** How long the metrics that rules read are kept, ms. Default: unknown. */
  readonly retentionMs?: number;
}

/** Finds secrets that are placeholders, targets that cannot be reached or are scraped too rarely, settings that flags replace, and
 *  patterns that match no file. */
export async function lintPrometheusConfig(
  file: string,
  document: YamlDocument,
  decoder: Decoder<unknown>,
  { isForOtherMachine = false, lookbackMs = Infinity, lateMs = Infinity, retentionMs = Infinity }: LintOptions,
): Promise<YamlFinding[]> {
  const findings = await runInSlices(findPlaceholders(decoder, document, 'in secrets'));
  findings.push(...unreachableTargets(document), ...rareScrapes(document, lookbackMs));
  findings.push(...setByFlag(document, ['out_of_order_time_window'], '--metrics.out-of-order-window', lateMs));
  findings.push(...setByFlag(document, ['retention', 'time'], '--metrics.retention', retentionMs));
  const folder = dirname(file);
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
    const pattern = resolveFile(textOf(place), folder);
    const files = await filesMatchingDeep(pattern);
    for (const found of files) except.add(found);
    // A missing rule file without wildcard is an error.
    const isError = place.path[0] === 'rule_files' && !isPattern(pattern);
    if (files.length === 0 && !isError) unmatched.push({ place, pattern, similar });
  }
  for (const { place, pattern, similar } of unmatched) {
    const reason = await whyUnmatched(pattern, { similar, folder, except, isForOtherMachine });
    if (reason.kind !== 'mistake') continue;
    findings.push({ ...document.position(place.offset), path: place.path, message: reason.message });
  }
  return findings;
}

function unreachableTargets(document: YamlDocument): YamlFinding[] {
  const jobs = placesAt(document, ['scrape_configs', '*']);
  // Relabelling may turn any text into an address.
  const plain = jobs.filter((job) => placesAt(document, ['relabel_configs', '*'], [job]).length === 0);
  return placesAt(document, ['static_configs', '*', 'targets', '*'], plain).flatMap((place) => {
    const message = whyNoAddress(`http://${textOf(place)}`);
    return message === null ? [] : [{ ...document.position(place.offset), path: place.path, message }];
  });
}

/** Source: `promtool check config --lint=too-long-scrape-interval`. */
function rareScrapes(document: YamlDocument, lookbackMs: number): YamlFinding[] {
  const intervalOf = (job: YamlPlace) => placesAt(document, ['scrape_interval'], [job]);
  const intervals = placesAt(document, ['scrape_configs', '*']).map(intervalOf);
  const isInherited = intervals.some((own) => own.length === 0);
  const used = [...(isInherited ? placesAt(document, ['global', 'scrape_interval']) : []), ...intervals.flat()];
  return used.flatMap((place) => {
    const interval = parsePrometheusDuration(textOf(place));
    if (!interval.ok || interval.ms < lookbackMs) return [];
    const found = `queries only find samples of the last ${formatPrometheusDuration(lookbackMs)}`;
    const message = `series are missing between two scrapes, because ${found}: shorten the interval, or increase --query.lookback-delta`;
    return [{ ...document.position(place.offset), path: place.path, message }];
  });
}

/** Finds a duration in `storage.tsdb` that is longer than that of the flag that replaces it. */
function setByFlag(document: YamlDocument, path: readonly string[], flag: string, flagMs: number): YamlFinding[] {
  return placesAt(document, ['storage', 'tsdb', ...path]).flatMap((place) => {
    const wanted = parsePrometheusDuration(textOf(place));
    if (!wanted.ok || wanted.ms <= flagMs) return [];
    const message = `${path.join('.')} has no effect: set ${flag} instead`;
    return [{ ...document.position(place.offset), path: place.path, message }];
  });
}

/** `*` stands for all entries of a list. */
function placesAt(
  document: YamlDocument,
  path: readonly string[],
  from: readonly YamlPlace[] = [document.root],
): readonly YamlPlace[] {
  return path.reduce<readonly YamlPlace[]>(
    (places, step) =>
      places.flatMap(({ node, path }) => {
        if (step === '*') return isSeq(node) ? document.items(node, path) : [];
        if (!isMap(node)) return [];
        return document.entries(node, path).flatMap(({ key, value }) => (key === step ? [value] : []));
      }),
    from,
  );
}

function textOf({ node }: YamlPlace): string {
  return isScalar(node) ? sourceText(node) : '';
}

function isPattern(path: string): boolean {
  return !/^\w+:\/\//.test(path) && (hasWildcard(path) || alternatives(path).length > 1);
}
