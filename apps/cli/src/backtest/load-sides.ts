import { isAbsolute, join, relative, sep } from 'node:path';
import { hasWildcard } from '@tocsin/config/file-pattern';
import { formatFinding } from '@tocsin/config/yaml-document';
import { loadEvaluatorFiles, type RuleVersion } from '@tocsin/evaluator/replay';
import { isRuleUrl } from '@tocsin/evaluator/rules';
import type { Failures, Result } from '@tocsin/go/failure';
import type { Sides } from '@tocsin/notifier/backtest';
import { loadConfig, type NotifierConfig } from '@tocsin/notifier/config';
import { HTTP_OPTIONS } from '../client/call-api';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { readConfigOptions, readRuleOptions } from '../options/local-config';

/** The contents of the files on one side of a backtest. */
export interface SideFiles {
  readonly config: NotifierConfig;
  readonly rules: RuleVersion;
}

/** `findsNoRules` says that rule files are given by patterns, and that these lead to no rules. */
type LoadedSide = Result<{ files: SideFiles; findsNoRules: boolean }, Failures>;

const NO_RULES =
  'the rule file patterns match no rules on either side; if rule_files has absolute paths, name the files as arguments';

/** Loads the files as given and from `--base`. Throws a `UsageError` with the errors of both sides. */
export async function loadSides(flags: FlagValues, ruleFiles: readonly string[]): Promise<Sides<SideFiles>> {
  const base = flags.text('base');
  if (base === '') throw new UsageError('--base is required: give the directory with the files before the change');
  const before = await loadSide(flags, ruleFiles, (path) => locateInBase(path, base));
  const after = await loadSide(flags, ruleFiles, (path) => path);
  if (before.ok && after.ok) {
    if (before.findsNoRules && after.findsNoRules) throw new UsageError(NO_RULES);
    return { before: before.files, after: after.files };
  }
  const lines = Object.entries({ before, after }).flatMap(([side, loaded]) => {
    return loaded.ok ? [] : loaded.errors.map((error) => `${side}: ${error}`);
  });
  throw new UsageError(`cannot load the files\n${lines.join('\n')}`);
}

function locateInBase(path: string, base: string): string {
  if (isRuleUrl(path)) return path;
  if (!isAbsolute(path)) return join(base, path);
  const inside = relative(process.cwd(), path);
  if (inside.split(sep)[0] !== '..') return join(base, inside);
  throw new UsageError(`${path} is outside the current directory, so --base has no copy of it; use a relative path`);
}

async function loadSide(
  flags: FlagValues,
  ruleFiles: readonly string[],
  locate: (path: string) => string,
): Promise<LoadedSide> {
  const locateFlag = (name: string): string | null => (flags.text(name) === '' ? null : locate(flags.text(name)));
  const configFile = locate(flags.text('config.file'));
  const notifier = await loadConfig(configFile, {
    ...readConfigOptions(flags),
    extensionsFile: locateFlag('extensions.file'),
    onCallFile: locateFlag('oncall.file'),
    matcherMode: 'fallback',
    isForOtherMachine: true,
  });
  const evaluator = await loadEvaluatorFiles({
    configFile: locateFlag('prometheus.config.file'),
    ruleFiles: ruleFiles.map(locate),
    ...readRuleOptions(flags),
    ruleTemplates: flags.texts('rule.templates').map(locate),
    alertmanagers: [],
    http: HTTP_OPTIONS,
  });
  if (notifier.ok && evaluator.ok) {
    const { rulePatterns, groups } = evaluator.files;
    const findsNoRules = groups.length === 0 && rulePatterns.some(hasWildcard);
    return { ok: true, files: { config: notifier.config, rules: evaluator.files }, findsNoRules };
  }
  const configErrors = notifier.ok ? [] : notifier.findings.map((finding) => formatFinding(configFile, finding));
  return { ok: false, errors: [...configErrors, ...(evaluator.ok ? [] : evaluator.errors)] };
}
