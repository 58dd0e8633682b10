// Loads and runs the unit tests of rules.
export { formatAllSeries } from '../dry-runs/rule-tests/rule-test-series.store';
export { formatTestFailure } from '../dry-runs/rule-tests/rule-test-text';
export { loadRuleTests, loadTestedRules } from '../dry-runs/rule-tests/rule-test.loader';
export { getLastEvalTimeMs, type RuleTest, type RuleTestFile } from '../dry-runs/rule-tests/rule-test.schema';
export { runRuleTest } from '../dry-runs/rule-tests/run-rule-test.task';
