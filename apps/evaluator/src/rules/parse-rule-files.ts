import { createHash } from 'node:crypto';
import { runAtOnce, type Sliced } from '@tocsin/common/time/slices';
import { type ReadableText, textsInFile } from '@tocsin/config/manifests';
import { messageOf, type YamlFinding } from '@tocsin/config/yaml-document';
import { compileRules, type RuleDefaults } from './compile-rules';
import { ruleMistakes } from './lint-rules';
import { readRuleFileInSlices, type RuleReadOptions } from './read-rule-file';
import { groupIdOf, type RuleGroup } from './rule-group';
import { RuleTemplates } from './rule-template';
import type { RuleText } from './rule-texts.loader';
import { rulesInManifest } from './rules-in-manifest';
import { splitGroups } from './split-groups';

export type LoadedRules =
  { ok: true; groups: readonly RuleGroup[]; warnings: readonly string[] } | { ok: false; errors: readonly string[] };

type ParsedRules =
  | { ok: true; groups: readonly RuleGroup[]; warnings: readonly YamlFinding[] }
  | { ok: false; findings: readonly YamlFinding[] };

export interface RuleParseOptions extends RuleReadOptions {
  readonly defaults: RuleDefaults;
  /** How long the metrics that rules read are kept, ms. Default: unknown. */
  readonly retentionMs?: number;
}

/** Remembers the rule files of the last load, so that a reload parses only those that have changed: usually one of many. */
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

/** Parses the files of a load; reports the errors of all. `parsed`: from earlier loads. */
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
      groups.push(...loaded.groups);
      warnings.push(...loaded.warnings);
    } else errors.push(...loaded.errors);
  }
  parsed.endLoad();
  return errors.length > 0 ? { ok: false, errors } : { ok: true, groups, warnings };
}

/** Reads a rule file from its text. */
export function parseRuleFile(file: string, text: string, options: RuleParseOptions): LoadedRules {
  return withTexts(file, runAtOnce(parseRuleFileInSlices(file, text, options)));
}

function withTexts(file: string, parsed: ParsedRules): LoadedRules {
  const texts = (findings: readonly YamlFinding[]) => findings.map((finding) => ruleFindingText(file, finding));
  return parsed.ok ? { ...parsed, warnings: texts(parsed.warnings) } : { ok: false, errors: texts(parsed.findings) };
}

function* parseRuleFileInSlices(file: string, text: string, options: RuleParseOptions): Sliced<ParsedRules> {
  const templates = new RuleTemplates(options.defaults.templates);
  const groups: RuleGroup[] = [];
  const warnings: YamlFinding[] = [];
  const findings: YamlFinding[] = [];
  const texts = yield* textsInFile(text, rulesInManifest);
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
  return { ...group, file, id: groupIdOf(file, group.name) };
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

/** Null if there is anything to report, because positions are those in the whole file. */
function* parseGroupByGroup(
  file: string,
  text: string,
  options: RuleParseOptions,
  templates: RuleTemplates,
): Sliced<ParsedRules | null> {
  const groups: RuleGroup[] = [];
  const names = new Set<string>();
  for (const part of splitGroups(text) ?? []) {
    const parsed = yield* parseText(file, part, options, templates);
    if (!parsed.ok || parsed.warnings.length > 0) return null;
    for (const group of parsed.groups) {
      groups.push(group);
      names.add(group.name);
    }
  }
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
  const mistakes = yield* ruleMistakes(file, read, options.retentionMs ?? Infinity);
  return { ok: true, groups, warnings: [...read.warnings, ...mistakes] };
}

/** Formats a finding like Prometheus does for rule files. */
export function ruleFindingText(file: string, finding: YamlFinding): string {
  return `${file}: ${finding.line}:${finding.column}: ${messageOf(finding)}`;
}
