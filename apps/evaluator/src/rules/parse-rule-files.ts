import { createHash, hash } from 'node:crypto';
import { runToCompletion, type Sliced } from '@tocsin/common/time/slices';
import {
  extractManifestFiles,
  type Manifest,
  type ReadableText,
  extractManifestSpec,
  type ExtractedConfigText,
  extractTexts,
} from '@tocsin/config/manifests';
import { formatFindingMessage, type InvalidYaml, type YamlFinding } from '@tocsin/config/yaml-document';
import type { Failures, Result } from '@tocsin/go/failure';
import { isRuleFile } from '@tocsin/prometheus-config/prometheus-config';
import { isSeq } from 'yaml';
import { compileRules, type RuleDefaults } from './compile-rules';
import { findRuleMistakes } from './lint-rules';
import { readRuleFileInSlices, type RuleReadOptions } from './read-rule-file';
import { toGroupId, type RuleGroup } from './rule-group';
import { RuleTemplates } from './rule-template';
import type { RuleText } from './rule-texts.loader';

export type LoadedRules = Result<{ groups: readonly RuleGroup[]; warnings: readonly string[] }, Failures>;

type ParsedRules = Result<{ groups: readonly RuleGroup[]; warnings: readonly YamlFinding[] }, InvalidYaml>;

export interface RuleParseOptions extends RuleReadOptions {
  readonly defaults: RuleDefaults;
  /** How long the metrics that rules read are kept, ms. Default: unknown. */
  readonly retentionMs?: number;
}

/** A cache of parsed rule files, so that a reload parses only the files that have changed. */
export class ParsedRuleFiles {
  private known = new Map<string, ParsedRules>();
  private loading = new Map<string, ParsedRules>();

  *parse(file: string, text: string, options: RuleParseOptions): Sliced<ParsedRules> {
    const { nameMode, language, defaults } = options;
    const { templates, ...others } = defaults;
    const settings = JSON.stringify([file, nameMode, language, others, templates?.version]);
    const key = createHash('sha256').update(settings).update(text).digest('base64');
    const rules = this.known.get(key) ?? (yield* parseRuleFileInSlices(file, text, options));
    this.loading.set(key, rules);
    return rules;
  }

  /** Forgets files that were not parsed since the last call. */
  endLoad(): void {
    this.known = this.loading;
    this.loading = new Map();
  }
}

/** Parses all rule files, using the cache `parsed`. Returns the errors of all files, not just the first. */
export function* parseRuleFiles(
  files: ReadonlyMap<string, RuleText>,
  parsed: ParsedRuleFiles,
  options: RuleParseOptions,
): Sliced<LoadedRules> {
  const groups: RuleGroup[] = [];
  const warnings: string[] = [];
  const errors: string[] = [];
  for (const [file, read] of files) {
    const loaded = read.ok
      ? withTexts(file, yield* parsed.parse(file, read.text, options))
      : ({ ok: false, errors: [read.error] } as const);
    if (loaded.ok) {
      groups.push(...withSourceHashes(loaded.groups, read));
      warnings.push(...loaded.warnings);
    } else errors.push(...loaded.errors);
  }
  parsed.endLoad();
  return errors.length > 0 ? { ok: false, errors } : { ok: true, groups, warnings };
}

/**
 * Sets `sourceHash` if the file uses variables. Before they are expanded, the file may not be valid YAML, so this hashes
 * each group's text without comment lines and blank lines. If the groups can't be told apart, the whole file counts.
 */
function withSourceHashes(groups: readonly RuleGroup[], read: RuleText): readonly RuleGroup[] {
  if (!read.ok || read.unexpanded === undefined) return groups;
  const lines = read.unexpanded.split('\n').map((line) => line.trimEnd());
  const text = lines.filter((line) => line !== '' && !line.trimStart().startsWith('#')).join('\n');
  const parts = splitGroups(text);
  const hashes = (parts?.length === groups.length ? parts : [text]).map((part) => hash('sha256', part, 'base64url'));
  return groups.map((group, at) => ({ ...group, sourceHash: hashes[at] ?? hashes[0]! }));
}

/** Reads a rule file from its text. */
export function parseRuleFile(file: string, text: string, options: RuleParseOptions): LoadedRules {
  return withTexts(file, runToCompletion(parseRuleFileInSlices(file, text, options)));
}

function withTexts(file: string, parsed: ParsedRules): LoadedRules {
  const texts = (findings: readonly YamlFinding[]) => findings.map((finding) => formatRuleFinding(file, finding));
  return parsed.ok ? { ...parsed, warnings: texts(parsed.warnings) } : { ok: false, errors: texts(parsed.findings) };
}

function* parseRuleFileInSlices(file: string, text: string, options: RuleParseOptions): Sliced<ParsedRules> {
  const templates = new RuleTemplates(options.defaults.templates);
  const groups: RuleGroup[] = [];
  const warnings: YamlFinding[] = [];
  const findings: YamlFinding[] = [];
  const texts = yield* extractTexts(text, extractRuleTexts);
  if (texts.length === 0) {
    warnings.push({ line: 1, column: 1, path: [], message: 'the resources in this file contain no rules' });
  }
  for (const found of texts) {
    const read = found.ok ? yield* parseRules(file, found, options, templates) : found;
    if (!read.ok) {
      findings.push(...read.findings);
      continue;
    }
    // Groups of different resources can have the same name.
    groups.push(...(found.name === '' ? read.groups : read.groups.map((group) => ofResource(group, found.name))));
    warnings.push(...read.warnings);
  }
  return findings.length > 0 ? { ok: false, findings } : { ok: true, groups, warnings };
}

function ofResource(group: RuleGroup, name: string): RuleGroup {
  const file = `${group.file} (${name})`;
  return { ...group, file, id: toGroupId(file, group.name) };
}

function* parseRules(
  file: string,
  { text, inFile }: ReadableText,
  options: RuleParseOptions,
  templates: RuleTemplates,
): Sliced<ParsedRules> {
  const grouped = yield* parseGroupByGroup(file, text, options, templates);
  return grouped ?? (yield* parseText(file, text, { ...options, ...(inFile && { inFile }) }, templates));
}

/**
 * Parses one group at a time to save memory. Returns null on any error or warning, so that the caller parses the whole
 * file to get correct line numbers.
 */
function* parseGroupByGroup(
  file: string,
  text: string,
  options: RuleParseOptions,
  templates: RuleTemplates,
): Sliced<ParsedRules | null> {
  const groups: RuleGroup[] = [];
  for (const part of splitGroups(text) ?? []) {
    const parsed = yield* parseText(file, part, options, templates);
    if (!parsed.ok || parsed.warnings.length > 0) return null;
    groups.push(...parsed.groups);
  }
  const names = new Set(groups.map(({ name }) => name));
  return groups.length > 0 && names.size === groups.length ? { ok: true, groups, warnings: [] } : null;
}

function* parseText(
  file: string,
  text: string,
  options: RuleParseOptions,
  templates: RuleTemplates,
): Sliced<ParsedRules> {
  const read = yield* readRuleFileInSlices(text, options);
  if (!read.ok) return read;
  const groups = yield* compileRules(file, read.rules, options.defaults, read.expressions, templates);
  const mistakes = yield* findRuleMistakes(file, read, options.retentionMs ?? Infinity);
  return { ok: true, groups, warnings: [...read.warnings, ...mistakes] };
}

/** Formats a finding like Prometheus does for rule files. */
export function formatRuleFinding(file: string, finding: YamlFinding): string {
  return `${file}: ${finding.line}:${finding.column}: ${formatFindingMessage(finding)}`;
}

/** The first line of the list of groups. Before it, only comments are allowed. */
const START = /^(?:(?: *#.*)?\n)*groups:[ ]*\n(?:(?: *#.*)?\n)*( *)- /;

/** Starts or ends a YAML document. */
const DOCUMENT = /^(?:---|\.\.\.)/m;

/**
 * Splits a rule file into files with one group each. Returns null unless `groups` is a plain block list.
 *
 * The YAML syntax tree of thousands of rules takes more memory than the compiled rules. After splitting, each group's
 * tree can be freed before the next group is parsed.
 */
export function splitGroups(text: string): readonly string[] | null {
  const [start, indentation = ''] = START.exec(text) ?? [];
  if (start === undefined || DOCUMENT.test(text)) return null;
  // This can't match inside a multiline string, which is always indented further.
  const next = `\n${indentation}- `;
  const parts: string[] = [];
  for (let from = start.length - next.length; from >= 0;) {
    const to = text.indexOf(next, from + 1);
    parts.push(`groups:${text.slice(from, to < 0 ? undefined : to)}\n`);
    from = to;
  }
  return parts;
}

/** Extracts the rule files from a Kubernetes manifest: a `PrometheusRule` or similar, a `ConfigMap`, or a `Secret`. */
export function extractRuleTexts(manifest: Manifest): ExtractedConfigText[] {
  const { kind } = manifest;
  if (kind === 'PrometheusRule' || hasRules(manifest)) return [extractManifestSpec(manifest)];
  const isHolder = kind === 'Secret' || kind === 'ConfigMap';
  return isHolder ? extractManifestFiles(manifest, (_, text) => isRuleFile(text)) : [];
}

/** Detects the rule resources of other Kubernetes operators, such as `VMRule`, by their `spec.groups[].rules`. */
function hasRules({ document, place }: Manifest): boolean {
  const groups = document.at(place, 'spec', 'groups');
  if (!isSeq(groups?.node)) return false;
  return document.items(groups.node, groups.path).some((group) => isSeq(document.at(group, 'rules')?.node));
}
