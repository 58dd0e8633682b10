import { writeFile } from 'node:fs/promises';
import {
  formatAllSeries,
  formatTestFailure,
  loadRuleTests,
  loadTestedRules,
  type RuleTest,
  type RuleTestFile,
  runRuleTest,
} from '@tocsin/evaluator/rule-tests';
import { type ExpressionLanguage, type LoadedRules, loadRuleTemplates, type RuleGroup } from '@tocsin/evaluator/rules';
import { matchString } from '@tocsin/go/text/regex';
import { HTTP_OPTIONS } from '../client/call-api';
import { type Console, requireOk, type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { type JunitSuite, formatJunitReport } from './junit-report';
import { type NotificationTester, openNotificationTester } from './test-rule-notifications';

/**
 * Runs `tocsin test rules`, with the output and exit codes of `promtool test rules`. Unlike promtool, it fails if it
 * has tested nothing. Throws a `UsageError` if `--run` is invalid or matches no test.
 */
export const testRules: RunCommand = async (flags, files, console) => {
  for (const pattern of flags.texts('run')) {
    requireOk(matchString(pattern, ''), 'run');
  }
  const suites: JunitSuite[] = [];
  let hasFailed = false;
  for (const file of files) {
    console.out(`Unit Testing:  ${file}\n`);
    const suite = await testFile(file, flags, console);
    suites.push(suite);
    const errors = [...(suite.error === null ? [] : [suite.error]), ...suite.cases.flatMap(({ failures }) => failures)];
    if (errors.length === 0) console.out(suite.cases.length > 0 ? '  SUCCESS\n' : '  SKIPPED: no test matches --run\n');
    else {
      hasFailed = true;
      console.err('  FAILED:\n');
      for (const error of errors) {
        console.err(`${error}\n`);
        console.out('\n');
      }
    }
    console.out('\n');
  }
  const junitFile = flags.text('junit');
  if (junitFile !== '') await writeFile(junitFile, formatJunitReport(suites));
  if (hasFailed) return 1;
  if (suites.every(({ cases }) => cases.length === 0)) throw new UsageError('no test matches --run');
  return 0;
};

async function testFile(path: string, flags: FlagValues, console: Console): Promise<JunitSuite> {
  const startedAt = new Date();
  const suite = { name: path, startedAt, error: null, cases: [] };
  const loaded = await loadRuleTests(path);
  if (!loaded.ok) return { ...suite, error: loaded.error };
  const { file, ruleFiles, unmatched } = loaded;
  for (const pattern of unmatched) console.err(`  WARNING: no file match pattern ${pattern}\n`);
  if (file.tests.length === 0) return { ...suite, error: 'the file has no tests' };
  const names = flags.texts('run');
  const tests = file.tests.filter(({ name }) => names.length === 0 || names.some((pattern) => isMatch(pattern, name)));
  if (tests.length === 0) return suite;
  const rules = skipRulesOnLogs(await loadRules(ruleFiles, file, flags), tests);
  for (const warning of rules.ok ? rules.warnings : []) console.err(`  WARNING: ${warning}\n`);
  const error = rules.ok ? explainEmptyRun(file, ruleFiles, rules.groups) : null;
  if (error !== null) return { ...suite, error };
  for (const name of rules.ok ? listUnknownAlerts(tests, rules.groups) : []) {
    console.err(`  WARNING: rule_files has no alert named ${name}, so a test that expects none always passes\n`);
  }
  const notifications = await openNotificationTester(path, file, flags);
  const cases = [];
  for (const test of tests) {
    cases.push({ name: test.title, failures: await runTest(test, file, rules, notifications, flags, console) });
  }
  return { ...suite, cases };
}

/** Leaves out the groups of `type: vlogs` with a warning, or fails if a test is about one of their rules. */
function skipRulesOnLogs(loaded: LoadedRules, tests: readonly RuleTest[]): LoadedRules {
  if (!loaded.ok) return loaded;
  const reason = 'rule tests run only PromQL, not the LogsQL of type vlogs';
  const skipped = loaded.groups.filter(({ rules }) => rules.some(({ isOnLogs }) => isOnLogs));
  const isTested = (name: string) =>
    tests.some(
      ({ alerts, expressions }) =>
        alerts.some(({ alertname }) => alertname === name) ||
        expressions.some(({ expression }) => expression.split(/[^\w:]/).includes(name)),
    );
  const tested = skipped.flatMap(({ rules }) => rules.filter(({ name }) => isTested(name)));
  const errors = tested.map(({ name }) => `cannot test ${name}: ${reason}; use tocsin rules try instead`);
  if (errors.length > 0) return { ok: false, errors };
  return {
    ...loaded,
    groups: loaded.groups.filter((group) => !skipped.includes(group)),
    warnings: [...loaded.warnings, ...skipped.map(({ name }) => `group ${name} is skipped: ${reason}`)],
  };
}

/** Returns why the tests of a file would pass without examining anything, or null if they examine something. */
function explainEmptyRun(
  { tests, ruleFiles: patterns }: RuleTestFile,
  ruleFiles: readonly string[],
  groups: readonly RuleGroup[],
): string | null {
  if (patterns.length > 0 && ruleFiles.length === 0) return 'rule_files matches no file';
  if (tests.some(({ expressions }) => expressions.length > 0)) return null;
  const rules = groups.flatMap((group) => group.rules);
  if (tests.some(({ notifications }) => notifications.length > 0))
    return rules.length > 0 ? null : 'there are no rules to test';
  const tested = new Set(tests.flatMap(({ alerts }) => alerts.map(({ alertname }) => alertname)));
  if (tested.size === 0) return 'no test has alert_rule_test, promql_expr_test, or exp_notifications';
  return rules.some(({ name }) => tested.has(name))
    ? null
    : `rule_files has none of the tested alerts: ${[...tested].join(', ')}`;
}

/** Lists the tested alert names that no rule has. As in promtool, they don't fail a test that expects no alerts. */
function listUnknownAlerts(tests: readonly RuleTest[], groups: readonly RuleGroup[]): string[] {
  const known = new Set(groups.flatMap(({ rules }) => rules.map(({ name }) => name)));
  const tested = new Set(tests.flatMap(({ alerts }) => alerts.map(({ alertname }) => alertname)));
  return [...tested].filter((name) => !known.has(name));
}

function isMatch(pattern: string, text: string): boolean {
  const result = matchString(pattern, text);
  return result.ok && result.isMatch;
}

async function loadRules(ruleFiles: readonly string[], file: RuleTestFile, flags: FlagValues): Promise<LoadedRules> {
  const shared = await loadRuleTemplates(flags.texts('rule.templates'));
  if (!shared.ok) return shared;
  return loadTestedRules(ruleFiles, file, {
    defaults: {
      intervalMs: file.intervalMs,
      queryOffsetMs: 0,
      templates: shared.templates,
      addsGroupLabel: flags.isOn('rule.alertgroup-label'),
    },
    nameMode: 'utf8',
    language: flags.choice<ExpressionLanguage>('rule.language'),
    ignoresUnknownFields: flags.isOn('ignore-unknown-fields'),
    http: HTTP_OPTIONS,
  });
}

/** Returns the texts of all failures. */
async function runTest(
  test: RuleTest,
  file: RuleTestFile,
  rules: LoadedRules,
  notifications: NotificationTester,
  flags: FlagValues,
  console: Console,
): Promise<readonly string[]> {
  if (!rules.ok) return rules.errors;
  const debug = flags.isOn('debug') ? (text: string) => console.err(`DEBUG: ${text}\n`) : null;
  const startedMs = performance.now();
  debug?.(`Starting test ${test.title}`);
  const delayedNameRemoval = flags.text('rule.language') === 'experimental';
  const run = await runRuleTest(test, { ...file, delayedNameRemoval }, rules.groups);
  const failures = run.failures.map((failure) => formatTestFailure(failure, test.name, flags.isOn('diff')));
  failures.push(...(await notifications(test, run.sent)));
  if (debug !== null) {
    debug(`Dump of all data (input_series and rules):\n${formatAllSeries(run.series)}`);
    debug(`Test ${test.title} finished, took ${(performance.now() - startedMs).toFixed(1)}ms`);
  }
  return failures;
}
