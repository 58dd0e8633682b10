// Reads, checks, and lints rule files.
export type { Datasource } from '../datasource/datasource';
export type { ExpressionLanguage } from '../rules/check-rule-file';
export {
  describeDuplicateRules,
  findDuplicatesAcrossFiles,
  lintRule,
  type LocatedRule,
  locateRules,
  RULE_LINTS,
  RULE_MISTAKES,
  type RuleLint,
} from '../rules/lint-rules';
export { extractRuleTexts, formatRuleFinding, type LoadedRules } from '../rules/parse-rule-files';
export { readRuleFile } from '../rules/read-rule-file';
export type { RuleGroup } from '../rules/rule-group';
export {
  expandRulePattern,
  isRuleUrl,
  loadRuleTemplates,
  readRuleText,
  type RuleText,
} from '../rules/rule-texts.loader';
export { findUnknownSeries } from '../rules/unknown-series.service';
