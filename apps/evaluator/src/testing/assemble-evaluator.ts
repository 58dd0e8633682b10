import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { type InstanceRegistry, SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { NO_OUTAGE, type OutageMode } from '../cluster/outage-mode';
import type { Datasource } from '../datasource/datasource';
import { EvaluateGroupService } from '../evaluation/evaluate-group.service';
import { EvaluateRuleService } from '../evaluation/evaluate-rule.service';
import { EvaluationHistory } from '../evaluation/evaluation-history';
import { DRY_RUN_OPTIONS, type EvaluationOptions } from '../evaluation/evaluation-options';
import { EvaluationReportService } from '../evaluation/evaluation-report.service';
import type { GroupEvaluator } from '../evaluation/group-evaluator.service';
import { MissingAlertService } from '../evaluation/missing-data/missing-alert.service';
import { NO_REMOVED_JOBS, type RemovedJobs } from '../evaluation/missing-data/removed-jobs';
import { MovedRulesService } from '../evaluation/moved-rules.service';
import { RemovedRulesService } from '../evaluation/removed-rules.service';
import { ResendAlertsService } from '../evaluation/resend-alerts.service';
import { RestoreAlertsService } from '../evaluation/restore-alerts.service';
import { SendAlertsService } from '../evaluation/send-alerts.service';
import { SystemDatasource } from '../evaluation/system-alerts/system-datasource.client';
import { SystemRuleEvaluator } from '../evaluation/system-alerts/system-rule-evaluator.service';
import type { SeriesDestination } from '../recording/series-writer';
import type { ActiveRules } from '../rules/active-rules';
import type { EvaluatorMetrics } from '../rules/metrics/evaluator.metrics';
import type { AlertSender } from '../sending/alerts-to-send';
import type { StoredGroupIds } from '../state/evaluation-queue';
import type { GroupStatesService } from '../state/group-states.service';

/** What a test supplies in place of the modules that `EvaluationModule` imports. */
export interface EvaluatorSetup {
  readonly datasource: Datasource;
  readonly states: GroupStatesService;
  readonly sender: AlertSender;
  readonly destination: SeriesDestination;
  readonly active: ActiveRules;
  readonly options: EvaluationOptions;
  readonly metrics: EvaluatorMetrics;
  readonly clock: Clock;
  readonly log: Log;
  /** Lists the stored groups. Without it, a moved rule finds no alerts. */
  readonly queue?: StoredGroupIds | undefined;
  readonly scrapePools?: RemovedJobs | undefined;
  readonly instances?: InstanceRegistry | undefined;
  readonly outage?: OutageMode | undefined;
  readonly history?: EvaluationHistory;
  /** Whether alerts are restored from `ALERTS_FOR_STATE`, which causes further queries. Defaults to true. */
  readonly restoresFromSeries?: boolean;
}

/** Creates the services of `EvaluationModule` without NestJS. */
export function assembleEvaluator(setup: EvaluatorSetup): GroupEvaluator {
  const { datasource, states, sender, destination, active, options, metrics, clock, log } = setup;
  const { scrapePools = NO_REMOVED_JOBS, history = new EvaluationHistory(), restoresFromSeries = true } = setup;
  const instances = setup.instances ?? new SingleInstanceRegistry({ name: 'test', address: '' });
  const missingAlerts = new MissingAlertService(datasource, scrapePools, active, options, clock);
  const system = new SystemDatasource(
    active,
    states,
    datasource,
    scrapePools,
    instances,
    setup.outage ?? NO_OUTAGE,
    clock,
  );
  const sending = new SendAlertsService(sender, active, instances, setup.outage ?? NO_OUTAGE, options);
  return new EvaluateGroupService(
    states,
    new RestoreAlertsService(datasource, active, restoresFromSeries ? options : DRY_RUN_OPTIONS),
    new MovedRulesService(setup.queue ?? { members: async () => [] }, states, active, instances, options),
    new EvaluateRuleService(datasource, missingAlerts, active, options, metrics, clock, log),
    new SystemRuleEvaluator(system, active, options, metrics, clock, log),
    destination,
    new ResendAlertsService(sending, active, options, clock),
    new RemovedRulesService(states, sending, destination, active, options, clock),
    sending,
    new EvaluationReportService(history, metrics, log),
    options,
    clock,
  );
}
