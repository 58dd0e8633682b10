import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { Datasource } from '../datasource/datasource';
import { DataCheckService } from '../evaluation/data-check.service';
import { EvaluateGroupService } from '../evaluation/evaluate-group.service';
import { EvaluateRuleService, type RuleSettings } from '../evaluation/evaluate-rule.service';
import type { EvaluationHistory } from '../evaluation/evaluation-history';
import { EvaluationReportService } from '../evaluation/evaluation-report.service';
import { RemovedRulesService } from '../evaluation/removed-rules.service';
import { ResendAlertsService } from '../evaluation/resend-alerts.service';
import { RestoreAlertsService } from '../evaluation/restore-alerts.service';
import { RuleConcurrencyLimit } from '../evaluation/run-in-order.service';
import type { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import {
  type AlertEnds,
  AlertEndsService,
  AS_PROMETHEUS,
  type MissingDataSettings,
} from '../missing-data/alert-ends.service';
import { SilentJobsService } from '../missing-data/silent-jobs.service';
import type { SeriesWriter } from '../recording/series-writer';
import type { RuleGroup } from '../rules/rule-group';
import type { External } from '../rules/rule-template';
import type { GroupEvaluator } from '../scheduling/group-scheduler.service';
import type { AlertSender } from '../sending/alert-sender';
import type { GroupStatesService } from '../state/group-states.service';
import { SystemDatasource } from '../system-alerts/system-datasource.client';
import { SYSTEM_FILE } from '../system-alerts/system-rules';

export interface EvaluationSettings extends RuleSettings, MissingDataSettings {
  /** Whether to restore alerts without stored state from `ALERTS_FOR_STATE`. */
  readonly restoresFromSeries: boolean;
  /** See `RuleConcurrencyLimit`. */
  readonly maxConcurrentRules: number;
}

export interface GroupEvaluatorParts {
  /** Null: only system alerts are evaluated. */
  readonly datasource: Datasource | null;
  readonly states: GroupStatesService;
  readonly sender: AlertSender;
  /** Null if the series of rules are not stored. */
  readonly writer: () => SeriesWriter | null;
  /** As of the last reload. */
  readonly groups: () => readonly RuleGroup[];
  /** As of the last reload. */
  readonly external: () => External;
  /** `alert_relabel_configs` as of the last reload. Default: none. */
  readonly relabelConfigs?: () => readonly RelabelConfig[];
  readonly settings: EvaluationSettings;
  readonly history: EvaluationHistory;
  readonly metrics: EvaluatorMetrics;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the evaluators of configured groups and of system alerts, which have different datasources. */
export function createGroupEvaluator(parts: GroupEvaluatorParts): GroupEvaluator {
  const { datasource, states, sender, writer, groups, external, settings, clock, log } = parts;
  const { resendDelayMs } = settings;
  const concurrencyLimit = new RuleConcurrencyLimit(settings.maxConcurrentRules);
  const relabelConfigs = parts.relabelConfigs ?? (() => []);
  const sendSettings = () => ({ resendDelayMs, external: external(), relabelConfigs: relabelConfigs() });
  const evaluatorOf = (source: Datasource, ends: AlertEnds, restoreToleranceMs: number): EvaluateGroupService => {
    return new EvaluateGroupService({
      ...parts,
      rules: new EvaluateRuleService({ ...parts, datasource: source, dataCheck: new DataCheckService(source), ends }),
      restore: new RestoreAlertsService(source, external, restoreToleranceMs),
      resend: new ResendAlertsService(sender, sendSettings, clock),
      removedRules: new RemovedRulesService(states, sender, writer, groups, external, clock),
      concurrencyLimit,
      report: new EvaluationReportService(parts.history, log),
    });
  };
  const silentJobs = datasource && new SilentJobsService(datasource);
  const systemDatasource = new SystemDatasource(groups, states, silentJobs, clock);
  const ofSystemAlerts = evaluatorOf(systemDatasource, silentJobs ?? AS_PROMETHEUS, 0);
  const restoreToleranceMs = settings.restoresFromSeries ? settings.forOutageToleranceMs : 0;
  const ends = datasource && new AlertEndsService({ datasource, groups, external, relabelConfigs, settings });
  const ofFiles = datasource && ends && evaluatorOf(datasource, ends, restoreToleranceMs);
  const evaluatorFor = ({ file }: RuleGroup): EvaluateGroupService => {
    return file === SYSTEM_FILE ? ofSystemAlerts : (ofFiles ?? ofSystemAlerts);
  };
  return {
    evaluate: (group, evaluationTimeMs, signal) => evaluatorFor(group).evaluate(group, evaluationTimeMs, signal),
    cleanUp: (group) => evaluatorFor(group).cleanUp(group),
    forget: (group) => evaluatorFor(group).forget(group),
  };
}
