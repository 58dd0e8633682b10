import { describeError } from '@tocsin/common/log/log';
import { runToCompletion } from '@tocsin/common/time/slices';
import { type ExtractedConfigText, extractTexts } from '@tocsin/config/manifests';
import {
  type Datasource,
  describeDuplicateRules,
  type ExpressionLanguage,
  extractRuleTexts,
  findDuplicatesAcrossFiles,
  findUnknownSeries,
  formatRuleFinding,
  lintRule,
  type LocatedRule,
  locateRules,
  readRuleFile,
  readRuleText,
  RULE_LINTS,
  RULE_MISTAKES,
  type RuleLint,
  type RuleText,
} from '@tocsin/evaluator/rules';
import { toFailure } from '@tocsin/go/failure';
import type { LabelNameMode } from '@tocsin/labels/label-set';
import { HTTP_OPTIONS } from '../client/call-api';
import type { Console, RunCommand } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { describeInput, readInput, STANDARD_INPUT } from '../command-line/read-input';
import { toLines } from '../command-line/text-output';
import { readDatasourceOptions } from '../options/datasource-options';

/**
 * Runs `tocsin check rules`, with promtool's output and exit codes: 1 for errors, 3 for lint errors with
 * `--lint-fatal`. Unlike promtool, it fails if none of the files has a rule.
 */
export const checkRules: RunCommand = async (flags, files, console) => {
  const datasource = await openDatasource(flags);
  try {
    const outcome = await checkRuleFiles(files, {
      nameMode: 'utf8',
      language: flags.choice<ExpressionLanguage>('rule.language'),
      ignoresUnknownFields: flags.isOn('ignore-unknown-fields'),
      lints: parseLints(flags, console),
      datasource,
      // Check against the built-in store's retention only if the user sets it. The rules may be meant for another
      // datasource, whose retention is unknown.
      retentionMs:
        datasource === null && flags.isSet('metrics.retention') ? flags.durationMs('metrics.retention') : Infinity,
      console,
    });
    if (outcome === 'no rules') console.err('tocsin: error: found no rules to check\n');
    if (outcome === 'invalid' || outcome === 'no rules') return 1;
    return outcome === 'lint errors' && flags.isOn('lint-fatal') ? 3 : 0;
  } finally {
    await datasource?.close();
  }
};

/** Creates a client for `--datasource.url`. Null if that flag isn't set. */
async function openDatasource(flags: FlagValues) {
  const options = readDatasourceOptions(flags);
  if (options === null) return null;
  const { DatasourceServers, PrometheusClient } = await import('@tocsin/evaluator/replay');
  return new PrometheusClient(new DatasourceServers(options, HTTP_OPTIONS));
}

/** The settings with which `checkRuleFiles` validates and lints rule files. */
export interface RuleChecks {
  readonly nameMode: LabelNameMode;
  readonly language: ExpressionLanguage;
  readonly ignoresUnknownFields: boolean;
  readonly lints: ReadonlySet<RuleLint>;
  /** The datasource for the `unknown-series` lint, which is skipped if this is null. */
  readonly datasource: Datasource | null;
  /** How long the metrics that the rules read are kept, ms. */
  readonly retentionMs: number;
  readonly console: Console;
}

export type CheckOutcome = 'valid' | 'lint errors' | 'invalid' | 'no rules';

/** Checks rule files, or standard input if there are none, and prints the results. Returns the worst outcome. */
export async function checkRuleFiles(files: readonly string[], checks: RuleChecks): Promise<CheckOutcome> {
  const { console, lints, datasource } = checks;
  const all: LocatedRule[] = [];
  let outcome: CheckOutcome = 'valid';
  for (const file of files.length === 0 ? [STANDARD_INPUT] : files) {
    console.out(`Checking ${describeInput(file)}\n`);
    const checked = await checkOne(file, checks);
    if (checked.problems.length > 0) console.err(`  FAILED:\n${toLines(checked.problems)}`);
    else if (checked.rules.length > 0 || files.length > 1)
      console.out(`  SUCCESS: ${checked.rules.length} rules found\n`);
    console.out('\n');
    all.push(...checked.rules);
    if (checked.outcome !== 'valid' && outcome !== 'invalid') outcome = checked.outcome;
  }
  if (outcome === 'valid' && all.length === 0) return 'no rules';
  const lintErrors = lints.has('duplicates-across-files') ? findDuplicatesAcrossFiles(all) : [];
  if (datasource !== null && lints.has('unknown-series')) {
    const { problems, hasFailed } = await findUnknownSeries(all, datasource, Date.now());
    lintErrors.push(...problems);
    if (hasFailed) outcome = 'invalid';
  }
  if (lintErrors.length === 0) return outcome;
  console.err(`All files\n  FAILED:\n${lintErrors.map((text) => `lint error ${text}\n`).join('')}`);
  return outcome === 'invalid' ? outcome : 'lint errors';
}

async function readStandardInput(): Promise<RuleText> {
  try {
    return { ok: true, text: await readInput(STANDARD_INPUT) };
  } catch (error) {
    return toFailure(describeError(error));
  }
}

interface CheckedFile {
  readonly outcome: CheckOutcome;
  readonly problems: readonly string[];
  readonly rules: readonly LocatedRule[];
}

/** Checks one file. If it holds Kubernetes manifests, it can contain several rule files. */
async function checkOne(file: string, checks: RuleChecks): Promise<CheckedFile> {
  const name = describeInput(file);
  const content = file === STANDARD_INPUT ? await readStandardInput() : await readRuleText(file, HTTP_OPTIONS);
  if (!content.ok) return { outcome: 'invalid', problems: [`${name}: ${content.error}`], rules: [] };
  const checked = runToCompletion(extractTexts(content.text, extractRuleTexts)).map((text) =>
    checkText(name, text, checks),
  );
  const outcomes = new Set(checked.map(({ outcome }) => outcome));
  return {
    outcome: (['invalid', 'lint errors'] as const).find((outcome) => outcomes.has(outcome)) ?? 'valid',
    problems: checked.flatMap(({ problems }) => problems),
    rules: checked.flatMap(({ rules }) => rules),
  };
}

function checkText(name: string, text: ExtractedConfigText, checks: RuleChecks): CheckedFile {
  const { lints, retentionMs, console, ...options } = checks;
  const read = text.ok ? readRuleFile(text.text, { ...options, ...(text.inFile && { inFile: text.inFile }) }) : text;
  if (!read.ok) {
    return { outcome: 'invalid', problems: read.findings.map((one) => formatRuleFinding(name, one)), rules: [] };
  }
  for (const warning of read.warnings) console.err(`WARNING: ${formatRuleFinding(name, warning)}\n`);
  if (read.rules.groups.some(({ type }) => type === 'vlogs')) {
    const advice = 'run them with tocsin rules try, on an evaluator whose --datasource.url leads to VictoriaLogs';
    console.err(`WARNING: ${name}: the LogsQL expressions in groups of type vlogs were not checked; ${advice}\n`);
  }
  const rules = locateRules(name, read);
  const others = rules.flatMap((rule) => {
    return lintRule(rule, (lint) => RULE_MISTAKES.has(lint) && !lints.has(lint), retentionMs);
  });
  for (const mistake of others) console.err(`WARNING: ${mistake}\n`);
  const duplicates = lints.has('duplicate-rules') ? describeDuplicateRules(rules) : null;
  const lintErrors = [
    ...(duplicates === null ? [] : [duplicates]),
    ...rules.flatMap((rule) => lintRule(rule, (lint) => lints.has(lint), retentionMs)),
  ];
  return {
    outcome: lintErrors.length > 0 ? 'lint errors' : 'valid',
    problems: lintErrors.map((text) => `lint error ${text}`),
    rules,
  };
}

/** Parses `--lint=NAME,…`. Unknown names are a warning, as in promtool. */
function parseLints(flags: FlagValues, console: Console): ReadonlySet<RuleLint> {
  const lints = new Set<RuleLint>();
  for (const name of flags.text('lint').split(',').filter(Boolean)) {
    const known = RULE_LINTS.find((lint) => lint === name);
    if (name === 'all') for (const lint of RULE_LINTS) lints.add(lint);
    else if (known !== undefined) lints.add(known);
    else if (name !== 'none') console.out(`WARNING: unknown lint option: "${name}"\n`);
  }
  return lints;
}
