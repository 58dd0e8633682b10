// Connects to a datasource, and evaluates rules over its past data.
export { loadEvaluatorFiles } from '../config/evaluator-files.loader';
export { DatasourceServers } from '../datasource/datasource-servers.client';
export { PrometheusClient } from '../datasource/prometheus.client';
export {
  ChangeReplay,
  type ReplayChangesOptions,
  type TestedRules,
  type UntestedRules,
} from '../dry-runs/replay/replay-changes.task';
export { type FiringPeriod, type ReplayReport, RuleReplay } from '../dry-runs/replay/replay-rules.task';
export { compareRuleVersions, type NamedAlertingRules, type RuleVersion } from '../dry-runs/replay/rule-changes';
export { sentLabels } from '../sending/alerts-to-send';
