import { readFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { unique } from '@tocsin/common/collections';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { ascending } from '@tocsin/common/order';
import { isBadPattern } from '@tocsin/config/file-pattern';
import { globFiles } from '@tocsin/config/file-pattern.loader';
import { type Failure, toFailure } from '@tocsin/go/failure';
import type { LoadedRules } from '../../rules/parse-rule-files';
import { RuleFiles, type RuleLoadOptions } from '../../rules/rule-files.loader';
import type { RuleGroup } from '../../rules/rule-group';
import { parseRuleTests, type RuleTestFile } from './rule-test.schema';

type LoadedRuleTests =
  | {
      readonly ok: true;
      readonly file: RuleTestFile;
      /** Paths of the rule files. */
      readonly ruleFiles: readonly string[];
      /** Patterns that match no file. */
      readonly unmatched: readonly string[];
    }
  | Failure;

/** Reads a test file and finds its rule files. */
export async function loadRuleTests(path: string): Promise<LoadedRuleTests> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    return toFailure(`open ${path}: ${describeFileError(error)}`);
  }
  const parsed = parseRuleTests(text);
  if (!parsed.ok) {
    const lines = parsed.findings.map(({ line, column, message }) => `  line ${line}:${column}: ${message}`);
    return toFailure(['yaml: unmarshal errors:', ...lines].join('\n'));
  }
  const { file } = parsed;
  const repeated = file.groupOrder.find((name, at) => file.groupOrder.indexOf(name) < at);
  if (repeated !== undefined) return toFailure(`group name repeated in evaluation order: ${repeated}`);
  const patterns = file.ruleFiles.map((pattern) => {
    return pattern === '' || isAbsolute(pattern) ? pattern : join(dirname(path), pattern);
  });
  if (patterns.some(isBadPattern)) return toFailure('syntax error in pattern');
  const found = await Promise.all(patterns.map(globFiles));
  const unmatched = patterns.filter((_, at) => found[at]?.length === 0);
  return { ok: true, file, ruleFiles: unique(found.flat()), unmatched };
}

/** Reads the rule files of a test file. Groups are in the order of their evaluation. */
export async function loadTestedRules(
  ruleFiles: readonly string[],
  { groupOrder }: Pick<RuleTestFile, 'groupOrder'>,
  options: RuleLoadOptions,
): Promise<LoadedRules> {
  const loaded = await new RuleFiles().load(ruleFiles, options);
  if (!loaded.ok) return loaded;
  const rank = ({ name }: RuleGroup): number => Math.max(0, groupOrder.indexOf(name));
  return { ...loaded, groups: loaded.groups.toSorted(ascending(rank)) };
}
